/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The rules and reasons of a live contract change. Its claim uses these
 * facts in a sense of its own:
 *
 *   offer.contract     the new contract
 *   offer.pinned       the primary's server module is active
 *   the last contract  the transitional contract that the claim would record
 */
#ifndef VOUCH_KERNEL_FACTS_AMENDMENT_H
#define VOUCH_KERNEL_FACTS_AMENDMENT_H

/* A contract row with a higher serial is an amendment, and is not in the WAL.
 * An odd serial shows that the change is pending. */
#define VOUCH_AMENDMENT_SERIALS 1000000000000ULL

/* Rules 860 to 879, as the rows of rules.h. */
#define VOUCH_AMENDMENT_RULES(X)                                               \
	X(860, AMENDABLE, REQUIRED, "amendment.possible", "P6-S1",             \
	  "the server can apply a contract, and every running member can "     \
	  "give a receipt")                                                    \
	X(865, TRANSITIONAL, REQUIRED, "amendment.transitional", "P6-S1",      \
	  "the transitional contract covers the old and the new contract")     \
	X(870, RAISE_KEPT, REQUIRED, "amendment.kept", "P6-S1",                \
	  "a promotion keeps the k that a live change has raised")

/* As the rows of verdict.h. */
#define VOUCH_AMENDMENT_REASONS(X)                                             \
	X(AMENDABLE, "@n can change its contract without a restart", "")       \
	X(AMENDABLE_NOT,                                                       \
	  "a live change needs Pacemaker, and the server module on @n",        \
	  "change the contract with a restart")                                \
	X(TRANSITION_COVERS,                                                   \
	  "k = @a of @b members covers every mixture of the old and the new "  \
	  "contract",                                                          \
	  "")                                                                  \
	X(TRANSITION_SHORT,                                                    \
	  "the transitional contract does not cover every contract of epoch "  \
	  "@a",                                                                \
	  "run: vouch restart @n")                                             \
	X(RAISE_KEPT, "@n keeps k = @a of the last live change", "")           \
	X(RAISE_LOST,                                                          \
	  "a live change has raised k to @a, but this server would enforce k " \
	  "= @b",                                                              \
	  "start @n, which has the record of that change")                     \
	X(SET_KEEPS_K,                                                         \
	  "k = @a of @b standbys keeps k, and no new member lags", "")         \
	X(SET_LOWERS_K, "the new contract has k = @a, and needs at least @b",  \
	  "use vouch contract set")                                            \
	X(SET_MEMBER_FAR, "@n is not proven to have caught up",                \
	  "wait until @n streams and responds")

#endif
