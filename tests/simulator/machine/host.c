/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the worker needs of its machine (common/host.h). */
#include "common/host.h"

#include <fcntl.h>
#include <poll.h>

#include "common/os/ping.h"
#include "machine/internal.h"
#include "model.h"

SIM_REPLACE(int, vouch__wakeup_listen)(const char *path)
{
	const int fd = open(path, O_RDWR | O_CREAT, 0600);
	struct open_file *file = descriptor_find(fd);

	if (file) {
		file->is_listener = 1;
		file->inode->listeners++;
		file->watched = &file->inode->wakeups;
		file->seen = *file->watched;
	}
	return fd;
}

SIM_REPLACE(int, vouch__wakeup_send)(const char *path)
{
	const int fd = open(path, O_WRONLY);
	struct inode *fifo = fd < 0 ? NULL : descriptor_find(fd)->inode;

	if (!fifo)
		return 0;
	(void)close(fd);
	fifo->wakeups++;
	sim_wake(&fifo->wakeups);
	return fifo->listeners > 0;
}

SIM_REPLACE(int, vouch__wakeup_await)(int fd, int watched, int ms)
{
	struct pollfd both[] = { { .fd = fd }, { .fd = watched } };

	if (poll(both, VOUCH_COUNT(both), ms) > 0 && both[0].revents)
		self->files[fd]->seen = *self->files[fd]->watched;
	return both[1].revents != 0;
}

SIM_REPLACE(void, vouch__clocks_read)(int64_t ms[3])
{
	ms[0] = node_steady_ms(sim_here());
	ms[1] = sim_wall_clock(sim_here());
	ms[2] = node_hardware_ms();
}

SIM_REPLACE(int, vouch__pacemaker_runs)(void)
{
	return sim_pacemaker_runs(sim_here());
}

/* The simulated network needs no addresses. */
SIM_REPLACE(enum vouch_answer, vouch__addresses_add)
(const char *host, int as_source, char list[VOUCH_IPS_SIZE])
{
	(void)host;
	(void)as_source;
	list[0] = '\0';
	return VOUCH_UNKNOWN;
}

/* The address is a node's name, and stands for a gateway beside that node. */
SIM_REPLACE(enum vouch_error_code, vouch__ping)
(const char *addresses, struct vouch_error *error)
{
	for (int node = 0; node < sim_node_count; node++)
		if (vouch__list_has(addresses, " ", sim_nodes[node].name) &&
		    (node == sim_here() ||
		     sim_link_connects(SIM_NETWORK_DATABASE, sim_here(), node)))
			return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_TIMEOUT, "no response");
}

SIM_REPLACE(void, vouch__assertion_report)(const char *text)
{
	sim_fail("assertion", "%s", text);
}
