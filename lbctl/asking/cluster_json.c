// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/asking/cluster_json.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "lbctl/message.h"
#include "lib/format.h"
#include "lib/socket/program.h"

json_t *hf_json_or_null(const char *text)
{
	return text[0] ? json_string(text) : json_null();
}

json_t *hf_json_of_errors(const struct hf_node *n)
{
	json_t *errors = json_object();

	for (int i = HOLDFAST__PROGRAM__PROGRAM_SYNCD; i < HF_PROGRAMS; i++)
		if (n->why[i][0])
			json_object_set_new(errors, hf_program_find(i)->name,
					    json_string(n->why[i]));
	return errors;
}

/* Returns the version's entry in the list, which is added if it is missing. */
static json_t *find_version(json_t *versions, const char *version)
{
	json_t *entry;
	size_t i;

	json_array_foreach (versions, i, entry)
		if (strcmp(json_string_value(json_object_get(entry, "version")), version) == 0)
			return entry;
	entry = json_pack("{s:s, s:[]}", "version", version, "nodes");
	json_array_append_new(versions, entry);
	return entry;
}

json_t *hf_json_of_versions(const struct hf_cluster *c)
{
	json_t *versions = json_array();

	for (uint32_t i = 0; i < c->count; i++) {
		const struct hf_node *n = &c->nodes[i];

		if (n->lbnode)
			json_array_append_new(
				json_object_get(find_version(versions, hf_node_version(n)),
						"nodes"),
				json_string(n->name));
	}
	return versions;
}

/* Converts only this list of the message. */
static json_t *take_list(const ProtobufCMessage *message, const char *name)
{
	json_t *whole = hf_json_of_message(message), *list;

	list = json_incref(json_object_get(whole, name));
	json_decref(whole);
	return list;
}

json_t *hf_json_of_overrides(const Holdfast__Overrides *overrides)
{
	return take_list(&overrides->base, "overrides");
}

static void add_answers(json_t *object, const struct hf_node *n)
{
	if (n->syncd)
		json_object_set_new(object, "syncd", hf_json_of_message(&n->syncd->base));
	if (n->lbnode)
		json_object_set_new(object, "lbnode", hf_json_of_message(&n->lbnode->base));
	if (n->services)
		json_object_set_new(object, "services", take_list(&n->services->base, "services"));
	if (n->backends)
		json_object_set_new(object, "backends", take_list(&n->backends->base, "backends"));
	if (n->overrides)
		json_object_set_new(object, "overrides", hf_json_of_overrides(n->overrides));
	if (n->past)
		json_object_set_new(object, "past", take_list(&n->past->base, "rates"));
	if (n->lbbgp)
		json_object_set_new(object, "lbbgp", hf_json_of_message(&n->lbbgp->base));
}

static json_t *json_of_node(const struct hf_node *n)
{
	char id[24] = "0", address[HF_ADDRESS_TEXT] = "";
	json_t *object;

	if (n->id)
		snprintf(id, sizeof(id), "0x%016" PRIx64, n->id);
	if (n->address.family)
		HF_ADDRESS(&n->address);
	object = json_pack("{s:s, s:s, s:s, s:I, s:b, s:s, s:I, s:o}", "name", n->name, "id", id,
			   "address", address, "port", (json_int_t)n->port, "local", n->local,
			   "state", hf_node_life_name(n->life), "since_ms", (json_int_t)n->since_ms,
			   "errors", hf_json_of_errors(n));
	add_answers(object, n);
	return object;
}

json_t *hf_json_of_cluster(const struct hf_cluster *c)
{
	json_t *nodes = json_array(), *object;

	for (uint32_t i = 0; i < c->count; i++)
		json_array_append_new(nodes, json_of_node(&c->nodes[i]));
	object = json_pack("{s:s, s:s, s:o, s:o}", "cluster", c->name, "asked", c->asked, "blind",
			   hf_json_or_null(c->blind), "nodes", nodes);
	if (c->only[0])
		json_object_set_new(object, "only", json_string(c->only));
	return object;
}
