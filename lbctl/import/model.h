/* SPDX-License-Identifier: BSD-2-Clause */
/* Virtual servers of IPVS from keepalived or ipvsadm, reduced to what Holdfast supports. */
#ifndef HF_LBCTL_IMPORT_MODEL_H
#define HF_LBCTL_IMPORT_MODEL_H

#include <stdbool.h>

#include "lbctl/each.h"
#include "lbctl/import/diagnostics.h"
#include "lib/net/address.h"
#include "lib/net/protocol.h"

enum hf_forwarding {
	HF_FORWARD_NAT,
	HF_FORWARD_DIRECT,
	HF_FORWARD_IPIP,
	HF_FORWARD_GUE,
	HF_FORWARD_GRE
};

/* How IPVS sends packets to a real server. */
struct hf_forwarding_method {
	struct hf_location place;
	enum hf_forwarding kind;
	uint32_t port; /* port of GUE */
};

struct hf_check_times {
	uint32_t delay_loop, connect_timeout; /* milliseconds; 0: not set */
	uint32_t retry;			      /* UINT32_MAX: not set */
};

enum hf_checker_type {
	HF_CHECKER_TCP,
	HF_CHECKER_HTTP,
	HF_CHECKER_HTTPS,
	HF_CHECKER_SMTP,
	HF_CHECKER_DNS,
	HF_CHECKER_UDP,
	HF_CHECKER_MISC,
	HF_CHECKER_OTHER, /* not supported by Holdfast */
};

/* One checker of a real server. Texts that are not set are NULL. */
struct hf_checker {
	struct hf_location place;
	enum hf_checker_type type;
	const char *name; /* keepalived's keyword */
	struct hf_check_times times;
	uint32_t port; /* 0: the real server's port */
	const char *address;
	const char *path, *host;
	const char *regex, *regex_options;
	bool is_regex_reversed;		 /* a match is a failure */
	uint32_t status_min, status_max; /* 0: not set */
	uint32_t urls;
	const char *query;		/* DNS */
	const char *payload, *expected; /* UDP, in hex */
	bool needs_reply;
	const char **command; /* the program and its arguments */
	uint32_t command_count;
	uint32_t command_timeout; /* seconds */
	/* Whether this checker was tried as the pool's one health check. If it was rejected, a
	 * diagnostic says why. */
	bool is_tried;
	bool is_used; /* is the pool's health check, or differs from it only in its times */
	const char *cert_file, *key_file;
	struct hf_checker *next;
};

/* What keepalived does to the connections of a real server that fails: inhibit_on_failure. */
enum hf_inhibit { HF_INHIBIT_NOT_SET, HF_INHIBIT_KEEPS, HF_INHIBIT_ENDS };

struct hf_real_server {
	struct hf_location place;
	struct hf_address address;
	uint32_t port;			    /* 0: the virtual server's port */
	bool has_own_port;		    /* `port` differs from the virtual server's */
	uint32_t weight;		    /* UINT32_MAX: not set */
	uint32_t written_weight;	    /* the weight in keepalived.conf, before it is scaled */
	struct hf_forwarding_method method; /* place.line 0: not set */
	struct hf_check_times times;
	const char *host; /* for HTTP checks */
	struct hf_checker *checkers, *last_checker;
	bool is_left_out;
	bool is_drained; /* keepalived gave it weight 0 */
	bool is_sorry;	 /* the sorry_server */
	enum hf_inhibit inhibit;
};

/* What clients connect to. */
struct hf_virtual_address {
	struct hf_location place;
	struct hf_prefix vips;
	uint32_t port; /* 0: all ports */
};

/* Persistence: IPVS sends all connections of a client to one real server. */
struct hf_persistence {
	struct hf_location place; /* line 0: no persistence */
	struct hf_location mask_place;
	uint32_t ipv4_mask; /* host order; addresses that are equal under it are one client */
	uint32_t ipv6_bits;
	uint32_t seconds; /* 0: not given */
};

#define HF_NO_PERSISTENCE ((struct hf_persistence){ .ipv4_mask = UINT32_MAX, .ipv6_bits = 128 })

enum hf_virtual_protocol { HF_VIRTUAL_NONE, HF_VIRTUAL_TCP, HF_VIRTUAL_UDP, HF_VIRTUAL_SCTP };

struct hf_virtual_server {
	struct hf_location place;
	char name[64]; /* name of its pool */
	const char *group;
	enum hf_virtual_protocol protocol;
	const char *scheduler; /* NULL: not set */
	struct hf_forwarding_method method;
	bool hashes_ports; /* sh-port, mh-port: ports are hashed, too, not only addresses */
	struct hf_persistence persistence;
	/* All connections of a client go to one backend; a client is a prefix of the next
	 * lengths. */
	bool has_affinity;
	uint32_t client_ipv4_bits, client_ipv6_bits;
	uint32_t affinity_timeout_s; /* 0: the default */
	bool is_one_packet;
	bool ignores_weights; /* the weights differ, but the scheduler ignores them */
	bool uses_fwmark;     /* selected by a firewall mark, not by addresses */
	uint32_t quorum;      /* sum of weights; 0: not set */
	struct hf_location quorum_place;
	uint32_t min_backends; /* 0: not set */
	uint32_t weight;       /* default for real servers without a weight */
	struct hf_check_times times;
	const char *host;
	struct hf_virtual_address *addresses;
	uint32_t address_count;
	struct hf_real_server *reals;
	uint32_t real_count;
	/* The sorry_server during parsing; afterwards it is the last of `reals`. */
	struct hf_real_server sorry;
	bool inhibits;		  /* inhibit_on_failure: the default for its real servers */
	bool has_this_host;	  /* this host is among its real servers, by direct routing */
	bool resets_on_down;	  /* the pool ends the connections of a backend that goes down */
	struct hf_checker *check; /* the pool's check; NULL: none */
	bool has_one_command;	  /* the commands of all its checkers are the same */
	bool is_left_out;
};

/* Adds a virtual server. The pointer is valid until the next one is added. */
struct hf_virtual_server *hf_import_add_server(struct hf_import *import, struct hf_location place);
struct hf_real_server *hf_import_add_real(struct hf_virtual_server *server,
					  struct hf_location place);
struct hf_virtual_address *hf_import_add_address(struct hf_virtual_server *server,
						 struct hf_location place,
						 const struct hf_address *address, uint32_t port);

/* Removes the virtual servers that have `is_left_out`. The others keep their order. */
void hf_import_remove_left_out(struct hf_import *import);

/* Frees all that the import owns: virtual servers, diagnostics and other memory. */
void hf_import_free(struct hf_import *import);

/* Returns the timeout that has this name in lvs_timeouts, or NULL. */
uint32_t *hf_import_timeout(struct hf_import *import, const char *name);

/* Returns "tcp", "udp" or "sctp", or "any" for HF_VIRTUAL_NONE. */
const char *hf_import_name_protocol(enum hf_virtual_protocol protocol);

/* Writes "80", or "all" for 0, to `text`, and returns it. */
const char *hf_import_format_port(uint32_t port, char text[HF_PORTS_TEXT]);

/* Writes the name for a backend with this address to `text`, and returns it. */
const char *hf_import_name_backend(const struct hf_address *address, char text[HF_ADDRESS_TEXT]);

#endif
