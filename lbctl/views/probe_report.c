// SPDX-License-Identifier: BSD-2-Clause
/* Puts the nodes' answers to `lbctl probe` together, and finds where packets end. */
#include <string.h>

#include "lbctl/command.h"
#include "lbctl/views/probe.h"
#include "lib/base/format.h"

static json_t *json_of_router(const struct hf_cluster *c, Holdfast__Probed *const *answers,
			      uint32_t sender, uint32_t router)
{
	const Holdfast__ProbedRouter *r = answers[sender]->routers[router];
	json_t *reached = json_array();
	int arrived = 0;

	for (uint32_t i = 0; i < c->count; i++) {
		const int before = arrived;

		for (size_t k = 0; answers[i] && k < answers[i]->n_arrivals; k++)
			arrived += answers[i]->arrivals[k]->sender == sender &&
				   answers[i]->arrivals[k]->router == router;
		if (arrived > before)
			json_array_append_new(reached, json_string(c->nodes[i].name));
	}
	return json_pack("{s:s, s:s, s:s, s:i, s:i, s:o, s:b}", "node", c->nodes[sender].name,
			 "address", r->address, "interface", r->interface, "sent", (int)r->sent,
			 "arrived", arrived, "reached", reached, "control", r->control);
}

json_t *hf_probe_list_routers(const struct hf_cluster *c, Holdfast__Probed *const *answers)
{
	json_t *routers = json_array();

	for (uint32_t i = 0; i < c->count; i++)
		for (uint32_t k = 0; answers[i] && k < answers[i]->n_routers; k++)
			json_array_append_new(routers, json_of_router(c, answers, i, k));
	return routers;
}

void hf_probe_add_backends(json_t *backends, const struct hf_cluster *c,
			   Holdfast__Probed *const *answers)
{
	for (uint32_t i = 0; i < c->count; i++)
		for (size_t k = 0; answers[i] && k < answers[i]->n_backends; k++) {
			const Holdfast__ProbedBackend *b = answers[i]->backends[k];

			HF_JSON_APPEND(backends, "{s:s, s:s, s:s, s:s, s:s, s:s}", "node",
				       c->nodes[i].name, "name", b->name, "address", b->address,
				       "state", b->state, "result", b->result, "error", b->error);
		}
}

static bool has_text(const json_t *object, const char *key, const char *text)
{
	return strcmp(hf_json_text(object, key), text) == 0;
}

/* Stores the conclusion in the report: `where` packets end, with a text and a remedy. Returns the
 * matching exit status. */
static int set_conclusion(json_t *report, const char *where, const char *text, const char *remedy)
{
	HF_JSON_ADD(report, "{s:s, s:s, s:s}", "ends", where, "text", text, "remedy", remedy);
	if (strcmp(where, "unknown") == 0)
		return HF_EXIT_UNKNOWN;
	return strcmp(where, "service") == 0 ? HF_EXIT_OK : HF_EXIT_DEGRADED;
}

/* Returns the router that loses most probes, or NULL. A router that also loses the control probe,
 * to the node's own address, ranks last, since its losses say nothing about the VIP. */
static const json_t *find_lossiest_router(const json_t *report)
{
	const json_t *worst = NULL, *r;
	int max_weight = 0;
	size_t i;

	json_array_foreach (json_object_get(report, "routers"), i, r) {
		const int lost = hf_probe_json_int(r, "sent") - hf_probe_json_int(r, "arrived");
		const int weight = json_is_true(json_object_get(r, "control"))
					   ? 2 * lost
					   : lost || !hf_probe_json_int(r, "sent");

		if (weight > max_weight) {
			max_weight = weight;
			worst = r;
		}
	}
	return worst;
}

/* Why it is unknown whether routers deliver clients' packets; NULL: it is known. */
static const char *describe_router_doubt(const json_t *report, const json_t *lossy)
{
	if (!json_array_size(json_object_get(report, "routers")))
		return "no node that has answered has a default route through node.interfaces";
	if (!lossy)
		return NULL;
	if (json_is_true(json_object_get(report, "filtered")))
		return "they drop probes for this service, but have delivered clients' packets";
	if (!json_is_true(json_object_get(lossy, "control")))
		return "one drops a node's probes, even those to the node's own address";
	return json_object_size(json_object_get(report, "errors"))
		       ? "probes may have reached a node that has not answered"
		       : NULL;
}

