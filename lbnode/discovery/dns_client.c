// SPDX-License-Identifier: BSD-2-Clause
/* A DNS client on top of c-ares and libuv. It has one c-ares channel for each transport. A query is
 * first sent over UDP with EDNS, and if that fails, over plain UDP. Some servers omit records from
 * a UDP answer without setting the TC bit. So a UDP answer that may be incomplete is confirmed over
 * TCP. */
#include "lbnode/discovery/dns_client.h"

#include <ares.h>
#include <arpa/nameser.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "lib/daemon/handle.h"
#include "lib/net/sockaddr.h"

#define EDNS_SIZE 1232 /* bytes; this size passes any path without fragmentation */

enum transport { BY_EDNS, BY_PLAIN_UDP, BY_TCP, TRANSPORT_COUNT };

struct hf_dns_client {
	uv_loop_t *loop;
	ares_channel channel[TRANSPORT_COUNT]; /* all NULL if any channel could not be opened */
	/* Modification time of the resolv.conf that the channels have read. */
	struct timespec resolv_conf_mtime;
	bool udp_omits_records; /* a TCP answer has had more records than the UDP answer */
	struct socket_watch *watches;
	uv_timer_t timeout;
	uint32_t outstanding; /* number of unanswered queries */
	bool closing;
	void (*on_answer)(void *context, const struct hf_dns_answer *answer);
	void *context;
};

/* A c-ares socket that libuv polls. */
struct socket_watch {
	uv_poll_t poll;
	struct hf_dns_client *dns;
	ares_socket_t fd;
	struct socket_watch *next;
};

/* A query in progress. */
struct dns_query {
	struct hf_dns_client *dns;
	uint32_t id;
	int type;
	enum transport transport;
	uint8_t *udp_answer; /* owned copy of the UDP answer that TCP is to confirm, or NULL */
	int udp_length;
	char name[]; /* the name to look up */
};

static void set_timeout(struct hf_dns_client *dns);

/* Lets all channels process ready sockets and timeouts. Each channel ignores the sockets of the
 * others. */
static void process_sockets(struct hf_dns_client *dns, ares_socket_t readable,
			    ares_socket_t writable)
{
	for (int i = 0; i < TRANSPORT_COUNT; i++)
		ares_process_fd(dns->channel[i], readable, writable);
	set_timeout(dns);
}

static void on_dns_socket(uv_poll_t *poll, int status, int events)
{
	struct socket_watch *watch = poll->data;
	bool failed = status < 0;

	process_sockets(watch->dns, failed || events & UV_READABLE ? watch->fd : ARES_SOCKET_BAD,
			failed || events & UV_WRITABLE ? watch->fd : ARES_SOCKET_BAD);
}

static void on_timeout(uv_timer_t *timer)
{
	process_sockets(timer->data, ARES_SOCKET_BAD, ARES_SOCKET_BAD);
}

static void set_timeout(struct hf_dns_client *dns)
{
	struct timeval wait = { 1, 0 }, buffer;

	uv_timer_stop(&dns->timeout);
	if (!dns->outstanding || dns->closing)
		return;
	/* ares_timeout() returns `wait`, or a shorter time in `buffer`. */
	for (int i = 0; i < TRANSPORT_COUNT; i++)
		wait = *ares_timeout(dns->channel[i], &wait, &buffer);
	uv_timer_start(&dns->timeout, on_timeout, wait.tv_sec * 1000 + wait.tv_usec / 1000 + 1, 0);
}

/* Called by c-ares to say which events it awaits on a socket. Neither event means that the socket
 * is being closed. */
static void watch_dns_socket(void *context, ares_socket_t fd, int readable, int writable)
{
	struct hf_dns_client *dns = context;
	struct socket_watch **link = &dns->watches, *watch;

	while (*link && (*link)->fd != fd)
		link = &(*link)->next;
	watch = *link;
	if (!readable && !writable) {
		if (!watch)
			return;
		*link = watch->next;
		uv_poll_stop(&watch->poll);
		uv_close((uv_handle_t *)&watch->poll, hf_handle_free_data);
		return;
	}
	if (!watch) {
		watch = calloc(1, sizeof(*watch));
		if (!watch)
			return; /* the query will time out */
		*watch = (struct socket_watch){ .dns = dns, .fd = fd, .next = dns->watches };
		watch->poll.data = watch;
		dns->watches = watch;
		uv_poll_init(dns->loop, &watch->poll, fd);
	}
	uv_poll_start(&watch->poll, (readable ? UV_READABLE : 0) | (writable ? UV_WRITABLE : 0),
		      on_dns_socket);
}

/* Versions of c-ares before 1.24 report ARES_ECONNREFUSED also if all servers answer SERVFAIL or
 * REFUSED. */
static const char *describe_failure(int status)
{
	return status == ARES_ECONNREFUSED
		       ? "could not contact DNS servers, or all of them refuse the question"
		       : ares_strerror(status);
}

/* Whether the server has answered. "No such name" and "no address of this family" are answers
 * too. */
