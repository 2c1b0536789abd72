// SPDX-License-Identifier: BSD-2-Clause
/*
 * Members from DNS, by c-ares: all addresses of a name, or of the targets of its SRV records. A
 * round asks for all addresses of the families that this node can reach. The next round begins when
 * the first of the answers expires.
 *
 * If a question gets no answer, the last addresses of that family stay that the same name had. So
 * half an answer removes nobody.
 *
 * Some servers shorten an answer by UDP without setting TC. Consul sends three random records
 * without EDNS, and with it as many as fit. So a question goes by UDP with EDNS first, and again by
 * TCP if records may be missing. If the first gets no answer, it is repeated without EDNS.
 */
#include <ares.h>
#include <arpa/nameser.h>
#include <resolv.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>

#include "lbnode/discovery/dns.h"
#include "lib/handle.h"
#include "lib/maglev.h"
#include "lib/sockaddr.h"

#define MEMBERS_MAX 4096
#define TTL_MIN	    1	/* s */
#define TTL_MAX	    300 /* s: so new addresses are found in time */
#define RETRY_MS    5000
#define EDNS_SIZE   1232 /* bytes that pass any path without fragments */
#define LOST_MAX    64	 /* if more questions get no answer, all last members stay */

enum transport { BY_EDNS, BY_PLAIN_UDP, BY_TCP, TRANSPORTS };

/* The name whose address a member is: the one that is followed, or the target of a SRV record. */
struct origin {
	struct hf_address address;
	uint32_t name; /* its hash */
};

struct hf_dns_follower {
	const struct hf_dns_name *name;
	uv_loop_t *loop;
	ares_channel channel[TRANSPORTS]; /* all NULL: one could not be opened */
	struct timespec resolver; /* time of last change of the resolv.conf that they read */
	bool udp_is_short;	  /* an answer by TCP had more records than that by UDP */
	struct dns_watch *watches;
	uv_timer_t refresh, timeout;
	uv_getaddrinfo_t naming; /* looks the server up */
	int handles;		 /* how many of these three are still in use */
	bool closing;
	/* About this round: */
	uint32_t open; /* questions without an answer */
	char failed[128];
	struct {
		uint32_t name, family;
	} lost[LOST_MAX];    /* questions that got no answer, */
	uint32_t lost_count; /* even if there are more */
	uint32_t missing;    /* questions about names that do not exist */
	uint32_t ttl;
	struct hf_found found[MEMBERS_MAX];
	struct origin origin[MEMBERS_MAX]; /* of each */
	uint32_t count;
	struct origin last[MEMBERS_MAX]; /* of those that take() got last */
	uint32_t last_count;
};

/* A socket of c-ares that is polled. */
struct dns_watch {
	uv_poll_t poll;
	struct hf_dns_follower *dns;
	ares_socket_t fd;
	struct dns_watch *next;
};

/* A question, and the weight of the addresses in its answer. */
struct question {
	struct hf_dns_follower *dns;
	uint32_t weight, name;
	int type;
	enum transport transport;
	uint8_t *by_udp; /* the answer that TCP is to confirm, owned; NULL: none */
	int udp_length;
	char text[]; /* the name */
};

static void free_if_closed(struct hf_dns_follower *dns)
{
	if (dns->closing && !dns->handles)
		free(dns);
}

static void set_timeout(struct hf_dns_follower *dns);

/* Also handles time-outs. A channel ignores the sockets of the others. */
static void process_sockets(struct hf_dns_follower *dns, ares_socket_t readable,
			    ares_socket_t writable)
{
	for (int i = 0; i < TRANSPORTS; i++)
		ares_process_fd(dns->channel[i], readable, writable);
	set_timeout(dns);
}

static void on_dns_socket(uv_poll_t *poll, int status, int events)
{
	struct dns_watch *watch = poll->data;
	bool failed = status < 0;

	process_sockets(watch->dns, failed || events & UV_READABLE ? watch->fd : ARES_SOCKET_BAD,
			failed || events & UV_WRITABLE ? watch->fd : ARES_SOCKET_BAD);
}

