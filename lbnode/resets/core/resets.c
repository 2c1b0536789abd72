// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/resets/core/resets.h"

#include <errno.h>
#include <string.h>

#include "lbnode/bpf/maps/pin.h"
#include "lib/base/array.h"

/* The pause after each round of tickles. Linux answers one wrong ACK in 500 ms. The first round
 * leaves out the servers, since the clients' answers normally reset them. */
static const int pause_ms[] = { 600, 600, 1200, 2400, 1000 };
#define ROUNDS (sizeof(pause_ms) / sizeof(*pause_ms))
/* Connections that the backend still lists are tickled again after this long. */
#define REPEAT_MS 20000

#define CONNS_PER_TICK 500
#define STARTS_MAX     65536
/* A new SYN passes over up to so many open connections that no list has. */
#define STARTS_KEPT_MAX 8
/* A list may lack connections that began this long before it. */
#define HANDSHAKE_MS 1000
/* An unknown connection is reset on each terminated backend of its pool, if there are so few. */
#define GUESSES_MAX 8

struct hf_conn_start {
	struct hf_conn_tuple conn;
	uint16_t backend;
	struct hf_ms at;
};

struct hf_reset_job {
	struct hf_pool_backend of;
	struct doomed_conn {
		struct hf_conn_tuple conn;
		bool is_listed; /* so other nodes know it, too */
	} * conns;		/* sorted */
	uint32_t count;
	uint32_t round, cursor;
	struct hf_ms due;	/* of the round; after the last one, when reports end */
	struct hf_ms listed_at; /* of the last list that was used */
	bool awaits_list;	/* the first one since the backend was terminated */
};

static int compare_backends(const void *first, const void *second)
{
	const struct hf_pool_backend *a = first, *b = second;

	return a->pool != b->pool ? a->pool - b->pool : a->backend - b->backend;
}

static int compare_conns(const void *a, const void *b)
{
	return memcmp(a, b, sizeof(struct hf_conn_tuple));
}

static bool is_running(const struct hf_reset_job *job, struct hf_ms now)
{
	return job->round < ROUNDS || now.ms < job->due.ms;
}

static bool has_conn(const struct hf_reset_job *job, const struct hf_conn_tuple *conn)
{
	return job->count &&
	       bsearch(conn, job->conns, job->count, sizeof(*job->conns), compare_conns);
}

/* Whether the connection may be open, although no list of its backend has it. */
static bool may_be_unlisted(const struct hf_resets *r, const struct hf_conn_start *start)
{
	const struct hf_agent_state *agent = &r->agents->by_backend[start->backend];
	const bool has_list = agent->list.as_of.ms;
	uint64_t pin;

	if (has_list && !agent->has_hidden_sockets &&
	    start->at.ms < agent->list.as_of.ms - HANDSHAKE_MS)
		return false;
	pin = r->ops->find_pin(r->context, &start->conn);
	return pin ? !hf_pin_is_closed(pin) : has_list;
}

static void add_conn(struct hf_reset_job *job, const struct hf_conn_tuple *conn, bool is_listed)
{
	if (conn->pool == job->of.pool && HF_ARRAY_RESERVE(job->conns, job->count + 1))
		job->conns[job->count++] = (struct doomed_conn){ *conn, is_listed };
}

static void sort_conns(struct hf_reset_job *job)
{
	uint32_t kept = 0;

	if (job->count)
		qsort(job->conns, job->count, sizeof(*job->conns), compare_conns);
	for (uint32_t i = 0; i < job->count; i++)
		if (!kept || compare_conns(&job->conns[kept - 1], &job->conns[i]))
			job->conns[kept++] = job->conns[i];
	job->count = kept;
}

/* Adds the connections of the backend's last list, and returns whether it has any. */
static bool add_list(const struct hf_resets *r, struct hf_reset_job *job)
{
	const struct hf_agent_state *agent = &r->agents->by_backend[job->of.backend];
	const uint32_t old_count = job->count;
	bool has_any;

	job->listed_at = agent->list.as_of;
	for (uint32_t i = 0; i < agent->tuples.count; i++)
		add_conn(job, &agent->tuples.all[i], true);
	has_any = job->count > old_count;
	sort_conns(job);
	return has_any;
}