static bool is_answer(int status)
{
	return status == ARES_SUCCESS || status == ARES_ENOTFOUND || status == ARES_ENODATA;
}

static int count_records(const uint8_t *answer, int length)
{
	ns_msg message;

	return ns_initparse(answer, length, &message) < 0 ? 0 : ns_msg_count(message, ns_s_an);
}

/* Whether the server may have omitted records from a UDP answer. That is assumed if it has ignored
 * EDNS (the answer has no OPT record), or if the datagram is more than half full. An answer longer
 * than EDNS_SIZE is complete, since c-ares can only have fetched it over TCP. */
static bool may_be_truncated(const uint8_t *answer, int length)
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

static void send_query(struct dns_query *q);

/* Sends the query again over another transport if needed. Returns whether it did. */
static bool retry_on_next_transport(struct dns_query *q, int status, const uint8_t *answer,
				    int length)
{
	if (q->transport == BY_EDNS && !is_answer(status)) {
		q->transport = BY_PLAIN_UDP;
	} else if (q->transport != BY_TCP && status == ARES_SUCCESS &&
		   may_be_truncated(answer, length) && (q->udp_answer = malloc(length))) {
		memcpy(q->udp_answer, answer, length);
		q->udp_length = length;
		q->transport = BY_TCP;
	} else {
		return false;
	}
	send_query(q);
	return true;
}

/* Compares the TCP answer with the earlier UDP answer. If TCP has failed, uses the UDP answer,
 * unless this server is known to omit records over UDP. */
static void reconcile_tcp_answer(const struct dns_query *q, struct hf_dns_answer *answer)
{
	struct hf_dns_client *dns = q->dns;

	if (answer->message) {
		dns->udp_omits_records |= count_records(answer->message, answer->length) >
					  count_records(q->udp_answer, q->udp_length);
	} else if (dns->udp_omits_records) {
		answer->failure = "no answer by TCP, and the server leaves out records by UDP";
	} else {
		answer->message = q->udp_answer;
		answer->length = q->udp_length;
	}
}

static void finish_query(const struct dns_query *q, int status, const uint8_t *message, int length)
{
	struct hf_dns_answer answer = {
		.query_id = q->id,
		.message = status == ARES_SUCCESS ? message : NULL,
		.is_nxdomain = status == ARES_ENOTFOUND,
		.length = length,
	};

	if (q->transport == BY_TCP)
		reconcile_tcp_answer(q, &answer);
	else if (!is_answer(status))
		answer.failure = describe_failure(status);
	q->dns->outstanding--;
	q->dns->on_answer(q->dns->context, &answer);
}

static void handle_dns_answer(struct dns_query *q, int status, const uint8_t *answer, int length)
{
	if (status != ARES_EDESTRUCTION && !q->dns->closing) {
		if (retry_on_next_transport(q, status, answer, length))
			return;
		finish_query(q, status, answer, length);
	}
	free(q->udp_answer);
	free(q);
}

/*
 * A name with a dot is queried as it is. Only other names use the search list of resolv.conf.
 * Otherwise, once a name is deleted, a wildcard in a search domain could answer for it.
 *
 * From version 1.28 on, c-ares passes a parsed record to the callback; older versions pass the raw
 * packet.
 */
#if ARES_VERSION >= 0x011c00
static void on_dns_answer(void *context, ares_status_t status, size_t timeouts,
			  const ares_dns_record_t *record)
{
	uint8_t *answer = NULL;
	size_t length = 0;

	(void)timeouts;
	if (record && status == ARES_SUCCESS)
		status = ares_dns_write(record, &answer, &length);
	handle_dns_answer(context, (int)status, answer, (int)length);
	ares_free_string(answer);
}

static void search_name(ares_channel channel, const char *name, int type, void *query)
{
	ares_dns_record_t *record = NULL;

	if (ares_dns_record_create(&record, 0, ARES_FLAG_RD, ARES_OPCODE_QUERY,
				   ARES_RCODE_NOERROR) != ARES_SUCCESS ||
	    ares_dns_record_query_add(record, name, (ares_dns_rec_type_t)type, ARES_CLASS_IN) !=
		    ARES_SUCCESS)
		on_dns_answer(query, ARES_ENOMEM, 0, NULL);
	else
		ares_search_dnsrec(channel, record, on_dns_answer, query);
	ares_dns_record_destroy(record);
}

static void send_query(struct dns_query *q)
{
	ares_channel channel = q->dns->channel[q->transport];

	if (strchr(q->name, '.'))
		ares_query_dnsrec(channel, q->name, ARES_CLASS_IN, (ares_dns_rec_type_t)q->type,
				  on_dns_answer, q, NULL);
	else
		search_name(channel, q->name, q->type, q);
}
#else
static void on_dns_answer(void *context, int status, int timeouts, unsigned char *answer,
			  int length)
{
	(void)timeouts;
	handle_dns_answer(context, status, answer, length);
}

static void send_query(struct dns_query *q)
{
	(strchr(q->name, '.') ? ares_query : ares_search)(q->dns->channel[q->transport], q->name,
							  ns_c_in, q->type, on_dns_answer, q);
}
#endif

