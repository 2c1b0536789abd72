/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Assigns ids to backends. Pins name backends by a 16-bit id, so an id keeps its meaning while a
 * pin may hold it: over reloads and restarts, and after the backend has left the plan, until its
 * flows have ended or the drain timeout has passed.
 *
 *                in the plan                    not in it any more
 *	FREE ----------------------> SERVING -----------------------> DRAINING
 *	  ^                             ^                                |   |
 *	  |                             +-------- back in the plan ------+   |
 *	  |    a whole sweep took                                            |
 *	  +--- away its last pins --- GONE <-- no pins in a whole sweep, or -+
 *	                                       the drain timeout
 *
 * A GONE backend's map entry is empty, so the data plane chooses again for its flows.
 *
 * A backend here is a tunnel endpoint (lbnode/discovery/core/identity.h), which may be a member of
 *several pools. Ids run from 1 to HF_MAX_BACKENDS - 1. No I/O.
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

/* What a backend's lbhost does, as in struct hf_backend. */
struct hf_lbhost_flags {
	uint32_t visible;
	uint8_t returns;
	bool lists, hides, reports, has_stopped, is_absent;
};

struct hf_backend_info {
	enum hf_backend_state state;
	uint64_t identity;
	struct hf_ms drain_started, drain_until; /* DRAINING */
	bool is_down;				 /* SERVING, but down: no pool has slots for it */
	struct hf_address address;
	enum hf_config_encapsulation encapsulation;
	uint16_t gue_port;
	bool is_reserved;	 /* DRAINING: it is a fallback, whose checks may need its tunnel */
	bool accepts_queries;	 /* its lbhost has said that it understands questions */
	bool has_per_pool_state; /* its state differs between its pools */
	struct hf_lbhost_flags host;
};

struct hf_backends {
	/* forwarding/ sets their `has_per_pool_state`. */
	struct hf_backend_info info[HF_MAX_BACKENDS];
	/* Open addressing by identity. Rebuilt when a backend is gone. */
	uint16_t index[2 * HF_MAX_BACKENDS];
	uint16_t last_assigned;
	uint32_t end; /* one more than the highest id given so far */
	/* Whether flows may have no pin here, and whether their cookies name backends. In both
	 * cases a drain lasts its whole time, even if this node has no pins of the backend. */
	bool may_lack_pins, has_cookies;
};

/* Returns NULL without memory. The caller frees it with hf_backends_delete(). */
struct hf_backends *hf_backends_new(void);
void hf_backends_delete(struct hf_backends *backends);

/* Takes over the entry `id` of a former lbnode's map. The backend drains for `drain`, unless the
 * next plan has it. */
void hf_backends_adopt(struct hf_backends *backends, uint16_t id, const struct hf_backend *entry,
		       struct hf_ms now, struct hf_ms drain_timeout);

/* Returns the id of a backend that drains on other nodes, and adds it if it is unknown here.
 * HF_NO_BACKEND: no id is free. */
uint16_t hf_backends_add_draining(struct hf_backends *backends, const struct hf_backend *entry,
				  struct hf_ms now, struct hf_ms until);

/*
 * Gives each backend of the plan its id. Those that are not in the plan drain for the
 * configuration's drain timeout, those that an operator drains for as long as the plan says.
 * Returns 0. On errors nothing changes: -ENOSPC if there are too few ids, -ENOMEM.
 */
int hf_backends_apply(struct hf_backends *backends, const struct hf_plan *plan, struct hf_ms now);

/* Sets whether flows may have no pin on this node. */
void hf_backends_set_may_lack_pins(struct hf_backends *backends, bool may_lack_pins);
/* Sets what the backend's lbhost does. */
void hf_backends_set_host(struct hf_backends *backends, uint16_t id, struct hf_lbhost_flags host);
/* Notes that the backend's lbhost understands questions. */
void hf_backends_set_accepts_queries(struct hf_backends *backends, uint16_t id);

/* Returns the id of the backend with this identity; HF_NO_BACKEND: it has none. */
uint16_t hf_backends_id(const struct hf_backends *backends, uint64_t identity);

/* Returns the id of the backend at an address, or HF_NO_BACKEND. One with this `encapsulation` is
 * preferred to one with the other. `gue_port` is in host order. */
uint16_t hf_backends_find_by_address(const struct hf_backends *backends,
				     const struct hf_address *address,
				     enum hf_config_encapsulation encapsulation, uint16_t gue_port);
/* The same, but prefers the id that the address has in the pool of the backend `member`. */
uint16_t hf_backends_find_in_pool_of(const struct hf_backends *backends, uint16_t member,
				     const struct hf_address *address, uint16_t gue_port);

/* Returns the id of a backend by its name in records, or HF_NO_BACKEND. */
uint16_t hf_backends_find_by_name(const struct hf_backends *backends, uint32_t name);

/* Whether the id stands for a backend: it is SERVING or DRAINING. */
bool hf_backend_exists(const struct hf_backend_info *info);

/* Returns the backend's state in the pool where it is best (memberships.h). */
enum hf_pool_member_state hf_backend_member_state(const struct hf_backend_info *info);

const struct hf_backend_info *hf_backends_get(const struct hf_backends *backends, uint16_t id);

/*
 * Takes the result of a whole sweep, begun at `began`, that counted pins[id] of each backend. Ends
 * drains, and frees the ids that no pin holds any more. Calls gone() for each backend that has just
 * become GONE. A sweep that began before a drain does not end it: it may have missed the youngest
 * pins.
 */
void hf_backends_on_sweep_done(struct hf_backends *backends, const uint32_t *pin_counts,
			       struct hf_ms sweep_start, struct hf_ms now,
			       void (*on_gone)(void *context, uint16_t id), void *context);

#endif
