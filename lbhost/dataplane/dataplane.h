/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder loads and attaches the programs of bpf/, and fills their maps. Start here, and then
 * read hooks.h.
 *
 * The backend's BPF programs in the kernel, and their maps. Functions return 0 or a negative errno,
 * logged with its remedy.
 */
#ifndef HF_LBHOST_DATAPLANE_H
#define HF_LBHOST_DATAPLANE_H

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

#include "lbhost/bpf/types.h"
#include "lbhost/claims/claim_sender.h"
#include "lbhost/dataplane/cookie.h"
#include "lbhost/dataplane/namespaces.h"
#include "lib/net/address.h"
#include "lib/bpf/features.h"
#include "lib/bpf/growing_map.h"
#include "lib/bpf/xdp_attempt.h"
#include "lib/backend/connection_list.h"
#include "lib/config/config.h"
#include "lib/hairpin/hairpin.h"

#define HF_HOST_INTERFACES_MAX 16

/* One --port option: where the service of a VIP's port listens. Ports are in host byte order. */
struct hf_host_mapping {
	struct hf_address vip;
	uint16_t vip_port, service_port;
	/* The only address that the service listens on; family 0: the VIP. */
	struct hf_address listen_address;
	uint8_t protocol; /* 0: TCP and UDP */
};

struct hf_host_settings {
	const char *instance;
	const char *interface[HF_HOST_INTERFACES_MAX];
	uint32_t interface_count;
	struct hf_prefix allowed[HF_HOST_ROLES][HF_HOST_PREFIXES_MAX];
	uint32_t allowed_count[HF_HOST_ROLES];
	/* Network namespaces with services, besides lbhost's own. */
	const char *namespace[HF_HOST_NAMESPACES_MAX];
	uint32_t namespace_count;
	struct hf_host_mapping mapping[HF_HOST_PORTS_MAX];
	uint32_t mapping_count;
	uint16_t gue_port;
	uint16_t mtu; /* MTU of the path from the nodes; 0: the interface's */
	bool uses_generic_xdp, avoids_xdp;
	bool sets_up; /* --set-up (lbhost/setup/setup.h) */
	/* --translated: the host's NAT forwards clients' packets, so VIPs are not local. */
	bool vips_are_translated;
	struct hf_cookie_settings cookie;
	const char *cgroup;		  /* whose processor use is reported; NULL: the host's */
	struct hf_config_metrics metrics; /* where metrics are served */
};

/* Whether the address is in one of the prefixes that the options give for `role`: nodes, VIPs or
 * backends. */
static inline bool hf_host_allows(const struct hf_host_settings *s, enum hf_host_role role,
				  const struct hf_address *address)
{
	for (uint32_t i = 0; i < s->allowed_count[role]; i++)
		if (hf_prefix_contains(&s->allowed[role][i], address))
			return true;
	return false;
}

static inline bool hf_mapping_has_protocol(const struct hf_host_mapping *m, uint8_t protocol)
{
	return !m->protocol || m->protocol == protocol;
}

/* Returns the VIP's port that is mapped to `port` of a TCP service, or `port` itself if there is
 * none. */
static inline uint16_t hf_host_vip_port(const struct hf_host_settings *s,
					const struct hf_address *vip, uint16_t port)
{
	for (uint32_t i = 0; i < s->mapping_count; i++)
		if (s->mapping[i].service_port == port &&
		    hf_mapping_has_protocol(&s->mapping[i], IPPROTO_TCP) &&
		    hf_address_equal(&s->mapping[i].vip, vip))
			return s->mapping[i].vip_port;
	return port;
}

/* Whether an earlier --port maps another port of this VIP to the same service port as `m`. If both
 * were rewritten, a reply would not show which port to restore. So packets for `m` keep their port,
 * and are steered to the service's socket instead. */
static inline bool hf_mapping_shares_service(const struct hf_host_settings *s,
					     const struct hf_host_mapping *m, uint8_t protocol)
{
	for (const struct hf_host_mapping *other = s->mapping; other < m; other++)
		if (other->service_port == m->service_port &&
		    hf_mapping_has_protocol(other, protocol) &&
		    hf_address_equal(&other->vip, &m->vip))
			return true;
	return false;
}

/* The loaded data plane. Other modules may use `settings`, the maps and variables of `bpf`
 * (programs.h), and `claims`. */
struct hf_host {
	const struct hf_host_settings *settings;
	struct host_bpf *bpf;
	struct hf_growing_map askers;
	struct hf_hairpin *hairpin;
	/* The BPF ring of claims, which tell nodes that this host has a connection. Consuming the
	 * ring sends them. */
	struct ring_buffer *claims;
	struct hf_claim_sender sender;
	struct hf_namespace namespace[HF_HOST_NAMESPACES_MAX];
	/* After a failure, programs are not attached again before this time. */
	struct hf_ms retry_at;
	bool has_socket_programs; /* the programs of socket_programs.h could be attached */
	/* BPF link of the program that steers nodes to the list server; negative: none. */
	int list_link;
};

/* Chooses between native XDP and tc, loads the programs and fills their maps. Attaches nothing yet;
 * `attempt` holds the state of the XDP checks. Call hf_host_close() even if this fails. */
int hf_host_open(struct hf_host *host, const struct hf_host_settings *settings,
		 struct hf_xdp_attempt *attempt);
void hf_host_close(struct hf_host *host);

/* Copies the addresses that the host has now into the programs' map. */
int hf_host_refresh_addresses(struct hf_host *host);
/* Whether tunnels can't reach the address until a --vip names it. */
bool hf_host_refuses_vip(const struct hf_host *host, const struct hf_address *vip);

int hf_host_attach(struct hf_host *host);
/* Attaches programs again if they were detached, their bpffs pins deleted, or their interface
 * recreated. Also updates the services' namespaces. Call it about once a second. `filters_changed`
 * is true if the kernel has reported a possible change of tc's filters. */
void hf_host_restore(struct hf_host *host, bool filters_changed);

/* Applies changes of the host's roles, or of its network, to the hairpin. */
void hf_host_update_hairpin(const struct hf_host *host);

/* Makes the replies to nodes' probes say that lbhost's daemon runs, and that the list of this
 * host's connections is served on `port` (0: not served). This expires, so call it about once a
 * second. */
void hf_host_advertise_list_port(struct hf_host *host, uint16_t port);

/* Whether a node's request for the connection list has the right ticket. The ticket is a random
 * secret, which nodes learn from the replies to their probes. */
bool hf_host_is_ticket_valid(const struct hf_host *host,
			     const struct hf_conn_list_request *request);
/* Writes an entry of the connection list for each VIP and port that has accepted connections since
 * lbhost started. The entry tells nodes whether lbhost can see that service's sockets. */
void hf_host_list_services(const struct hf_host *host, FILE *out);

/* Makes BPF steer nodes that connect to the advertised list port (hf_host_advertise_list_port()) to
 * this listening socket, as long as lbhost runs. */
int hf_host_set_list_socket(struct hf_host *host, int socket);

/* Returns a counter's sum over all CPUs, since the programs were loaded. */
uint64_t hf_host_read_counter(const struct hf_host *host, enum hf_host_counter counter);

/* Whether the instance's program is pinned in bpffs: an lbhost has attached it, and may have
 * stopped since. */
bool hf_host_is_pinned(const char *instance);

#endif
