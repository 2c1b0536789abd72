/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Attaches the data plane's program to the interfaces on which packets arrive, in XDP or tc (its
 * hook), and keeps it there. An interface may be removed and return, or someone may detach the
 * program or delete its files in bpffs; this module repairs that.
 *
 * At lbnode's start, call hf_interfaces_open(), _prepare() and _attach(), in this order.
 *
 * This folder manages the node's interfaces, its uplinks and the paths to backends. kernel/ queries
 * the kernel, and core/ draws conclusions from its answers and from probes. Start here.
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
	uint64_t total;	 /* packets lost in all */
	uint32_t recent; /* packets lost in the last 10 s */
};

struct hf_interface_losses {
	/* Packets that the driver could not send for the program. */
	struct hf_loss_counter tx_errors;
	struct hf_loss_counter rx_missed; /* packets dropped because the receive queues were full */
	/* Until this time, report that generic XDP drops GRO-merged packets. */
	struct hf_ms gro_warning_until;
	bool cannot_send; /* the interface is a veth that drops all that the program sends */
};

struct hf_netlink;

struct hf_interfaces {
	const char *instance;
	struct hf_netlink *netlink;
	struct hf_dataplane *dataplane;
	struct hf_forwarding *forwarding; /* NULL until the program is attached */
	/* Whether the configuration named the interfaces, and whether it named the hook, at
	 * lbnode's start. Otherwise they are chosen automatically. */
	bool are_names_configured, is_hook_configured;
	/* HF_CONFIG_XDP_AUTO is replaced once the hook is chosen. */
	enum hf_config_xdp_mode wanted_mode;
	/* The result of trying native XDP, with the reason if it can't be used. */
	struct hf_xdp_attempt xdp_attempt;
	char name_storage[HF_INTERFACES_MAX][IF_NAMESIZE];
	char *names[HF_INTERFACES_MAX]; /* point into `name_storage` */
	uint32_t count;
	/* The NICs come first in all arrays. One more entry may follow: HF_NODE_LINK, this node's
	 * end of a veth pair. It is needed if the node is also a backend, or runs in tc. */
	uint32_t nic_count;
	/* Ifindex of each interface that has the program; 0: it is missing, or has no program. */
	uint32_t attached_ifindex[HF_INTERFACES_MAX];
	/* Descriptors of the BPF links. They keep the programs attached if the files in bpffs are
	 * deleted. 0: not open. */
	int bpf_link_fds[HF_INTERFACES_MAX];
	/* The mode in which the program runs on each interface. It differs from `wanted_mode` where
	 * the driver requires that. */
	enum hf_config_xdp_mode mode[HF_INTERFACES_MAX];
	struct hf_ms retry_at; /* no repair is attempted before this time */
	/* Packets that an interface has lost, which the program's own counters don't include. */
	struct hf_interface_losses losses[HF_INTERFACES_MAX];
	struct hf_ms next_loss_poll; /* when the drivers' counters are next read */
	/* Senders whose packets are too big for their tunnels. */
	struct hf_oversize oversize;
	/* Ring buffer of the last ifindexes that auto_interfaces.c has decided not to add, so that
	 * it does not try them again. */
	uint32_t declined[HF_INTERFACES_MAX];
	uint32_t declined_count; /* number of all additions to `declined` */
};

/* Determines the interfaces, from the configuration or by auto_interfaces.h. Returns -ENODEV if
 * there are none. */
int hf_interfaces_open(struct hf_interfaces *interfaces, const char *instance,
		       const struct hf_config *config, struct hf_netlink *netlink);
/* Checks the interfaces and chooses the hook (XDP or tc), without disturbing any NIC. Errors are
 * logged. */
int hf_interfaces_prepare(struct hf_interfaces *interfaces);
/* Closes the descriptors. The program stays on the interfaces, and keeps forwarding. */
void hf_interfaces_close(struct hf_interfaces *interfaces);

/* Attaches the program to all interfaces, replacing that of a previous lbnode. Returns -ERESTART if
 * a driver refuses native XDP. lbnode must then repeat its start in tc mode; `xdp_attempt` has the
 * reason. */
int hf_interfaces_attach(struct hf_interfaces *interfaces, struct hf_dataplane *dataplane,
			 struct hf_forwarding *forwarding);

/* Adds an interface while lbnode runs, and attaches the program. Returns false if that is not
 * possible. */
bool hf_interfaces_add(struct hf_interfaces *interfaces, const char *name);

/* Whether the instance's previous lbnode had attached its program to HF_NODE_LINK. */
bool hf_interfaces_had_node_link(const char *instance);
/* Adds HF_NODE_LINK to the list. It gets the program as soon as it exists. */
void hf_interfaces_add_node_link(struct hf_interfaces *interfaces);

/* Attaches the program again to interfaces that have come back. Call this when the network has
 * changed. */
void hf_interfaces_reattach(struct hf_interfaces *interfaces);
/* Restores the tc filters that other programs have removed. Call this when filters have changed. */
void hf_interfaces_restore_filters(struct hf_interfaces *interfaces);
/* Restores detached programs and deleted files in bpffs, and polls the drivers' error counters.
 * Call this about once a second. */
void hf_interfaces_repair(struct hf_interfaces *interfaces);

/* Whether the program runs on the interface at this position in `names`. */
bool hf_interfaces_is_attached(const struct hf_interfaces *interfaces, uint32_t index);
/* Returns the ifindex of any interface that has the program, or 0 if none has. */
uint32_t hf_interfaces_any_ifindex(const struct hf_interfaces *interfaces);
/* Returns why packets are not forwarded as they should be, or NULL if they are. */
const char *hf_interfaces_problem(const struct hf_interfaces *interfaces);

/* Whether all packets that the program redirects are sent by the kernel, which can use any
 * device. */
bool hf_interfaces_uses_kernel_tx(const struct hf_interfaces *interfaces);

#endif
