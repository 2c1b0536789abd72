/* SPDX-License-Identifier: BSD-2-Clause */
/* What a member's averages say about its clients. Each function needs a measured member. No I/O. */
#ifndef HF_LBNODE_BALANCE_SYMPTOMS_H
#define HF_LBNODE_BALANCE_SYMPTOMS_H

#include "lbnode/balance/core/pool.h"

/* From this use of its processors on, chance alone gives a server long queues. */
#define HF_BALANCE_SATURATED 0.95

/* What is normal in a pool. */
struct hf_balance_norm {
	double failures; /* the lowest part of a member's clients that fails */
	double wait; /* the median of hf_balance_wait(), among the members that aren't lowered */
	double cost; /* the median of hf_balance_cost() */
	double cpu;  /* the median processor use, among the same members */
};

struct hf_balance_norm hf_balance_find_norm(const struct hf_balance_pool *pool);

/* Returns the part of the new connections that fails. */
double hf_balance_failures(const struct hf_balance_average *average);
/* Returns the young connections for each share. By Little's law, that is proportional to the time
 * for which clients stay, or wait. */
double hf_balance_wait(const struct hf_balance_average *average);
/* Returns the processor use that the member would have with its configured share, up to 1. */
double hf_balance_cost(const struct hf_balance_member *member);

/* Whether clearly more of its clients fail than is normal. */
bool hf_balance_fails(const struct hf_balance_member *member, const struct hf_balance_norm *norm);
/* Whether clients wait clearly longer than `wait`, or clearly less. */
bool hf_balance_waits_longer(const struct hf_balance_average *average, double wait);
bool hf_balance_waits_less(const struct hf_balance_average *average, double wait);
/* Whether its clients wait much longer than before it was raised. */
bool hf_balance_has_new_queue(const struct hf_balance_member *member);
/* Whether its last new connections have stayed open like the others'. Those of a server that is
 * full, or fails fast, do not. This shows even if they are few. */
bool hf_balance_keeps_connections(const struct hf_balance_pool *pool,
				  const struct hf_balance_member *member);
/* Whether it has so little load that it may be answering with quick errors. `relieved_cost` is that
 * of the member whose clients it would get. */
bool hf_balance_is_suspect(const struct hf_balance_member *member,
			   const struct hf_balance_norm *norm, double relieved_cost);

#endif
