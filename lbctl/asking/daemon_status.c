// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/asking/daemon_status.h"

#include <inttypes.h>
#include <stdio.h>

#include "lbctl/asking/cluster_json.h"

static json_t *of_digest(uint64_t digest)
{
	return json_sprintf("%016" PRIx64, digest);
}

static json_t *of_codes(const Holdfast__Problem *codes, size_t count)
{
	json_t *list = json_array();

	for (size_t i = 0; i < count; i++)
		json_array_append_new(list, json_string(hf_problem_code_name(codes[i])));
	return list;
}

static json_t *of_texts(char *const *texts, size_t count)
{
	json_t *list = json_array();

	for (size_t i = 0; i < count; i++)
		json_array_append_new(list, json_string(texts[i]));
	return list;
}

static json_t *of_keys(const ProtobufCBinaryData *ids)
{
	json_t *list = json_array();

	for (size_t i = 0; i < ids->len; i++)
		json_array_append_new(list, json_sprintf("%02x", ids->data[i]));
	return list;
}

static json_t *of_member(const Holdfast__NodeMember *m)
{
	char address[HF_ADDRESS_TEXT];
	json_t *member =
		json_pack("{s:s, s:s, s:b, s:s, s:s, s:I, s:o, s:I}", "name", m->name, "state",
			  m->state, "ready", m->ready, "address", hf_member_endpoint(m, address),
			  "version", m->version, "incarnation", (json_int_t)m->incarnation, "boot",
			  of_digest(m->boot), "epoch", (json_int_t)m->epoch);

	json_object_update_new(
		member,
		json_pack("{s:o, s:o, s:o, s:I, s:I, s:I, s:I, s:o}", "view", of_digest(m->view),
			  "config", of_digest(m->config), "tables", of_digest(m->tables), "weight",
			  (json_int_t)m->weight, "since_ms", (json_int_t)m->since_ms, "heard_ms",
			  (json_int_t)m->heard_ms, "queued", (json_int_t)m->queue, "conflict",
			  hf_json_or_null(m->conflict)));
	return member;
}

static json_t *of_syncd(const Holdfast__Status *s)
{
	json_t *status = json_pack("{s:s, s:s, s:s, s:b, s:b, s:s}", "name", s->name, "cluster",
				   s->cluster, "version", s->version, "insecure", s->insecure,
				   "ready", s->ready, "readiness", s->readiness);
	json_t *members = json_array(), *counters = json_object();

	for (size_t i = 0; i < s->n_members; i++)
		json_array_append_new(members, of_member(s->members[i]));
	for (size_t i = 0; i < s->n_counters; i++)
		json_object_set_new(counters, s->counters[i]->name,
				    json_integer((json_int_t)s->counters[i]->count));
	json_object_update_new(status,
			       json_pack("{s:I, s:o, s:b, s:I, s:b, s:o, s:o, s:o, s:o, s:o}",
					 "epoch", (json_int_t)s->epoch, "view", of_digest(s->view),
					 "settled", s->settled, "records", (json_int_t)s->records,
					 "lbnode", s->lbnode, "keys", of_keys(&s->key_ids),
					 "problems", of_texts(s->problems, s->n_problems),
					 "members", members, "counters", counters, "problem_codes",
					 of_codes(s->problem_codes, s->n_problem_codes)));
	return status;
}

/* The session's lists should have the same length, but that depends on lbbgp. */
static json_t *of_session(const Holdfast__SessionState *s)
{
	json_t *exported = json_object();

	for (size_t f = 0; f < s->n_families; f++) {
		bool told = f < s->n_told && s->told[f] && f < s->n_exported && f < s->n_announced;

		json_object_set_new(exported, s->families[f],
				    told ? json_pack("{s:I, s:I}", "vips",
						     (json_int_t)s->exported[f], "of",
						     (json_int_t)s->announced[f])
					 : json_null());
	}
	return json_pack("{s:s, s:s, s:s, s:b, s:o}", "name", s->name, "neighbour", s->neighbour,
			 "state", s->state, "expected", s->expected, "exported", exported);
}

static json_t *of_vip(const Holdfast__VipState *v)
{
	return json_pack("{s:s, s:s, s:s, s:I, s:I, s:I, s:I, s:I, s:b, s:s}", "address",
			 v->address, "state", v->state, "why", v->why, "since_ms",
			 (json_int_t)v->since_ms, "ms_left", (json_int_t)v->left_ms, "usable",
			 (json_int_t)v->usable, "reachable", (json_int_t)v->reachable, "needed",
			 (json_int_t)v->needed, "drained", v->drained, "service", v->service);
}

static json_t *of_lease(const Holdfast__BgpState *b)
{
	return json_pack("{s:I, s:s, s:b, s:s, s:b}", "ms_left", (json_int_t)b->lease_ms, "by",
			 b->lbnode, "ready", b->ready, "why_not", b->why_not, "draining",
			 b->draining);
}

static json_t *of_lbbgp(const Holdfast__BgpState *b)
{
	json_t *status = json_pack(
		"{s:s, s:I, s:I, s:s, s:I, s:I, s:o}", "node", b->node, "local_as",
		(json_int_t)b->local_as, "weight", (json_int_t)b->weight, "version", b->version,
		"vip_count", (json_int_t)b->vip_count, "wanted", (json_int_t)b->out_count,
		"announced",
		hf_bgp_is_known(b) ? json_integer((json_int_t)b->out_count) : json_null());
	json_t *sessions = json_array(), *vips = json_array(), *counters = json_object();

	for (size_t i = 0; i < b->n_sessions; i++)
		json_array_append_new(sessions, of_session(b->sessions[i]));
	for (size_t i = 0; i < b->n_vips; i++)
		json_array_append_new(vips, of_vip(b->vips[i]));
	for (size_t i = 0; i < b->n_counters; i++)
		json_object_set_new(counters, b->counters[i]->name,
				    json_integer((json_int_t)b->counters[i]->count));
	json_object_update_new(
		status, json_pack("{s:o, s:b, s:s, s:b, s:s, s:s, s:o, s:o, s:o, s:o, s:o}",
				  "lease", of_lease(b), "drained", b->drained, "bird", b->bird,
				  "settled", b->settled, "include", b->include, "device", b->device,
				  "problems", of_texts(b->problems, b->n_problems), "counters",
				  counters, "sessions", sessions, "vips", vips, "problem_codes",
				  of_codes(b->problem_codes, b->n_problem_codes)));
	return status;
}

json_t *hf_json_of_daemon(const struct hf_cluster *c, unsigned int parts)
{
	const struct hf_node *n = c->count ? &c->nodes[0] : NULL;

	if (n && parts & HF_PART_BGP)
		return n->lbbgp ? of_lbbgp(n->lbbgp) : NULL;
	return n && n->syncd ? of_syncd(n->syncd) : NULL;
}
