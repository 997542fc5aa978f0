/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "common/os/parent_link.h"

#include <poll.h>
#include <sys/socket.h>

/* Only a child sets this, and that child has one thread. */
static int parent = -1;

int vouch__link_transfer(int link, short direction, struct iovec *parts,
			 size_t count, struct vouch_deadline deadline)
{
	struct msghdr rest = { .msg_iov = parts, .msg_iovlen = count };

	for (ssize_t done = 0;;) {
		for (; rest.msg_iovlen > 0 &&
		       (size_t)done >= rest.msg_iov->iov_len;
		     rest.msg_iovlen--)
			done -= (ssize_t)rest.msg_iov++->iov_len;
		if (rest.msg_iovlen == 0)
			return 1;
		rest.msg_iov->iov_base = (char *)rest.msg_iov->iov_base + done;
		rest.msg_iov->iov_len -= (size_t)done;
		if (TEMP_FAILURE_RETRY(
			    poll(&(struct pollfd){ link, direction, 0 }, 1,
				 vouch__deadline_left_ms(deadline))) <= 0)
			return 0;
		done = direction == POLLIN
			       ? recvmsg(link, &rest, MSG_DONTWAIT)
			       : sendmsg(link, &rest,
					 MSG_DONTWAIT | MSG_NOSIGNAL);
		if (done <= 0)
			return 0;
	}
}

void vouch__parent_link_set(int link)
{
	parent = link;
}

static void transfer(short direction, void *bytes, size_t size)
{
	if (!vouch__link_transfer(parent, direction,
				  &(struct iovec){ bytes, size }, 1,
				  vouch__deadline_in(INT_MAX)))
		_exit(1);
}

int vouch__parent_request(enum vouch_child_request_kind kind, int number,
			  const char *text, struct iovec *reply)
{
	struct vouch_child_request request = { (int)kind, number, "" };
	struct iovec ignored;

	if (parent < 0)
		return 0;
	reply = reply ? reply : &ignored;
	VOUCH_PRINT(request.text, "%s", text);
	transfer(POLLOUT, &request, sizeof(request));
	transfer(POLLIN, &reply->iov_len, sizeof(reply->iov_len));
	reply->iov_base = reply->iov_len > 0 ? malloc(reply->iov_len) : NULL;
	transfer(POLLIN, reply->iov_base, reply->iov_len);
	return 1;
}
