// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/asking/gather.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "lbctl/memory.h"
#include "lib/time.h"

#define SAMPLE_MS    200   /* between two readings of the counters */
#define ALL_PAGES_MS 10000 /* ten times what the documented limits take */

static void ask_status(struct hf_question_to *q, uint32_t from)
{
	Holdfast__ToSync m = HOLDFAST__TO_SYNC__INIT;
	Holdfast__StatusAsk body = HOLDFAST__STATUS_ASK__INIT;

	(void)from;
	m.body_case = HOLDFAST__TO_SYNC__BODY_STATUS;
	m.status = &body;
	hf_ask_syncd(q, &m);
}

static void ask_facts(struct hf_question_to *q, uint32_t from)
{
	Holdfast__ToNode m = HOLDFAST__TO_NODE__INIT;
	Holdfast__FactsAsk body = HOLDFAST__FACTS_ASK__INIT;

	(void)from;
	m.body_case = HOLDFAST__TO_NODE__BODY_FACTS;
	m.facts = &body;
	hf_ask_lbnode(q, &m);
}

static void ask_services(struct hf_question_to *q, uint32_t from)
{
	Holdfast__ToNode m = HOLDFAST__TO_NODE__INIT;
	Holdfast__ServicesAsk body = HOLDFAST__SERVICES_ASK__INIT;

	body.from = from;
	m.body_case = HOLDFAST__TO_NODE__BODY_SERVICES;
	m.services = &body;
	hf_ask_lbnode(q, &m);
}

static void ask_backends(struct hf_question_to *q, uint32_t from)
{
	Holdfast__ToNode m = HOLDFAST__TO_NODE__INIT;
	Holdfast__BackendsAsk body = HOLDFAST__BACKENDS_ASK__INIT;

	body.from = from;
	m.body_case = HOLDFAST__TO_NODE__BODY_BACKENDS;
	m.backends = &body;
	hf_ask_lbnode(q, &m);
}

static void ask_overrides(struct hf_question_to *q, uint32_t from)
{
	Holdfast__ToNode m = HOLDFAST__TO_NODE__INIT;
	Holdfast__OverridesAsk body = HOLDFAST__OVERRIDES_ASK__INIT;

	body.from = from;
	m.body_case = HOLDFAST__TO_NODE__BODY_OVERRIDES;
	m.overrides = &body;
	hf_ask_lbnode(q, &m);
}

static void ask_written(struct hf_question_to *q, uint32_t from)
{
	Holdfast__ToNode m = HOLDFAST__TO_NODE__INIT;
	Holdfast__WrittenAsk body = HOLDFAST__WRITTEN_ASK__INIT;

	body.from = from;
	m.body_case = HOLDFAST__TO_NODE__BODY_WRITTEN;
	m.written = &body;
	hf_ask_lbnode(q, &m);
}

static void ask_past(struct hf_question_to *q, uint32_t from)
{
	Holdfast__ToNode m = HOLDFAST__TO_NODE__INIT;
	Holdfast__PastAsk body = HOLDFAST__PAST_ASK__INIT;

	body.from = from;
	m.body_case = HOLDFAST__TO_NODE__BODY_PAST;
	m.past = &body;
	hf_ask_lbnode(q, &m);
}

static void ask_bgp(struct hf_question_to *q, uint32_t from)
{
	Holdfast__ToBgp m = HOLDFAST__TO_BGP__INIT;
	Holdfast__BgpAsk body = HOLDFAST__BGP_ASK__INIT;

	body.from = from;
	m.body_case = HOLDFAST__TO_BGP__BODY_ASK;
	m.ask = &body;
	hf_ask_lbbgp(q, &m);
}

/*
 * These move a page of their part from the answer to the node. Entries of further pages are
 * appended to the first one. They return the number of the next page's first entry, 0 after the
 * last page, or -1 if the answer is of another type.
 */
static int64_t take_status(struct hf_node *n, ProtobufCMessage *answer)
{
	Holdfast__FromSync *m = (Holdfast__FromSync *)answer;

	if (m->body_case != HOLDFAST__FROM_SYNC__BODY_STATUS)
		return -1;
	n->syncd = m->status;
	m->body_case = HOLDFAST__FROM_SYNC__BODY__NOT_SET;
	return 0;
}

static int64_t take_facts(struct hf_node *n, ProtobufCMessage *answer)
{
	Holdfast__FromNode *m = (Holdfast__FromNode *)answer;

	if (m->body_case != HOLDFAST__FROM_NODE__BODY_FACTS)
		return -1;
	n->lbnode = m->facts;
	m->body_case = HOLDFAST__FROM_NODE__BODY__NOT_SET;
	return 0;
}

