/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Cluster calls run in a process of their own.
 *
 * The client libraries of Corosync and Pacemaker wait without limit in places
 * where no timeout can be given: a connection to a stopped daemon is accepted
 * by the kernel, and the handshake that follows waits for ever. A signal
 * handler or a thread cannot get out of there safely; a process can be ended.
 * It also keeps what these libraries do on bad input, abort() included, away
 * from a promotion that is under way.
 *
 * The daemons answer to root only. The process of the call becomes root, and
 * the caller stays who it is: whatever fails, the caller cannot be left as
 * root.
 *
 * The price is a fork, and a connection to each daemon: some ten milliseconds
 * of this node, and as many of the daemon. So a worker may be given one work
 * after the other (see below).
 */
#ifndef VOUCH_CLUSTER_PACEMAKER_IPC_WORKER_H
#define VOUCH_CLUSTER_PACEMAKER_IPC_WORKER_H

#include "cluster/pacemaker/pacemaker_ops.h"

#define VOUCH_WORKER_TIMED_OUT                                                 \
	"%s timed out. Check whether a Pacemaker or Corosync daemon hangs on " \
	"this node"

/* The work, as root: fills `output` and, when it fails, `error`. */
typedef enum vouch_error_code vouch_work(const void *input, void *output,
					 struct vouch_deadline deadline,
					 struct vouch_error *error);

/* Runs the work and takes its output, `size` bytes, which is also handed in.
 * VOUCH_E_TIMEOUT: the deadline passed, the process and all its children were
 * killed. VOUCH_E_PERMISSION: the caller never was root. Without success
 * `output` is as it was. `what` names the work in errors: "reading the fencing
 * history". */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__worker_run(vouch_work *work, const char *what, const void *input,
		  void *output, size_t size, struct vouch_deadline deadline,
		  struct vouch_error *error);

/* The same in two steps, for a caller that has something else to do meanwhile.
 * The worker knows `input` as it is now. `output`, which is handed in, may be
 * NULL: zeros. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__worker_begin(vouch_work *work, const char *what, const void *input,
		    const void *output, size_t size,
		    struct vouch_deadline deadline,
		    struct vouch_worker **worker, struct vouch_error *error);
/* Waits, takes the output and frees the worker. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__worker_end(struct vouch_worker *worker, void *output,
		  struct vouch_error *error);
/* Waits and takes the output, but leaves the process where it is, for the next
 * work or for vouch__worker_drop(). After an error it is only good for that. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__worker_take(struct vouch_worker *worker, void *output,
		   struct vouch_error *error);
/* To a worker whose output was taken. `input` is copied; what it points to the
 * worker knows as it was when it was begun. The output begins as zeros. After
 * an error the work was not begun, and another worker may do it. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__worker_next(struct vouch_worker *worker, vouch_work *work,
		   const char *what, const void *input, size_t input_size,
		   size_t size, struct vouch_deadline deadline,
		   struct vouch_error *error);
/* Kills it instead, where its answer is no longer wanted; NULL is fine. */
void vouch__worker_drop(struct vouch_worker *worker);

/* --- a worker that stays -------------------------------------------------- */

/*
 * One worker stays for as long as its caller has the cluster open, and does one
 * work after the other. It keeps its connections, because connecting takes the
 * daemons longer than a query, and in a failover clients wait for that. It
 * never keeps a response of the daemons for the next work.
 *
 * While that worker is busy, and after a work that failed, another worker takes
 * its place.
 */

struct vouch_stay_work {
	vouch_work *work;
	const char *what; /* "reading the fencing history" */
	const void
		*input; /* input_size bytes that point to nothing but the
			 * cluster's names; with 0 bytes: the cluster itself */
	size_t input_size;
	size_t size; /* of the output, which begins as zeros */
};

VOUCH_MUST_CHECK enum vouch_error_code
vouch__stay_begin(struct vouch_cluster *cluster,
		  const struct vouch_stay_work *work,
		  struct vouch_deadline deadline, struct vouch_worker **worker,
		  struct vouch_error *error);
/* Waits, and takes the output. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__stay_end(struct vouch_cluster *cluster, struct vouch_worker *worker,
		void *output, struct vouch_error *error);
/* Both. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__stay_run(struct vouch_cluster *cluster,
		const struct vouch_stay_work *work, void *output,
		struct vouch_deadline deadline, struct vouch_error *error);
/* With the cluster's close. */
void vouch__stay_leave(struct vouch_cluster *cluster);

#endif
