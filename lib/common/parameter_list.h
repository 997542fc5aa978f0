/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Parameters as somebody gave them, without the defaults: what a configuration
 * file and Pacemaker's resource both have. config.h says what they mean. */
#ifndef VOUCH_COMMON_PARAMETER_LIST_H
#define VOUCH_COMMON_PARAMETER_LIST_H

#include "common/config.h"

enum { VOUCH_PARAMETERS_MAX = 32, VOUCH_VALUE_SIZE = 8192 };

struct vouch_parameter_list {
	uint32_t count;
	struct vouch_parameter {
		char key[VOUCH_NAME_SIZE];
		char value[VOUCH_VALUE_SIZE];
	} list[VOUCH_PARAMETERS_MAX];
};

/* NULL: it is not given. */
const char *vouch__parameter_get(const struct vouch_parameter_list *parameters,
				 const char *key);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__parameter_put(struct vouch_parameter_list *parameters, const char *key,
		     const char *value, struct vouch_error *error);
/* Adds the lines of a configuration file. The text is cut up. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__parameters_parse(struct vouch_parameter_list *parameters, char *text,
			struct vouch_error *error);
/* The text of such a file, below `first_line`; free() it. NULL: no memory. */
char *vouch__parameters_text(const struct vouch_parameter_list *parameters,
			     const char *first_line);
/* Reads them as the agent of that node would. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__parameters_config(const struct vouch_parameter_list *parameters,
			 const char *node, struct vouch_config *config,
			 struct vouch_error *error);

#endif
