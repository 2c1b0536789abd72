/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Assigns 16-bit ids to the backends of the plan (the pools' current members). **Pins**, the
 * entries of the flow table, refer to backends by these ids. So a backend keeps its id over reloads
 * and restarts. After it has left the plan, it keeps the id until its flows have ended or its drain
 * has ended. A **sweep** is one pass over the whole flow table, which counts each
 * backend's pins.
 *
 *                    in the plan                    not in it any more
 *     FREE ----------------------> SERVING -----------------------> DRAINING
 *       ^                             ^                                |   |
 *       |                             +-------- back in the plan ------+   |
 *       |    a whole sweep has                                             |
 *       +--- removed its pins ---- GONE <-- no pins in a whole sweep, or --+
 *                                           the drain timeout
 *
 * A GONE backend's map entry is empty, so the data plane chooses another backend for its flows.
 *
 * A backend here is a tunnel endpoint (lbnode/discovery/core/identity.h), which may be a member of
 * several pools. Its **identity** is a hash of that endpoint, and unlike the id is the same on all
 * nodes. Ids run from 1 to HF_MAX_BACKENDS - 1. No I/O.
 */
#ifndef HF_LBNODE_BACKENDS_H
#define HF_LBNODE_BACKENDS_H

#include <stdbool.h>
#include <stdint.h>

#include "lbnode/bpf/maps/types.h"
#include "lbnode/discovery/core/identity.h"
#include "lib/base/time.h"
#include "lib/config/config.h"

struct hf_plan;

enum hf_backend_state {
	HF_BACKEND_FREE = 0,
	HF_BACKEND_SERVING,
	HF_BACKEND_DRAINING,
	HF_BACKEND_GONE,
};

/* The capabilities and state of lbhost, the agent on a backend. The fields are copied into the
 * backend's entry in the BPF map, struct hf_backend. */
struct hf_lbhost_flags {
	/* Bitmap of the services whose sockets lbhost can see. */
	uint32_t visible_services;
	/* Which packets lbhost sends back if the backend lacks their connection (enum
	 * hf_returns). */
	uint8_t return_support;
	/* has_conn_list: lbhost sends lists of the backend's connections. has_hidden_sockets: the
	 * backend has had sockets that lbhost can't see. reports_health: lbhost monitors whether
	 * new connections succeed. has_stopped: lbhost has exited.
	 * is_unresponsive: the backend is dead or unreachable, so it can't send a packet back. */
	bool has_conn_list, has_hidden_sockets, reports_health, has_stopped, is_unresponsive;
};

struct hf_backend_info {
	enum hf_backend_state state;
	uint64_t identity;
	struct hf_ms drain_started, drain_until; /* valid while DRAINING */
	/* Until then, listed connections prolong one of its drains (homes/core/listed_drains.h). */
	struct hf_ms listed_until;
	struct hf_ms held_until; /* it is not GONE before */
	bool is_down; /* SERVING, but down in all its pools, so that it gets no new flows */
	struct hf_address address;
	enum hf_config_encapsulation encapsulation;
	uint16_t gue_port;
	/* The backend was removed, but serves again if its pool has no other usable one. So it
	 * stays DRAINING, and health checks can still use its tunnel. */
	bool may_become_fallback;
	/* On request, the backend's lbhost reports that it has a given connection. That report is a
	 * claim. */
	bool supports_claims;
	bool has_per_pool_state; /* the backend's state differs between its pools */
	struct hf_lbhost_flags lbhost;
};

struct hf_backends {
	/* Indexed by id. */
	struct hf_backend_info info[HF_MAX_BACKENDS];
	/* Hash table from identity to id, with open addressing. Rebuilt when a backend is gone. */
	uint16_t id_by_identity[2 * HF_MAX_BACKENDS];
	uint16_t last_assigned;
	uint32_t id_end; /* one more than the highest id assigned so far */
	/* may_lack_pins: some flows may have no pin on this node. has_cookie_pool: some pool routes
	 * flows by a server ID in TCP cookies, which needs no pin. In both cases a backend without
	 * pins may still have flows, so its drain lasts the full timeout. */
	bool may_lack_pins, has_cookie_pool;
	/* A backend gets an id although its drain is overdue, since it may still list connections.
	 * That holds for a node's first plan, unless `timeouts.drain` is set. */
	bool admits_overdue;
};

/* Returns NULL if out of memory. The caller frees the result with hf_backends_delete(). */
struct hf_backends *hf_backends_new(void);
void hf_backends_delete(struct hf_backends *backends);

/* Adopts the entry `id` of the BPF map of backends that the previous lbnode process left. The
 * backend drains for `drain_timeout`, unless the next plan has it. */
void hf_backends_adopt(struct hf_backends *backends, uint16_t id, const struct hf_backend *entry,
		       struct hf_ms now, struct hf_ms drain_timeout);

/* Returns the id of a backend that other nodes report as draining. If it is unknown here, adds it
 * as DRAINING until `until`. Returns HF_NO_BACKEND if no id is free. */
uint16_t hf_backends_add_draining(struct hf_backends *backends, const struct hf_backend *entry,
				  struct hf_ms now, struct hf_ms until);

/*
 * Assigns an id to each backend of the plan. Backends that are not in the plan drain for the
 * configuration's drain timeout. Those that an operator drains do so for as long as the plan says.
 * Returns 0; or, with nothing changed, -ENOSPC if there are too few ids, or -ENOMEM.
 */
int hf_backends_apply(struct hf_backends *backends, const struct hf_plan *plan, struct hf_ms now);

/* Keeps the backend's id and tunnel, even if its drain ends sooner. */
void hf_backends_hold(struct hf_backends *backends, uint16_t id, struct hf_ms until);
/* Sets whether flows may have no pin on this node. */
void hf_backends_set_may_lack_pins(struct hf_backends *backends, bool may_lack_pins);
/* Sets the flags of the backend's lbhost. */
void hf_backends_set_lbhost_flags(struct hf_backends *backends, uint16_t id,
				  struct hf_lbhost_flags flags);
/* Records that the backend's lbhost answers queries for a connection with claims. */
void hf_backends_set_supports_claims(struct hf_backends *backends, uint16_t id);

/* Returns the id of the backend with this identity, or HF_NO_BACKEND. */
uint16_t hf_backends_id(const struct hf_backends *backends, uint64_t identity);

/* Returns the id of the backend at an address, or HF_NO_BACKEND. A backend with this
 * `encapsulation` is preferred to one with the other kind of tunnel. `gue_port` is in host
 * order. */
uint16_t hf_backends_find_by_address(const struct hf_backends *backends,
				     const struct hf_address *address,
				     enum hf_config_encapsulation encapsulation, uint16_t gue_port);
/* Like hf_backends_find_by_address(), for an address in the same pool as the backend `sibling_id`.
 * Prefers the kind of tunnel that this pool uses. */
uint16_t hf_backends_find_in_pool_of(const struct hf_backends *backends, uint16_t sibling_id,
				     const struct hf_address *address, uint16_t gue_port);

/* Returns the id of a backend, or HF_NO_BACKEND. `short_identity` is the 32-bit form of its
 * identity, which pins carry when they are replicated to other nodes. */
uint16_t hf_backends_find_by_short_identity(const struct hf_backends *backends,
					    uint32_t short_identity);

/* Returns whether the id stands for a backend: it is SERVING or DRAINING. */
bool hf_backend_exists(const struct hf_backend_info *info);

/* Returns the best state that the backend has in any of its pools (memberships.h). */
enum hf_pool_member_state hf_backend_member_state(const struct hf_backend_info *info);

const struct hf_backend_info *hf_backends_get(const struct hf_backends *backends, uint16_t id);

/* Returns how many ids in a row from `first` on are not FREE, but at most `max`. */
uint32_t hf_backends_count_in_use(const struct hf_backends *backends, uint32_t first, uint32_t max);

/*
 * Ends drains, and frees the ids that no pin holds any more. Call it after a whole sweep, which
 * began at `sweep_start` and counted pin_counts[id] pins for each backend. Calls on_gone() for each
 * backend that has just become GONE. A sweep that began before a drain does not end it: it may have
 * missed the youngest pins.
 */
void hf_backends_on_sweep_done(struct hf_backends *backends, const uint32_t *pin_counts,
			       struct hf_ms sweep_start, struct hf_ms now,
			       void (*on_gone)(void *context, uint16_t id), void *context);

#endif
