// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/client/gather.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lbctl/memory.h"
#include "lbctl/message.h"

#define SAMPLE_INTERVAL_MS 200 /* between two readings of the counters */
#define BACKENDS_PER_PAGE  1000
#define PAGES_MAX	   4096 /* several times what the largest configuration needs */

static const struct part {
	enum hf_part part;
	size_t offset;				  /* offset of the answer in struct hf_node */
	const ProtobufCMessageDescriptor *type;	  /* type of the request */
	const char *request_field, *answer_field; /* field names in the program's messages */
	/* The field of the answer that further pages extend. NULL: the answer has only one page. */
	const char *paged_field;
} part_table[HF_PART_COUNT] = {
#define PART(part, field, type) \
	part, offsetof(struct hf_node, field), &holdfast__##type##__descriptor
	{ PART(HF_PART_SYNCD, syncd, status_ask), "status", "status", NULL },
	{ PART(HF_PART_FACTS, lbnode, facts_ask), "facts", "facts", NULL },
	{ PART(HF_PART_SERVICES, services, services_ask), "services", "services", "services" },
	{ PART(HF_PART_BACKENDS, backends, backends_ask), "backends", "backends", "backends" },
	{ PART(HF_PART_OVERRIDES, overrides, overrides_ask), "overrides", "overrides",
	  "overrides" },
	{ PART(HF_PART_BGP, lbbgp, bgp_ask), "ask", "state", "vips" },
	{ PART(HF_PART_CONFIG_TEXT, written, written_ask), "written", "written", "text" },
	{ PART(HF_PART_RATE_HISTORY, past, past_ask), "past", "past", "rates" },
#undef PART
};

static void set_page_request(struct hf_daemon_query *q, const struct part *part, uint32_t from,
			     const struct hf_selection *selection)
{
	HF_SCOPED ProtobufCMessage *body = hf_message_new(part->type);

	if (part->paged_field)
		*(uint32_t *)hf_message_field(body, "from") = from;
	if (part->part == HF_PART_BACKENDS)
		((Holdfast__BackendsAsk *)body)->page_size = BACKENDS_PER_PAGE;
	if (selection && part->part == HF_PART_BACKENDS) {
		((Holdfast__BackendsAsk *)body)->backend = (char *)(selection->backend ?: "");
		((Holdfast__BackendsAsk *)body)->pools = (char **)selection->pools;
		((Holdfast__BackendsAsk *)body)->n_pools = selection->pool_count;
	}
	if (selection && part->part == HF_PART_SERVICES) {
		((Holdfast__ServicesAsk *)body)->pools = (char **)selection->pools;
		((Holdfast__ServicesAsk *)body)->n_pools = selection->pool_count;
	}
	if (part->part == HF_PART_CONFIG_TEXT)
		((Holdfast__WrittenAsk *)body)->is_masked = geteuid() != 0;
	hf_query_set_request(q, hf_part_program(part->part), part->request_field, body);
}

/*
 * Moves one page of a daemon's answer into the node's state. Entries of further pages are appended
 * to the first page. Returns the index of the next page's first entry, 0 after the last page, or -1
 * if there is no answer, or it is of another type.
 */
static int64_t store_page(struct hf_node *n, const struct part *part,
			  const struct hf_daemon_query *q)
{
	ProtobufCMessage *page = hf_answer_body(q, part->answer_field);
	void **stored = (void **)((char *)n + part->offset);

	if (!page)
		return -1;
	if (*stored && part->paged_field) {
		hf_message_append_field(*stored, page, part->paged_field);
		if (part->part == HF_PART_BACKENDS)
			hf_message_append_field(*stored, page, "removed");
		if (part->part == HF_PART_OVERRIDES)
			hf_message_append_field(*stored, page, "moved");
	} else {
		*stored = page;
		hf_message_set_body(q->answer, part->answer_field, NULL);
	}
	return part->paged_field ? *(uint32_t *)hf_message_field(page, "next") : 0;
}

struct job {
	struct hf_node *node;
	const struct part *part;
	const struct hf_selection *selection; /* NULL: everything */
	uint32_t from, pages;
	bool done;
};

