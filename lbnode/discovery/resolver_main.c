// SPDX-License-Identifier: BSD-2-Clause
/* The main loop of the unprivileged resolver process (resolver.h). It watches DNS names for lbnode,
 * and reports their addresses as pool members (backends). lbnode sends two kinds of request:
 * `follow` starts watching a name, and `leave` stops it. A name is identified by its `number`.
 * Requests are trusted. If memory runs out, the process aborts, and lbnode restarts it. */
#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include "lbnode/discovery/dns.h"
#include "lbnode/discovery/resolver.h"
#include "lib/daemon/child.h"

/* A name that lbnode has requested to watch. */
struct watched_name {
	Holdfast__ToResolver *message; /* owns the strings that `name` points to */
	struct hf_dns_name name;
	struct hf_dns_watcher *watcher;
	struct watched_name *next;
};

static struct watched_name *names;

/* Sends the name's members to lbnode. `reason` says why some or all could not be looked up, or is
 * "". */
static void report_members(void *context, const struct hf_endpoint *endpoints, uint32_t count,
			   const char *reason)
{
	struct watched_name *w = context;
	Holdfast__FromResolver message = HOLDFAST__FROM_RESOLVER__INIT;

	message.number = w->message->follow->number;
	message.addresses = hf_resolved_encode(endpoints, count);
	message.n_addresses = count;
	message.failed = (char *)reason;
	if (!message.addresses)
		abort();
	hf_child_send_to_parent(&message.base);
	free(message.addresses);
}

/* Reports that the DNS server says that the name has no members. */
static void report_empty(void *context, const char *reason)
{
	const struct watched_name *w = context;
	Holdfast__FromResolver message = HOLDFAST__FROM_RESOLVER__INIT;

	message.number = w->message->follow->number;
	message.failed = (char *)reason;
	message.is_empty = true;
	hf_child_send_to_parent(&message.base);
}

/* Decodes the members that lbnode already has. They stay in use where a query fails. */
static void decode_last_known(const Holdfast__FollowName *request,
			      struct hf_endpoint_list *last_known)
{
	struct hf_endpoint *endpoints = calloc(request->n_last + 1, sizeof(*endpoints));

	for (size_t i = 0; endpoints && i < request->n_last; i++)
		hf_resolved_decode(request->last[i], &endpoints[i]);
	if (!endpoints ||
	    (request->n_last && hf_endpoint_list_set(last_known, endpoints, request->n_last) < 0))
		abort();
	free(endpoints);
}

/* Starts watching the name in the request. Takes ownership of the message. */
static void start_watching(Holdfast__ToResolver *message, uv_loop_t *loop)
{
	const Holdfast__FollowName *request = message->follow;
	struct watched_name *w = calloc(1, sizeof(*w));

	if (!w)
		abort();
	w->message = message;
	w->name = (struct hf_dns_name){
		.config = { .type = request->type,
			    .dns = request->name,
			    .server = request->server[0] ? request->server : NULL },
		.ipv4 = request->ipv4,
		.ipv6 = request->ipv6,
		.on_result = report_members,
		.on_empty = report_empty,
		.context = w,
	};
	decode_last_known(request, &w->name.last_known);
	w->watcher = hf_dns_watch(&w->name, loop);
	if (!w->watcher)
		abort();
	w->next = names;
	names = w;
}

static void stop_watching(uint32_t id)
{
	struct watched_name **link = &names, *w;

	while (*link && (*link)->message->follow->number != id)
		link = &(*link)->next;
	w = *link;
	if (!w)
		return;
	*link = w->next;
	hf_dns_unwatch(w->watcher);
	hf_endpoint_list_clear(&w->name.last_known);
	holdfast__to_resolver__free_unpacked(w->message, NULL);
	free(w);
}

static void on_request(uv_poll_t *poll, int status, int events)
{
	ProtobufCMessage *base;
	Holdfast__ToResolver *message;
	int err = hf_seqpacket_receive(HF_CHILD_PARENT_FD, &holdfast__to_resolver__descriptor,
				       &base, NULL);

	(void)status;
	(void)events;
	if (err == -EAGAIN)
		return;
	if (err) /* lbnode has exited */
		_exit(EXIT_SUCCESS);
	message = (Holdfast__ToResolver *)base;
	if (message->what_case == HOLDFAST__TO_RESOLVER__WHAT_FOLLOW) {
		start_watching(message, poll->loop);
		return;
	}
	stop_watching(message->leave);
	protobuf_c_message_free_unpacked(base, NULL);
}

int hf_resolver_main(void)
{
	/* The folders that the process may read. resolv.conf may be a link into any of them. */
	static const char *const folders[] = { "/etc", "/run", "/var", "/usr/lib/systemd", NULL };
	uv_loop_t loop;
	uv_poll_t requests;

	uv_loop_init(&loop);
	if (hf_child_init_sandbox(HF_RESOLVER_NAME, &loop, folders) < 0)
		return EXIT_FAILURE;
	uv_poll_init(&loop, &requests, HF_CHILD_PARENT_FD);
	uv_poll_start(&requests, UV_READABLE, on_request);
	return uv_run(&loop, UV_RUN_DEFAULT);
}
