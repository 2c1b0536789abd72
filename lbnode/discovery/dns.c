// SPDX-License-Identifier: BSD-2-Clause
/*
 * Members from DNS: all addresses of a name, or of the targets of its SRV records. A round asks for
 * all addresses of the families that this node can reach. The next round begins when the first of
 * the answers expires. Until then, questions that have failed are repeated.
 */
#include "lbnode/discovery/dns.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

#include "lbnode/discovery/dns_client.h"
#include "lbnode/discovery/dns_targets.h"

#define TTL_MIN	 1   /* s */
#define TTL_MAX	 300 /* s: so new addresses are found in time */
#define RETRY_MS 5000

/* Servers drop what does not fit their socket, so each further question waits for an answer. But a
 * server may ignore some questions, and these must not hold up the rest for their whole time-out.
 */
#define WINDOW	   32
#define STALLED_MS 200

/* The other questions are numbered by target and family. */
#define SRV_QUESTION UINT32_MAX

struct hf_dns_follower {
	const struct hf_dns_name *name;
	uv_loop_t *loop;
	struct hf_dns_client *client;
	struct hf_dns_targets targets;
	uv_timer_t timer;	 /* for the next step, whichever that is */
	uv_getaddrinfo_t naming; /* looks the server up */
	int handles;		 /* how many of these two are still in use */
	bool closing;
	/* About this round: */
	bool has_answer, lacks_name;
	uint64_t answered; /* uv_now() when its first pass ended; 0: it has not */
	/* About this pass over the questions: */
	uint32_t next, open;
	uint32_t credit; /* how many more may be sent now */
	char failed[128];
};

static void free_if_closed(struct hf_dns_follower *dns)
{
	if (dns->closing && !dns->handles)
		free(dns);
}

static void on_refresh(uv_timer_t *timer);
static void begin_pass(uv_timer_t *timer);

static void try_later(struct hf_dns_follower *dns, const char *why)
{
	dns->name->take(dns->name->context, NULL, 0, why);
	uv_timer_start(&dns->timer, on_refresh, RETRY_MS, 0);
}

static const char *describe_lack(const struct hf_dns_follower *dns, int err)
{
	if (err != -ENODATA)
		return err == -EBADMSG ? "invalid answer" : "out of memory";
	return dns->lacks_name ? "Domain name not found" : "the name has no addresses";
}

/* The round has ended without members. `failure` is that of a question; NULL or "": all were
 * answered. */
static void end_without_members(struct hf_dns_follower *dns, const char *failure, int err)
{
	if (failure && failure[0]) {
		try_later(dns, failure);
	} else if (err == -ENODATA && dns->name->handle_empty) {
		dns->name->handle_empty(dns->name->context, describe_lack(dns, err));
		uv_timer_start(&dns->timer, on_refresh, RETRY_MS, 0);
	} else {
		try_later(dns, describe_lack(dns, err));
	}
}

static void end_pass(struct hf_dns_follower *dns)
{
	struct hf_found_list members = { NULL, 0 };
	const int err = dns->has_answer ? hf_dns_targets_list(&dns->targets, &members) : -ENODATA;
	const uint64_t now = uv_now(dns->loop);
	uint64_t expires;

	if (err) {
		end_without_members(dns, dns->failed, err);
		return;
	}
	dns->name->take(dns->name->context, members.member, members.count,
			dns->targets.has_too_many ? "only 4,096 of its addresses are used"
						  : dns->failed);
	hf_found_clear(&members);
	dns->answered = dns->answered ?: now;
	expires = dns->answered + MAX(dns->targets.ttl, TTL_MIN) * 1000ULL;
	if (dns->failed[0] && now + RETRY_MS < expires)
		uv_timer_start(&dns->timer, begin_pass, RETRY_MS, 0);
	else
		uv_timer_start(&dns->timer, on_refresh, expires - MIN(expires, now), 0);
}

static void send_questions(uv_timer_t *timer)
{
	struct hf_dns_follower *dns = timer->data;
	const uint32_t count = dns->targets.count * HF_DNS_FAMILIES;

	if (!dns->credit) /* no answer has come for STALLED_MS */
		dns->credit = WINDOW;
	for (; dns->credit && dns->next < count; dns->next++) {
		const struct hf_dns_target *t = &dns->targets.target[dns->next / HF_DNS_FAMILIES];
		const enum hf_dns_family family = dns->next % HF_DNS_FAMILIES;

		if (!t->of[family].is_due)
			continue;
		dns->credit--;
		dns->open++;
		hf_dns_client_ask(dns->client, t->name, hf_dns_type_of(family), dns->next);
	}
	if (dns->next < count)
		uv_timer_start(timer, send_questions, STALLED_MS, 0);
	else if (!dns->open)
		end_pass(dns);
}

static void begin_pass(uv_timer_t *timer)
{
	struct hf_dns_follower *dns = timer->data;

	dns->next = 0;
	dns->credit = WINDOW;
	dns->failed[0] = '\0';
	send_questions(timer);
}

