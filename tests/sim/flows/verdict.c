// SPDX-License-Identifier: BSD-2-Clause
/*
 * Counts the flows that break or stall, and judges the counts.
 *
 * No flow may break without an excuse (excuses.c), and no stall may outlast its cause. Of the way
 * with pins, only TCP with lbhost is judged. Of that with affinity, only flows without an excuse
 * count, and no UDP flow on a reused port. A seed of the gate must not exceed any count that is
 * recorded for it. All other seeds of a run are judged by their sum.
 */
#include <math.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "tests/sim/flows/world.h"

#define CONNECTIONS_MOST (1 << 22)
#define DESCRIBED_MOST	 5

/* After the last outage. If its own backend denies a connection, nodes wait for all others. */
#define STALL_MOST	  SECONDS(3)
#define DENIED_STALL_MOST SECONDS(15)

/* What is counted, after the broken flows of each excuse. */
enum { KEPT_BY_HASH = EXCUSES, KEPT_BY_PINS, STALLED, COUNTS };

static const struct {
	const char *name;
	uint32_t ceiling; /* of 100,000 flows */
	uint32_t burst;	  /* one fault hits about so many flows */
} rows[COUNTS] = {
	[NO_EXCUSE] = { "without an excuse", 0, 0 },
	[NOT_SHARED_YET] = { "not shared yet", 75, 5 },
	[NOT_LISTED] = { "not listed", 65, 30 },
	[PORT_REUSED] = { "port reused", 5, 2 },
	[AGENT_STOPPED] = { "lbnode stopped", 5, 3 },
	[KEPT_BY_HASH] = { "kept by hash alone", 40, 8 },
	[KEPT_BY_PINS] = { "kept by pins", 50, 15 },
	[STALLED] = { "stalled", 4000, 150 },
};

/* The runs of tests/CMakeLists.txt. A change of the schedules changes these counts, too. */
static const struct recorded {
	uint32_t nodes, minutes;
	unsigned long seed;
	uint32_t count[COUNTS];
} recorded[] = {
	{ 4, 2, 1, { [NOT_LISTED] = 1, [KEPT_BY_HASH] = 1, [KEPT_BY_PINS] = 1, [STALLED] = 34 } },
	{ 4, 2, 2, { 0 } },
	{ 4, 2, 3, { [NOT_SHARED_YET] = 3, [STALLED] = 10 } },
	{ 4, 2, 4, { 0 } },
	{ 4, 2, 5, { [STALLED] = 89 } },
	{ 4, 2, 6, { [STALLED] = 42 } },
	{ 3, 2, 12, { 0 } },
	{ 3, 2, 13, { [NOT_LISTED] = 1, [KEPT_BY_HASH] = 1, [KEPT_BY_PINS] = 1, [STALLED] = 62 } },
	{ 3, 2, 14, { 0 } },
	{ 3, 2, 15, { 0 } },
	{ 3, 2, 16, { [NOT_SHARED_YET] = 1, [NOT_LISTED] = 4, [KEPT_BY_PINS] = 4 } },
	{ 3, 2, 17, { [STALLED] = 48 } },
	{ 4, 10, 1, { [NOT_LISTED] = 2, [KEPT_BY_HASH] = 1, [KEPT_BY_PINS] = 2, [STALLED] = 55 } },
	{ 4, 10, 2, { [STALLED] = 30 } },
	{ 4, 10, 3, { [NOT_SHARED_YET] = 5, [STALLED] = 69 } },
	{ 4, 10, 4, { 0 } },
	{ 4, 10, 5, { [STALLED] = 164 } },
	{ 4, 10, 6, { [STALLED] = 42 } },
};

struct tally {
	uint32_t flows, broken[WAYS], count[COUNTS];
};

static struct tally of_seed, sum;
static uint8_t broken_by[CONNECTIONS_MOST]; /* by connection: a bit for each way */

void start_verdict(void)
{
	memset(&of_seed, 0, sizeof(of_seed));
	memset(broken_by, 0, sizeof(broken_by));
}

