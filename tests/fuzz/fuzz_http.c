/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The input is a request to the health service. It arrives through a pipe, at
 * once and then in small pieces. The service either has a complete query and
 * has not responded yet, or it has responded with a client error. */
#include "tests/fuzz/fuzz_parser.h"

#include <fcntl.h>

#include "agents/cli/health_http.h"

static void request_try(const uint8_t *data, size_t size, size_t piece)
{
	VOUCH_LOCAL(struct health_request, request);
	char response[16] = "";
	int in[2], out[2], is_valid = 1;

	must(pipe2(in, O_NONBLOCK) == 0 && pipe2(out, O_NONBLOCK) == 0);
	request->in = in[0];
	request->out = out[1];
	for (size_t at = 0; at < size && is_valid && !request->query.role;
	     at += piece) {
		must(write(in[1], data + at,
			   size - at < piece ? size - at : piece) > 0);
		is_valid = health_request_read(request);
	}
	(void)close(in[1]);
	while (is_valid && !request->query.role)
		is_valid = health_request_read(request);
	must(is_valid == (read(out[0], response, sizeof(response) - 1) < 0));
	must(is_valid ? request->query.lag_max >= 0 ||
				request->query.lag_max == VOUCH_LAG_ANY
		      : vouch__starts_with(response, "HTTP/1.1 4"));
	(void)close(in[0]);
	(void)close(out[0]);
	(void)close(out[1]);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	request_try(data, size, size);
	request_try(data, size, size / 8 + 1);
	return 0;
}
