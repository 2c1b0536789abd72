/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder handles a node that is also a backend. Start here.
 *
 * If a pool lists an address of this node, the node has its own backend (lib/packet/own_backend.h).
 * lbnode then maintains the veth pair over which that backend hands back packets of connections
 * that it does not have, and drains the backend together with the node. It also runs lbhost, the
 * backend agent, as its child, unless the operator has set one up.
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
	struct hf_check_runner *check_runner;
	const struct hf_shared_state *shared;
};

/* The `char *` fields are NULL or allocated. */
struct hf_own_backend {
	struct hf_own_backend_deps deps;
	struct hf_interface_vips interface_vips;
	/* lbhost's options for the VIPs that the backend serves now (plan/core/host_options.h). */
	char *wanted_options;
	/* `wanted_options`, plus the options of removed VIPs whose connections still drain; "":
	 * lbhost's BPF programs are not attached. */
	char *active_options;
	struct hf_ms options_changed_at; /* when `wanted_options` last changed */
	char *command;			 /* the child's command line */
	pid_t child;			 /* the lbhost process; 0: none runs */
	struct hf_ms restart_at;	 /* earliest time at which the child may be started again */
	/* What is wrong with lbhost and how to fix it, as static texts; NULL: nothing is wrong. */
	const char *problem, *remedy;
	bool has_drained_all_vips; /* no VIP of `active_options` is needed any more */
	bool was_node_leaving;	   /* at the last tick */
	bool is_detaching;	   /* `child` is `lbhost --detach`, which must not be interrupted */
	struct hf_address address; /* address of this machine's backend */
	struct hf_ms address_last_seen; /* when `address` was last found to be local */
};

void hf_own_backend_init(struct hf_own_backend *own, const struct hf_own_backend_deps *deps);

/* Starts or restarts lbhost as the current pools require, or detaches its BPF programs if it is no
 * longer needed. Call it about once a second, and when the node's drain begins or ends. */
void hf_own_backend_tick(struct hf_own_backend *own);
/* Reports that these removed VIPs have no connections any more. The next tick removes them from
 * this host. */
void hf_own_backend_release_vips(struct hf_own_backend *own, const struct hf_prefix *vips);
/* Adds the VIPs of DNS and NTP services to the backend's interface again (interface_vips.h). Call
 * it when the kernel has removed addresses. */
void hf_own_backend_restore_vips(const struct hf_own_backend *own);
/* Terminates the lbhost process. Its BPF programs stay attached. */
void hf_own_backend_stop(struct hf_own_backend *own);

/* Returns whether the backend of a drained node may still have connections, or gets new ones. */
bool hf_own_backend_is_in_use(const struct hf_own_backend *own);

/* Removes lbhost's BPF programs, and the veth pair if `has_veth`. Call it when the data plane is
 * removed, while no lbnode daemon runs. */
void hf_own_backend_tear_down(const char *instance, bool has_veth);

#endif
