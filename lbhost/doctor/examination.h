/* SPDX-License-Identifier: BSD-2-Clause */
/* The state and helpers that the checks of `lbhost --doctor` share. */
#ifndef HF_LBHOST_DOCTOR_EXAMINATION_H
#define HF_LBHOST_DOCTOR_EXAMINATION_H

#include <net/if.h>

#include "lbhost/dataplane/dataplane.h"
#include "lbhost/doctor/ruleset.h"
#include "lib/backend/host_fault.h"

enum severity { GOOD, DOUBTFUL, BAD };

/* A port that a --port option maps. */
struct hf_examined_port {
	struct hf_address vip;
	uint16_t vip_port, service_port;
	uint8_t protocol;
	bool has_listener;
	/* Packets are steered to the service's socket, which the kernel would not find. */
	bool is_steered;
	/* Whether a failed TCP test of this port is a fault. It is, unless only UDP or a container
	 * serves the port. */
	bool is_needed;
};

struct examination {
	FILE *out;		    /* NULL: nothing is printed */
	struct hf_host_fault fault; /* the first bad finding about an interface */
	const char *instance;
	/* Source address of test connections; family 0: chosen automatically. */
	struct hf_address client;
	char interface[HF_HOST_INTERFACES_MAX][IF_NAMESIZE];
	uint32_t interface_count, vip_count;
	/* A node's IPv4 address and a node's IPv6 address; family 0: none. */
	struct hf_address node[2];
	struct hf_examined_port port[2 * HF_HOST_PORTS_MAX];
	uint32_t port_count;
	struct hf_ruleset rules;
	/* Descriptor of the BPF map with the prefixes of nodes, VIPs and backends; negative:
	 * none. */
	int allowed_map;
	/* An interface lacks lbhost's tc programs, so no connection can be tested. */
	bool lacks_tc_program;
	bool is_in_tc;	   /* lbhost decapsulates in tc, and not in XDP */
	bool has_vip_list; /* lbhost was started with --vip */
	bool lacks_vip;	   /* a VIP that --vip names is missing on this host */
	bool has_quic;	   /* a service listens on UDP port 443 of a VIP */
	bool has_service, has_idle_prefix;
	bool has_passed_selftest; /* the host has accepted a test connection */
	bool is_bad;
};

/* Prints the result of one check. `remedy` is a command or a sentence, or "" if there is nothing to
 * do. */
__attribute__((format(printf, 5, 6))) void add_finding(struct examination *e,
						       enum severity severity, const char *subject,
						       const char *remedy, const char *format, ...);

/* Checks each interface of the instance, and stores its name in `e`. */
void hf_examine_interfaces(struct examination *e);

/* Checks the ports that --port names, and stores them in `e`. */
void hf_examine_ports(struct examination *e);

/* Connects to each known TCP port of the VIPs. `name` stands for the VIPs in the output. */
void hf_examine_services(struct examination *e, const struct hf_prefix *vips, const char *name);

#endif