static struct hf_reset_job *find_job(const struct hf_resets *r, struct hf_pool_backend of)
{
	return r->job_count
		       ? bsearch(&of, r->jobs, r->job_count, sizeof(*r->jobs), compare_backends)
		       : NULL;
}

/* Gives the jobs that have no `due` yet their connections. */
static void start_new_jobs(struct hf_resets *r, struct hf_ms now)
{
	for (const struct hf_conn_start *s = r->starts; s && s < r->starts + STARTS_MAX; s++) {
		struct hf_reset_job *job =
			find_job(r, (struct hf_pool_backend){ s->conn.pool, s->backend });

		if (job && !job->due.ms && may_be_unlisted(r, s))
			add_conn(job, &s->conn, false);
	}
	for (struct hf_reset_job *job = r->jobs; job < r->jobs + r->job_count; job++) {
		if (job->due.ms)
			continue;
		job->due = now;
		add_list(r, job);
		hf_agents_request_list(r->agents, job->of.backend, now);
	}
}

static void free_jobs(struct hf_resets *r)
{
	for (uint32_t i = 0; i < r->job_count; i++)
		free(r->jobs[i].conns);
	free(r->jobs);
}

void hf_resets_free(struct hf_resets *r)
{
	free_jobs(r);
	free(r->starts);
}

int hf_resets_set_terminated(struct hf_resets *r, struct hf_pool_backend *terminated,
			     uint32_t count, struct hf_ms now)
{
	struct hf_reset_job *jobs = calloc(count + 1, sizeof(*jobs));
	bool has_new = false;

	if (!jobs)
		return -ENOMEM;
	if (count)
		qsort(terminated, count, sizeof(*terminated), compare_backends);
	for (uint32_t i = 0; i < count; i++) {
		struct hf_reset_job *old = find_job(r, terminated[i]);

		jobs[i] = old ? *old : (struct hf_reset_job){ terminated[i], .awaits_list = true };
		has_new |= !old;
		if (old)
			*old = (struct hf_reset_job){ .of = old->of };
	}
	free_jobs(r);
	r->jobs = jobs;
	r->job_count = count;
	if (has_new)
		start_new_jobs(r, now);
	return 0;
}

static void record_start(struct hf_resets *r, const struct hf_segment_report *syn, struct hf_ms now)
{
	struct hf_conn_start *start = NULL;

	r->starts = r->starts ?: calloc(STARTS_MAX, sizeof(*r->starts));
	for (int kept = 0; r->starts && kept <= STARTS_KEPT_MAX; kept++) {
		start = &r->starts[r->next_start++ % STARTS_MAX];
		if (!start->backend || r->agents->by_backend[start->backend].list.as_of.ms ||
		    hf_pin_state(r->ops->find_pin(r->context, &start->conn)) != HF_PIN_ESTABLISHED)
			break;
	}
	if (start)
		*start = (struct hf_conn_start){ syn->conn, syn->backend, now };
}

/* Resets the ends of a connection that no serving backend has kept. */
static void reset_ends(const struct hf_resets *r, const struct hf_segment_report *report,
		       struct hf_ms now)
{
	const struct hf_conn_tuple *conn = &report->conn;
	const struct hf_reset_job *const end = r->jobs + r->job_count;
	bool is_certain = !report->is_in_doubt;
	uint32_t running = 0;

