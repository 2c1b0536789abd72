// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/client/cluster.h"

#include <stdlib.h>
#include <string.h>

#include "lbctl/message.h"

/* syncd receives a packet from each member at least every PROBE_INTERVAL_MS times the number of
 * members. CONTACT_MARGIN_MS is added to that time. */
#define CONTACT_MARGIN_MS 10000
#define PROBE_INTERVAL_MS 100

void hf_node_free_parts(struct hf_node *n, unsigned int parts)
{
#define DROP(part, message, field)                                    \
	if (parts & (part)) {                                         \
		holdfast__##message##__free_unpacked(n->field, NULL); \
		n->field = NULL;                                      \
	}
	DROP(HF_PART_SYNCD, status, syncd)
	DROP(HF_PART_FACTS, node_facts, lbnode)
	DROP(HF_PART_SERVICES, services, services)
	DROP(HF_PART_BACKENDS, backends, backends)
	DROP(HF_PART_OVERRIDES, overrides, overrides)
	DROP(HF_PART_BGP, bgp_state, lbbgp)
	DROP(HF_PART_CONFIG_TEXT, written, written)
	DROP(HF_PART_RATE_HISTORY, past, past)
#undef DROP
}

void hf_cluster_free(struct hf_cluster *c)
{
	for (uint32_t i = 0; c && i < c->count; i++) {
		hf_node_free_parts(&c->nodes[i], ~0U);
		if (c->nodes[i].second_sample)
			hf_node_free_parts(c->nodes[i].second_sample, ~0U);
		free(c->nodes[i].second_sample);
	}
	if (c)
		free(c->nodes);
	free(c);
}

bool hf_node_matches(const struct hf_node *n, const char *name)
{
	if (!name)
		return true;
	return name[0] ? strcmp(n->name, name) == 0 : n->local;
}

const struct hf_node *hf_cluster_node(const struct hf_cluster *c, const char *name)
{
	HF_EACH_NODE (n, c)
		if (strcmp(n->name, name) == 0)
			return n;
	return NULL;
}

const struct hf_node *hf_cluster_node_by_address(const struct hf_cluster *cluster,
						 const char *address)
{
	struct hf_address wanted;

	if (hf_address_parse(address, &wanted) < 0)
		return NULL;
	HF_EACH_NODE (n, cluster)
		if (hf_address_equal(&n->address, &wanted))
			return n;
	return NULL;
}

const struct hf_node *hf_cluster_local(const struct hf_cluster *c)
{
	HF_EACH_NODE (n, c)
		if (n->local)
			return n;
	return NULL;
}

const char *hf_node_liveness_name(enum hf_node_liveness liveness)
{
	return liveness == HF_NODE_UNKNOWN
		       ? "unknown"
		       : hf_member_state_name((enum hf_member_state)(liveness - HF_NODE_ALIVE));
}

bool hf_node_can_query(const struct hf_node *n)
{
	return n->local || n->liveness == HF_NODE_ALIVE || n->liveness == HF_NODE_SUSPECT;
}

bool hf_node_has_part(const struct hf_node *n, unsigned int parts)
{
	return (parts & HF_PART_SYNCD && n->syncd) || (parts & HF_PART_FACTS && n->lbnode) ||
	       (parts & HF_PART_SERVICES && n->services) ||
	       (parts & HF_PART_BACKENDS && n->backends) ||
	       (parts & HF_PART_OVERRIDES && n->overrides) || (parts & HF_PART_BGP && n->lbbgp) ||
	       (parts & HF_PART_CONFIG_TEXT && n->written) ||
	       (parts & HF_PART_RATE_HISTORY && n->past);
}

bool hf_cluster_all_answered(const struct hf_cluster *c, enum hf_part part)
{
	if (c->members_error[0] && !c->only_node[0])
		return false;
	HF_EACH_NODE (n, c)
		if (hf_node_can_query(n) && !hf_node_has_part(n, part))
			return false;
	return true;
}

bool hf_cluster_has_all_samples(const struct hf_cluster *c, enum hf_part part)
{
	HF_EACH_NODE (n, c)
		if (hf_node_can_query(n) && n->second_sample &&
		    !hf_node_has_part(n->second_sample, part))
			return false;
	return hf_cluster_all_answered(c, part);
}

const struct hf_node *hf_cluster_first_with(const struct hf_cluster *c, enum hf_part part)
{
	HF_EACH_NODE (n, c)
		if (hf_node_has_part(n, part))
			return n;
	return NULL;
}

Holdfast__Program hf_part_program(enum hf_part part)
{
	if (part == HF_PART_SYNCD)
		return HOLDFAST__PROGRAM__PROGRAM_SYNCD;
	return part == HF_PART_BGP ? HOLDFAST__PROGRAM__PROGRAM_LBBGP
				   : HOLDFAST__PROGRAM__PROGRAM_LBNODE;
}

bool hf_member_has_direct_contact(const Holdfast__Status *syncd, const Holdfast__NodeMember *m)
{
	int64_t silent_ms = m->heard_ms;

	/* Count the silence only from the member's last change of state: a new member may not have
	 * sent a packet yet. */
	if (silent_ms < 0 || silent_ms > m->since_ms)
		silent_ms = m->since_ms;
	return silent_ms < CONTACT_MARGIN_MS + (int64_t)syncd->n_members * PROBE_INTERVAL_MS;
}

