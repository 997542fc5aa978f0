/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A process that can regain root must not parse what the database's user can
 * write. So each function of unprivileged/functions.txt has a wrapper, which
 * runs the function in a child that has dropped root for good.
 *
 * After this header, the name of such a function means its wrapper. The
 * engine's tables include the header, and so does each file outside the engine
 * that calls one of those functions. A file that defines VOUCH_KEEPS_NAMES
 * first calls the wrapper of vouch__pg_X as vouch__unprivileged_X.
 */
#ifndef VOUCH_ENGINES_POSTGRESQL_UNPRIVILEGED_H
#define VOUCH_ENGINES_POSTGRESQL_UNPRIVILEGED_H

#include "unprivileged_names.h"

#endif
