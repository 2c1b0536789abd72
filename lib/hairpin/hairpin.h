/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder gives a VIP the same meaning on nodes and backends as on any client. Start here, and
 * then read bpf/send.h.
 *
 * A VIP is local on such a host, so Linux hands the host's own packets for it to the host itself.
 * The **hairpin** lets a flow stay only if this host serves the service, or reaches no node. Any
 * other flow leaves from the host's own address, and reaches a node as a client's would. A node
 * uses its own data plane.
 *
 *	program --> lo ------------.                 .--> this host's stack
 *	                           +--> bpf/send.h --+
 *	container --> its bridge --'                 '--> node --> backend
 *	    ^                                                         |
 *	    '------------------------ bpf/receive.h <-- NIC <---------'
 *
 * lbnode and lbhost each build the programs of bpf/ into an object of their own. On a machine that
 * runs both, a flow leaves if either says so. Programs and maps outlive their daemon.
 */
#ifndef HF_HAIRPIN_H
#define HF_HAIRPIN_H

#include "lib/backend/service_roles.h"
#include "lib/bpf/tc_filter.h"

struct bpf_object;
struct hf_hairpin;

/* The interfaces on which a daemon receives. */
struct hf_nic_names {
	const char *const *name;
	uint32_t count;
};

/* Call it before the object is loaded: it then takes over the flows and the roles of the previous
 * daemon. */
void hf_hairpin_reuse_maps(const char *instance, struct bpf_object *object);

/* `handle` tells lbnode's tc filters from lbhost's. Returns NULL if out of memory. */
struct hf_hairpin *hf_hairpin_new(const char *instance, struct bpf_object *object,
				  enum hf_tc_handle handle);
void hf_hairpin_delete(struct hf_hairpin *hairpin);

/* Takes ownership of this host's new roles, which also show that a node works, and sorts them.
 * Returns whether they differ from those in force. */
bool hf_hairpin_set_roles(struct hf_hairpin *hairpin, struct hf_service_roles *roles);
/* Whether the address is this host's, or that of one of its containers. */
bool hf_hairpin_is_own_client(const struct hf_hairpin *hairpin, const struct hf_address *client);
/* Has this VIP's packets looked at, even if no roles name it. */
void hf_hairpin_add_vip(struct hf_hairpin *hairpin, const struct hf_address *vip);
/* Call it when routes, addresses or interfaces have changed. */
void hf_hairpin_on_network_change(struct hf_hairpin *hairpin);

/* Applies all changes, and restores what other programs have removed. Nothing is attached until
 * some VIP is local. Call it several times a second. Returns whether the hairpin is in use. */
bool hf_hairpin_tick(struct hf_hairpin *hairpin, struct hf_nic_names nics);

/* Detaches the programs, and restores the host's settings. Call it while the daemon does not run,
 * and before its bpffs pins are removed. */
void hf_hairpin_remove(const char *instance, enum hf_tc_handle handle);

#endif
