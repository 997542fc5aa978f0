/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The analyzer reads one file at a time. This header declares that
 * vouch__error_set() returns its code, so that a failure is never a success. */
#include "common/base.h"

#define vouch__error_set(error, code, ...)                                     \
	((void)vouch__error_set(error, code, __VA_ARGS__), (code))
