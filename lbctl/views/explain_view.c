// SPDX-License-Identifier: BSD-2-Clause
/* Prints the paths of a packet, as text and JSON. */
#include <inttypes.h>
#include <linux/bpf.h>
#include <stdio.h>
#include <string.h>

#include "lbctl/client/rates.h"
#include "lbctl/views/explain.h"
#include "lbctl/message.h"
#include "lbctl/views/table.h"

/* Returns the name of the node with this address, or if there is none, the address. */
static const char *name_address(const struct hf_cluster *c, const ProtobufCBinaryData *bytes,
				char text[HF_ADDRESS_TEXT])
{
	const struct hf_node *n = hf_node_by_address_bytes(c, bytes);

	return n ? n->name : hf_bytes_text(bytes, 0, "", text);
}

/* Converts a step, with names of nodes in place of addresses, and without the packet itself. */
static json_t *json_of_step(const struct hf_cluster *c, const struct hf_step *step)
{
	const Holdfast__Explanation *e = step->explanation;
	json_t *object =
		e ? hf_json_of_message(&e->base) : json_pack("{s:s}", "error", step->error);
	json_t *names = json_array();
	char text[HF_ADDRESS_TEXT];

	for (size_t i = 0; e && i < e->n_may_know; i++)
		json_array_append_new(names, json_string(name_address(c, &e->may_know[i], text)));
	json_object_set_new(object, "node", json_string(step->node->name));
	json_object_set_new(object, "may_know", names);
	json_object_set_new(object, "to_node",
			    json_string(step->next_node ? step->next_node->name : ""));
	json_object_del(object, "frame");
	return object;
}

json_t *hf_json_of_packet_paths(const struct hf_packet_paths *paths)
{
	json_t *list = json_array();

	HF_EACH_IN (path, paths->list, paths->count) {
		json_t *steps = json_array();

		for (uint32_t k = 0; k < path->count; k++)
			json_array_append_new(steps, json_of_step(paths->cluster, &path->steps[k]));
		json_array_append_new(list, steps);
	}
	return list;
}

static bool is_verdict(const Holdfast__Explanation *e, enum xdp_action action)
{
	return strcmp(e->verdict, hf_xdp_action_name(action)) == 0;
}

/* Whether the node would first ask other nodes for the backend of the sticky client. */
static bool queries_client(const Holdfast__Explanation *e)
{
	HF_EACH (counter, e, counters)
		if (strcmp(counter->name, "clients_held") == 0)
			return true;
	return false;
}

/* Returns the backend that such a node would then use. */
static const char *find_client_backend(const struct hf_packet_paths *paths,
				       const Holdfast__Explanation *querying)
{
	HF_EACH_IN (path, paths->list, paths->count) {
		const Holdfast__Explanation *e = path->steps[0].explanation;

		if (e && e->client_backend[0] && !e->is_client_released)
			return e->client_backend;
	}
	return querying->choice;
}

/* Prints where this node sends the packet, or why it drops it. */
static void print_destination(const struct hf_packet_paths *paths, const struct hf_step *step)
{
	const Holdfast__Explanation *e = step->explanation;
	const char *reason = "";

	HF_EACH (counter, e, counters)
		if (hf_counter_is_drop(counter) || !reason[0])
			reason = counter->name;
	if (!e)
		printf("? (%s)", step->error);
	else if (is_verdict(e, XDP_ABORTED))
		printf("DROPPED (the program aborted)");
	else if (queries_client(e))
		printf("%s (after asking other nodes for the client)",
		       find_client_backend(paths, e));
	else if (is_verdict(e, XDP_DROP))
		printf("DROPPED (%s)", reason);
	else if (is_verdict(e, XDP_PASS))
		printf("the node's own kernel");
	else if (e->to_backend[0])
		printf("%s (%s)", e->to_backend, HF_BYTES_TEXT(&e->to, 0, ""));
	else
		printf("%s", HF_BYTES_TEXT(&e->to, 0, ""));
}

static void show_path(const struct hf_packet_paths *paths, const struct hf_packet_path *path)
{
	printf("  client");
	for (uint32_t i = 0; i < path->count; i++)
		printf(" %s %s%s%s", i ? "==second chance==>" : "-->", hf_colour(HF_COLOUR_BOLD),
		       path->steps[i].node->name, hf_colour(HF_COLOUR_PLAIN));
	printf(" --> ");
	print_destination(paths, &path->steps[path->count - 1]);
	printf("\n");
}

static void show_client(const Holdfast__Explanation *e)
{
	if (!e->affinity_timeout_s)
		return;
	if (!e->client_backend[0])
		printf("  the pool has sticky clients, but this one is not known here\n");
	else if (e->is_client_released)
		printf("  the client was on %s, which has released it; its next flow goes by the "
		       "choice\n",
		       e->client_backend);
	else
		printf("  the client is sticky: it stays on %s while that serves, until it has "
		       "been idle, or that backend drained, for %u s\n",
		       e->client_backend, e->affinity_timeout_s);
}