static void on_timeout(uv_timer_t *timer)
{
	process_sockets(timer->data, ARES_SOCKET_BAD, ARES_SOCKET_BAD);
}

static void set_timeout(struct hf_dns_follower *dns)
{
	struct timeval most = { 1, 0 }, room;

	if (!dns->open || dns->closing)
		return;
	for (int i = 0; i < TRANSPORTS; i++)
		most = *ares_timeout(dns->channel[i], &most, &room); /* `most`, or less in `room` */
	uv_timer_start(&dns->timeout, on_timeout, most.tv_sec * 1000 + most.tv_usec / 1000 + 1, 0);
}

static void watch_dns_socket(void *context, ares_socket_t fd, int readable, int writable)
{
	struct hf_dns_follower *dns = context;
	struct dns_watch **at = &dns->watches, *watch;

	while (*at && (*at)->fd != fd)
		at = &(*at)->next;
	watch = *at;
	if (!readable && !writable) {
		if (!watch)
			return;
		*at = watch->next;
		uv_poll_stop(&watch->poll);
		uv_close((uv_handle_t *)&watch->poll, hf_handle_free_data);
		return;
	}
	if (!watch) {
		watch = calloc(1, sizeof(*watch));
		if (!watch)
			return; /* the question times out */
		*watch = (struct dns_watch){ .dns = dns, .fd = fd, .next = dns->watches };
		watch->poll.data = watch;
		dns->watches = watch;
		uv_poll_init(dns->loop, &watch->poll, fd);
	}
	uv_poll_start(&watch->poll, (readable ? UV_READABLE : 0) | (writable ? UV_WRITABLE : 0),
		      on_dns_socket);
}

static struct hf_found *find_address(struct hf_dns_follower *dns, const struct hf_address *address)
{
	for (uint32_t i = 0; i < dns->count; i++)
		if (!memcmp(&dns->found[i].address, address, sizeof(*address)))
			return &dns->found[i];
	return NULL;
}

static void add_address(struct hf_dns_follower *dns, const ns_rr *rr, const struct question *q)
{
	struct hf_found *m = &dns->found[dns->count], *known;
	uint32_t family = ns_rr_type(*rr) == ns_t_a ? 4 : 6;

	if (dns->count == MEMBERS_MAX || ns_rr_rdlen(*rr) != hf_address_length(family))
		return;
	memset(m, 0, sizeof(*m));
	m->address.family = family;
	memcpy(m->address.word, ns_rr_rdata(*rr), ns_rr_rdlen(*rr));
	known = find_address(dns, &m->address);
	/* If several SRV records lead to one address, it has the sum of their weights. */
	if (known && dns->name->discover.type == HF_CONFIG_DNS_SRV)
		known->weight = MIN(known->weight + q->weight, HF_MAGLEV_WEIGHT_MAX);
	if (known)
		return;
	m->weight = q->weight;
	hf_found_name(&m->address, m->name);
	dns->origin[dns->count] = (struct origin){ m->address, q->name };
	dns->count += hf_address_is_routable(&m->address);
}

static void ask_resolver(struct hf_dns_follower *dns, const char *name, int type, uint32_t weight);

static void ask_addresses(struct hf_dns_follower *dns, const char *name, uint32_t weight)
{
	if (dns->name->ipv4)
		ask_resolver(dns, name, ns_t_a, weight);
	if (dns->name->ipv6)
		ask_resolver(dns, name, ns_t_aaaa, weight);
}

/* Only targets of the lowest priority number become members. The others are for when none of those
 * can be reached (RFC 2782); here an operator decides that. */
static uint16_t best_priority(const ns_msg *message)
{
	uint16_t best = UINT16_MAX;
	ns_rr rr;

	for (int i = 0; i < ns_msg_count(*message, ns_s_an); i++)
		if (!ns_parserr((ns_msg *)message, ns_s_an, i, &rr) && ns_rr_type(rr) == ns_t_srv &&
		    ns_rr_rdlen(rr) >= 7 && ns_get16(ns_rr_rdata(rr)) < best)
			best = ns_get16(ns_rr_rdata(rr));
	return best;
}

