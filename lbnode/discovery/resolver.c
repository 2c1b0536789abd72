// SPDX-License-Identifier: BSD-2-Clause
/* Makes the unprivileged process follow names, and passes on what it finds. This part runs in
 * lbnode. */
#include "lbnode/discovery/resolver.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>

#include "lbnode/discovery/core/members.h"
#include "lbnode/discovery/source.h"
#include "lib/cluster/maglev.h"
#include "lib/daemon/child.h"
#include "lib/daemon/handle.h"

#define AGAIN_MS 1000 /* from the end of a process until the next one starts */

struct hf_dns_source {
	struct hf_source *source;
	uint32_t number;
	uv_timer_t follow;
	LIST_ENTRY(hf_dns_source) link;
};

static struct hf_child *resolver;	   /* NULL: it does not run */
static LIST_HEAD(, hf_dns_source) sources; /* of all configurations: at a reload there are two */

bool hf_resolved_read(const Holdfast__ResolvedAddress *from, struct hf_found *m)
{
	*m = (struct hf_found){ .weight = from->weight };
	if ((from->address.len != 4 && from->address.len != 16) || !from->weight ||
	    from->weight > HF_MAGLEV_WEIGHT_MAX)
		return false;
	m->address.family = from->address.len == 4 ? 4 : 6;
	memcpy(m->address.word, from->address.data, from->address.len);
	hf_found_name(&m->address, m->name);
	return hf_address_is_routable(&m->address);
}

static void take_resolved(struct hf_source *source, const Holdfast__FromResolver *message)
{
	struct hf_found *found = calloc(message->n_addresses + 1, sizeof(*found));
	uint32_t count = 0;

	for (size_t i = 0; found && i < message->n_addresses; i++)
		count += hf_resolved_read(message->addresses[i], &found[count]);
	if (count)
		hf_source_set_members(source, found, count, message->failed);
	free(found);
}

static void on_resolved(void *unused, const ProtobufCMessage *base)
{
	const Holdfast__FromResolver *message = (const Holdfast__FromResolver *)base;
	const struct hf_dns_source *dns = LIST_FIRST(&sources);

	(void)unused;
	while (dns && dns->number != message->number)
		dns = LIST_NEXT(dns, link);
	if (!dns)
		return; /* the name is no longer followed */
	if (message->is_empty)
		hf_source_set_empty(dns->source, message->failed);
	else if (!message->n_addresses)
		hf_source_fail(dns->source, message->failed);
	else
		take_resolved(dns->source, message);
}

static void on_follow(uv_timer_t *timer);

static void on_resolver_ended(void *unused)
{
	(void)unused;
	resolver = NULL;
	for (struct hf_dns_source *dns = LIST_FIRST(&sources); dns; dns = LIST_NEXT(dns, link))
		uv_timer_start(&dns->follow, on_follow, AGAIN_MS, 0);
}

static const struct hf_child_calls calls = { HF_RESOLVER_NAME, &holdfast__from_resolver__descriptor,
					     on_resolved, on_resolver_ended };

Holdfast__ResolvedAddress **hf_resolved_write(const struct hf_found *found, uint32_t count)
{
	Holdfast__ResolvedAddress **list, *addresses;

	list = calloc(count + 1, sizeof(Holdfast__ResolvedAddress *) + sizeof(*addresses));
	if (!list)
		return NULL;
	addresses = (Holdfast__ResolvedAddress *)(list + count);
	for (uint32_t i = 0; i < count; i++) {
		list[i] = &addresses[i];
		holdfast__resolved_address__init(list[i]);
		list[i]->address.data = (uint8_t *)found[i].address.word;
		list[i]->address.len = hf_address_length(found[i].address.family);
		list[i]->weight = found[i].weight;
	}
	return list;
}

static int send_name(const struct hf_dns_source *dns)
{
	const struct hf_config_discover *discover = &dns->source->pool->discover;
	const struct hf_found_list *last = dns->source->list;
	Holdfast__FollowName follow = HOLDFAST__FOLLOW_NAME__INIT;
	Holdfast__ToResolver message = HOLDFAST__TO_RESOLVER__INIT;
	int err;

	follow.number = dns->number;
	follow.type = discover->type;
	follow.name = (char *)discover->dns;
	follow.server = (char *)(discover->server ? discover->server : "");
	follow.ipv4 = hf_node_has_tunnel_source(dns->source->node, 4);
	follow.ipv6 = hf_node_has_tunnel_source(dns->source->node, 6);
	follow.last = hf_resolved_write(last->member, last->count);
	follow.n_last = last->count;
	message.what_case = HOLDFAST__TO_RESOLVER__WHAT_FOLLOW;
	message.follow = &follow;
	err = follow.last ? hf_child_tell(resolver, &message.base, -1) : -ENOMEM;
	free(follow.last);
	return err;
}

static void on_follow(uv_timer_t *timer)
{
	const struct hf_dns_source *dns = timer->data;

	if (!resolver)
		resolver = hf_child_start(timer->loop, "/proc/self/exe", &calls, NULL);
	if (!resolver)
		hf_source_fail(dns->source, "can't start " HF_RESOLVER_NAME);
	if (!resolver || send_name(dns) < 0)
		uv_timer_start(timer, on_follow, AGAIN_MS, 0);
}

struct hf_dns_source *hf_dns_source_new(struct hf_source *source, uv_loop_t *loop)
{
	static uint32_t last;
	struct hf_dns_source *dns = calloc(1, sizeof(*dns));

	if (!dns)
		return NULL;
	*dns = (struct hf_dns_source){ .source = source, .number = ++last };
	LIST_INSERT_HEAD(&sources, dns, link);
	dns->follow.data = dns;
	uv_timer_init(loop, &dns->follow);
	uv_timer_start(&dns->follow, on_follow, 0, 0);
	return dns;
}

void hf_dns_source_delete(struct hf_dns_source *dns)
{
	Holdfast__ToResolver message = HOLDFAST__TO_RESOLVER__INIT;

	LIST_REMOVE(dns, link);
	uv_close((uv_handle_t *)&dns->follow, hf_handle_free_data);
	message.what_case = HOLDFAST__TO_RESOLVER__WHAT_LEAVE;
	message.leave = dns->number;
	if (resolver && hf_child_tell(resolver, &message.base, -1) < 0)
		hf_child_end(resolver);
	if (!LIST_EMPTY(&sources))
		return;
	hf_child_stop(resolver);
	resolver = NULL;
}
