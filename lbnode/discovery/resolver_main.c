// SPDX-License-Identifier: BSD-2-Clause
/* The main function of the unprivileged process (resolver.h). Its messages come from lbnode, and
 * are trusted. */
#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include "lbnode/discovery/dns.h"
#include "lbnode/discovery/resolver.h"
#include "lib/daemon/child.h"

/* A name that lbnode wants to be followed. */
struct wanted_name {
	Holdfast__ToResolver *message; /* has the texts of `name` */
	struct hf_dns_name name;
	struct hf_dns_follower *follower;
	struct wanted_name *next;
};

static struct wanted_name *names;

static void report_found(void *context, const struct hf_found *found, uint32_t count,
			 const char *why)
{
	struct wanted_name *w = context;
	Holdfast__FromResolver message = HOLDFAST__FROM_RESOLVER__INIT;

	message.number = w->message->follow->number;
	message.addresses = hf_resolved_write(found, count);
	message.n_addresses = count;
	message.failed = (char *)why;
	if (!message.addresses)
		abort();
	hf_child_report(&message.base);
	free(message.addresses);
}

static void report_empty(void *context, const char *why)
{
	const struct wanted_name *w = context;
	Holdfast__FromResolver message = HOLDFAST__FROM_RESOLVER__INIT;

	message.number = w->message->follow->number;
	message.failed = (char *)why;
	message.is_empty = true;
	hf_child_report(&message.base);
}

static void take_last(const Holdfast__FollowName *follow, struct hf_found_list *last)
{
	struct hf_found *found = calloc(follow->n_last + 1, sizeof(*found));

	for (size_t i = 0; found && i < follow->n_last; i++)
		hf_resolved_read(follow->last[i], &found[i]);
	if (!found || (follow->n_last && hf_found_set(last, found, follow->n_last) < 0))
		abort();
	free(found);
}

/* Takes over the message. */
static void begin_name(Holdfast__ToResolver *message, uv_loop_t *loop)
{
	const Holdfast__FollowName *follow = message->follow;
	struct wanted_name *w = calloc(1, sizeof(*w));

	if (!w)
		abort();
	w->message = message;
	w->name = (struct hf_dns_name){
		.discover = { .type = follow->type,
			      .dns = follow->name,
			      .server = follow->server[0] ? follow->server : NULL },
		.ipv4 = follow->ipv4,
		.ipv6 = follow->ipv6,
		.take = report_found,
		.handle_empty = report_empty,
		.context = w,
	};
	take_last(follow, &w->name.last);
	w->follower = hf_dns_follow(&w->name, loop);
	if (!w->follower)
		abort();
	w->next = names;
	names = w;
}

static void end_name(uint32_t number)
{
	struct wanted_name **at = &names, *w;

	while (*at && (*at)->message->follow->number != number)
		at = &(*at)->next;
	w = *at;
	if (!w)
		return;
	*at = w->next;
	hf_dns_leave(w->follower);
	hf_found_clear(&w->name.last);
	holdfast__to_resolver__free_unpacked(w->message, NULL);
	free(w);
}

static void on_name(uv_poll_t *poll, int status, int events)
{
	ProtobufCMessage *base;
	Holdfast__ToResolver *message;
	int err = hf_seqpacket_receive(HF_CHILD_PARENT, &holdfast__to_resolver__descriptor, &base,
				       NULL);

	(void)status;
	(void)events;
	if (err == -EAGAIN)
		return;
	if (err) /* lbnode has ended */
		_exit(EXIT_SUCCESS);
	message = (Holdfast__ToResolver *)base;
	if (message->what_case == HOLDFAST__TO_RESOLVER__WHAT_FOLLOW) {
		begin_name(message, poll->loop);
		return;
	}
	end_name(message->leave);
	protobuf_c_message_free_unpacked(base, NULL);
}

int hf_resolver_main(void)
{
	/* Where resolv.conf may be, since it may be a link. */
	static const char *const folders[] = { "/etc", "/run", "/var", "/usr/lib/systemd", NULL };
	uv_loop_t loop;
	uv_poll_t orders;

	uv_loop_init(&loop);
	if (hf_child_begin(HF_RESOLVER_NAME, &loop, folders) < 0)
		return EXIT_FAILURE;
	uv_poll_init(&loop, &orders, HF_CHILD_PARENT);
	uv_poll_start(&orders, UV_READABLE, on_name);
	return uv_run(&loop, UV_RUN_DEFAULT);
}