/* The record has priority, weight, port and target. A weight of 0 means "rarely" (RFC 2782), so it
 * becomes 1. */
static void add_target(struct hf_dns_follower *dns, const ns_msg *message, const ns_rr *rr)
{
	const uint8_t *data = ns_rr_rdata(*rr);
	char target[NS_MAXDNAME];
	uint32_t weight;

	if (ns_rr_rdlen(*rr) < 7 || ns_get16(data) != best_priority(message) ||
	    dn_expand(ns_msg_base(*message), ns_msg_end(*message), data + 6, target,
		      sizeof(target)) < 0)
		return;
	strncat(target, ".", sizeof(target) - strlen(target) - 1); /* it is a full name */
	weight = (uint32_t)data[2] << 8 | data[3];
	ask_addresses(dns, target, weight ? weight : 1);
}

static void take_records(struct hf_dns_follower *dns, const uint8_t *answer, int length,
			 const struct question *q)
{
	ns_msg message;
	ns_rr rr;

	if (ns_initparse(answer, length, &message) < 0) {
		snprintf(dns->failed, sizeof(dns->failed), "invalid answer");
		return;
	}
	for (int i = 0; i < ns_msg_count(message, ns_s_an); i++) {
		if (ns_parserr(&message, ns_s_an, i, &rr) < 0)
			break;
		if (ns_rr_ttl(rr) < dns->ttl)
			dns->ttl = ns_rr_ttl(rr);
		if (ns_rr_type(rr) == ns_t_a || ns_rr_type(rr) == ns_t_aaaa)
			add_address(dns, &rr, q);
		else if (ns_rr_type(rr) == ns_t_srv)
			add_target(dns, &message, &rr);
	}
}

static void on_refresh(uv_timer_t *timer);

static const struct origin *find_origin(const struct hf_dns_follower *dns,
					const struct hf_address *address)
{
	for (uint32_t i = 0; i < dns->last_count; i++)
		if (hf_address_equal(&dns->last[i].address, address))
			return &dns->last[i];
	return NULL;
}

/* Whether no answer has told if the former member is still there. It may come from a former
 * process. Then it is not known whose address it is. */
static bool is_lost(const struct hf_dns_follower *dns, const struct hf_address *address,
		    const struct origin *origin)
{
	for (uint32_t i = 0; i < dns->lost_count && i < LOST_MAX; i++)
		if (dns->lost[i].family == address->family &&
		    (!origin || dns->lost[i].name == origin->name))
			return true;
	return dns->lost_count > LOST_MAX;
}

static void keep_lost(struct hf_dns_follower *dns)
{
	const struct hf_found_list *last = &dns->name->last;

	for (uint32_t i = 0; i < last->count && dns->lost_count && dns->count < MEMBERS_MAX; i++) {
		const struct hf_found *m = &last->member[i];
		const struct origin *origin = find_origin(dns, &m->address);

		if (!is_lost(dns, &m->address, origin) || find_address(dns, &m->address))
			continue;
		dns->origin[dns->count] = (struct origin){ m->address, origin ? origin->name : 0 };
		dns->found[dns->count++] = *m;
	}
	memcpy(dns->last, dns->origin, dns->count * sizeof(dns->last[0]));
	dns->last_count = dns->count;
}

static void end_round(struct hf_dns_follower *dns)
{
	uint32_t ttl = dns->ttl < TTL_MIN ? TTL_MIN : dns->ttl;
	bool good = dns->count && (!dns->failed[0] || dns->lost_count);

	uv_timer_stop(&dns->timeout);
	if (good) {
		keep_lost(dns);
		dns->name->take(dns->name->context, dns->found, dns->count, dns->failed);
	} else {
		dns->name->take(dns->name->context, NULL, 0,
				dns->failed[0] ? dns->failed
				: dns->missing ? ares_strerror(ARES_ENOTFOUND)
					       : "the name has no addresses");
	}
	uv_timer_start(&dns->refresh, on_refresh, good ? ttl * 1000ULL : RETRY_MS, 0);
}

