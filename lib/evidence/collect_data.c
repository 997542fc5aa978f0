/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file finds out whether the data directory is complete (rule 697). */
#include "evidence/collection.h"

void vouch__collect_data(struct vouch_collection *collection)
{
	const struct vouch_engine *engine = collection->context->engine;
	struct vouch_claim *claim = &collection->evidence->claim;
	struct vouch_missing missing;
	struct vouch_error why = { 0 };

	if (!engine->data_check)
		return;
	if (engine->data_check(collection->config, VOUCH_DATA_QUICK,
			       collection->deadline, &missing,
			       &why) != VOUCH_OK)
		claim->unchecked = VOUCH_YES;
	else if (missing.place[0] != '\0')
		VOUCH_PRINT(why.text, "files are missing in %s", missing.place);
	else
		return;
	vouch__collection_say(collection, why.text);
	claim->incomplete[claim->incomplete_count++] =
		collection->evidence->request.candidate;
}
