/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The mechanisms that a search can take out. searches.py says what each one prevents. */
#define USES(mechanism)		(without != (mechanism))

#define DISCONNECTION		1
#define DISCONNECTION_FIRST	2
#define RECEIVER_ENDS		3
#define FOLLOWS_NEWEST		4
#define WAL_FLUSH		5
#define MAJORITY		6
#define SYNC_FIRST		7
#define OBJECTION		8
#define AMENDMENT_OBJECTS	9
#define BLANK_IS_LOST		10
#define VERIFICATION		11
#define POSITION		12
#define POSITION_BY_EPOCH	13
#define SEAL_BY_PRIMARY		14
#define NONE_AHEAD		15
#define RULE_715		16
#define PENDING_KEEPS_K		17
#define EVERY_CONTRACT		18
#define TRANSITIONAL		19
#define BOTH_LISTS		20
#define HOLDER_CONFIRMS		21
#define RULE_710		22
#define SAME_RING		23
#define VOID_IS_DOUBTED		24
#define ABSENT_VOID_IS_DOUBTED	25
#define K_SINCE_SNAPSHOT	26
#define PAIR_WITNESS		27
#define PAIR_RECEIPT		28
#define RULE_855		29
#define ASSERTED_KNEW_NO_MORE	30
#define ASSERTED_LEARNS		31
#define VISIBLE_ROLLBACK	32
#define RULE_810		33
#define CONFIGURED_MAJORITY	34
#define SEAL_BEFORE_RESTART	35
/* Without these, a search also takes the steps that the guarantee excepts. */
#define EXCEPTION_1		36
#define EXCEPTION_2		37

/* The outcomes that a search can look for. */
#define FAILOVER		1
#define SWITCHOVER		2
#define COLD_START		3
#define PRIMARY_RESTART		4
#define AMENDMENT		5
#define MINORITY		6
