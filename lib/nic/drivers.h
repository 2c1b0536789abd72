/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * What NIC drivers do with a native XDP program, according to the sources of Linux 6.1 to 6.18.
 * drivers.c has the table by which all programs choose their hook. It does no I/O: nic.h reads the
 * facts.
 */
#ifndef HF_NIC_DRIVERS_H
#define HF_NIC_DRIVERS_H

#include <net/if.h>
#include <stdbool.h>
#include <stdint.h>

#define HF_NIC_TEXT_SIZE   256
#define HF_NIC_DRIVER_SIZE 32

struct hf_nic {
	char interface[IF_NAMESIZE];
	char driver[HF_NIC_DRIVER_SIZE]; /* as `ethtool -i` names it; "": not known */
	uint32_t mtu;			 /* 0: not known */
	/* The interface on which the MTU must be set: the NIC's bond if it is in one, or else the
	 * NIC itself. */
	char mtu_interface[IF_NAMESIZE];
	uint32_t queues, queues_max; /* receive queues; 0: not known */
	uint32_t processors;	     /* number of online CPUs */
	uint32_t kernel_version;     /* major * 1000 + minor: 6012 is Linux 6.12 */
	bool is_striding;	     /* mlx5 packs frames into large buffers (rx_striding_rq) */
	bool lacks_headroom;	     /* no headroom in front of packets: gve in GQI mode */
	bool strips_vlan_tags; /* the driver strips VLAN tags before a program sees the packet */
	bool shares_bond;      /* the NIC is in a bond with others that send at the same time */
	/* The kernel reports XDP features, so has_xdp and has_jumbo_xdp are valid. */
	bool reports_xdp;
	bool has_xdp, has_jumbo_xdp;
	struct {
		bool is_confirmed; /* the kernel reports that the veth's peer accepts XDP frames */
		/* Whether XDP has sent frames on the veth, and whether it has failed to, by the
		 * veth's counters. Set only if is_confirmed is false. */
		bool has_sent, has_failed;
	} veth;
};

/* Writes a shell command that makes the driver accept a native XDP program. Returns false if none
 * is known, or needed. Pass `is_refused` if the driver has already refused a program: the command
 * then also changes settings that may be the cause, but that we can't read. */
bool hf_nic_xdp_remedy(const struct hf_nic *nic, bool is_refused, char command[HF_NIC_TEXT_SIZE]);

/* Whether the driver accepts a native program, but puts packets where the program can't read them.
 * Writes the command that prevents this. */
bool hf_nic_hides_packets(const struct hf_nic *nic, char command[HF_NIC_TEXT_SIZE]);

/* Returns what goes wrong because the driver strips VLAN tags, or NULL if it does not strip them.
 * Writes the command that prevents it. The effect differs in generic XDP (`is_generic`), where the
 * kernel adds the tag again to whatever the program sends. */
const char *hf_nic_vlan_strip_problem(const struct hf_nic *nic, bool is_generic,
				      char command[HF_NIC_TEXT_SIZE]);

/* Returns the number of CPUs on which the driver drops packets that XDP redirects to it from
 * another interface. */
uint32_t hf_nic_cpus_dropping_redirects(const struct hf_nic *nic);

/* Returns why a native XDP program would not work although the driver accepts it, or NULL. The text
 * is meant to follow "interface NAME ". */
const char *hf_nic_xdp_defect(const struct hf_nic *nic);

/* Whether the NIC is a veth that is known to drop all that a native program sends. */
bool hf_nic_drops_xdp_tx(const struct hf_nic *nic);
/* Whether the NIC is a veth that drops all that native XDP sends, and its counters show that it has
 * already dropped frames. */
bool hf_nic_has_dropped_xdp_tx(const struct hf_nic *nic);

/* Whether the driver sends only the beginning of a jumbo frame that XDP redirects to it. */
bool hf_nic_truncates_redirects(const struct hf_nic *nic);

/* Returns false if native XDP is known to be harmless on the NIC. Otherwise writes why it is not,
 * as a sentence. `redirects`: the NIC also sends packets that other interfaces have received. */
bool hf_nic_xdp_drawback(const struct hf_nic *nic, bool redirects, char text[HF_NIC_TEXT_SIZE]);

/* Returns false if the driver is expected to refuse a native program. */
bool hf_nic_may_accept_xdp(const struct hf_nic *nic);

/* Whether the driver is known to restart the NIC when it gets an XDP program and had none
 * before. */
bool hf_nic_restarts_on_attach(const struct hf_nic *nic);
/* Whether the driver restarts the NIC, or may do so, each time that the program is replaced. */
bool hf_nic_may_restart_on_replace(const struct hf_nic *nic);

/* Whether a starting daemon should test native XDP on this NIC only after all else has worked, in
 * case the NIC restarts. False for drivers such as virtio_net, which often refuse for reasons that
 * can't be read, and which a test does not disturb. */
bool hf_nic_should_attach_late(const struct hf_nic *nic);

#endif
