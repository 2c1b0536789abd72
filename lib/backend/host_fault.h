/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Faults of a backend's interfaces. lbhost finds them, and reports only their codes to nodes. The
 * program that prints a fault gets the text from this file. So a compromised backend can't make it
 * suggest a harmful command to an operator.
 */
#ifndef HF_HOST_FAULT_H
#define HF_HOST_FAULT_H

#include <net/if.h>
#include <stdbool.h>
#include <stdint.h>

#define HF_HOST_FAULT_TEXT 200

/* These codes are sent in reports, so new ones are added at the end. */
enum hf_host_fault_code {
	HF_HOST_HAS_NO_FAULT,
	HF_HOST_INTERFACE_GONE,
	HF_HOST_PROGRAM_GONE,
	HF_HOST_FILTERS_GONE,
	HF_HOST_NIC_HIDES_PACKETS,
	HF_HOST_NIC_STRIPS_TAGS,
	HF_HOST_BRIDGE_MISSES_NAT,
	HF_HOST_HAS_LRO,
	HF_HOST_STRICT_RP_FILTER,
	HF_HOST_ANSWERS_ARP,
	HF_HOST_MTU_TOO_SMALL,
	HF_HOST_VETH_CANNOT_SEND,
	HF_HOST_FAULT_CODES,
};

struct hf_host_fault {
	uint16_t code;
	char interface[IF_NAMESIZE];
};

/* Advice for faults that lbhost can't detect itself. Both the nodes and lbhost's doctor (its
 * self-diagnosis) print it. */
#define HF_REMEDY_CONTAINER_QUEUE "lsns -t net -no PID | xargs -I{} nsenter -t {} -n ss -ltnp"
#define HF_REMEDY_LOST_ANSWERS                                                                    \
	"If `conntrack -S` on the hypervisor or firewall counts invalid packets, allow them "     \
	"(Proxmox VE: `nf_conntrack_allow_invalid: 1`). If not, let routers accept the VIP as a " \
	"source (uRPF)."

/* Whether this release knows the code, and a shell would parse the interface name as one plain
 * word. */
bool hf_host_fault_is_known(const struct hf_host_fault *fault);

/* Both functions need a fault for which hf_host_fault_is_known() is true. The text does not name
 * the interface. The remedy is a command or a sentence; it is written to `out`, which is
 * returned. */
const char *hf_host_fault_text(const struct hf_host_fault *fault);
const char *hf_host_fault_remedy(const struct hf_host_fault *fault, char out[HF_HOST_FAULT_TEXT]);

#endif