/* Moves the entries of `more` to the end of `list`. Returns the list, which may have moved. */
static void *join_lists(void *list, size_t *count, const void *more, size_t *more_count)
{
	if (!*more_count)
		return list;
	list = hf_grow(list, *count + *more_count, sizeof(void *));
	memcpy((char *)list + *count * sizeof(void *), more, *more_count * sizeof(void *));
	*count += *more_count;
	*more_count = 0;
	return list;
}

static int64_t take_services(struct hf_node *n, ProtobufCMessage *answer)
{
	Holdfast__FromNode *m = (Holdfast__FromNode *)answer;
	Holdfast__Services *page = m->services, *have = n->services;

	if (m->body_case != HOLDFAST__FROM_NODE__BODY_SERVICES)
		return -1;
	if (have) {
		have->services = join_lists(have->services, &have->n_services, page->services,
					    &page->n_services);
		return page->next;
	}
	n->services = page;
	m->body_case = HOLDFAST__FROM_NODE__BODY__NOT_SET;
	return page->next;
}

static int64_t take_backends(struct hf_node *n, ProtobufCMessage *answer)
{
	Holdfast__FromNode *m = (Holdfast__FromNode *)answer;
	Holdfast__Backends *page = m->backends, *have = n->backends;

	if (m->body_case != HOLDFAST__FROM_NODE__BODY_BACKENDS)
		return -1;
	if (have) {
		have->backends = join_lists(have->backends, &have->n_backends, page->backends,
					    &page->n_backends);
		return page->next;
	}
	n->backends = page;
	m->body_case = HOLDFAST__FROM_NODE__BODY__NOT_SET;
	return page->next;
}

static int64_t take_overrides(struct hf_node *n, ProtobufCMessage *answer)
{
	Holdfast__FromNode *m = (Holdfast__FromNode *)answer;
	Holdfast__Overrides *page = m->overrides, *have = n->overrides;

	if (m->body_case != HOLDFAST__FROM_NODE__BODY_OVERRIDES)
		return -1;
	if (have) {
		have->overrides = join_lists(have->overrides, &have->n_overrides, page->overrides,
					     &page->n_overrides);
		return page->next;
	}
	n->overrides = page;
	m->body_case = HOLDFAST__FROM_NODE__BODY__NOT_SET;
	return page->next;
}

static int64_t take_written(struct hf_node *n, ProtobufCMessage *answer)
{
	Holdfast__FromNode *m = (Holdfast__FromNode *)answer;
	Holdfast__Written *page = m->written, *have = n->written;

	if (m->body_case != HOLDFAST__FROM_NODE__BODY_WRITTEN)
		return -1;
	if (have) {
		have->text.data = hf_grow(have->text.data, have->text.len + page->text.len, 1);
		memcpy(have->text.data + have->text.len, page->text.data, page->text.len);
		have->text.len += page->text.len;
		return page->next;
	}
	n->written = page;
	m->body_case = HOLDFAST__FROM_NODE__BODY__NOT_SET;
	return page->next;
}

static int64_t take_past(struct hf_node *n, ProtobufCMessage *answer)
{
	Holdfast__FromNode *m = (Holdfast__FromNode *)answer;
	Holdfast__Past *page = m->past, *have = n->past;

	if (m->body_case != HOLDFAST__FROM_NODE__BODY_PAST)
		return -1;
	if (have) {
		have->rates = join_lists(have->rates, &have->n_rates, page->rates, &page->n_rates);
		return page->next;
	}
	n->past = page;
	m->body_case = HOLDFAST__FROM_NODE__BODY__NOT_SET;
	return page->next;
}

static int64_t take_bgp(struct hf_node *n, ProtobufCMessage *answer)
{
	Holdfast__FromBgp *m = (Holdfast__FromBgp *)answer;
	Holdfast__BgpState *page = m->state, *have = n->lbbgp;

	if (m->body_case != HOLDFAST__FROM_BGP__BODY_STATE)
		return -1;
	if (have) {
		have->vips = join_lists(have->vips, &have->n_vips, page->vips, &page->n_vips);
		return page->next;
	}
	n->lbbgp = page;
	m->body_case = HOLDFAST__FROM_BGP__BODY__NOT_SET;
	return page->next;
}