const Holdfast__BackendState *hf_backend_on_node(const struct hf_node *n,
						 const Holdfast__BackendState *b)
{
	HF_EACH (own, n->backends, backends)
		if (strcmp(own->name, b->name) == 0 && strcmp(own->pool, b->pool) == 0)
			return own;
	HF_EACH (own, n->backends, removed)
		if (strcmp(own->name, b->name) == 0 && strcmp(own->pool, b->pool) == 0)
			return own;
	return NULL;
}

const Holdfast__VipState *hf_vip_on_node(const struct hf_node *n, const Holdfast__ServiceState *s)
{
	HF_EACH (v, n->lbbgp, vips)
		if (strcmp(v->address, s->address) == 0)
			return v;
	return NULL;
}

const Holdfast__NodeMember *hf_member_on_node(const struct hf_node *n, uint64_t id)
{
	HF_EACH (m, n->syncd, members)
		if (m->id == id)
			return m;
	return NULL;
}

const Holdfast__NextHop *hf_hop_on_node(const struct hf_node *n, const char *address)
{
	const Holdfast__NodeFacts *f = n->lbnode;

	for (size_t i = 0; f && i < f->n_next_hops + f->n_arp_vips; i++)
		if (strcmp(hf_hop_by_index(f, i)->address, address) == 0)
			return hf_hop_by_index(f, i);
	return NULL;
}

uint32_t hf_count_held_hops(Holdfast__NextHop *const *hops, size_t count)
{
	uint32_t held = 0;

	for (size_t i = 0; i < count; i++)
		held += hops[i]->held;
	return held;
}

const char *hf_node_version(const struct hf_node *n)
{
	return n->lbnode->build[0] ? n->lbnode->build : n->lbnode->version;
}

bool hf_node_is_older_than(const struct hf_node *n, const char *release)
{
	/* A build's version may be that of the previous release, with a later date. */
	if (strcmp(release, HF_THIS_RELEASE) == 0)
		return n->lbnode && !n->lbnode->guards_overrides;
	return n->lbnode && strverscmp(hf_node_version(n), release) < 0;
}

const Holdfast__ChangeState *hf_node_changes(const struct hf_node *n)
{
	return n && n->lbnode ? n->lbnode->changes : NULL;
}

const char *hf_member_endpoint(const Holdfast__NodeMember *m, char *text)
{
	const struct hf_address address = hf_address_of_bytes(&m->address);

	return address.family ? hf_endpoint_format(&address, (uint16_t)m->port, text) : "-";
}

uint64_t hf_count_queued_records(const Holdfast__Status *syncd)
{
	uint64_t sum = 0;

	HF_EACH (m, syncd, members)
		sum += m->queue;
	return sum;
}

bool hf_bgp_is_in_sync(const Holdfast__BgpState *b)
{
	return b->bird[0] && b->settled && b->n_sessions;
}

bool hf_backend_is(const Holdfast__BackendState *b, enum hf_usable_state state)
{
	return strcmp(b->state, hf_usable_state_name(state)) == 0;
}

bool hf_pool_is(const char *pool_state, enum hf_pool_state state)
{
	return strcmp(pool_state, hf_pool_state_name(state)) == 0;
}

bool hf_vip_is(const Holdfast__VipState *v, enum hf_vip_state state)
{
	return strcmp(v->state, hf_vip_state_name(state)) == 0;
}

bool hf_packet_is(const Holdfast__TracedPacket *p, enum hf_packet_fate fate)
{
	return strcmp(p->verdict, hf_packet_fate_name(fate)) == 0;
}

bool hf_session_is_established(const Holdfast__SessionState *s)
{
	return strcmp(s->state, HF_BGP_ESTABLISHED) == 0;
}

bool hf_node_reaches_no_seed(const struct hf_node *n)
{
	for (size_t i = 0; n->syncd && i < n->syncd->n_problem_codes; i++)
		if (n->syncd->problem_codes[i] == HOLDFAST__PROBLEM__SEEDS_SILENT)
			return true;
	return false;
}

Holdfast__Problem hf_problem_of_syncd(const Holdfast__Status *s, size_t i)
{
	return i < s->n_problem_codes ? s->problem_codes[i] : HOLDFAST__PROBLEM__OTHER_PROBLEM;
}

Holdfast__Problem hf_problem_of_lbbgp(const Holdfast__BgpState *b, size_t i)
{
	return i < b->n_problem_codes ? b->problem_codes[i] : HOLDFAST__PROBLEM__OTHER_PROBLEM;
}

const char *hf_problem_code_name(Holdfast__Problem code)
{
	const ProtobufCEnumValue *value =
		protobuf_c_enum_descriptor_get_value(&holdfast__problem__descriptor, (int)code);

	return value ? value->name : hf_problem_code_name(HOLDFAST__PROBLEM__OTHER_PROBLEM);
}

uint32_t hf_bgp_count_established(const Holdfast__BgpState *b)
{
	uint32_t count = 0;

	HF_EACH (s, b, sessions)
		count += hf_session_is_established(s);
	return count;
}

int hf_compare_keys(const void *a, const void *b)
{
	return strcmp(*(const char *const *)a, *(const char *const *)b);
}

bool hf_node_has_name_conflict(const struct hf_node *n)
{
	HF_EACH (m, n->syncd, members)
		if (m->conflict[0])
			return true;
	return false;
}

bool hf_cluster_lacks_node(const struct hf_cluster *cluster)
{
	HF_EACH_NODE (n, cluster)
		if (hf_node_reaches_no_seed(n) || !hf_node_can_query(n) ||
		    hf_node_has_name_conflict(n))
			return true;
	return false;
}
