/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * lbnode's connection to lbbgp. Renews the lease on this node's announcements at once when
 * something has changed, and otherwise four times during its life.
 */
#ifndef HF_LBNODE_LEASE_CLIENT_H
#define HF_LBNODE_LEASE_CLIENT_H

#include <uv.h>

#include "lbnode/announce/core/lease.h"
#include "lib/base/time.h"
#include "lib/socket/client.h"

struct hf_lease {
	bool ready, draining, is_forced;
	const char *not_ready_reason; /* if it is not ready */
	struct hf_lease_vip *vips;    /* to be freed with free(); NULL: none */
	uint32_t count;
	char **interfaces; /* of the data plane */
	uint32_t interface_count;
};

/* What lbbgp answers to a lease. */
struct hf_lease_reply {
	bool can_announce;	 /* a router hears of VIPs from this node */
	uint64_t lacks;		 /* lib/cluster/speakers.h */
	char *const *open_links; /* interfaces with a BGP session, but without the data plane */
	size_t open_link_count;
};

/* If lbbgp has gone, can_announce is false. */
typedef void (*hf_lease_reply_fn)(void *context, struct hf_lease_reply reply);

/* Fills in the present state. `vips` then belong to the client, and `not_ready_reason` must live
 * until the next call. False: no memory. */
typedef bool (*hf_lease_build_fn)(void *context, struct hf_lease *lease);

struct hf_lease_client {
	uv_timer_t timer;	  /* of the next renewal */
	struct hf_client *client; /* NULL: there is no lbbgp */
	const char *instance;
	bool connected;
	/* What lbbgp has said on this connection, if it has. */
	bool has_reply, withdrawn, is_needed;
	struct hf_ms lease_time;    /* how long a lease lasts */
	struct hf_ms lease_expires; /* when the last lease ends, lbbgp or not; monotonic ms */
	struct hf_speakers speakers;
	hf_lease_build_fn build_lease;
	hf_lease_reply_fn on_reply;
	void *context;
};

/* To be called once. `instance` must outlive the client. Nothing is sent until
 * hf_lease_client_set_lease_time(). */
void hf_lease_client_start(struct hf_lease_client *client, uv_loop_t *loop, const char *instance,
			   hf_lease_build_fn build_lease, hf_lease_reply_fn on_reply,
			   void *context);
void hf_lease_client_stop(struct hf_lease_client *client);

/* Sets how long a lease lasts; 0: there are none. Without lbbgp they are not sent, and hear() gets
 * whether the node serves. */
void hf_lease_client_set_lease_time(struct hf_lease_client *client, struct hf_ms lease_time,
				    bool has_lbbgp);

/* Whether BIRD announces nothing of this node, as lbbgp reports. While no lbbgp runs, the next one
 * may still take over what the last lease allowed. */
bool hf_lease_client_is_withdrawn(const struct hf_lease_client *client);

/* To be called when syncd has reported the nodes; NULL: syncd has gone. */
void hf_lease_client_set_speakers(struct hf_lease_client *client,
				  const struct hf_cluster_report *report);

/* To be called when something in the lease may have changed. */
void hf_lease_client_renew_soon(struct hf_lease_client *client);

/* For removing a data plane: makes lbbgp, if one runs, withdraw all VIPs, and waits until routers
 * have followed, for three seconds at most. */
void hf_lease_withdraw_all(const char *instance);

#endif
