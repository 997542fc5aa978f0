/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A decision for people: a few sentences, a short table, and with --proof the
 * whole proof behind them. */
#ifndef VOUCH_AGENTS_CLI_DECISION_TELL_H
#define VOUCH_AGENTS_CLI_DECISION_TELL_H

#include "agents/cli/cli.h"
#include "summary/summary.h"

/* In the format that was asked for; the sentences are in each. time: of a
 * decision that somebody asked for, as the journal has it; NULL: it was only
 * looked. evidence: NULL when it is not at hand. offer: the loss as it would be
 * now, with its bound; may be NULL. 1 when all of it was written; else a
 * message was. */
VOUCH_MUST_CHECK int decision_tell(const struct cli *cli, const char *verdict,
				   const char *evidence, const char *time,
				   const struct vouch_loss_offer *offer);

#endif