	for (const struct hf_reset_job *job = r->jobs; job < end; job++)
		running += job->of.pool == conn->pool && is_running(job, now);
	for (const struct hf_reset_job *job = r->jobs; job < end; job++) {
		if (job->of.pool != conn->pool || !is_running(job, now) ||
		    ((report->is_in_doubt || running > GUESSES_MAX) && !has_conn(job, conn)))
			continue;
		is_certain = true;
		r->ops->send(r->context, &(struct hf_segment){ conn, job->of.backend, report->seq,
							       .flags = HF_TCP_RST });
	}
	/* A backend that gets the segment resets the client. The data plane's own resets are
	 * limited for each client, who may have hundreds of connections. */
	if (is_certain && !report->backend &&
	    (report->tcp_flags & (HF_TCP_ACK | HF_TCP_RST)) == HF_TCP_ACK)
		r->ops->send(r->context, &(struct hf_segment){ conn, HF_NO_BACKEND, report->ack,
							       .flags = HF_TCP_RST });
}

void hf_resets_on_report(struct hf_resets *r, const struct hf_segment_report *report,
			 struct hf_ms now)
{
	if (!(report->tcp_flags & HF_TCP_SYN))
		reset_ends(r, report, now);
	else if (report->backend)
		record_start(r, report, now);
}

/* Stateful firewalls drop numbers that are ahead of a connection's, and pass old ones. In one of
 * the four tickles, both are old. */
static void tickle(const struct hf_resets *r, const struct hf_conn_tuple *conn, uint16_t backend)
{
	for (uint32_t i = 0; i < 4; i++)
		r->ops->send(r->context, &(struct hf_segment){ conn, backend, htonl(i << 31),
							       htonl(i / 2 << 31), HF_TCP_ACK });
}

/* Nodes share the listed connections, differently in each round. */
static bool is_own_share(const struct hf_reset_job *job, const struct doomed_conn *doomed,
			 struct hf_node_rank rank)
{
	return !doomed->is_listed ||
	       (rank.nodes &&
		(ntohs(doomed->conn.client_port) / 2 + job->round) % rank.nodes == rank.index);
}

/* Continues the round with up to `budget` connections, and returns what is left of that. */
static uint32_t run_round(const struct hf_resets *r, struct hf_reset_job *job,
			  struct hf_node_rank rank, uint32_t budget, struct hf_ms now)
{
	for (; budget && job->cursor < job->count; job->cursor++) {
		const struct doomed_conn *doomed = &job->conns[job->cursor];

		if (!is_own_share(job, doomed, rank))
			continue;
		budget--;
		tickle(r, &doomed->conn, HF_NO_BACKEND);
		if (job->round && !r->agents->by_backend[job->of.backend].is_unreachable)
			tickle(r, &doomed->conn, job->of.backend);
	}
	if (job->cursor == job->count) {
		job->cursor = 0;
		job->due.ms = now.ms + pause_ms[job->round++];
	}
	return budget;
}

/* A list that still has connections shows that the server lives, and has kept their ends. */
static void restart_if_listed(const struct hf_resets *r, struct hf_reset_job *job, struct hf_ms now)
{
	const bool is_idle = job->round == ROUNDS && now.ms >= job->due.ms + REPEAT_MS;

	if (is_idle) {
		free(job->conns);
		job->conns = NULL;
		job->count = 0;
	}
	if (!(is_idle || job->awaits_list) ||
	    r->agents->by_backend[job->of.backend].list.as_of.ms <= job->listed_at.ms)
		return;
	job->awaits_list = false;
	if (!add_list(r, job))
		return;
	job->round = 1;
	job->cursor = 0;
	job->due = now;
}

void hf_resets_tick(struct hf_resets *r, struct hf_node_rank rank, struct hf_ms now)
{
	uint32_t budget = CONNS_PER_TICK;

	for (struct hf_reset_job *job = r->jobs; job < r->jobs + r->job_count; job++) {
		restart_if_listed(r, job, now);
		if (job->round < ROUNDS && now.ms >= job->due.ms)
			budget = run_round(r, job, rank, budget, now);
	}
}

void hf_resets_visit_running(const struct hf_resets *r,
			     void (*visit)(void *context, struct hf_pool_backend of),
			     struct hf_ms now)
{
	for (const struct hf_reset_job *job = r->jobs; job < r->jobs + r->job_count; job++)
		if (is_running(job, now))
			visit(r->context, job->of);
}
