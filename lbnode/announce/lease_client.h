/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * lbnode's connection to lbbgp, the daemon that controls BIRD. lbnode sends it the lease: the VIPs
 * that this node can serve, valid for the lease time. If lbnode dies or hangs, the lease expires,
 * and lbbgp moves the traffic to other nodes. The client renews the lease at once when something
 * has changed, and otherwise at least four times per lease time.
 */
#ifndef HF_LBNODE_LEASE_CLIENT_H
#define HF_LBNODE_LEASE_CLIENT_H

#include <uv.h>

#include "lbnode/announce/core/lease.h"
#include "lib/base/time.h"
#include "lib/socket/client.h"

struct hf_lease {
	/* ready: the node can serve.
	 * draining: an operator has drained the node.
	 * is_forced: the drain withdraws VIPs even if no other node announces them. */
	bool ready, draining, is_forced;
	bool is_alone;		      /* see hf_readiness_is_alone() */
	const char *not_ready_reason; /* why the node is not ready, if it is not */
	struct hf_lease_vip *vips;    /* array to be freed with free(); NULL: none */
	uint32_t count;
	char **interfaces; /* names of the interfaces to which the data plane is attached */
	uint32_t interface_count;
};

/* lbbgp's reply to a lease. */
struct hf_lease_reply {
	bool can_announce; /* a router receives VIP routes from this node */
	/* The VIPs that this node can't announce. A VIP's hash selects its bit (hf_vip_hash_bit()),
	 * so several VIPs can share one. */
	uint64_t missing_vips;
	/* Names of the interfaces that have a BGP session, but to which the data plane is not
	 * attached. */
	char *const *unattached_links;
	size_t unattached_link_count;
};

/* Callback for lbbgp's reply. It is also called, with can_announce false, when the connection to
 * lbbgp is lost. */
typedef void (*hf_lease_reply_fn)(void *context, struct hf_lease_reply reply);

/* Callback that fills `lease` with the current state. The client then owns `vips`;
 * `not_ready_reason` must stay valid until the next call. Returns false if out of memory. */
typedef bool (*hf_lease_build_fn)(void *context, struct hf_lease *lease);

struct hf_lease_client {
	uv_timer_t timer;	      /* fires at the next renewal */
	struct hf_client *connection; /* NULL: the node runs without lbbgp */
	const char *instance;
	bool connected;
	/* has_reply: lbbgp has replied on this connection, so the other two flags are valid.
	 * withdrawn: BIRD announces no VIP of this node.
	 * is_last_announcer: a VIP stays announced because no other node takes it over. */
	bool has_reply, withdrawn, is_last_announcer;
	struct hf_ms lease_time; /* how long a lease lasts */
	/* When the last lease that was sent expires, on the monotonic clock. A restart of lbbgp
	 * does not end a lease. */
	struct hf_ms lease_expires;
	/* The nodes that can announce VIPs, this one included, as syncd (the gossip daemon) reports
	 * them. They are sent with each lease, so that lbbgp knows whether other nodes can take
	 * over. */
	struct hf_speakers speakers;
	hf_lease_build_fn build_lease;
	hf_lease_reply_fn on_reply;
	void *context;
};

/* Call it once. `instance` must outlive the client. Nothing is sent before
 * hf_lease_client_configure(). */
void hf_lease_client_init(struct hf_lease_client *client, uv_loop_t *loop, const char *instance,
			  hf_lease_build_fn build_lease, hf_lease_reply_fn on_reply, void *context);
void hf_lease_client_stop(struct hf_lease_client *client);

/* Starts to renew the lease, each time for `lease_time`; 0 stops the renewals. `has_lbbgp` is false
 * on a node that uses only ARP. Leases are then built but not sent, and on_reply() gets
 * can_announce = true while the node is ready and not draining. */
void hf_lease_client_configure(struct hf_lease_client *client, struct hf_ms lease_time,
			       bool has_lbbgp);

/* Returns whether BIRD announces no VIP of this node, according to lbbgp. While lbbgp is down,
 * returns false until the last lease expires, because a restarted lbbgp would continue to announce
 * the VIPs of that lease. */
bool hf_lease_client_is_withdrawn(const struct hf_lease_client *client);

/* Updates the list of nodes that can announce VIPs from syncd's report. `report` is NULL if syncd
 * is down. */
void hf_lease_client_set_speakers(struct hf_lease_client *client,
				  const struct hf_cluster_report *report);

/* Schedules a renewal within milliseconds. Call it when something in the lease may have changed. */
void hf_lease_client_renew_soon(struct hf_lease_client *client);

/* Makes lbbgp, if it runs, withdraw all VIPs, and blocks for up to three seconds while routers
 * converge. Call it before the data plane is removed. */
void hf_lease_withdraw_all(const char *instance);

#endif
