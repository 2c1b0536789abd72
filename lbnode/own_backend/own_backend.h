/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder serves nodes that are backends, too. Start here.
 *
 * If a pool lists an address of this node, it is a backend, too (lib/packet/own_backend.h). Then
 * lbnode keeps the veth pair, drains the backend together with the node, and runs lbhost as its
 * child, unless the operator has set one up.
 */
#ifndef HF_LBNODE_OWN_BACKEND_H
#define HF_LBNODE_OWN_BACKEND_H

#include <stdbool.h>
#include <sys/types.h>

#include "lbnode/own_backend/interface_vips.h"
#include "lib/base/time.h"
#include "lib/net/address.h"

struct hf_own_backend_deps {
	const struct hf_lbnode *lbnode;
	const struct hf_planner *planner;
	const struct hf_forwarding *forwarding;
	const struct hf_backends *backends;
	struct hf_netlink *netlink;
	const struct hf_readiness *readiness;
	const struct hf_home_updater *home_updater;
	struct hf_interfaces *interfaces;
	struct hf_l2_announcer *l2_announcer;
	struct hf_check_runner *checking;
};

/* Texts are NULL or allocated. */
struct hf_own_backend {
	struct hf_own_backend_deps deps;
	struct hf_interface_vips interface_vips;
	char *wanted_options;	      /* options for its VIPs (plan/core/host_options.h), */
	char *active_options;	      /* and with those that drain; "": lbhost is not attached */
	struct hf_ms options_changed; /* when `wanted` last did */
	char *command;		      /* of the child */
	pid_t child;		      /* 0: none runs */
	struct hf_ms restart_at;      /* when it may be started */
	const char *problem, *remedy; /* static; NULL: lbhost works, or is not needed */
	bool has_drained;	      /* no VIP of `kept` is needed any more */
	bool was_draining;
	bool is_detaching;	   /* `child` is `lbhost --detach`, which must not be interrupted */
	struct hf_address address; /* of this machine's backend, */
	struct hf_ms address_last_seen; /* and when it was last found to be local */
};

void hf_own_backend_init(struct hf_own_backend *own, const struct hf_own_backend_deps *deps);

/* To be called every second or so, and when the node's drain begins or ends. */
void hf_own_backend_tick(struct hf_own_backend *own);
/* Call it when VIPs have drained. The next turn removes them from this host. */
void hf_own_backend_release_vips(struct hf_own_backend *own, const struct hf_prefix *vips);
/* Call it when the kernel has removed addresses. */
void hf_own_backend_restore_vips(const struct hf_own_backend *own);
/* Ends lbhost, whose programs stay attached. */
void hf_own_backend_stop(struct hf_own_backend *own);

/* Whether the backend of a drained node may still have connections. */
bool hf_own_backend_is_busy(const struct hf_own_backend *own);

/* For removing a data plane while no lbnode runs: removes lbhost's programs, and the veth pair. */
void hf_own_backend_tear_down(const char *instance, bool has_link);

#endif