void hf_dns_client_query(struct hf_dns_client *dns, const char *name, int type, uint32_t query_id)
{
	struct dns_query *query = malloc(sizeof(*query) + strlen(name) + 1);

	if (!query) {
		dns->on_answer(dns->context,
			       &(struct hf_dns_answer){ query_id, .failure = "out of memory" });
		return;
	}
	*query = (struct dns_query){ .dns = dns, .id = query_id, .type = type };
	memcpy(query->name, name, strlen(name) + 1);
	dns->outstanding++;
	send_query(query);
	set_timeout(dns);
}

/* Opens the channel of one transport. It tries each server once, because the query without EDNS
 * serves as the retry. */
static bool open_channel(struct hf_dns_client *dns, enum transport transport)
{
	static const struct {
		int flags, timeout_ms;
	} settings[] = { [BY_EDNS] = { ARES_FLAG_EDNS, 2000 },
			 [BY_PLAIN_UDP] = { 0, 4000 },
			 [BY_TCP] = { ARES_FLAG_USEVC, 2000 } };
	struct ares_options options = {
		.flags = settings[transport].flags,
		.timeout = settings[transport].timeout_ms,
		.tries = 1,
		.ednspsz = EDNS_SIZE,
		.sock_state_cb = watch_dns_socket,
		.sock_state_cb_data = dns,
	};
	int option_mask = ARES_OPT_FLAGS | ARES_OPT_EDNSPSZ | ARES_OPT_TIMEOUTMS | ARES_OPT_TRIES |
			  ARES_OPT_SOCK_STATE_CB;

	/* From version 1.31 on, c-ares caches answers for up to an hour. Setting this option, with
	 * its value left at 0 seconds, turns the cache off. */
#ifdef ARES_OPT_QUERY_CACHE
	option_mask |= ARES_OPT_QUERY_CACHE;
#endif
	return ares_library_init(ARES_LIB_INIT_ALL) == ARES_SUCCESS &&
	       ares_init_options(&dns->channel[transport], &options, option_mask) == ARES_SUCCESS;
}

static void close_channels(struct hf_dns_client *dns)
{
	for (int i = 0; i < TRANSPORT_COUNT; i++) {
		ares_destroy(dns->channel[i]);
		dns->channel[i] = NULL;
	}
}

/* Reopens the channels if resolv.conf has changed, because c-ares reads that file only when a
 * channel is created. Returns whether the channels are open. */
bool hf_dns_client_prepare(struct hf_dns_client *dns)
{
	struct stat file_stat = { 0 };

	stat("/etc/resolv.conf", &file_stat);
	if (dns->channel[0] && dns->resolv_conf_mtime.tv_sec == file_stat.st_mtim.tv_sec &&
	    dns->resolv_conf_mtime.tv_nsec == file_stat.st_mtim.tv_nsec)
		return true;
	close_channels(dns);
	dns->resolv_conf_mtime = file_stat.st_mtim;
	dns->udp_omits_records = false;
	if (open_channel(dns, BY_EDNS) && open_channel(dns, BY_PLAIN_UDP) &&
	    open_channel(dns, BY_TCP))
		return true;
	close_channels(dns);
	return false;
}

/* Makes all channels use this server, and returns whether that succeeded. c-ares gets as many of
 * the server's addresses as fit the buffer, since this node may be unable to reach one of the
 * address families. */
bool hf_dns_client_set_server(struct hf_dns_client *dns, const struct addrinfo *addresses,
			      uint16_t port)
{
	char text[HF_ADDRESS_TEXT], servers[8 * HF_ADDRESS_TEXT];
	struct hf_address address;
	size_t used = 0;

	for (; addresses && used + sizeof(text) + 10 < sizeof(servers);
	     addresses = addresses->ai_next)
		if (hf_sockaddr_get(addresses->ai_addr, &address, &(uint16_t){ 0 }))
			used += snprintf(servers + used, sizeof(servers) - used,
					 addresses->ai_family == AF_INET6 ? "%s[%s]:%u" : "%s%s:%u",
					 used ? "," : "", hf_address_format(&address, text), port);
	for (int i = 0; i < TRANSPORT_COUNT; i++)
		if (!used || ares_set_servers_ports_csv(dns->channel[i], servers) != ARES_SUCCESS)
			return false;
	return true;
}

struct hf_dns_client *hf_dns_client_new(uv_loop_t *loop,
					void (*on_answer)(void *context,
							  const struct hf_dns_answer *answer),
					void *context)
{
	struct hf_dns_client *dns = malloc(sizeof(*dns));

	if (!dns)
		return NULL;
	*dns = (struct hf_dns_client){ .loop = loop, .on_answer = on_answer, .context = context };
	uv_timer_init(loop, &dns->timeout);
	dns->timeout.data = dns;
	return dns;
}

void hf_dns_client_delete(struct hf_dns_client *dns)
{
	dns->closing = true;
	close_channels(dns);
	uv_close((uv_handle_t *)&dns->timeout, hf_handle_free_data);
}
