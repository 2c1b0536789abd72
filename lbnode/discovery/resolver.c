// SPDX-License-Identifier: BSD-2-Clause
/* The lbnode side of DNS discovery. DNS answers are untrusted, so an unprivileged resolver process
 * parses them. This file sends that process the names to watch, and passes the addresses that it
 * reports to the pools' **sources** (source.h), which hold each pool's list of discovered backends.
 * The process runs while there are names to watch. */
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

#define RESTART_DELAY_MS 1000 /* from the exit of a resolver process to the next start */

/* A pool's DNS name that the resolver process is to watch. */
struct hf_dns_source {
	struct hf_source *source;
	/* Identifies the name in messages, as their `number`. */
	uint32_t id;
	/* Sends the request to watch the name, and sends it again after a failure. */
	uv_timer_t watch_timer;
	LIST_ENTRY(hf_dns_source) link;
};

static struct hf_child *resolver; /* NULL: the process is not running */
/* The watched names of all configurations. During a reload, the old and the new configuration both
 * have some. */
static LIST_HEAD(, hf_dns_source) sources;

/* Converts an address from a protobuf message. Returns false if it is not valid as a pool
 * member. */
bool hf_resolved_decode(const Holdfast__ResolvedAddress *from, struct hf_endpoint *endpoint)
{
	*endpoint = (struct hf_endpoint){ .weight = from->weight };
	if ((from->address.len != 4 && from->address.len != 16) || !from->weight ||
	    from->weight > HF_MAGLEV_WEIGHT_MAX)
		return false;
	endpoint->address.family = from->address.len == 4 ? 4 : 6;
	memcpy(endpoint->address.word, from->address.data, from->address.len);
	hf_endpoint_default_name(&endpoint->address, endpoint->name);
	return hf_address_is_routable(&endpoint->address);
}

static void apply_resolved_addresses(struct hf_source *source,
				     const Holdfast__FromResolver *message)
{
	struct hf_endpoint *endpoints = calloc(message->n_addresses + 1, sizeof(*endpoints));
	uint32_t count = 0;

	for (size_t i = 0; endpoints && i < message->n_addresses; i++)
		count += hf_resolved_decode(message->addresses[i], &endpoints[count]);
	if (count)
		hf_source_set_members(source, endpoints, count, message->failed);
	free(endpoints);
}

static void on_resolved(void *unused, const ProtobufCMessage *base)
{
	const Holdfast__FromResolver *message = (const Holdfast__FromResolver *)base;
	const struct hf_dns_source *dns = LIST_FIRST(&sources);

	(void)unused;
	while (dns && dns->id != message->number)
		dns = LIST_NEXT(dns, link);
	if (!dns)
		return; /* the name is no longer watched */
	/* `is_empty`: the server says that there are no members. `failed` is the text of an error,
	 * or "". */
	if (message->is_empty)
		hf_source_set_empty(dns->source, message->failed);
	else if (!message->n_addresses)
		hf_source_fail(dns->source, message->failed);
	else
		apply_resolved_addresses(dns->source, message);
}

static void on_watch_timer(uv_timer_t *timer);

static void on_resolver_ended(void *unused)
{
	(void)unused;
	resolver = NULL;
	for (struct hf_dns_source *dns = LIST_FIRST(&sources); dns; dns = LIST_NEXT(dns, link))
		uv_timer_start(&dns->watch_timer, on_watch_timer, RESTART_DELAY_MS, 0);
}

static const struct hf_child_callbacks resolver_callbacks = { HF_RESOLVER_NAME,
							      &holdfast__from_resolver__descriptor,
							      on_resolved, on_resolver_ended };

Holdfast__ResolvedAddress **hf_resolved_encode(const struct hf_endpoint *endpoints, uint32_t count)
{
	Holdfast__ResolvedAddress **list, *addresses;

	/* One allocation holds the pointers, followed by the structs that they point to. */
	list = calloc(count + 1, sizeof(Holdfast__ResolvedAddress *) + sizeof(*addresses));
	if (!list)
		return NULL;
	addresses = (Holdfast__ResolvedAddress *)(list + count);
	for (uint32_t i = 0; i < count; i++) {
		list[i] = &addresses[i];
		holdfast__resolved_address__init(list[i]);
		list[i]->address.data = (uint8_t *)endpoints[i].address.word;
		list[i]->address.len = hf_address_length(endpoints[i].address.family);
		list[i]->weight = endpoints[i].weight;
	}
	return list;
}

/* Requests that the resolver process watch ("follow") the name. Includes the last known members, so
 * that a failed query does not remove them. */
static int send_watch_request(const struct hf_dns_source *dns)
{
	const struct hf_config_discover *discover = &dns->source->pool->discover;
	const struct hf_endpoint_list *last_known = dns->source->list;
	Holdfast__FollowName request = HOLDFAST__FOLLOW_NAME__INIT;
	Holdfast__ToResolver message = HOLDFAST__TO_RESOLVER__INIT;
	int err;

	request.number = dns->id;
	request.type = discover->type;
	request.name = (char *)discover->dns;
	request.server = (char *)(discover->server ? discover->server : "");
	request.ipv4 = hf_node_has_tunnel_source(dns->source->node, 4);
	request.ipv6 = hf_node_has_tunnel_source(dns->source->node, 6);
	request.last = hf_resolved_encode(last_known->member, last_known->count);
	request.n_last = last_known->count;
	message.what_case = HOLDFAST__TO_RESOLVER__WHAT_FOLLOW;
	message.follow = &request;
	err = request.last ? hf_child_send(resolver, &message.base, -1) : -ENOMEM;
	free(request.last);
	return err;
}

/* Starts the resolver process if needed, and sends it the source's name. Retries later if that
 * fails. */
static void on_watch_timer(uv_timer_t *timer)
{
	const struct hf_dns_source *dns = timer->data;

	if (!resolver)
		resolver = hf_child_start(timer->loop, "/proc/self/exe", &resolver_callbacks, NULL);
	if (!resolver)
		hf_source_fail(dns->source, "can't start " HF_RESOLVER_NAME);
	if (!resolver || send_watch_request(dns) < 0)
		uv_timer_start(timer, on_watch_timer, RESTART_DELAY_MS, 0);
}

struct hf_dns_source *hf_dns_source_new(struct hf_source *source, uv_loop_t *loop)
{
	static uint32_t last_id;
	struct hf_dns_source *dns = calloc(1, sizeof(*dns));

	if (!dns)
		return NULL;
	*dns = (struct hf_dns_source){ .source = source, .id = ++last_id };
	LIST_INSERT_HEAD(&sources, dns, link);
	dns->watch_timer.data = dns;
	uv_timer_init(loop, &dns->watch_timer);
	uv_timer_start(&dns->watch_timer, on_watch_timer, 0, 0);
	return dns;
}

/* Stops watching the name. Stops the resolver process if that was the last name. */
void hf_dns_source_delete(struct hf_dns_source *dns)
{
	Holdfast__ToResolver message = HOLDFAST__TO_RESOLVER__INIT;

	LIST_REMOVE(dns, link);
	uv_close((uv_handle_t *)&dns->watch_timer, hf_handle_free_data);
	message.what_case = HOLDFAST__TO_RESOLVER__WHAT_LEAVE;
	message.leave = dns->id;
	if (resolver && hf_child_send(resolver, &message.base, -1) < 0)
		hf_child_disconnect(resolver);
	if (!LIST_EMPTY(&sources))
		return;
	hf_child_stop(resolver);
	resolver = NULL;
}
