// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/flows/answers.h"

#include "lbnode/flows/connections.h"

#define LEAST 10 /* missing answers: so many are not missing by chance */
#define FEW   5	 /* the same, if no answer came at all, and others get nearly all of theirs */

uint64_t hf_answers_estimate(const struct hf_connections *c)
{
	return c->answered < c->begun ? c->unwatched * c->answered / c->begun : c->unwatched;
}

void hf_answers_note(struct hf_answers *a, uint16_t backend, const struct hf_connections *count)
{
	struct hf_heard_of *heard = &a->heard[backend];
	const struct hf_connections last = hf_connections_subtract(count, &a->then[backend]);

	heard->lately = hf_connections_add(&heard->last, &last);
	heard->last = last;
	heard->unwatched += last.unwatched;
	heard->unwatched_answered += hf_answers_estimate(&last);
	a->then[backend] = *count;
}

const struct hf_heard_of *hf_answers_of(const struct hf_answers *a, uint16_t backend)
{
	return &a->heard[backend];
}

/* A number of connections, and how many of them went well. */
struct answered_share {
	uint64_t all, well;
};

/* The connections of all other backends of the pool. */
static struct answered_share subtract(struct answered_share pool, struct answered_share backend)
{
	return (struct answered_share){ pool.all - backend.all, pool.well - backend.well };
}

/* How many of the backend's connections should have gone well, if their share were that of the
 * others. Returns 0 if that share is below half, since then clients may be the cause. */
static uint64_t count_due(struct answered_share backend, struct answered_share others)
{
	/* The others' connections may all have begun earlier. */
	if (!others.all || others.well < LEAST || others.well * 2 < others.all)
		return 0;
	return backend.all * others.well / others.all;
}

/* Whether clients of the backend get no answers. Some may still get one, such as those that use
 * IPv6. */
static bool leaves_unanswered(const struct hf_connections *backend,
			      const struct hf_connections *pool)
{
	const struct answered_share own = { backend->begun, backend->answered };
	const struct answered_share others =
		subtract((struct answered_share){ pool->begun, pool->answered }, own);
	const uint64_t due = count_due(own, others);

	if (!own.well && others.well * 10 >= others.all * 9)
		return due >= FEW;
	return due >= own.well + LEAST && due > own.well * 2;
}

/* Whether clients of the backend wait, while those of the others are done within a second. A
 * backend that is only slow still serves. */
static bool lets_wait(const struct hf_connections *backend, const struct hf_connections *pool)
{
	const struct answered_share own = { backend->begun, backend->brief };
	const struct answered_share others =
		subtract((struct answered_share){ pool->begun, pool->brief }, own);
	const uint64_t due = count_due(own, others);

	return due >= LEAST && own.well * 20 < due;
}

/* Whether most connections are answered, and end about as soon as those of the others. */
static bool serves(const struct hf_connections *backend, const struct hf_connections *pool)
{
	return backend->begun >= LEAST && backend->answered * 2 >= backend->begun &&
	       backend->brief * 2 * pool->begun >= pool->brief * backend->begun;
}

enum hf_heard hf_answers_judge(const struct hf_heard_of *backend, const struct hf_heard_of *pool)
{
	if (leaves_unanswered(&backend->last, &pool->last) ||
	    leaves_unanswered(&backend->lately, &pool->lately))
		return HF_HEARD_NOTHING;
	if (lets_wait(&backend->lately, &pool->lately))
		return HF_HEARD_HANGING;
	return serves(&backend->lately, &pool->lately) ? HF_HEARD : HF_HEARD_LITTLE;
}