static const struct part {
	enum hf_part part;
	void (*ask)(struct hf_question_to *question, uint32_t from);
	int64_t (*take)(struct hf_node *node, ProtobufCMessage *answer);
} part_table[HF_PARTS] = {
	{ HF_PART_SYNCD, ask_status, take_status },
	{ HF_PART_FACTS, ask_facts, take_facts },
	{ HF_PART_SERVICES, ask_services, take_services },
	{ HF_PART_BACKENDS, ask_backends, take_backends },
	{ HF_PART_OVERRIDES, ask_overrides, take_overrides },
	{ HF_PART_BGP, ask_bgp, take_bgp },
	{ HF_PART_WRITTEN, ask_written, take_written },
	{ HF_PART_PAST, ask_past, take_past },
};

struct job {
	struct hf_node *node;
	const struct part *part;
	uint32_t from;
	bool over;
};

void hf_address_question(const struct hf_node *n, struct hf_question_to *q)
{
	q->local = n->local;
	q->node = n->id;
	q->about = n;
}

static void fail_job(struct job *job, enum hf_silence silence, const char *why)
{
	Holdfast__Program program = hf_part_program(job->part->part);

	job->over = true;
	hf_node_drop(job->node, job->part->part);
	job->node->silence[program] = silence;
	snprintf(job->node->why[program], HF_WHY_SIZE, "%s", why);
}

static void take_answer(struct job *job, const struct hf_question_to *q, struct hf_ms until)
{
	int64_t next = q->answer ? job->part->take(job->node, q->answer) : -1;

	if (next < 0)
		fail_job(job, q->silence,
			 q->why[0] ? q->why : "unexpected answer; does it have another version?");
	else if (next && (next <= job->from || hf_now().ms > until.ms))
		fail_job(job, HF_SILENCE_OTHER, "its answer does not end; restart it");
	job->over |= !next;
	job->from = (uint32_t)next;
}

/* Fetches all pages of all jobs: in each round, the next page of every job. */
static void do_jobs(const char *instance, struct job *jobs, uint32_t count)
{
	struct hf_question_to *questions = hf_allocate(count, sizeof(*questions));
	struct job **asked = hf_allocate(count, sizeof(struct job *));
	struct hf_ms until = HF_MS(hf_now().ms + ALL_PAGES_MS);

	for (uint32_t open = 1; open;) {
		open = 0;
		for (uint32_t i = 0; i < count; i++) {
			if (jobs[i].over)
				continue;
			hf_address_question(jobs[i].node, &questions[open]);
			jobs[i].part->ask(&questions[open], jobs[i].from);
			asked[open++] = &jobs[i];
		}
		hf_ask(instance, questions, open, HF_PATIENCE_MS);
		for (uint32_t i = 0; i < open; i++)
			take_answer(asked[i], &questions[i], until);
		hf_ask_free(questions, open);
	}
	free(asked);
	free(questions);
}

/* Skips parts that the node has answered, and daemons that did not answer `before`. */
static uint32_t add_jobs(struct job *jobs, uint32_t count, struct hf_node *n,
			 const struct hf_node *before, unsigned int parts)
{
	for (int p = 0; p < HF_PARTS; p++) {
		const struct part *part = &part_table[p];

		if (parts & part->part && hf_node_can_ask(n) && !hf_node_has(n, part->part) &&
		    !before->why[hf_part_program(part->part)][0])
			jobs[count++] = (struct job){ .node = n, .part = part };
	}
	return count;
}

static enum hf_node_life read_life(const char *state)
{
	for (int life = HF_NODE_ALIVE; life <= HF_NODE_LEFT; life++)
		if (strcmp(state, hf_node_life_name((enum hf_node_life)life)) == 0)
			return (enum hf_node_life)life;
	return HF_NODE_UNKNOWN;
}

static int by_name(const void *a, const void *b)
{
	return strcmp(((const struct hf_node *)a)->name, ((const struct hf_node *)b)->name);
}

/* Adds the members that this node's syncd knows, including this node. */
static void add_members(struct hf_cluster *c, Holdfast__Status *status)
{
	c->nodes = hf_allocate(status->n_members, sizeof(*c->nodes));
	for (size_t i = 0; i < status->n_members; i++) {
		const Holdfast__NodeMember *m = status->members[i];
		struct hf_node *n = &c->nodes[c->count++];

		snprintf(n->name, sizeof(n->name), "%s", m->name);
		n->id = m->id;
		if (m->address.len == 4 || m->address.len == 16) {
			n->address.family = m->address.len == 4 ? 4 : 6;
			memcpy(n->address.word, m->address.data, m->address.len);
		}
		n->port = m->port;
		n->life = read_life(m->state);
		n->since_ms = m->since_ms;
		n->local = m->id == status->self;
	}
	qsort(c->nodes, c->count, sizeof(*c->nodes), by_name);
}

