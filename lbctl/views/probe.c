// SPDX-License-Identifier: BSD-2-Clause
/* lbctl probe: has all nodes send probes for a VIP, and asks them what has become of these. */
#include "lbctl/views/probe.h"

#include <netinet/in.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lbctl/client/gather.h"
#include "lbctl/client/names.h"
#include "lbctl/memory.h"
#include "lbctl/views/view.h"
#include "lib/base/format.h"
#include "lib/base/log.h"

#define QUERY_TIMEOUT_MS 5000 /* a node may have to load the programs for its tunnels */
#define POLL_MS		 100
#define MAX_POLLS	 15 /* polls for 1.5 s, long enough for one retransmission of a lost SYN */
#define DEFAULT_PORT	 443

struct probe_run {
	const struct hf_context *context;
	const struct hf_cluster *cluster;
	struct hf_address vip;
	Holdfast__ProbeAsk request;
	struct hf_daemon_query *queries; /* one for each node */
	Holdfast__Probed **answers;	 /* owned by the queries; NULL: no answer */
	json_t *errors;			 /* by node name: why the node is no longer queried */
};

static void store_answer(struct probe_run *r, uint32_t node, const struct hf_daemon_query *q)
{
	Holdfast__Probed *probed = hf_answer_body(q, "probed");
	const Holdfast__Services *services = r->cluster->nodes[node].services;
	const char *error = probed ? probed->error : q->error;

	if (probed && !error[0])
		r->answers[node] = probed;
	else if (!probed && services && services->n_services && !services->services[0]->probes[0])
		error = "its lbnode is too old for probes";
	if (!r->answers[node])
		json_object_set_new(r->errors, r->cluster->nodes[node].name, json_string(error));
}

static bool is_in_run(const struct probe_run *r, uint32_t node)
{
	return !json_object_get(r->errors, r->cluster->nodes[node].name);
}

static void query_all_nodes(struct probe_run *r, bool is_first)
{
	const struct hf_cluster *c = r->cluster;
	uint32_t count = 0;

	hf_query_free_answers(r->queries, c->count);
	memset(r->queries, 0, c->count * sizeof(*r->queries));
	r->request.begin = is_first;
	for (uint32_t i = 0; i < c->count; i++) {
		r->answers[i] = NULL;
		r->request.sender = i;
		if (!is_in_run(r, i))
			continue;
		hf_query_set_node(&c->nodes[i], &r->queries[count]);
		hf_query_set_lbnode_request(&r->queries[count++], "probe", &r->request.base);
	}
	hf_query_run(r->context->instance, r->queries, count, QUERY_TIMEOUT_MS);
	count = 0;
	for (uint32_t i = 0; i < c->count; i++)
		if (is_in_run(r, i))
			store_answer(r, i, &r->queries[count++]);
}

static bool have_all_returned(const struct probe_run *r)
{
	size_t sent = 0, arrived = 0;

	for (uint32_t i = 0; i < r->cluster->count; i++) {
		const Holdfast__Probed *p = r->answers[i];

		HF_EACH (b, p, backends)
			if (strcmp(b->result, "silent") == 0)
				return false;
		HF_EACH (router, p, routers)
			sent += router->sent;
		arrived += p ? p->n_arrivals : 0;
	}
	return arrived >= sent;
}

/* Probes one page of backends, starting at request.from. Returns the start of the next page, or 0
 * after the last. */
static uint32_t probe_page(struct probe_run *r, json_t *report)
{
	bool is_filtered = false;
	uint32_t next = 0;

	r->request.session = randombytes_random() | 1;
	query_all_nodes(r, true);
	for (int i = 0; i < MAX_POLLS && !have_all_returned(r); i++) {
		usleep(POLL_MS * 1000);
		query_all_nodes(r, false);
	}
	hf_probe_add_backends(json_object_get(report, "backends"), r->cluster, r->answers);
	for (uint32_t i = 0; i < r->cluster->count; i++) {
		if (!r->answers[i])
			continue;
		json_object_set_new(report, "pool", json_string(r->answers[i]->pool));
		is_filtered |= r->answers[i]->filtered;
		next = next ? next : r->answers[i]->next;
	}
	if (!r->request.from)
		HF_JSON_ADD(report, "{s:o, s:b}", "routers",
			    hf_probe_list_routers(r->cluster, r->answers), "filtered", is_filtered);
	return next > r->request.from ? next : 0;
}