static void show_service(const Holdfast__Explanation *e, bool has_id)
{
	if (!e->service[0]) {
		printf("  no service has this address, protocol and port (lbctl services)\n");
		return;
	}
	printf("  service %s, pool %s; digest 0x%016" PRIx64 ", slot %u of %u, shard %u\n",
	       e->service, e->pool, e->digest, e->slot, e->slots, e->shard);
	if (e->filter[0])
		printf("  the client is %s\n", e->filter);
	printf("  the slot's choice, for new flows: %s",
	       e->choice[0] ? e->choice : "none, since no backend may serve");
	if (e->former_choice[0])
		printf("; before that %s%s", e->former_choice,
		       e->fresh ? ", until a moment ago" : "");
	printf("\n");
	if (e->slot_state[0])
		printf("  the slot's state: %s; connections without a pin are at %s\n",
		       e->slot_state, e->home);
	show_client(e);
	if (e->stateless)
		printf("  the service is stateless: its packets go by the %s, and are not pinned\n",
		       e->affinity_timeout_s ? "client" : "choice");
	else if (e->pin[0])
		printf("  the flow is pinned here, to %s (%s)\n", e->pin, e->pin_state);
	else
		printf("  the flow %s here%s\n", e->slot_state[0] ? "has no pin" : "is not known",
		       e->is_taken_as_new ? ", so this is for a new connection" : "");
	if (e->named[0])
		printf("  its connection ID names %s%s\n", e->named,
		       e->pin[0] && strcmp(e->pin, e->named) != 0 ? ", but the pin counts" : "");
	else if (has_id)
		printf("  its connection ID names no backend that may have it (lbctl quic)\n");
}

static void show_verdict(const struct hf_packet_paths *paths, const struct hf_step *step)
{
	const Holdfast__Explanation *e = step->explanation;

	printf("  => %s", step->next_node || e->to.len ? "sent to " : "");
	if (step->next_node)
		printf("node %s", step->next_node->name);
	else
		print_destination(paths, step);
	if (e->next_hop[0])
		printf(", by %s to %s", e->device[0] ? e->device : "?", e->next_hop);
	printf("\n");
}

static void show_step(const struct hf_packet_paths *paths, const struct hf_step *step,
		      bool from_node)
{
	const struct hf_cluster *c = paths->cluster;
	const Holdfast__Explanation *e = step->explanation;
	char text[HF_ADDRESS_TEXT];

	printf("\n%s%s%s%s\n", hf_colour(HF_COLOUR_BOLD), step->node->name,
	       hf_colour(HF_COLOUR_PLAIN),
	       from_node ? ", when another node sends it the packet" : "");
	if (!e) {
		printf("  not known: %s\n", step->error);
		return;
	}
	if (e->holds_vip)
		printf("  this node holds the VIP by ARP, so packets arrive here\n");
	show_service(e, paths->has_id);
	if (e->n_may_know)
		printf("  nodes that may know it, in the order in which they are asked:");
	for (size_t i = 0; i < e->n_may_know; i++)
		printf("%s %s", i ? "," : "", name_address(c, &e->may_know[i], text));
	if (e->n_may_know)
		printf("\n");
	HF_EACH (counter, e, counters)
		if (strcmp(counter->name, "forwarded") != 0)
			printf("  %s%s: %s%s\n", hf_colour(HF_COLOUR_FAINT), counter->name,
			       counter->text, hf_colour(HF_COLOUR_PLAIN));
	show_verdict(paths, step);
}

static bool is_same_step(const struct hf_cluster *c, const struct hf_step *a,
			 const struct hf_step *b)
{
	json_auto_t *x = json_of_step(c, a), *y = json_of_step(c, b);

	return json_equal(x, y);
}

/* Whether the step was already shown as part of an earlier path. */
static bool is_shown(const struct hf_packet_paths *paths, uint32_t path_index,
		     const struct hf_step *step)
{
	for (uint32_t i = 0; i < path_index; i++)
		for (uint32_t k = 1; k < paths->list[i].count; k++)
			if (paths->list[i].steps[k].node == step->node &&
			    is_same_step(paths->cluster, &paths->list[i].steps[k], step))
				return true;
	return false;
}

void hf_packet_paths_show(const struct hf_packet_paths *paths)
{
	for (uint32_t i = 0; i < paths->count; i++)
		show_path(paths, &paths->list[i]);
	for (uint32_t i = 0; i < paths->count; i++)
		show_step(paths, &paths->list[i].steps[0], false);
	for (uint32_t i = 0; i < paths->count; i++)
		for (uint32_t k = 1; k < paths->list[i].count; k++)
			if (!is_shown(paths, i, &paths->list[i].steps[k]))
				show_step(paths, &paths->list[i].steps[k], true);
}
