// SPDX-License-Identifier: BSD-2-Clause
/* The output of `syncd --status --json` and `lbbgp --status --json`, which run lbctl. Scripts read
 * it, so its names, which differ from lbctl's own, must not change. */

#include <inttypes.h>
#include <stdio.h>

#include "lbctl/client/cluster_json.h"
#include "lbctl/message.h"

/* Adds a digest in hex. Unlike the rest of lbctl's JSON, this output has no "0x" prefix. */
static void put_digest(json_t *object, const char *key, uint64_t digest)
{
	json_object_set_new(object, key, json_sprintf("%016" PRIx64, digest));
}

static json_t *codes_to_json(const Holdfast__Problem *codes, size_t count)
{
	json_t *list = json_array();

	for (size_t i = 0; i < count; i++)
		json_array_append_new(list, json_string(hf_problem_code_name(codes[i])));
	return list;
}

static json_t *keys_to_json(const ProtobufCBinaryData *ids)
{
	json_t *list = json_array();

	for (size_t i = 0; i < ids->len; i++)
		json_array_append_new(list, json_sprintf("%02x", ids->data[i]));
	return list;
}

static json_t *member_to_json(const Holdfast__NodeMember *m)
{
	json_t *member =
		hf_json_pick(&m->base, "name state ready address version incarnation boot epoch "
				       "view config tables weight since_ms heard_ms queued=queue");
	char address[HF_ADDRESS_TEXT];

	json_object_set_new(member, "address", json_string(hf_member_endpoint(m, address)));
	put_digest(member, "boot", m->boot);
	put_digest(member, "view", m->view);
	put_digest(member, "config", m->config);
	put_digest(member, "tables", m->tables);
	json_object_set_new(member, "conflict", hf_json_or_null(m->conflict));
	return member;
}

static json_t *syncd_to_json(const Holdfast__Status *s)
{
	json_t *status =
		hf_json_pick(&s->base, "name cluster version insecure ready readiness epoch view "
				       "settled records lbnode keys=key_ids problems");
	json_t *members = json_array(), *counters = json_object();

	HF_EACH (m, s, members)
		json_array_append_new(members, member_to_json(m));
	HF_EACH (counter, s, counters)
		json_object_set_new(counters, counter->name,
				    json_integer((json_int_t)counter->count));
	put_digest(status, "view", s->view);
	HF_JSON_ADD(status, "{s:o, s:o, s:o, s:o}", "keys", keys_to_json(&s->key_ids), "members",
		    members, "counters", counters, "problem_codes",
		    codes_to_json(s->problem_codes, s->n_problem_codes));
	return status;
}

/* The session has parallel arrays, with one entry per address family. Their lengths come from
 * lbbgp, so each is checked. */
static json_t *session_to_json(const Holdfast__SessionState *s)
{
	json_t *exported = json_object();

	for (size_t f = 0; f < s->n_families; f++) {
		bool is_known =
			f < s->n_told && s->told[f] && f < s->n_exported && f < s->n_announced;

		json_object_set_new(exported, s->families[f],
				    is_known ? json_pack("{s:I, s:I}", "vips",
							 (json_int_t)s->exported[f], "of",
							 (json_int_t)s->announced[f])
					     : json_null());
	}
	return json_pack("{s:s, s:s, s:s, s:b, s:o}", "name", s->name, "neighbour", s->neighbour,
			 "state", s->state, "expected", s->expected, "exported", exported);
}

static json_t *lbbgp_to_json(const Holdfast__BgpState *b)
{
	json_t *status = hf_json_pick(
		&b->base,
		"node local_as weight version vip_count wanted=out_count announced=out_count "
		"lease=ready drained bird settled include device problems");
	json_t *sessions = json_array(), *vips = json_array(), *counters = json_object();

	HF_EACH (s, b, sessions)
		json_array_append_new(sessions, session_to_json(s));
	for (size_t i = 0; i < b->n_vips; i++)
		json_array_append_new(vips,
				      hf_json_pick(&b->vips[i]->base,
						   "address state why since_ms ms_left=left_ms "
						   "usable reachable needed drained service"));
	HF_EACH (counter, b, counters)
		json_object_set_new(counters, counter->name,
				    json_integer((json_int_t)counter->count));
	if (!hf_bgp_is_in_sync(b))
		json_object_set_new(status, "announced", json_null());
	json_object_set_new(
		status, "lease",
		hf_json_pick(&b->base, "ms_left=lease_ms by=lbnode ready why_not draining"));
	HF_JSON_ADD(status, "{s:o, s:o, s:o, s:o}", "counters", counters, "sessions", sessions,
		    "vips", vips, "problem_codes",
		    codes_to_json(b->problem_codes, b->n_problem_codes));
	return status;
}

json_t *hf_json_of_daemon(const struct hf_cluster *c, unsigned int parts)
{
	const struct hf_node *n = c->count ? &c->nodes[0] : NULL;

	if (n && parts & HF_PART_BGP)
		return n->lbbgp ? lbbgp_to_json(n->lbbgp) : NULL;
	return n && n->syncd ? syncd_to_json(n->syncd) : NULL;
}
