/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A DNS client on top of c-ares and libuv.
 *
 * Some servers truncate a UDP answer without setting the TC bit. Consul, for example, answers a
 * query without EDNS with just three random records, and a query with EDNS with as many as fit. So
 * a query is first sent over UDP with EDNS, and again over TCP if records may be missing. If the
 * first attempt gets no answer, it is repeated without EDNS.
 */
#ifndef HF_LBNODE_DISCOVERY_DNS_CLIENT_H
#define HF_LBNODE_DISCOVERY_DNS_CLIENT_H

#include <stdbool.h>
#include <uv.h>

struct hf_dns_answer {
	uint32_t query_id;	/* the ID that the caller gave the query */
	const char *failure;	/* why there is no answer, or NULL */
	const uint8_t *message; /* the DNS response; NULL: there is no such record */
	bool is_nxdomain;	/* the name itself does not exist */
	/* Size of `message` in bytes. */
	int length;
};

struct hf_dns_client;

/* Creates a client. on_answer() is called once for each query, possibly from within
 * hf_dns_client_query(). Returns NULL if out of memory. */
struct hf_dns_client *hf_dns_client_new(uv_loop_t *loop,
					void (*on_answer)(void *context,
							  const struct hf_dns_answer *answer),
					void *context);
/* Frees the client and drops outstanding queries. The event loop must run once more afterwards. */
void hf_dns_client_delete(struct hf_dns_client *client);

/* Prepares the client for queries, and reloads resolv.conf if it has changed. Call it only while no
 * query is outstanding. Returns false if c-ares can't be initialised; the caller must then send no
 * queries. */
bool hf_dns_client_prepare(struct hf_dns_client *client);
/* Sends further queries to this server instead of the servers in resolv.conf. Returns false if none
 * of the server's `addresses` can be used. */
bool hf_dns_client_set_server(struct hf_dns_client *client, const struct addrinfo *addresses,
			      uint16_t port);

/* Queries the records of `type`, such as ns_t_a. `query` is an ID, which the answer carries as
 * `query_id`. */
void hf_dns_client_query(struct hf_dns_client *client, const char *name, int type, uint32_t query);

#endif
