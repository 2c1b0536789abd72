// SPDX-License-Identifier: BSD-2-Clause
/* lbctl clients: has all nodes count their clients' packets for some seconds. Nodes stop by
 * themselves when they are not polled any more. */
#include "lbctl/views/clients.h"

#include <sodium.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "lbctl/client/gather.h"
#include "lbctl/memory.h"
#include "lbctl/views/view.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/base/time.h"

#define SECONDS_DEFAULT 2
#define SECONDS_MAX	60 /* limit of --for; in the API, other `clients` requests wait that long */
#define COUNT_DEFAULT	10
#define KEEPALIVE_MS	1000
/* short, so that waiting for a silent node does not let the other nodes' sessions expire. */
#define TIMEOUT_MS 2000

struct measurement {
	const struct hf_context *context;
	uint64_t session;
	struct hf_daemon_query *queries; /* one for each node that is still counting */
	uint32_t count;
	struct hf_clients_result result;
};

/* Treats the arguments `service NAME` and `backend NAME` like --service and --backend. Returns
 * false after logging a usage error. */
static bool parse_args(struct hf_context *c)
{
	const enum hf_subject_kind kind =
		c->arg_count == 2 ? hf_subject_kind_parse(c->args[0]) : HF_SUBJECT_KINDS;
	const char **name = kind == HF_SUBJECT_SERVICE ? &c->service : &c->backend;

	if (c->arg_count == 2 && kind != HF_SUBJECT_SERVICE && kind != HF_SUBJECT_BACKEND) {
		hf_error("usage: lbctl clients [[backend|service] NAME]; see `lbctl clients "
			 "--help`");
		return false;
	}
	if (c->backends.count > 1 || (c->arg_count == 2 && *name) ||
	    (c->arg_count == 1 && (c->service || c->backend))) {
		hf_error("clients takes one backend and one service; see `lbctl clients --help`");
		return false;
	}
	if (c->arg_count == 2)
		*name = c->args[1];
	return true;
}

static bool parse_options(struct hf_context *c, enum hf_measure *measure)
{
	*measure = HF_MEASURE_PACKETS;
	while (c->sort && *measure < HF_MEASURES && strcmp(c->sort, hf_measure_name(*measure)) != 0)
		++*measure;
	c->for_s = c->for_s ?: SECONDS_DEFAULT;
	c->count = c->count ?: COUNT_DEFAULT;
	if (*measure == HF_MEASURES)
		hf_error("--sort must be packets, bytes or connections, not \"%.60s\"", c->sort);
	else if (c->for_s > SECONDS_MAX)
		hf_error("--for must be at most %d seconds", SECONDS_MAX);
	else if (c->count > HF_CLIENTS_MAX)
		hf_error("--count must be at most %d", HF_CLIENTS_MAX);
	else
		return true;
	return false;
}

static void set_error(struct measurement *s, const struct hf_node *node, const char *error)
{
	snprintf(s->result.errors[node - s->result.cluster->nodes], HF_QUERY_ERROR_SIZE, "%s",
		 error);
}

/* Keeps only the queries whose nodes are counting, with their answers. */
static void drop_failed_nodes(struct measurement *s)
{
	uint32_t kept = 0;

	HF_EACH_IN (q, s->queries, s->count) {
		const Holdfast__Clients *answer = hf_answer_body(q, "clients");

		if (answer && !answer->error[0]) {
			s->queries[kept++] = *q;
			continue;
		}
		if (answer)
			set_error(s, q->node, answer->error);
		else
			set_error(s, q->node,
				  q->answer
					  ? "it can't count clients; does it have another version?"
					  : q->error);
		hf_query_free_answers(q, 1);
	}
	s->count = kept;
}

static void start_sessions(struct measurement *s, const struct hf_daemon_query *first)
{
	HF_EACH_NODE (n, s->result.cluster) {
		if (!hf_node_can_query(n)) {
			set_error(s, n,
				  HF_FORMAT("the node is %s", hf_node_liveness_name(n->liveness)));
			continue;
		}
		s->queries[s->count] = *first;
		hf_query_set_node(n, &s->queries[s->count++]);
	}
	hf_query_run(s->context->instance, s->queries, s->count, TIMEOUT_MS);
	drop_failed_nodes(s);
}

static void continue_sessions(struct measurement *s, bool is_last)
{
	Holdfast__ClientsAsk request = HOLDFAST__CLIENTS_ASK__INIT;

	request.session = s->session;
	request.end = is_last;
	hf_query_free_answers(s->queries, s->count);
	HF_EACH_IN (q, s->queries, s->count)
		hf_query_set_lbnode_request(q, "clients", &request.base);
	hf_query_run(s->context->instance, s->queries, s->count, TIMEOUT_MS);
	drop_failed_nodes(s);
}

static void count_clients(struct measurement *s, const struct hf_daemon_query *first)
{
	bool is_last = false;
	struct hf_ms end;

	start_sessions(s, first);
	end = HF_MS(hf_now().ms + s->context->for_s * 1000LL);
	while (s->count && !is_last) {
		const int64_t remaining_ms = MAX(end.ms - hf_now().ms, 0);

		is_last = remaining_ms <= KEEPALIVE_MS;
		usleep(MIN(remaining_ms, KEEPALIVE_MS) * 1000);
		continue_sessions(s, is_last);
	}
}