/* Versions of c-ares before 1.24 report ARES_ECONNREFUSED also if all servers answer SERVFAIL or
 * REFUSED. */
static const char *describe_failure(int status)
{
	return status == ARES_ECONNREFUSED
		       ? "could not contact DNS servers, or all of them refuse the question"
		       : ares_strerror(status);
}

static void note_failure(struct hf_dns_follower *dns, const struct question *q, const char *why)
{
	snprintf(dns->failed, sizeof(dns->failed), "%s", why);
	if (q->type != ns_t_a && q->type != ns_t_aaaa)
		return;
	if (dns->lost_count < LOST_MAX) {
		dns->lost[dns->lost_count].name = q->name;
		dns->lost[dns->lost_count].family = q->type == ns_t_a ? 4 : 6;
	}
	dns->lost_count++;
}

/* That there is no address of this family, or no such name, is an answer as well. */
static bool is_answer(int status)
{
	return status == ARES_SUCCESS || status == ARES_ENOTFOUND || status == ARES_ENODATA;
}

static int count_records(const uint8_t *answer, int length)
{
	ns_msg message;

	return ns_initparse(answer, length, &message) < 0 ? 0 : ns_msg_count(message, ns_s_an);
}

/* Whether the server may have left out records: it has ignored EDNS, or the datagram is rather
 * full. An answer that is longer than a datagram had TC set, and c-ares has fetched it by TCP. */
static bool may_be_short(const uint8_t *answer, int length)
{
	ns_msg message;
	ns_rr rr;

	if (length > EDNS_SIZE || ns_initparse(answer, length, &message) < 0)
		return false;
	for (int i = 0; i < ns_msg_count(message, ns_s_ar); i++)
		if (!ns_parserr(&message, ns_s_ar, i, &rr) && ns_rr_type(rr) == ns_t_opt)
			return length > EDNS_SIZE / 2;
	return true;
}

static void send_question(struct question *q);

/* Returns whether the question was sent again, by another transport. */
static bool change_transport(struct question *q, int status, const uint8_t *answer, int length)
{
	if (q->transport == BY_EDNS && !is_answer(status)) {
		q->transport = BY_PLAIN_UDP;
	} else if (q->transport != BY_TCP && status == ARES_SUCCESS &&
		   may_be_short(answer, length) && (q->by_udp = malloc(length))) {
		memcpy(q->by_udp, answer, length);
		q->udp_length = length;
		q->transport = BY_TCP;
	} else {
		return false;
	}
	send_question(q);
	return true;
}

/* If TCP fails, the answer by UDP counts, unless such answers are known to lack records. */
static void take_confirmation(const struct question *q, int status, const uint8_t *answer,
			      int length)
{
	struct hf_dns_follower *dns = q->dns;

	if (status == ARES_SUCCESS) {
		dns->udp_is_short |=
			count_records(answer, length) > count_records(q->by_udp, q->udp_length);
		take_records(dns, answer, length, q);
	} else if (dns->udp_is_short) {
		note_failure(dns, q, "no answer by TCP, and the server leaves out records by UDP");
	} else {
		take_records(dns, q->by_udp, q->udp_length, q);
	}
}

static void end_dns_question(const struct question *q, int status, const uint8_t *answer,
			     int length)
{
	struct hf_dns_follower *dns = q->dns;

	if (q->transport == BY_TCP)
		take_confirmation(q, status, answer, length);
	else if (status == ARES_SUCCESS)
		take_records(dns, answer, length, q);
	else if (status == ARES_ENOTFOUND)
		dns->missing++;
	else if (!is_answer(status))
		note_failure(dns, q, describe_failure(status));
	if (!--dns->open)
		end_round(dns);
}

