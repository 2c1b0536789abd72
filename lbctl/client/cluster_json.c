// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/client/cluster_json.h"

#include <inttypes.h>
#include <string.h>

#include "lbctl/message.h"
#include "lib/base/format.h"
#include "lib/socket/program.h"

json_t *hf_json_or_null(const char *text)
{
	return text[0] ? json_string(text) : json_null();
}

json_t *hf_json_of_errors(const struct hf_node *n)
{
	json_t *errors = json_object();

	for (int i = HOLDFAST__PROGRAM__PROGRAM_SYNCD; i < HF_PROGRAM_COUNT; i++)
		if (n->error[i][0])
			json_object_set_new(errors, hf_program_find(i)->name,
					    json_string(n->error[i]));
	return errors;
}

/* Returns the array of node names in the version's entry of `versions`. Adds the entry if it is
 * missing. */
static json_t *find_or_add_version(json_t *versions, const char *version)
{
	json_t *entry;
	size_t i;

	json_array_foreach (versions, i, entry)
		if (strcmp(hf_json_text(entry, "version"), version) == 0)
			return json_object_get(entry, "nodes");
	entry = json_pack("{s:s, s:[]}", "version", version, "nodes");
	json_array_append_new(versions, entry);
	return json_object_get(entry, "nodes");
}

json_t *hf_json_of_versions(const struct hf_cluster *c)
{
	json_t *versions = json_array();

	HF_EACH_NODE (n, c)
		if (n->lbnode)
			json_array_append_new(find_or_add_version(versions, hf_node_version(n)),
					      json_string(n->name));
	return versions;
}

/* Converts a protobuf message to JSON; if `list` is not NULL, only the field of that name. Returns
 * NULL if `message` is NULL. */
static json_t *answer_to_json(const void *message, const char *list)
{
	json_auto_t *object = message ? hf_json_of_message(message) : NULL;

	return json_incref(list ? json_object_get(object, list) : object);
}

json_t *hf_json_of_overrides(const Holdfast__Overrides *overrides)
{
	return answer_to_json(overrides, "overrides");
}

/* Missing answers are omitted. */
static json_t *json_of_answers(const struct hf_node *n)
{
	return json_pack("{s:o*, s:o*, s:o*, s:o*, s:o*, s:o*, s:o*, s:o*}", "syncd",
			 answer_to_json(n->syncd, NULL), "lbnode", answer_to_json(n->lbnode, NULL),
			 "services", answer_to_json(n->services, "services"), "backends",
			 answer_to_json(n->backends, "backends"), "removed",
			 answer_to_json(n->backends, "removed"), "overrides",
			 answer_to_json(n->overrides, "overrides"), "past",
			 answer_to_json(n->past, "rates"), "lbbgp", answer_to_json(n->lbbgp, NULL));
}

static json_t *json_of_node(const struct hf_node *n)
{
	const char *id = n->id ? HF_FORMAT("0x%016" PRIx64, n->id) : "0";
	const char *address = n->address.family ? HF_ADDRESS_STR(&n->address) : "";
	json_t *object =
		json_pack("{s:s, s:s, s:s, s:I, s:b, s:s, s:I, s:o}", "name", n->name, "id", id,
			  "address", address, "port", (json_int_t)n->port, "local", n->local,
			  "state", hf_node_liveness_name(n->liveness), "since_ms",
			  (json_int_t)n->since_ms, "errors", hf_json_of_errors(n));

	json_object_update_new(object, json_of_answers(n));
	return object;
}

json_t *hf_json_of_cluster(const struct hf_cluster *c)
{
	json_t *nodes = json_array();

	HF_EACH_NODE (n, c)
		json_array_append_new(nodes, json_of_node(n));
	return json_pack("{s:s, s:s, s:o, s:o, s:s*}", "cluster", c->name, "asked", c->local_name,
			 "blind", hf_json_or_null(c->members_error), "nodes", nodes, "only",
			 c->only_node[0] ? c->only_node : NULL);
}