/* Logs which nodes have not counted. Returns the exit status. */
static int check_nodes(const struct measurement *s)
{
	const struct hf_cluster *cluster = s->result.cluster;
	const struct hf_node *example = hf_cluster_local(cluster) ?: cluster->nodes;
	const bool knows_all_nodes = hf_view_check_members(cluster);

	if (!s->count) {
		hf_error("no node has counted its clients; %s: %s", example->name,
			 s->result.errors[example - cluster->nodes]);
		return HF_EXIT_UNKNOWN;
	}
	for (uint32_t i = 0; i < cluster->count; i++)
		if (s->result.errors[i][0])
			hf_warning("%s: %s", cluster->nodes[i].name, s->result.errors[i]);
	return knows_all_nodes && s->count == cluster->count ? HF_EXIT_OK : HF_EXIT_DEGRADED;
}

static void show_result(struct measurement *s)
{
	HF_SCOPED const Holdfast__Clients **answers =
		hf_allocate(s->count, sizeof(Holdfast__Clients *));
	struct hf_clients_result *r = &s->result;

	for (uint32_t i = 0; i < s->count; i++)
		answers[i] = hf_answer_body(&s->queries[i], "clients");
	r->sums = hf_sum_clients(answers, s->count, r->measure);
	r->sums.count = MIN(r->sums.count, s->context->count);
	if (s->context->json)
		hf_print_json(s->context, hf_json_of_clients(r));
	else
		hf_clients_print(r);
	free(r->sums.list);
}

static int run_measurement(struct measurement *s)
{
	const uint32_t nodes = s->result.cluster->count;
	struct hf_daemon_query first = { .length = 0 };
	int status;

	randombytes_buf(&s->session, sizeof(s->session));
	if (!hf_clients_scope_pack(s->result.scope, s->session, &first))
		return HF_EXIT_USAGE;
	s->queries = hf_allocate(nodes, sizeof(*s->queries));
	s->result.errors = hf_allocate(nodes, sizeof(*s->result.errors));
	count_clients(s, &first);
	status = check_nodes(s);
	s->result.is_complete = status == HF_EXIT_OK;
	if (s->count)
		show_result(s);
	hf_query_free_answers(s->queries, s->count);
	free(s->queries);
	free(s->result.errors);
	return status;
}

/* Returns the parts of the nodes' state that are needed to resolve --pool, --service and
 * --backend. */
static unsigned int parts_for_names(const struct hf_context *c)
{
	if (c->arg_count == 1)
		return HF_PART_SERVICES | HF_PART_BACKENDS;
	return (c->pool || c->service ? HF_PART_SERVICES : 0) |
	       (c->pool || c->backend ? HF_PART_BACKENDS : 0);
}

/* Returns false, and logs an error, if no node can be queried or the names can't be resolved. */
static bool can_query(const struct hf_context *c, const struct hf_cluster *cluster)
{
	if (c->node && !cluster->count)
		hf_error("there is no node %s; `lbctl nodes` lists them", c->node);
	else if (((c->pool || c->service) && !hf_subjects_known_by(cluster, HF_SUBJECT_SERVICE)) ||
		 ((c->backend || c->arg_count == 1) &&
		  !hf_subjects_known_by(cluster, HF_SUBJECT_BACKEND)))
		hf_error("no lbnode has answered; `lbctl status` says why");
	else
		return true;
	return false;
}

/* Treats a lone argument like --service if it names a service, or else like --backend. Returns
 * false, and logs an error, if it names neither. */
static bool resolve_name(struct hf_context *c, const struct hf_cluster *cluster)
{
	uint32_t services, backends;

	free(hf_subjects_find(cluster, HF_SUBJECT_SERVICE, c->args[0], &services));
	free(hf_subjects_find(cluster, HF_SUBJECT_BACKEND, c->args[0], &backends));
	if (services)
		c->service = c->args[0];
	else if (backends)
		c->backend = c->args[0];
	else
		hf_error("there is no service, pool or backend %.80s; `lbctl services` and `lbctl "
			 "backends` list them",
			 c->args[0]);
	return services || backends;
}

int hf_command_clients(const struct hf_context *context)
{
	struct hf_context c = *context;
	struct hf_clients_scope scope;
	struct measurement s = { .context = &c, .result.scope = &scope };
	HF_SCOPED_CLUSTER *cluster = NULL;
	int status;

	if (!parse_args(&c) || !parse_options(&c, &s.result.measure))
		return HF_EXIT_USAGE;
	s.result.cluster = cluster = hf_gather(c.instance, parts_for_names(&c), c.node);
	if (!can_query(&c, cluster))
		return HF_EXIT_UNKNOWN;
	if (c.arg_count == 1 && !resolve_name(&c, cluster))
		return HF_EXIT_USAGE;
	status = hf_clients_scope_resolve(&scope, &c, cluster);
	if (status == HF_EXIT_OK)
		status = run_measurement(&s);
	hf_clients_scope_free(&scope);
	return status;
}
