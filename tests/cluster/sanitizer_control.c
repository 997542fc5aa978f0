/* SPDX-License-Identifier: GPL-2.0-or-later */
/* This program is the positive control of sanitized.py. In the background, and
 * without a standard error, it commits the error that its argument names. */
#include <limits.h>
#include <string.h>
#include <unistd.h>

int main(int argc, char **argv)
{
	volatile int number = INT_MAX;
	char bytes[2] = "", *volatile at = bytes;

	if (argc != 2 || daemon(0, 0) != 0)
		return 2;
	if (strcmp(argv[1], "undefined") == 0)
		number += argc;
	else
		at[argc] = 1;
	return 0;
}
