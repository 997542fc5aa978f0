/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Compares what `vouch status` predicts with what happens. */
#ifndef VOUCH_SIMULATOR_PREDICTIONS_H
#define VOUCH_SIMULATOR_PREDICTIONS_H

#include "model.h"

/* The option --predict. */
extern int tests_predictions;

/* Call this when the last fault has come. It ends with the primary's loss. */
void predictions_test(void);
/* The event expect-prediction. */
int prediction_expect(struct sim_target target);

#endif