void hf_query_set_node(const struct hf_node *n, struct hf_daemon_query *q)
{
	q->local = n->local;
	q->node_id = n->id;
	q->node = n;
}

static void fail_job(struct job *job, enum hf_query_failure failure, const char *error)
{
	Holdfast__Program program = hf_part_program(job->part->part);

	job->done = true;
	hf_node_free_parts(job->node, job->part->part);
	job->node->failure[program] = failure;
	snprintf(job->node->error[program], HF_QUERY_ERROR_SIZE, "%s", error);
}

static void process_answer(struct job *job, const struct hf_daemon_query *q)
{
	int64_t next = store_page(job->node, job->part, q);

	if (next < 0)
		fail_job(job, q->failure,
			 q->error[0] ? q->error
				     : "unexpected answer; does it have another version?");
	else if (next && (next <= job->from || ++job->pages == PAGES_MAX))
		fail_job(job, HF_QUERY_OTHER_ERROR, "its answer does not end; restart it");
	job->done |= !next;
	job->from = (uint32_t)next;
}

/* Fetches all pages of all jobs: in each round, the next page of every job. */
static void run_jobs(const char *instance, struct job *jobs, uint32_t count, uint32_t timeout_ms)
{
	HF_SCOPED struct hf_daemon_query *queries = hf_allocate(count, sizeof(*queries));
	HF_SCOPED struct job **active_jobs = hf_allocate(count, sizeof(struct job *));

	for (uint32_t active_count = 1; active_count;) {
		active_count = 0;
		for (uint32_t i = 0; i < count; i++) {
			if (jobs[i].done)
				continue;
			hf_query_set_node(jobs[i].node, &queries[active_count]);
			set_page_request(&queries[active_count], jobs[i].part, jobs[i].from,
					 jobs[i].selection);
			active_jobs[active_count++] = &jobs[i];
		}
		hf_query_run(instance, queries, active_count, timeout_ms);
		for (uint32_t i = 0; i < active_count; i++)
			process_answer(active_jobs[i], &queries[i]);
		hf_query_free_answers(queries, active_count);
	}
}

/* The answers go to a node's `second_sample` if it has one. */
void hf_gather_more(const char *instance, struct hf_cluster *c, unsigned int parts,
		    const struct hf_selection *selection)
{
	HF_SCOPED struct job *jobs = hf_allocate((size_t)c->count * HF_PART_COUNT, sizeof(*jobs));
	uint32_t count = 0;

	HF_EACH_NODE (n, c) {
		struct hf_node *target = n->second_sample ? n->second_sample : n;

		HF_EACH_IN (p, part_table, HF_PART_COUNT)
			if (parts & p->part && hf_node_can_query(n) &&
			    !hf_node_has_part(target, p->part) &&
			    !n->error[hf_part_program(p->part)][0])
				jobs[count++] = (struct job){ .node = target,
							      .part = p,
							      .selection = selection };
	}
	run_jobs(instance, jobs, count, c->timeout_ms);
}

static enum hf_node_liveness parse_liveness(const char *state)
{
	for (int liveness = HF_NODE_ALIVE; liveness <= HF_NODE_LEFT; liveness++)
		if (strcmp(state, hf_node_liveness_name((enum hf_node_liveness)liveness)) == 0)
			return (enum hf_node_liveness)liveness;
	return HF_NODE_UNKNOWN;
}

static int compare_by_name(const void *a, const void *b)
{
	return strcmp(((const struct hf_node *)a)->name, ((const struct hf_node *)b)->name);
}

/* Adds the members that this node's syncd knows, including this node. */
static void add_members(struct hf_cluster *c, Holdfast__Status *status)
{
	c->nodes = hf_allocate(status->n_members, sizeof(*c->nodes));
	HF_EACH (m, status, members) {
		struct hf_node *n = &c->nodes[c->count++];

		snprintf(n->name, sizeof(n->name), "%s", m->name);
		n->id = m->id;
		n->address = hf_address_of_bytes(&m->address);
		n->port = m->port;
		n->liveness = parse_liveness(m->state);
		n->since_ms = m->since_ms;
		n->local = m->id == status->self;
	}
	qsort(c->nodes, c->count, sizeof(*c->nodes), compare_by_name);
}

