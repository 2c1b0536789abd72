/* SPDX-License-Identifier: BSD-2-Clause */
/* What the parts of the doctor share. */
#ifndef HF_LBHOST_DOCTOR_EXAMINATION_H
#define HF_LBHOST_DOCTOR_EXAMINATION_H

#include <net/if.h>

#include "lbhost/dataplane/dataplane.h"
#include "lbhost/doctor/ruleset.h"
#include "lib/backend/host_fault.h"

enum severity { GOOD, DOUBTFUL, BAD };

/* One that --port names. */
struct hf_examined_port {
	struct hf_address vip;
	uint16_t vip_port, service_port;
	uint8_t protocol;
	bool has_listener;
	bool is_steered; /* to the service's socket, which the kernel would not find */
	bool is_needed;	 /* the other protocol has no service either */
};

struct examination {
	FILE *out;		    /* NULL: nothing is printed */
	struct hf_host_fault fault; /* the first one of an interface */
	const char *instance;
	struct hf_address client; /* as which it connects; family 0: it chooses */
	char interface[HF_HOST_INTERFACES_MAX][IF_NAMESIZE];
	uint32_t interface_count, vip_count;
	struct hf_address node[2]; /* one of IPv4 and one of IPv6; family 0: none */
	struct hf_examined_port port[2 * HF_HOST_PORTS_MAX];
	uint32_t port_count;
	struct hf_ruleset rules;
	int allowed_map;       /* the data plane's map; negative: there is none */
	bool lacks_tc_program; /* on an interface, so that no connection can be tried */
	bool is_in_tc;	       /* and not in XDP */
	bool has_vip_list;     /* VIPs, by --vip */
	bool lacks_vip;	       /* one that --vip names */
	bool has_quic;	       /* at a VIP */
	bool has_service, has_idle_prefix;
	bool has_passed_selftest; /* a connection that was tried */
	bool is_bad;
};

/* `remedy`: a command, or a sentence; "" if there is nothing to do. */
__attribute__((format(printf, 5, 6))) void add_finding(struct examination *e,
						       enum severity severity, const char *subject,
						       const char *remedy, const char *format, ...);

/* Checks each interface of the instance, and notes it. */
void hf_examine_interfaces(struct examination *e);

/* Checks the ports that --port names, and notes them. */
void hf_examine_ports(struct examination *e);

/* Connects to each known TCP port of the VIPs. `name`: how to call them. */
void hf_examine_services(struct examination *e, const struct hf_prefix *vips, const char *name);

#endif
