/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "config.h"

#include "engines/module.h"

#include "kernel/facts.h"

extern const struct vouch_engine_module vouch__engine_module;
__attribute__((visibility("default")))
const struct vouch_engine_module vouch__engine_module = {
	.release = PACKAGE_VERSION,
	.format = VOUCH_EVIDENCE_FORMAT,
	.sizes = VOUCH_ENGINE_MODULE_SIZES,
	.engine = vouch__engine_postgresql,
	.log_opener_set = vouch__log_opener_set,
};
