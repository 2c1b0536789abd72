/* SPDX-License-Identifier: BSD-2-Clause */
/* The interface of the two kinds of probe, with a socket or a command, and the state that they
 * share. Only files of this folder include this header. */
#ifndef HF_LBNODE_HEALTH_PROBES_PROBE_OPS_H
#define HF_LBNODE_HEALTH_PROBES_PROBE_OPS_H

#include "lbnode/health/probes/probe.h"
#include "lib/base/hash_table.h"

struct hf_prober {
	uv_loop_t *loop;
	/* The unprivileged child process, which reads backends' answers: */
	struct hf_child *child;		/* NULL: the process is not running */
	struct hf_ms child_started_at;	/* when the process was last started */
	struct hf_hash_table exchanges; /* those that run in the process, by ID */
	uint64_t last_id;
};

/* Each kind has its own struct, which begins with this one. */
struct hf_probe {
	const struct hf_probe_ops *ops;
	hf_probe_done_fn done;
	void *context;
	struct hf_reported_weight weight; /* is passed on with the result */
};

struct hf_probe_ops {
	/* Returns NULL if this node lacks sockets or memory. */
	struct hf_probe *(*start)(struct hf_prober *prober, const struct hf_probe_target *target);
	/* Closes the probe, and frees it now or when the event loop allows. */
	void (*end)(struct hf_probe *probe);
	struct hf_probe_progress (*read_progress)(const struct hf_probe *probe);
};

extern const struct hf_probe_ops hf_probe_socket, hf_probe_command;

/* Calls the probe's done() with the result, and ends the probe. */
static inline void hf_probe_complete(struct hf_probe *probe, bool passed,
				     const struct hf_cause *cause)
{
	probe->done(probe->context, passed, cause, probe->weight);
	probe->ops->end(probe);
}

/* lbnode's record of an exchange. */
struct hf_remote_exchange {
	uint64_t id; /* must be first: it is the key in `exchanges` */
	struct hf_probe *probe;
	struct hf_probe_progress progress;
	size_t request_length;
	uint8_t request[]; /* a packed ExchangeRequest */
};

/* Prepares the exchange that will complete `probe`. Returns NULL if out of memory. */
struct hf_remote_exchange *hf_remote_exchange_new(struct hf_prober *prober, struct hf_probe *probe,
						  const struct hf_probe_target *target,
						  uint16_t query_id);
/* Starts it on a copy of the socket. Returns false if the process can't take it. */
bool hf_remote_exchange_start(struct hf_prober *prober, struct hf_remote_exchange *exchange,
			      int socket);
/* Cancels it if it runs. */
void hf_remote_exchange_delete(struct hf_prober *prober, struct hf_remote_exchange *exchange);

#endif