static int conclude_at_router(json_t *report, const json_t *r)
{
	const int arrived = hf_probe_json_int(r, "arrived"), sent = hf_probe_json_int(r, "sent");

	return set_conclusion(
		report, "router",
		HF_FORMAT("packets end at router %s (%s of %s): it has lost %d of %d probes",
			  hf_json_text(r, "address"), hf_json_text(r, "interface"),
			  hf_json_text(r, "node"), sent - arrived, sent),
		arrived ? "Check the router's next hops for the VIP, and its links to "
			  "nodes that got no probe."
			: "Check that the router has the nodes' routes to the VIP, and "
			  "no filter for the port.");
}

static bool does_answer_others(const json_t *backends, const json_t *failed)
{
	const json_t *b;
	size_t i;

	json_array_foreach (backends, i, b)
		if (has_text(b, "name", hf_json_text(failed, "name")) &&
		    (has_text(b, "result", "answers") || has_text(b, "result", "refuses")))
			return true;
	return false;
}

static int conclude_at_backend(json_t *report, const json_t *b)
{
	const char *name = hf_json_text(b, "name"), *node = hf_json_text(b, "node");

	if (has_text(b, "result", "not sent"))
		return set_conclusion(
			report, "node",
			HF_FORMAT("packets end at node %s: it can't send to backend %s: %s", node,
				  name, hf_json_text(b, "error")),
			HF_FORMAT("on %s: ip route get %s", node, hf_json_text(b, "address")));
	if (has_text(b, "result", "refuses"))
		return set_conclusion(
			report, "backend",
			HF_FORMAT("packets end at backend %s: it refuses connections to "
				  "the VIP's port",
				  name),
			HF_FORMAT("on %s: ss -ltn sport = :%d", name,
				  hf_probe_json_int(report, "port")));
	if (does_answer_others(json_object_get(report, "backends"), b))
		return set_conclusion(
			report, "path",
			HF_FORMAT("packets end between node %s and backend %s, which "
				  "answers other nodes; a stateful firewall may drop its answers",
				  node, name),
			HF_FORMAT("on %s: lbhost --doctor", name));
	return set_conclusion(
		report, "backend",
		HF_FORMAT("packets end at backend %s, or on the path to it or back: it answers no "
			  "node",
			  name),
		HF_FORMAT("on %s: lbhost --doctor", name));
}

int hf_probe_conclude(json_t *report)
{
	const json_t *lossy = find_lossiest_router(report), *b;
	const char *doubt = describe_router_doubt(report, lossy);
	const bool is_udp = has_text(report, "protocol", "udp");
	size_t i, serving = 0, reached = 0;

	if (!hf_json_text(report, "pool")[0])
		return set_conclusion(report, "unknown", "no node has sent probes", "lbctl status");
	if (lossy && !doubt)
		return conclude_at_router(report, lossy);
	json_array_foreach (json_object_get(report, "backends"), i, b) {
		if (has_text(b, "state", "drained") || has_text(b, "state", "disabled"))
			continue;
		/* A backend of a UDP service gets a SYN, too. Any answer shows that its tunnel
		 * works, but silence shows nothing, since its firewall may drop TCP. */
		if (is_udp ? has_text(b, "result", "not sent") : !has_text(b, "result", "answers"))
			return conclude_at_backend(report, b);
		serving++;
		reached += !has_text(b, "result", "silent");
	}
	if (!serving)
		return set_conclusion(
			report, "node",
			"packets end at the nodes: the pool has no backend in service",
			"lbctl backends");
	if (doubt)
		return set_conclusion(
			report, "unknown",
			HF_FORMAT("it is unknown whether routers deliver packets: %s", doubt),
			"Connect to the VIP from a client.");
	if (reached < serving)
		return set_conclusion(report, "unknown",
				      "packets reach the nodes, but not all backends answer "
				      "TCP, so their tunnels can't be tested",
				      "lbctl backends");
	return set_conclusion(report, "service",
			      "packets pass routers and nodes, and reach all backends in service",
			      "");
}
