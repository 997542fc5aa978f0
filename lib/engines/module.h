/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What an engine's module exports: its operations, and the sizes of the
 * structures that pass between it and the agent. Both come from one build; a
 * module of another build is refused, it would write over the wrong memory. */
#ifndef VOUCH_ENGINES_MODULE_H
#define VOUCH_ENGINES_MODULE_H

#include <stddef.h>

#include "common/log_line.h"
#include "engines/engine.h"

#define VOUCH_ENGINE_MODULE_SYMBOL "vouch__engine_module"

struct vouch_engine_module {
	char release[16];
	uint32_t format;
	size_t sizes[7];
	const struct vouch_engine *(*engine)(void);
	void (*log_opener_set)(vouch_log_opener *);
};

#define VOUCH_ENGINE_MODULE_SIZES                                              \
	{                                                                      \
		sizeof(struct vouch_engine), sizeof(struct vouch_config),      \
			sizeof(struct vouch_local),                            \
			sizeof(struct vouch_probe),                            \
			sizeof(struct vouch_directory),                        \
			sizeof(struct vouch_log_record),                       \
			sizeof(struct vouch_tail)                              \
	}

#endif