static void take_dns_answer(struct question *q, int status, const uint8_t *answer, int length)
{
	if (status != ARES_EDESTRUCTION && !q->dns->closing) {
		if (change_transport(q, status, answer, length))
			return;
		end_dns_question(q, status, answer, length);
	}
	free(q->by_udp);
	free(q);
}

/* Only names without a dot are looked up in the search list of resolv.conf. For others, a wildcard
 * in one of its domains would answer when they are gone. From 1.28 on, c-ares passes a parsed
 * record, before that the packet. */
#if ARES_VERSION >= 0x011c00
static void on_dns_answer(void *context, ares_status_t status, size_t timeouts,
			  const ares_dns_record_t *record)
{
	uint8_t *answer = NULL;
	size_t length = 0;

	(void)timeouts;
	if (record && status == ARES_SUCCESS)
		status = ares_dns_write(record, &answer, &length);
	take_dns_answer(context, (int)status, answer, (int)length);
	ares_free_string(answer);
}

static void search_name(ares_channel channel, const char *name, int type, void *question)
{
	ares_dns_record_t *record = NULL;

	if (ares_dns_record_create(&record, 0, ARES_FLAG_RD, ARES_OPCODE_QUERY,
				   ARES_RCODE_NOERROR) != ARES_SUCCESS ||
	    ares_dns_record_query_add(record, name, (ares_dns_rec_type_t)type, ARES_CLASS_IN) !=
		    ARES_SUCCESS)
		on_dns_answer(question, ARES_ENOMEM, 0, NULL);
	else
		ares_search_dnsrec(channel, record, on_dns_answer, question);
	ares_dns_record_destroy(record);
}

static void send_question(struct question *q)
{
	ares_channel channel = q->dns->channel[q->transport];

	if (strchr(q->text, '.'))
		ares_query_dnsrec(channel, q->text, ARES_CLASS_IN, (ares_dns_rec_type_t)q->type,
				  on_dns_answer, q, NULL);
	else
		search_name(channel, q->text, q->type, q);
}
#else
static void on_dns_answer(void *context, int status, int timeouts, unsigned char *answer,
			  int length)
{
	(void)timeouts;
	take_dns_answer(context, status, answer, length);
}

static void send_question(struct question *q)
{
	(strchr(q->text, '.') ? ares_query : ares_search)(q->dns->channel[q->transport], q->text,
							  ns_c_in, q->type, on_dns_answer, q);
}
#endif

/* FNV-1a. */
static uint32_t hash_name(const char *name)
{
	uint32_t hash = 2166136261U;

	while (*name)
		hash = (hash ^ (uint8_t)*name++) * 16777619U;
	return hash;
}

static void ask_resolver(struct hf_dns_follower *dns, const char *name, int type, uint32_t weight)
{
	struct question *question = malloc(sizeof(*question) + strlen(name) + 1);

	if (!question) {
		snprintf(dns->failed, sizeof(dns->failed), "out of memory");
		return;
	}
	*question = (struct question){
		.dns = dns, .weight = weight, .name = hash_name(name), .type = type
	};
	memcpy(question->text, name, strlen(name) + 1);
	dns->open++;
	send_question(question);
}

/* Each server is tried once: the question without EDNS is the second try. */
static bool open_channel(struct hf_dns_follower *dns, enum transport transport)
{
	static const struct {
		int flags, timeout_ms;
	} ways[] = { [BY_EDNS] = { ARES_FLAG_EDNS, 2000 },
		     [BY_PLAIN_UDP] = { 0, 4000 },
		     [BY_TCP] = { ARES_FLAG_USEVC, 2000 } };
	struct ares_options options = {
		.flags = ways[transport].flags,
		.timeout = ways[transport].timeout_ms,
		.tries = 1,
		.ednspsz = EDNS_SIZE,
		.sock_state_cb = watch_dns_socket,
		.sock_state_cb_data = dns,
	};
	int given = ARES_OPT_FLAGS | ARES_OPT_EDNSPSZ | ARES_OPT_TIMEOUTMS | ARES_OPT_TRIES |
		    ARES_OPT_SOCK_STATE_CB;

	/* From 1.31 on c-ares keeps answers for up to an hour, unless told not to, by 0 seconds. */
#ifdef ARES_OPT_QUERY_CACHE
	given |= ARES_OPT_QUERY_CACHE;
#endif
	return ares_library_init(ARES_LIB_INIT_ALL) == ARES_SUCCESS &&
	       ares_init_options(&dns->channel[transport], &options, given) == ARES_SUCCESS;
}

