// SPDX-License-Identifier: BSD-2-Clause
/*
 * Discovers pool members (backends) by DNS. The members are the addresses of the targets: either
 * the configured name itself, or the hosts in its SRV records. A pool may have thousands of
 * targets, and one failed query must not hold up the rest. So the work has two levels:
 *
 * - A round (start_round()) finds the targets, and marks their address queries as pending. The next
 *   round starts when the shortest TTL of the answers expires.
 * - A pass (start_pass()) sends the pending queries, and then reports the members found so far. If
 *   a query has failed, another pass of the same round retries it.
 */
#include "lbnode/discovery/dns.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

#include "lbnode/discovery/dns_client.h"
#include "lbnode/discovery/dns_targets.h"

#define TTL_MIN 1   /* seconds */
#define TTL_MAX 300 /* seconds; the cap ensures that new addresses are found in time */
/* Delay before a failed round, or the failed queries of a pass, are tried again. */
#define RETRY_MS 5000

/* At most QUERY_WINDOW queries are sent in a burst, because a server drops what overflows its
 * socket buffer. Each answer allows one more query. A server may ignore some queries, and waiting
 * for their timeouts would stall the others. So after STALLED_MS without an answer, another full
 * burst is sent. */
#define QUERY_WINDOW 32
#define STALLED_MS   200

/* The ID of the SRV query. Address queries have the ID target * HF_DNS_FAMILIES + family. */
#define SRV_QUERY_ID UINT32_MAX

struct hf_dns_watcher {
	const struct hf_dns_name *name;
	uv_loop_t *loop;
	struct hf_dns_client *client;
	struct hf_dns_targets targets;
	uv_timer_t step_timer;		/* starts the next round or pass, or sends more queries */
	uv_getaddrinfo_t server_lookup; /* resolves the DNS server's own name */
	int open_handles; /* How many of `step_timer` and `server_lookup` are still in use. */
	/* Set by hf_dns_unwatch(); the struct is freed when `open_handles` is 0. */
	bool closing;
	/* State of the current round: whether any address query was answered, and whether any
	 * answer was NXDOMAIN. */
	bool has_answer, is_nxdomain;
	/* uv_now() when the round's first pass ended, from which the TTL counts; 0: it has not
	 * ended. */
	uint64_t first_pass_end;
	/* State of the current pass: the ID of the next query to consider, and the number of
	 * queries that await an answer. */
	uint32_t next_query, outstanding;
	uint32_t send_credit; /* number of queries that may still be sent now */
	/* Why the last failed query of this pass has failed; empty if none has. */
	char last_error[128];
};

static void free_if_closed(struct hf_dns_watcher *dns)
{
	if (dns->closing && !dns->open_handles)
		free(dns);
}

static void on_round_timer(uv_timer_t *timer);
static void start_pass(uv_timer_t *timer);

static void fail_and_retry(struct hf_dns_watcher *dns, const char *reason)
{
	dns->name->on_result(dns->name->context, NULL, 0, reason);
	uv_timer_start(&dns->step_timer, on_round_timer, RETRY_MS, 0);
}

static const char *describe_error(const struct hf_dns_watcher *dns, int err)
{
	if (err != -ENODATA)
		return err == -EBADMSG ? "invalid answer" : "out of memory";
	return dns->is_nxdomain ? "Domain name not found" : "the name has no addresses";
}

/* Reports a round that has found no members, and schedules a retry. `failure` is the error of a
 * query. If it is NULL or "", all queries were answered, and `err` is the reason: -ENODATA means
 * that the name really has no members. */
static void end_round_without_members(struct hf_dns_watcher *dns, const char *failure, int err)
{
	if (failure && failure[0]) {
		fail_and_retry(dns, failure);
	} else if (err == -ENODATA && dns->name->on_empty) {
		dns->name->on_empty(dns->name->context, describe_error(dns, err));
		uv_timer_start(&dns->step_timer, on_round_timer, RETRY_MS, 0);
	} else {
		fail_and_retry(dns, describe_error(dns, err));
	}
}

/* Reports the members found so far. Then schedules another pass if a query has failed, or else the
 * next round. */
