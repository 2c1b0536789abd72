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

#define HF_HOST_INTERFACES_MAX 16

/* Where the service of a VIP's port listens. Ports in host order. */
struct hf_host_mapping {
	struct hf_address vip;
	uint16_t vip_port, service_port;
	/* The one address that it listens on; family 0: on the VIP. */
	struct hf_address listen_address;
	uint8_t protocol; /* 0: TCP and UDP */
};

struct hf_host_settings {
	const char *instance;
	const char *interface[HF_HOST_INTERFACES_MAX];
	uint32_t interface_count;
	struct hf_prefix allowed[HF_HOST_ROLES][HF_HOST_PREFIXES_MAX];
	uint32_t allowed_count[HF_HOST_ROLES];
	const char *namespace[HF_HOST_NAMESPACES_MAX]; /* besides lbhost's own */
	uint32_t namespace_count;
	struct hf_host_mapping mapping[HF_HOST_PORTS_MAX];
	uint32_t mapping_count;
	uint16_t gue_port;
	uint16_t mtu; /* of the path from the nodes; 0: the interface's */
	bool uses_generic_xdp, avoids_xdp;
	bool sets_up;		  /* --set-up (lbhost/setup/setup.h) */
	bool vips_are_translated; /* the host's NAT leads clients on, so VIPs are not local */
	struct hf_cookie_settings cookie;
	struct hf_config_metrics metrics; /* where metrics are served */
};

/* Whether the options name the address in this role. */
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

/* The VIP's port that leads to this port of a TCP service. */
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

/* Whether an earlier --port leads to the same service. Then answers would not tell which port to
 * restore, so packets keep theirs, and are led to the service's socket instead. */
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

/* Others may use `settings`, the maps and variables of `bpf` (programs.h), and `claims`. */
struct hf_host {
	const struct hf_host_settings *settings;
	struct host_bpf *bpf;
	struct hf_growing_map askers;
	struct ring_buffer *claims; /* consuming it sends them to the nodes that have asked */
	struct hf_claim_sender sender;
	struct hf_namespace namespace[HF_HOST_NAMESPACES_MAX];
	struct hf_ms retry_at;	  /* nothing is attached again before this time */
	bool has_socket_programs; /* they could be attached */
	int list_link;		  /* negative: none */
};

/* Begins the trial, loads the programs and fills their maps. Attaches nothing yet. The host must be
 * closed even if this fails. */
int hf_host_open(struct hf_host *host, const struct hf_host_settings *settings,
		 struct hf_xdp_attempt *attempt);
void hf_host_close(struct hf_host *host);

/* Copies the addresses that the host has now into the programs' map. */
int hf_host_refresh_addresses(struct hf_host *host);

int hf_host_attach(struct hf_host *host);
/* Attaches programs again if they were detached, their pins deleted, or their interface recreated.
 * Follows the services' namespaces, too. Call it about once a second. `filters_changed`: tc's
 * filters may have changed, which the kernel reports. */
void hf_host_restore(struct hf_host *host, bool filters_changed);

/* Tells the nodes' probes that this agent runs, and lists connections on `port`; 0: it does not.
 * Call it about once a second. */
void hf_host_advertise_list_port(struct hf_host *host, uint16_t port);

/* Whether the request has the ticket that answers to probes carry. */
bool hf_host_is_ticket_valid(const struct hf_host *host,
			     const struct hf_conn_list_request *request);
/* Writes a list's entries for the services that have opened connections since this agent started.
 */
void hf_host_list_services(const struct hf_host *host, FILE *out);

/* Leads nodes that connect to the port of hf_host_advertise_list_port() to this listening socket,
 * as long as the agent runs. */
int hf_host_set_list_socket(struct hf_host *host, int socket);

/* Returns a counter's sum since the programs were loaded. */
uint64_t hf_host_read_counter(const struct hf_host *host, enum hf_host_counter counter);

/* True if programs of an earlier agent are still attached. */
bool hf_host_is_pinned(const char *instance);

#endif
