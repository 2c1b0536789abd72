/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Asks DNS servers, by c-ares.
 *
 * Some servers shorten an answer by UDP without setting TC. Consul sends three random records
 * without EDNS, and with it as many as fit. So a question goes by UDP with EDNS first, and again by
 * TCP if records may be missing. If the first gets no answer, it is repeated without EDNS.
 */
#ifndef HF_LBNODE_DISCOVERY_DNS_CLIENT_H
#define HF_LBNODE_DISCOVERY_DNS_CLIENT_H

#include <stdbool.h>
#include <uv.h>

struct hf_dns_answer {
	uint32_t query_id;	/* the caller's number for it */
	const char *failure;	/* why there is no answer, or NULL */
	const uint8_t *message; /* NULL: there is no such record, */
	bool is_nxdomain;	/* or not even the name */
	int length;
};

struct hf_dns_client;

/* take() is called once for each question, maybe from within hf_dns_client_query(). Returns NULL
 * without memory. */
struct hf_dns_client *hf_dns_client_new(uv_loop_t *loop,
					void (*on_answer)(void *context,
							  const struct hf_dns_answer *answer),
					void *context);
/* Drops open questions. After this the loop must run once more. */
void hf_dns_client_delete(struct hf_dns_client *client);

/* Reads resolv.conf if that has changed. No question may be open, and none may follow a failure. */
bool hf_dns_client_prepare(struct hf_dns_client *client);
/* Asks this server in place of those of resolv.conf. */
bool hf_dns_client_set_server(struct hf_dns_client *client, const struct addrinfo *addresses,
			      uint16_t port);

void hf_dns_client_query(struct hf_dns_client *client, const char *name, int type, uint32_t query);

#endif