static void close_channels(struct hf_dns_follower *dns)
{
	for (int i = 0; i < TRANSPORTS; i++) {
		ares_destroy(dns->channel[i]);
		dns->channel[i] = NULL;
	}
}

/* c-ares reads resolv.conf only when a channel is made, so a change of it needs a new one. */
static bool follow_resolver(struct hf_dns_follower *dns)
{
	struct stat about = { 0 };

	stat("/etc/resolv.conf", &about);
	if (dns->channel[0] && dns->resolver.tv_sec == about.st_mtim.tv_sec &&
	    dns->resolver.tv_nsec == about.st_mtim.tv_nsec)
		return true;
	close_channels(dns);
	dns->resolver = about.st_mtim;
	dns->udp_is_short = false;
	if (open_channel(dns, BY_EDNS) && open_channel(dns, BY_PLAIN_UDP) &&
	    open_channel(dns, BY_TCP))
		return true;
	close_channels(dns);
	return false;
}

static void begin_round(struct hf_dns_follower *dns)
{
	const struct hf_config_discover *d = &dns->name->discover;

	dns->open = 1; /* so that no answer ends the round before all questions are sent */
	dns->count = 0;
	dns->ttl = TTL_MAX;
	dns->failed[0] = '\0';
	dns->lost_count = 0;
	dns->missing = 0;
	if (d->type == HF_CONFIG_DNS_SRV)
		ask_resolver(dns, d->dns, ns_t_srv, 0);
	else
		ask_addresses(dns, d->dns, HF_CONFIG_WEIGHT_DEFAULT);
	if (!--dns->open)
		end_round(dns);
	else
		set_timeout(dns);
}

static void try_later(struct hf_dns_follower *dns, const char *why)
{
	dns->name->take(dns->name->context, NULL, 0, why);
	uv_timer_start(&dns->refresh, on_refresh, RETRY_MS, 0);
}

/* Uses all addresses of the server that there is room for, since some may be of a family that this
 * node does not have. */
static bool use_server(struct hf_dns_follower *dns, const struct addrinfo *found, uint16_t port)
{
	char text[HF_ADDRESS_TEXT], servers[8 * HF_ADDRESS_TEXT];
	struct hf_address address;
	size_t used = 0;

	for (; found && used + sizeof(text) + 10 < sizeof(servers); found = found->ai_next)
		if (hf_sockaddr_get(found->ai_addr, &address, &(uint16_t){ 0 }))
			used += snprintf(servers + used, sizeof(servers) - used,
					 found->ai_family == AF_INET6 ? "%s[%s]:%u" : "%s%s:%u",
					 used ? "," : "", hf_address_format(&address, text), port);
	for (int i = 0; i < TRANSPORTS; i++)
		if (!used || ares_set_servers_ports_csv(dns->channel[i], servers) != ARES_SUCCESS)
			return false;
	return true;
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
		   !use_server(dns, found, server.port)) {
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

	if (!follow_resolver(dns))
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
	dns->name = name;
	dns->loop = loop;
	dns->refresh.data = dns->timeout.data = dns;
	dns->handles = 2;
	uv_timer_init(loop, &dns->refresh);
	uv_timer_init(loop, &dns->timeout);
	uv_timer_start(&dns->refresh, on_refresh, 0, 0);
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
	uv_close((uv_handle_t *)&dns->refresh, on_dns_closed);
	uv_close((uv_handle_t *)&dns->timeout, on_dns_closed);
	close_channels(dns);
}