/* Without syncd, only this node is known. Its name comes from lbnode. */
static void add_self(const char *instance, struct hf_cluster *c, const struct hf_node *self)
{
	struct job job = { .part = &part_table[1] };

	c->nodes = hf_allocate(1, sizeof(*c->nodes));
	c->count = 1;
	c->nodes[0] = *self;
	job.node = &c->nodes[0];
	do_jobs(instance, &job, 1);
	if (job.node->lbnode)
		snprintf(job.node->name, HF_NAME_SIZE, "%s", job.node->lbnode->node);
	snprintf(c->asked, sizeof(c->asked), "%s", job.node->name);
	snprintf(c->blind, sizeof(c->blind), "%s", self->why[HOLDFAST__PROGRAM__PROGRAM_SYNCD]);
	c->blindness = self->silence[HOLDFAST__PROGRAM__PROGRAM_SYNCD];
}

/* Asks this node's syncd for the members of the cluster. */
static struct hf_cluster *find_nodes(const char *instance)
{
	struct hf_cluster *c = hf_allocate(1, sizeof(*c));
	struct hf_node self = { .name = "?", .local = true };
	struct job job = { .node = &self, .part = &part_table[0] };

	do_jobs(instance, &job, 1);
	if (!self.syncd) {
		add_self(instance, c, &self);
		return c;
	}
	snprintf(c->name, sizeof(c->name), "%s", self.syncd->cluster);
	snprintf(c->asked, sizeof(c->asked), "%s", self.syncd->name);
	add_members(c, self.syncd);
	for (uint32_t i = 0; i < c->count; i++) {
		if (!c->nodes[i].local)
			continue;
		c->nodes[i].syncd = self.syncd;
		return c;
	}
	hf_node_drop(&self, HF_PART_SYNCD);
	return c;
}

/* Removes all other nodes, and for --here the error about syncd, which is not needed then. */
static void keep_only(struct hf_cluster *c, const char *only)
{
	uint32_t count = 0;

	for (uint32_t i = 0; i < c->count; i++) {
		if (hf_node_is_meant(&c->nodes[i], only))
			c->nodes[count++] = c->nodes[i];
		else
			hf_node_drop(&c->nodes[i], ~0U);
	}
	c->count = count;
	snprintf(c->only, sizeof(c->only), "%s", only);
	if (!only[0])
		c->blind[0] = '\0';
}

/* If neither syncd nor lbnode answers, this node's name comes from lbbgp. */
static void name_here(struct hf_cluster *c)
{
	struct hf_node *n = &c->nodes[0];

	if (n->lbbgp && !n->syncd && !n->lbnode)
		snprintf(n->name, sizeof(n->name), "%s", n->lbbgp->node);
	memcpy(c->asked, n->name, sizeof(c->asked));
	memcpy(c->only, n->name, sizeof(c->only));
}

struct hf_cluster *hf_gather(const char *instance, unsigned int parts, const char *only)
{
	struct hf_cluster *c = find_nodes(instance);
	struct job *jobs;
	uint32_t count = 0;

	if (only)
		keep_only(c, only);
	jobs = hf_allocate((size_t)c->count * HF_PARTS, sizeof(*jobs));
	for (uint32_t i = 0; i < c->count; i++)
		count = add_jobs(jobs, count, &c->nodes[i], &c->nodes[i], parts);
	do_jobs(instance, jobs, count);
	free(jobs);
	if (only && !only[0] && c->count)
		name_here(c);
	return c;
}

void hf_gather_later(const char *instance, struct hf_cluster *c, unsigned int parts)
{
	const struct timespec pause = { .tv_nsec = SAMPLE_MS * 1000000L };
	struct job *jobs = hf_allocate((size_t)c->count * HF_PARTS, sizeof(*jobs));
	uint32_t count = 0;

	nanosleep(&pause, NULL);
	for (uint32_t i = 0; i < c->count; i++) {
		const struct hf_node *n = &c->nodes[i];
		struct hf_node *later = hf_allocate(1, sizeof(*later));

		later->local = n->local;
		later->id = n->id;
		later->life = n->life;
		c->nodes[i].later = later;
		count = add_jobs(jobs, count, later, n, parts);
	}
	do_jobs(instance, jobs, count);
	free(jobs);
}

int64_t hf_wall_clock(void)
{
	struct timespec now;

	clock_gettime(CLOCK_REALTIME, &now);
	return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}