/* Fills in the report, which has the service's port and protocol. */
static void probe_service(struct probe_run *r, json_t *report)
{
	r->errors = json_object();
	HF_JSON_ADD(report, "{s:s, s:[], s:o}", "pool", "", "backends", "errors", r->errors);
	/* List unreachable nodes as errors: their data planes may still receive probes, which then
	 * seem lost. */
	HF_EACH_NODE (n, r->cluster)
		if (!hf_node_can_query(n))
			json_object_set_new(r->errors, n->name,
					    json_sprintf("not asked, because it is %s",
							 hf_node_liveness_name(n->liveness)));
	if (r->cluster->members_error[0])
		json_object_set_new(r->errors, "other nodes",
				    json_string(r->cluster->members_error));
	r->request.port = hf_probe_json_int(report, "port");
	r->request.protocol =
		strcmp(hf_json_text(report, "protocol"), "udp") == 0 ? IPPROTO_UDP : IPPROTO_TCP;
	r->request.from = 0;
	do
		r->request.from = probe_page(r, report);
	while (r->request.from);
}

/* Adds an empty report for each TCP or UDP service that matches the name, unless there is
 * already one for that port and protocol. */
static void add_reports(json_t *reports, const Holdfast__Services *all,
			const struct hf_service_name *name)
{
	HF_EACH (s, all, services) {
		const char *protocol = strcmp(s->protocol, "all") == 0 ? "tcp" : s->protocol;
		const uint32_t chosen = name->first_port ?: s->port ?: DEFAULT_PORT;
		bool is_new = hf_service_name_matches(name, s) &&
			      (strcmp(protocol, "tcp") == 0 || strcmp(protocol, "udp") == 0);
		json_t *report;
		size_t k;

		json_array_foreach (reports, k, report)
			is_new &= hf_probe_json_int(report, "port") != (int)chosen ||
				  strcmp(hf_json_text(report, "protocol"), protocol) != 0;
		if (is_new)
			HF_JSON_APPEND(reports, "{s:s, s:s, s:i}", "address",
				       HF_ADDRESS_STR(&name->vips.address), "protocol", protocol,
				       "port", (int)chosen);
	}
}

static void init_run(struct probe_run *r)
{
	r->request.vip = hf_bytes_of_address(&r->vip);
	r->queries = hf_allocate(r->cluster->count, sizeof(*r->queries));
	r->answers = hf_allocate(r->cluster->count, sizeof(Holdfast__Probed *));
}

static void free_run(struct probe_run *r)
{
	hf_query_free_answers(r->queries, r->cluster->count);
	free(r->queries);
	free(r->answers);
}

json_t *hf_probe_port(const struct hf_context *context, const struct hf_cluster *cluster,
		      const struct hf_address *vip, uint16_t port)
{
	struct probe_run run = { context, cluster, *vip, .request = HOLDFAST__PROBE_ASK__INIT };
	json_t *report = json_pack("{s:s, s:i}", "protocol", "tcp", "port", (int)port);

	init_run(&run);
	probe_service(&run, report);
	free_run(&run);
	return report;
}

/* Probes each service, and prints the reports. Returns the worst exit status; a failure is worse
 * than an unknown result. */
static int probe_services(struct probe_run *r, json_t *reports)
{
	int status = HF_EXIT_OK;
	json_t *report;
	size_t i;

	init_run(r);
	json_array_foreach (reports, i, report) {
		int found;

		probe_service(r, report);
		found = hf_probe_conclude(report);
		status = status == HF_EXIT_OK || found == HF_EXIT_DEGRADED ? found : status;
		if (r->context->json)
			continue;
		fputs(i ? "\n" : "", stdout);
		hf_probe_show(report);
	}
	free_run(r);
	if (r->context->json)
		hf_print_json(r->context, json_pack("{s:O}", "services", reports));
	return status;
}

int hf_command_probe(const struct hf_context *context)
{
	struct probe_run run = { .context = context, .request = HOLDFAST__PROBE_ASK__INIT };
	HF_SCOPED_CLUSTER *c = NULL;
	json_auto_t *reports = NULL;
	struct hf_service_name name;

	if (!hf_service_name_parse(context->args[0], &name)) {
		hf_error("\"%.60s\" is not a VIP: write " HF_SERVICE_NAME_FORMS, context->args[0]);
		return HF_EXIT_USAGE;
	}
	run.vip = name.vips.address;
	run.cluster = c = hf_gather(context->instance, HF_PART_SERVICES, NULL);
	reports = json_array();
	HF_EACH_NODE (n, c)
		add_reports(reports, n->services, &name);
	if (json_array_size(reports))
		return probe_services(&run, reports);
	if (!hf_cluster_first_with(c, HF_PART_SERVICES)) {
		hf_error("no lbnode answers, so nothing was sent; `lbctl status`");
		return HF_EXIT_UNKNOWN;
	}
	hf_error("there is no TCP or UDP service at %s; `lbctl services` lists them",
		 context->args[0]);
	return HF_EXIT_USAGE;
}
