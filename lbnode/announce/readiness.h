/* SPDX-License-Identifier: BSD-2-Clause */
/* Whether this node can serve (it is ready), and whether it should (it is not draining). */
#ifndef HF_LBNODE_READINESS_H
#define HF_LBNODE_READINESS_H

#include <stdbool.h>

#include "lbnode/health/core/override.h"
#include "lib/base/time.h"

struct hf_readiness_deps {
	const struct hf_lbnode *lbnode;
	struct hf_forwarding *forwarding;
	const struct hf_dataplane *dataplane;
	const struct hf_interfaces *interfaces;
	struct hf_sync_client *sync;
	struct hf_lease_client *lease;
	const struct hf_health *health;
};

/* Who has drained the node, when and why. */
struct hf_node_drain {
	uint64_t at_ms; /* since 1970 */
	char author[HF_OVERRIDE_TEXT_MAX + 1];
	char reason[HF_OVERRIDE_TEXT_MAX + 1];
	char hold[HF_HOLD_NAME_MAX + 1]; /* "": it ends with this lbnode */
	bool is_leaving;		 /* by `lbctl leave` */
	bool is_forced; /* VIPs are withdrawn even if no other node announces them */
};

struct hf_readiness {
	struct hf_readiness_deps deps;
	struct hf_ms started; /* lbnode */
	/* This node knows the other nodes' records, or has waited for long enough. */
	bool is_synced;
	bool has_had_clients;
	bool has_service_files;	  /* it has known all its service files, at some time */
	bool has_pool_sources;	  /* it no longer waits for the sources of its pools */
	char awaited_source[128]; /* which one it does wait for */
	bool is_config_outdated;
	bool draining;
	struct hf_node_drain drain; /* while it is draining: a hold, or else `plain` */
	bool has_unnamed_drain;
	struct hf_node_drain unnamed_drain;
	uint64_t forwarded_packets; /* packets, at the last look */
	struct hf_ms idle_since;
};

void hf_readiness_init(struct hf_readiness *readiness, const struct hf_readiness_deps *deps);

/* Whether it stands aside (lib/system/shadow_mode.h). The second function ends that when it is
 * time, and is to be called 20 times a second. */
bool hf_readiness_is_shadow_mode(const struct hf_readiness *readiness);
void hf_readiness_poll_shadow_mode(struct hf_readiness *readiness);

/* Why this node is not ready; NULL: it is. Once a node knows the other nodes' records it stays
 * ready, since a restart of syncd does not change what the data plane knows. */
const char *hf_readiness_not_ready_reason(struct hf_readiness *readiness);

/* Begins and ends the drain that has no name. The log says who wanted it, and why; either may be
 * "". Repeating it keeps its author. The node drains while it has that drain or a hold. */
void hf_readiness_drain(struct hf_readiness *readiness, const struct hf_node_drain *drain);
void hf_readiness_undrain(struct hf_readiness *readiness, const char *author, const char *reason);
/* Follows the node's holds, and tells syncd and lbbgp if it drains or serves now. Returns whether
 * that has changed. To be called when the board has changed, or 20 times a second. */
bool hf_readiness_update_drain(struct hf_readiness *readiness);

/* Whether a packet has been forwarded since this function or hf_readiness_idle_time() was last
 * called. */
bool hf_readiness_has_forwarded(struct hf_readiness *readiness);
/* Whether one has been since the start. */
bool hf_readiness_has_had_clients(struct hf_readiness *readiness);
/* How long no packet has been forwarded. This is only as exact as the calls are frequent. */
struct hf_ms hf_readiness_idle_time(struct hf_readiness *readiness);

/* Sets whether this node has missed an `lbctl apply`, and is about to catch up. */
void hf_readiness_set_config_outdated(struct hf_readiness *readiness, bool is_config_outdated);

/* To be called once syncd has the other nodes' records, and this node the backends' lists. */
void hf_readiness_set_synced(struct hf_readiness *readiness);

#endif