void note_broken(uint32_t client, uint16_t to)
{
	const uint32_t connection = w.client[client].connection;
	const enum excuse excuse = find_excuse(client, to);

	must(connection < CONNECTIONS_MOST, "the run is not too long");
	broken_by[connection] |= 1 << w.way;
	of_seed.broken[w.way]++;
	if (w.way == BY_HASH || (w.way == BY_PINS && !is_kept_by_lbhost(client)) ||
	    (w.way == BY_AFFINITY &&
	     (excuse != NO_EXCUSE || (is_udp(client) && w.client[client].is_reused))))
		return;
	of_seed.count[excuse]++;
	if (w.way == BY_DEFAULT) {
		of_seed.count[KEPT_BY_HASH] += !(broken_by[connection] >> BY_HASH & 1);
		of_seed.count[KEPT_BY_PINS] += !(broken_by[connection] >> BY_PINS & 1);
	}
	if (traces_a_flow() || (excuse == NO_EXCUSE && of_seed.count[excuse] <= DESCRIBED_MOST))
		describe_break(client, to, rows[excuse].name);
}

void note_lost_packet(uint32_t client)
{
	struct client *c = &w.client[client];
	const struct socket *s = &w.backend[c->at].socket[client];
	const int64_t most = s->is_hidden || s->is_untracked ? DENIED_STALL_MOST : STALL_MOST;

	if (!c->stalled_since) {
		c->stalled_since = w.turn;
		of_seed.count[STALLED] += w.way == BY_DEFAULT;
	}
	/* A node without gossip can only wait. */
	if (route_tuple(c->tuple)->alone_until)
		c->stalled_since = w.turn;
	/* Its client gives up. */
	if (w.turn - MAX(c->stalled_since, w.last_outage) > most) {
		note_broken(client, 0);
		c->at = 0;
	}
}

uint32_t count_broken(enum way way)
{
	return of_seed.broken[way];
}

static void print_tally(const struct tally *t)
{
	printf("of %u flows, %u broke by hash alone, %u with pins, %u by default\n", t->flows,
	       t->broken[BY_HASH], t->broken[BY_PINS], t->broken[BY_DEFAULT]);
	for (int i = 0; i < COUNTS; i++)
		if (t->count[i])
			printf("  %u %s\n", t->count[i], rows[i].name);
}

static bool are_within(const uint32_t count[COUNTS], const uint32_t most[COUNTS])
{
	bool holds = true;

	for (int i = 0; i < COUNTS; i++) {
		if (count[i] <= most[i])
			continue;
		printf("failed: %u %s, but at most %u are allowed\n", count[i], rows[i].name,
		       most[i]);
		holds = false;
	}
	return holds;
}

bool judge_seed(double minutes, uint32_t flows)
{
	of_seed.flows = flows;
	printf("seed %lu, %u nodes: ", w.seed, w.node_count);
	print_tally(&of_seed);
	fflush(stdout);
	for (size_t i = 0; i < sizeof(recorded) / sizeof(*recorded); i++) {
		const struct recorded *r = &recorded[i];

		if (r->seed == w.seed && r->nodes == w.node_count && r->minutes == minutes)
			return are_within(of_seed.count, r->count);
	}
	sum.flows += of_seed.flows;
	for (int i = 0; i < WAYS; i++)
		sum.broken[i] += of_seed.broken[i];
	for (int i = 0; i < COUNTS; i++)
		sum.count[i] += of_seed.count[i];
	return true;
}

/* A sum may exceed its ceiling by three standard deviations, which matters less the more seeds
 * there are. */
bool judge_sum(void)
{
	uint32_t most[COUNTS];

	if (!sum.flows)
		return true;
	for (int i = 0; i < COUNTS; i++) {
		const double expected = rows[i].ceiling * (sum.flows / 1e5);

		most[i] = ceil(expected + 3 * sqrt(expected * rows[i].burst));
	}
	printf("in all: ");
	print_tally(&sum);
	return are_within(sum.count, most);
}