static void end_pass(struct hf_dns_watcher *dns)
{
	struct hf_endpoint_list members = { NULL, 0 };
	const int err =
		dns->has_answer ? hf_dns_targets_to_members(&dns->targets, &members) : -ENODATA;
	const uint64_t now = uv_now(dns->loop);
	uint64_t expires;

	if (err) {
		end_round_without_members(dns, dns->last_error, err);
		return;
	}
	dns->name->on_result(dns->name->context, members.member, members.count,
			     dns->targets.is_truncated ? "only 4,096 of its addresses are used"
						       : dns->last_error);
	hf_endpoint_list_clear(&members);
	dns->first_pass_end = dns->first_pass_end ?: now;
	expires = dns->first_pass_end + MAX(dns->targets.ttl, TTL_MIN) * 1000ULL;
	/* Retry the failed queries, unless the next round comes first. */
	if (dns->last_error[0] && now + RETRY_MS < expires)
		uv_timer_start(&dns->step_timer, start_pass, RETRY_MS, 0);
	else
		uv_timer_start(&dns->step_timer, on_round_timer, expires - MIN(expires, now), 0);
}

/* Sends as many of the pass's queries as `send_credit` allows. Ends the pass when all have been
 * sent and have finished. */
static void send_queries(uv_timer_t *timer)
{
	struct hf_dns_watcher *dns = timer->data;
	const uint32_t count = dns->targets.count * HF_DNS_FAMILIES;

	if (!dns->send_credit) /* the window is used up, and no answer has come for STALLED_MS */
		dns->send_credit = QUERY_WINDOW;
	for (; dns->send_credit && dns->next_query < count; dns->next_query++) {
		const struct hf_dns_target *t =
			&dns->targets.target[dns->next_query / HF_DNS_FAMILIES];
		const enum hf_dns_family family = dns->next_query % HF_DNS_FAMILIES;

		if (!t->addresses[family].is_query_pending)
			continue;
		dns->send_credit--;
		dns->outstanding++;
		hf_dns_client_query(dns->client, t->name, hf_dns_record_type(family),
				    dns->next_query);
	}
	if (dns->next_query < count)
		uv_timer_start(timer, send_queries, STALLED_MS, 0);
	else if (!dns->outstanding)
		end_pass(dns);
}

static void start_pass(uv_timer_t *timer)
{
	struct hf_dns_watcher *dns = timer->data;

	dns->next_query = 0;
	dns->send_credit = QUERY_WINDOW;
	dns->last_error[0] = '\0';
	send_queries(timer);
}

/* Marks the address queries of all targets as pending, and schedules the round's first pass. `err`
 * is the result of finding the targets; an error ends the round instead. */
static void query_targets(struct hf_dns_watcher *dns, int err)
{
	if (err) {
		end_round_without_members(dns, NULL, err);
		return;
	}
	for (uint32_t i = 0; i < dns->targets.count; i++) {
		dns->targets.target[i].addresses[HF_DNS_IPV4].is_query_pending = dns->name->ipv4;
		dns->targets.target[i].addresses[HF_DNS_IPV6].is_query_pending = dns->name->ipv6;
	}
	uv_timer_start(&dns->step_timer, start_pass, 0, 0);
}

static void handle_address_answer(struct hf_dns_watcher *dns, const struct hf_dns_answer *a)
{
	const uint32_t target = a->query_id / HF_DNS_FAMILIES;
	const char *failure = a->failure;
	int err;

	if (!failure &&
	    (err = hf_dns_targets_parse_addresses(
		     &dns->targets, target, a->query_id % HF_DNS_FAMILIES, a->message, a->length)))
		failure = describe_error(dns, err);
	if (failure)
		snprintf(dns->last_error, sizeof(dns->last_error), "%s%s",
			 dns->name->config.type == HF_CONFIG_DNS_SRV ? "for some targets: " : "",
			 failure);
	dns->has_answer |= !failure;
	dns->outstanding--;
	dns->send_credit = MIN(dns->send_credit + 1, QUERY_WINDOW);
	uv_timer_start(&dns->step_timer, send_queries, 0, 0);
}

