// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/lists/nat_connections.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lib/base/array.h"
#include "lib/base/mix.h"

/* Connections whose conntrack entry has vanished are remembered until their FIN, which may never
 * come. So their number is limited to the peak number of entries plus this margin. The oldest are
 * forgotten first. */
#define UNTRACKED_SPARE 4096

struct nat_flow {
	uint32_t source[4], destination[4], ports, family;
};

enum { TO_VIP, TO_SERVER, FLOW_FORMS };

struct hf_nat_connection {
	struct nat_flow flow[FLOW_FORMS];
	struct hf_ms tracked_at; /* when a conntrack dump last had the connection */
	uint32_t idle_ms;	 /* the connection's idle time at `tracked_at` */
	bool is_in_dump, is_closed;
};

static struct nat_flow nat_flow_of(const struct hf_packet *p)
{
	struct nat_flow flow = { .ports = p->ports, .family = p->family };

	memcpy(flow.source, p->source, sizeof(flow.source));
	memcpy(flow.destination, p->destination, sizeof(flow.destination));
	return flow;
}

static bool has_flow(const struct hf_nat_connection *connection, const struct nat_flow *flow)
{
	return !memcmp(&connection->flow[TO_VIP], flow, sizeof(*flow)) ||
	       !memcmp(&connection->flow[TO_SERVER], flow, sizeof(*flow));
}

static uint32_t *find_bucket(const struct hf_nat_table *t, const struct nat_flow *flow)
{
	uint64_t at = hf_hash_mix64(t->seed ^ flow->ports);

	for (int i = 0; i < 4; i++)
		at = hf_hash_mix64(at ^ ((uint64_t)flow->source[i] << 32 | flow->destination[i]));
	for (;; at++) {
		uint32_t *bucket = &t->index[at % t->index_size];

		if (!*bucket || has_flow(&t->known.all[*bucket - 1], flow))
			return bucket;
	}
}

static struct hf_nat_connection *find_known(const struct hf_nat_table *t,
					    const struct nat_flow *flow)
{
	const uint32_t number = t->index ? *find_bucket(t, flow) : 0;

	return number ? &t->known.all[number - 1] : NULL;
}

/* Makes the connections of the finished dump (`next`) the `known` ones, and rebuilds their hash
 * index. Returns false if there is no memory. */
static bool commit_dump(struct hf_nat_table *t)
{
	const uint32_t size = 2 * FLOW_FORMS * t->next.count + 1;
	uint32_t *index = calloc(size, sizeof(*index));

	if (!index)
		return false;
	free(t->index);
	free(t->known.all);
	t->index = index;
	t->index_size = size;
	t->known = t->next;
	t->next = (struct hf_nat_array){ .count = 0 };
	for (uint32_t i = 0; i < t->known.count; i++) {
		struct hf_nat_connection *connection = &t->known.all[i];
		uint32_t *bucket = find_bucket(t, &connection->flow[TO_VIP]);

		/* A dump may list an entry twice; disable the duplicate. */
		connection->is_closed = *bucket;
		if (connection->is_closed)
			continue;
		*bucket = i + 1;
		bucket = find_bucket(t, &connection->flow[TO_SERVER]);
		if (!*bucket)
			*bucket = i + 1;
	}
	return true;
}

static bool append_connection(struct hf_nat_array *to, const struct hf_nat_connection *connection)
{
	if (!HF_ARRAY_RESERVE(to->all, to->count + 1))
		return false;
	to->all[to->count++] = *connection;
	return true;
}

void hf_nat_table_start_dump(struct hf_nat_table *t, struct hf_ms now)
{
	t->now = now;
	t->next.count = 0;
	for (uint32_t i = 0; i < t->known.count; i++)
		t->known.all[i].is_in_dump = false;
}

bool hf_nat_table_add(struct hf_nat_table *t, const struct hf_conn_list_entry *e,
		      const struct hf_nat_info *info)
{
	struct hf_nat_connection connection = { .tracked_at = t->now, .idle_ms = e->value }, *known;
	struct hf_packet to_server = e->flow;

	memcpy(to_server.destination, info->server.word, sizeof(to_server.destination));
	to_server.destination_port = htons(info->server_port);
	connection.flow[TO_VIP] = nat_flow_of(&e->flow);
	connection.flow[TO_SERVER] = nat_flow_of(&to_server);
	known = find_known(t, &connection.flow[TO_VIP]);
	if (known)
		known->is_in_dump = true;
	if (info->state == HF_NAT_OTHER ||
	    (info->state == HF_NAT_UNACKNOWLEDGED && (!known || known->is_closed)))
		return true;
	return append_connection(&t->next, &connection);
}

void hf_nat_table_mark_closed(struct hf_nat_table *t, const struct hf_packet *p)
{
	const struct nat_flow flow = nat_flow_of(p);
	struct hf_nat_connection *known = find_known(t, &flow);

	if (known)
		known->is_closed = true;
}

static struct hf_conn_list_entry entry_of_untracked(const struct hf_nat_connection *connection,
						    struct hf_ms now)
{
	const struct nat_flow *flow = &connection->flow[TO_VIP];
	struct hf_conn_list_entry e = {
		HF_CONN_ENTRY_CONNECTION,
		{ .ports = flow->ports, .protocol = IPPROTO_TCP, .family = flow->family },
		MIN(connection->idle_ms + now.ms - connection->tracked_at.ms, INT32_MAX)
	};

	memcpy(e.flow.source, flow->source, sizeof(e.flow.source));
	memcpy(e.flow.destination, flow->destination, sizeof(e.flow.destination));
	return e;
}

bool hf_nat_table_finish_dump(struct hf_nat_table *t,
			      bool (*visit)(void *context, const struct hf_conn_list_entry *entry),
			      void *context)
{
	uint32_t max_count;

	t->max_tracked = MAX(t->max_tracked, t->next.count);
	max_count = t->next.count + t->max_tracked + UNTRACKED_SPARE;
	for (uint32_t i = 0; i < t->known.count && t->next.count < max_count; i++) {
		const struct hf_nat_connection *connection = &t->known.all[i];
		struct hf_conn_list_entry entry;

		if (connection->is_in_dump || connection->is_closed ||
		    t->now.ms - connection->tracked_at.ms > HF_UNTRACKED_MS)
			continue;
		entry = entry_of_untracked(connection, t->now);
		if (!append_connection(&t->next, connection) || !visit(context, &entry))
			return false;
	}
	return commit_dump(t);
}

void hf_nat_table_clear(struct hf_nat_table *t)
{
	free(t->known.all);
	free(t->next.all);
	free(t->index);
	*t = (struct hf_nat_table){ .seed = t->seed };
}