/* Without syncd, only this node is known. Its name comes from lbnode. */
static void add_self(const char *instance, struct hf_cluster *c, const struct hf_node *self)
{
	struct hf_node *n = hf_allocate(1, sizeof(*n));

	*n = *self;
	c->nodes = n;
	c->count = 1;
	hf_gather_more(instance, c, HF_PART_FACTS, NULL);
	if (n->lbnode)
		snprintf(n->name, HF_NAME_SIZE, "%s", n->lbnode->node);
	snprintf(c->local_name, sizeof(c->local_name), "%s", n->name);
	snprintf(c->members_error, sizeof(c->members_error), "%s",
		 self->error[HOLDFAST__PROGRAM__PROGRAM_SYNCD]);
	c->members_failure = self->failure[HOLDFAST__PROGRAM__PROGRAM_SYNCD];
}

/* Queries the local syncd for the members of the cluster. */
static struct hf_cluster *find_nodes(const char *instance, uint32_t timeout_ms)
{
	struct hf_cluster *c = hf_allocate(1, sizeof(*c));
	struct hf_node self = { .name = "?", .local = true };
	struct job job = { .node = &self, .part = &part_table[0] };

	c->timeout_ms = timeout_ms;
	run_jobs(instance, &job, 1, timeout_ms);
	if (!self.syncd) {
		add_self(instance, c, &self);
		return c;
	}
	snprintf(c->name, sizeof(c->name), "%s", self.syncd->cluster);
	snprintf(c->local_name, sizeof(c->local_name), "%s", self.syncd->name);
	add_members(c, self.syncd);
	HF_EACH_NODE (n, c) {
		if (!n->local)
			continue;
		n->syncd = self.syncd;
		return c;
	}
	hf_node_free_parts(&self, HF_PART_SYNCD);
	return c;
}

/* Removes all nodes but `only` from the cluster. For --here, also clears members_error, since the
 * list of members is not needed. */
static void restrict_to_node(struct hf_cluster *c, const char *only)
{
	uint32_t count = 0;

	for (uint32_t i = 0; i < c->count; i++) {
		if (hf_node_matches(&c->nodes[i], only))
			c->nodes[count++] = c->nodes[i];
		else
			hf_node_free_parts(&c->nodes[i], ~0U);
	}
	c->count = count;
	snprintf(c->only_node, sizeof(c->only_node), "%s", only);
	if (!only[0])
		c->members_error[0] = '\0';
}

/* If neither syncd nor lbnode answers, this node's name comes from lbbgp. */
static void set_local_name(struct hf_cluster *c)
{
	struct hf_node *n = &c->nodes[0];

	if (n->lbbgp && !n->syncd && !n->lbnode)
		snprintf(n->name, sizeof(n->name), "%s", n->lbbgp->node);
	memcpy(c->local_name, n->name, sizeof(c->local_name));
	memcpy(c->only_node, n->name, sizeof(c->only_node));
}

static struct hf_cluster *gather_with_timeout(uint32_t timeout_ms, const char *instance,
					      unsigned int parts, const char *only)
{
	struct hf_cluster *c = find_nodes(instance, timeout_ms);

	if (only)
		restrict_to_node(c, only);
	hf_gather_more(instance, c, parts, NULL);
	if (only && !only[0] && c->count)
		set_local_name(c);
	return c;
}

struct hf_cluster *hf_gather(const char *instance, unsigned int parts, const char *only)
{
	return gather_with_timeout(HF_QUERY_TIMEOUT_MS, instance, parts, only);
}

struct hf_cluster *hf_gather_for_change(const char *instance, unsigned int parts, const char *only)
{
	return gather_with_timeout(HF_CHANGE_TIMEOUT_MS, instance, parts, only);
}

void hf_gather_second_sample(const char *instance, struct hf_cluster *c, unsigned int parts)
{
	usleep(SAMPLE_INTERVAL_MS * 1000);
	HF_EACH_NODE (n, c) {
		n->second_sample = hf_allocate(1, sizeof(*n->second_sample));
		*n->second_sample =
			(struct hf_node){ .local = n->local, .id = n->id, .liveness = n->liveness };
	}
	hf_gather_more(instance, c, parts, NULL);
}