static void on_client_answer(void *context, const struct hf_dns_answer *a)
{
	struct hf_dns_watcher *dns = context;

	dns->is_nxdomain |= a->is_nxdomain;
	if (a->query_id != SRV_QUERY_ID)
		handle_address_answer(dns, a);
	else if (a->message)
		query_targets(dns, hf_dns_targets_parse_srv(&dns->targets, a->message, a->length));
	else
		end_round_without_members(dns, a->failure, -ENODATA);
}

static void start_round(struct hf_dns_watcher *dns)
{
	const struct hf_config_discover *d = &dns->name->config;

	dns->targets.ttl = TTL_MAX;
	dns->first_pass_end = 0;
	dns->has_answer = dns->is_nxdomain = false;
	if (d->type == HF_CONFIG_DNS_SRV)
		hf_dns_client_query(dns->client, d->dns, ns_t_srv, SRV_QUERY_ID);
	else
		query_targets(dns, hf_dns_targets_set_name(&dns->targets, d->dns));
}

static void on_server_resolved(uv_getaddrinfo_t *request, int status, struct addrinfo *addresses)
{
	struct hf_dns_watcher *dns = request->data;
	struct hf_config_seed server;
	char reason[128];

	dns->open_handles--;
	if (dns->closing) {
		free_if_closed(dns);
	} else if (status < 0) {
		snprintf(reason, sizeof(reason), "no address of the DNS server %.64s: %s",
			 dns->name->config.server, uv_strerror(status));
		fail_and_retry(dns, reason);
	} else if (!hf_config_parse_seed(dns->name->config.server, 53, &server) ||
		   !hf_dns_client_set_server(dns->client, addresses, server.port)) {
		fail_and_retry(dns, "the resolver rejects the DNS server");
	} else {
		start_round(dns);
	}
	uv_freeaddrinfo(addresses);
}

/* The configured DNS server may be given by name. Resolves that name through the system's
 * resolver. */
static void resolve_server(struct hf_dns_watcher *dns, const char *text)
{
	const struct addrinfo hints = { .ai_socktype = SOCK_DGRAM };
	struct hf_config_seed server;

	dns->server_lookup.data = dns;
	if (hf_config_parse_seed(text, 53, &server) &&
	    uv_getaddrinfo(dns->loop, &dns->server_lookup, on_server_resolved, server.host, NULL,
			   &hints) == 0)
		dns->open_handles++;
	else
		fail_and_retry(dns, "the DNS server can't be looked up");
}

/* Starts a round. If the pool names its own DNS server, looks that server up first. */
static void on_round_timer(uv_timer_t *timer)
{
	struct hf_dns_watcher *dns = timer->data;
	const char *server = dns->name->config.server;

	if (!hf_dns_client_prepare(dns->client))
		fail_and_retry(dns, "can't start the resolver");
	else if (server)
		resolve_server(dns, server);
	else
		start_round(dns);
}

struct hf_dns_watcher *hf_dns_watch(const struct hf_dns_name *name, uv_loop_t *loop)
{
	struct hf_dns_watcher *dns = calloc(1, sizeof(*dns));

	if (!dns)
		return NULL;
	if (hf_endpoint_list_set(&dns->targets.last_known, name->last_known.member,
				 name->last_known.count) == -ENOMEM ||
	    !(dns->client = hf_dns_client_new(loop, on_client_answer, dns))) {
		hf_dns_targets_clear(&dns->targets);
		free(dns);
		return NULL;
	}
	dns->name = name;
	dns->loop = loop;
	dns->step_timer.data = dns;
	dns->open_handles = 1;
	uv_timer_init(loop, &dns->step_timer);
	uv_timer_start(&dns->step_timer, on_round_timer, 0, 0);
	return dns;
}

static void on_dns_closed(uv_handle_t *handle)
{
	struct hf_dns_watcher *dns = handle->data;

	dns->open_handles--;
	free_if_closed(dns);
}

void hf_dns_unwatch(struct hf_dns_watcher *dns)
{
	dns->closing = true;
	uv_cancel((uv_req_t *)&dns->server_lookup);
	uv_close((uv_handle_t *)&dns->step_timer, on_dns_closed);
	hf_dns_client_delete(dns->client);
	hf_dns_targets_clear(&dns->targets);
}
