/* SPDX-License-Identifier: BSD-2-Clause */
/* Shared by the kinds of probes. Only probe*.c include it. */
#ifndef HF_LBNODE_HEALTH_PROBE_KIND_H
#define HF_LBNODE_HEALTH_PROBE_KIND_H

#include <sys/queue.h>
#include <sys/socket.h>

#include "lbnode/health/probes/probe.h"
#include "lib/base/time.h"

#define HF_PROBE_ANSWER_MAX 65536 /* bytes of an answer that are looked at */

struct hf_prober {
	uv_loop_t *loop;
	struct hf_curl_loop *curl;   /* NULL: not used yet */
	LIST_HEAD(, http) transfers; /* some outlast their probes */
	const char *program;	     /* as for hf_prober_new() */
	/* The unprivileged process: */
	struct hf_child *child;		     /* NULL: it does not run */
	struct hf_ms child_started_at;	     /* when it was last started */
	LIST_HEAD(, hf_remote_probe) probes; /* that it makes */
	uint32_t last_probe_id;		     /* number of a probe */
	void (*on_flushed)(void *context);
	void *context;
};

struct hf_probe_kind {
	/* Begins a probe on this socket, which it takes over even if it fails. Returns the first
	 * member of a struct of its own, or NULL as in probe.h. */
	struct hf_probe *(*start)(struct hf_prober *prober, const struct hf_probe_target *target,
				  int socket);
	/* Closes the probe, and frees it now or when the loop allows. */
	void (*end)(struct hf_probe *probe);
	int socket_type;    /* SOCK_STREAM or SOCK_DGRAM; 0: it needs none */
	bool reads_answers; /* of backends, which are not trusted */
	/* Writes what a command has printed so far. NULL for other kinds. */
	void (*read_output)(const struct hf_probe *probe, char text[HF_EXCERPT_TEXT]);
};

struct hf_probe {
	const struct hf_probe_kind *kind;
	const struct hf_probe_target *target;
	int socket_copy; /* a duplicate of its socket, for getsockopt(); -1: none */
	struct hf_reported_weight weight; /* set before hf_probe_complete(), if there is one */
	hf_probe_done_fn done;
	void *context;
};

extern const struct hf_probe_kind hf_probe_tcp, hf_probe_udp, hf_probe_http, hf_probe_command,
	hf_probe_lbhost;
/* Any kind that reads answers, run in the unprivileged process. */
extern const struct hf_probe_kind hf_probe_in_child;

/* Like hf_probe_start(), but always runs the probe in this process, on a socket that the caller has
 * opened. */
struct hf_probe *hf_probe_start_in_process(struct hf_prober *prober,
					   const struct hf_probe_target *target, int socket,
					   hf_probe_done_fn done, void *context);
/* Prepares for HTTP, which loads files. Returns false without memory. */
bool hf_probe_http_init(struct hf_prober *prober);
void hf_probe_http_free(struct hf_prober *prober);

/* Calls the probe's done() with the result, and ends the probe. */
void hf_probe_complete(struct hf_probe *probe, bool passed, const char *cause);

/* Whether an errno means that this node lacks something, and not that the backend refused. */
bool hf_probe_is_local_error(int err);

#endif