/* `err` is the result of setting the targets. */
static void ask_targets(struct hf_dns_follower *dns, int err)
{
	if (err) {
		end_without_members(dns, NULL, err);
		return;
	}
	for (uint32_t i = 0; i < dns->targets.count; i++) {
		dns->targets.target[i].of[HF_DNS_IPV4].is_due = dns->name->ipv4;
		dns->targets.target[i].of[HF_DNS_IPV6].is_due = dns->name->ipv6;
	}
	uv_timer_start(&dns->timer, begin_pass, 0, 0);
}

static void take_addresses(struct hf_dns_follower *dns, const struct hf_dns_answer *a)
{
	const uint32_t target = a->question / HF_DNS_FAMILIES;
	const char *failure = a->failure;
	int err;

	if (!failure &&
	    (err = hf_dns_targets_read_addresses(
		     &dns->targets, target, a->question % HF_DNS_FAMILIES, a->message, a->length)))
		failure = describe_lack(dns, err);
	if (failure)
		snprintf(dns->failed, sizeof(dns->failed), "%s%s",
			 dns->name->discover.type == HF_CONFIG_DNS_SRV ? "for some targets: " : "",
			 failure);
	dns->has_answer |= !failure;
	dns->open--;
	dns->credit = MIN(dns->credit + 1, WINDOW);
	uv_timer_start(&dns->timer, send_questions, 0, 0);
}

static void on_client_answer(void *context, const struct hf_dns_answer *a)
{
	struct hf_dns_follower *dns = context;

	dns->lacks_name |= a->lacks_name;
	if (a->question != SRV_QUESTION)
		take_addresses(dns, a);
	else if (a->message)
		ask_targets(dns, hf_dns_targets_read_srv(&dns->targets, a->message, a->length));
	else
		end_without_members(dns, a->failure, -ENODATA);
}

static void begin_round(struct hf_dns_follower *dns)
{
	const struct hf_config_discover *d = &dns->name->discover;

	dns->targets.ttl = TTL_MAX;
	dns->answered = 0;
	dns->has_answer = dns->lacks_name = false;
	if (d->type == HF_CONFIG_DNS_SRV)
		hf_dns_client_ask(dns->client, d->dns, ns_t_srv, SRV_QUESTION);
	else
		ask_targets(dns, hf_dns_targets_set_name(&dns->targets, d->dns));
}

static void on_server(uv_getaddrinfo_t *request, int status, struct addrinfo *found)
{
	struct hf_dns_follower *dns = request->data;
	struct hf_config_seed server;
	char why[128];

	dns->handles--;
	if (dns->closing) {
		free_if_closed(dns);
	} else if (status < 0) {
		snprintf(why, sizeof(why), "no address of the DNS server %.64s: %s",
			 dns->name->discover.server, uv_strerror(status));
		try_later(dns, why);
	} else if (!hf_config_parse_seed(dns->name->discover.server, 53, &server) ||
		   !hf_dns_client_use_server(dns->client, found, server.port)) {
		try_later(dns, "the resolver rejects the DNS server");
	} else {
		begin_round(dns);
	}
	uv_freeaddrinfo(found);
}

/* The server may have a name, which the system's resolvers know. */
static void find_server(struct hf_dns_follower *dns, const char *text)
{
	const struct addrinfo datagrams = { .ai_socktype = SOCK_DGRAM };
	struct hf_config_seed server;

	dns->naming.data = dns;
	if (hf_config_parse_seed(text, 53, &server) &&
	    uv_getaddrinfo(dns->loop, &dns->naming, on_server, server.host, NULL, &datagrams) == 0)
		dns->handles++;
	else
		try_later(dns, "the DNS server can't be looked up");
}

static void on_refresh(uv_timer_t *timer)
{
	struct hf_dns_follower *dns = timer->data;
	const char *server = dns->name->discover.server;

	if (!hf_dns_client_prepare(dns->client))
		try_later(dns, "can't start the resolver");
	else if (server)
		find_server(dns, server);
	else
		begin_round(dns);
}

struct hf_dns_follower *hf_dns_follow(const struct hf_dns_name *name, uv_loop_t *loop)
{
	struct hf_dns_follower *dns = calloc(1, sizeof(*dns));

	if (!dns)
		return NULL;
	if (hf_found_set(&dns->targets.inherited, name->last.member, name->last.count) == -ENOMEM ||
	    !(dns->client = hf_dns_client_new(loop, on_client_answer, dns))) {
		hf_dns_targets_clear(&dns->targets);
		free(dns);
		return NULL;
	}
	dns->name = name;
	dns->loop = loop;
	dns->timer.data = dns;
	dns->handles = 1;
	uv_timer_init(loop, &dns->timer);
	uv_timer_start(&dns->timer, on_refresh, 0, 0);
	return dns;
}

static void on_dns_closed(uv_handle_t *handle)
{
	struct hf_dns_follower *dns = handle->data;

	dns->handles--;
	free_if_closed(dns);
}

void hf_dns_leave(struct hf_dns_follower *dns)
{
	dns->closing = true;
	uv_cancel((uv_req_t *)&dns->naming);
	uv_close((uv_handle_t *)&dns->timer, on_dns_closed);
	hf_dns_client_delete(dns->client);
	hf_dns_targets_clear(&dns->targets);
}
