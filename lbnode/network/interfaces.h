/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder looks after the node's place in the network: its interfaces, its uplinks, and the
 * paths to backends. kernel/ asks the kernel, and core/ decides what follows from its answers and
 * from probes. Start here.
 *
 * The interfaces on which packets arrive, and the program on them. Both may disappear: an interface
 * is removed and returns, or someone detaches the program, deletes its pins or unmounts bpffs. This
 * restores them.
 */
#ifndef HF_LBNODE_INTERFACES_H
#define HF_LBNODE_INTERFACES_H

#include <net/if.h>
#include <stdbool.h>
#include <stdint.h>

#include "lbnode/bpf/maps/types.h"
#include "lbnode/flows/core/oversize.h"
#include "lib/base/time.h"
#include "lib/bpf/xdp_attempt.h"
#include "lib/config/config.h"

#define HF_INTERFACES_MAX (HF_MACS_MAX / 2)

struct hf_loss_counter {
	uint64_t total;	 /* packets */
	uint32_t recent; /* in the last 10 s */
};

struct hf_interface_losses {
	/* Packets that the driver could not send for the program. */
	struct hf_loss_counter tx_errors;
	struct hf_loss_counter rx_missed; /* packets that arrived while the interface had no room */
	/* Until then, report that generic XDP drops joined segments. */
	struct hf_ms gro_warning_until;
	bool cannot_send; /* it is a veth that drops all that the program sends */
};

struct hf_netlink;

struct hf_interfaces {
	const char *instance;
	struct hf_dataplane *dataplane;
	struct hf_forwarding *forwarding;	 /* NULL until the program is attached */
	bool are_configured, is_hook_configured; /* in the configuration at the start */
	enum hf_config_xdp_mode wanted_mode;	 /* HF_CONFIG_XDP_AUTO has been decided */
	struct hf_xdp_attempt xdp_attempt;
	char name_storage[HF_INTERFACES_MAX][IF_NAMESIZE];
	char *names[HF_INTERFACES_MAX]; /* in `text` */
	uint32_t count;
	uint32_t nic_count;		      /* without HF_NODE_LINK, which comes last */
	uint32_t attached[HF_INTERFACES_MAX]; /* ifindex; 0: the interface is not there */
	/* Descriptors, which keep the programs on their interfaces if the pins are deleted. 0: not
	 * open. */
	int link_fds[HF_INTERFACES_MAX];
	enum hf_config_xdp_mode mode[HF_INTERFACES_MAX]; /* as configuration and driver allow */
	struct hf_ms retry_at;				 /* no repair before that */
	/* Packets that an interface has lost, which the program's own counters don't include. */
	struct hf_interface_losses losses[HF_INTERFACES_MAX];
	struct hf_ms next_loss_poll; /* when to look again */
	struct hf_oversize oversize;
	uint32_t declined[HF_INTERFACES_MAX]; /* the last ifindexes that were not added */
	uint32_t declined_count;	      /* ever */
};

/* Finds their names, in the configuration or by auto_interfaces.h. -ENODEV: there are none. */
int hf_interfaces_open(struct hf_interfaces *interfaces, const char *instance,
		       const struct hf_config *config, struct hf_netlink *netlink);
/* Checks them and chooses the hook, without disturbing a card. Errors are logged. */
int hf_interfaces_prepare(struct hf_interfaces *interfaces);
/* The program stays on the interfaces, and keeps forwarding. */
void hf_interfaces_close(struct hf_interfaces *interfaces);

/* Attaches the program to all of them, and replaces a former lbnode's. -ERESTART: a driver refuses,
 * so lbnode must start again with the obstacle that `trial` now has. */
int hf_interfaces_attach(struct hf_interfaces *interfaces, struct hf_forwarding *forwarding);

/* Adds one while lbnode runs, and attaches the program. False: it can't have the program. */
bool hf_interfaces_add(struct hf_interfaces *interfaces, const char *name);

/* Whether the instance's former lbnode has attached its program to HF_NODE_LINK. */
bool hf_interfaces_had_node_link(const char *instance);
/* Adds HF_NODE_LINK, which gets the program when it is there. */
void hf_interfaces_add_node_link(struct hf_interfaces *interfaces);

/* To be called when the network has changed: an interface that is back gets the program again. */
void hf_interfaces_update(struct hf_interfaces *interfaces);
/* To be called when tc's filters have changed: restores those that others have removed. */
void hf_interfaces_restore_filters(struct hf_interfaces *interfaces);
/* To be called every second or so: looks for lost programs and pins, and at drivers' errors. */
void hf_interfaces_repair(struct hf_interfaces *interfaces);

/* Whether the program runs on the interface of that index. */
bool hf_interfaces_is_attached(const struct hf_interfaces *interfaces, uint32_t index);
/* The ifindex of an interface that has the program; 0: none has. */
uint32_t hf_interfaces_any_ifindex(const struct hf_interfaces *interfaces);
/* Why packets are not forwarded as they should be; NULL: they are. */
const char *hf_interfaces_problem(const struct hf_interfaces *interfaces);

/* Whether the kernel sends all that the program redirects, which it can do by any device. */
bool hf_interfaces_send_by_kernel(const struct hf_interfaces *interfaces);

#endif
