/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The condition of a node, service, pool or backend: its state as the problems of `lbctl status`
 * qualify it. Nothing is good that a problem is about. The status page takes all its colours from
 * here. No I/O.
 */
#ifndef HF_LBCTL_CONDITION_H
#define HF_LBCTL_CONDITION_H

#include "lbctl/client/sums.h"
#include "lbctl/problems/problems.h"

/* From worst to best. HF_GRADE_NEUTRAL has no problem, but is not known to work or not in use. */
enum hf_grade {
	HF_GRADE_BAD,
	HF_GRADE_DOUBTFUL,
	HF_GRADE_PLANNED,
	HF_GRADE_NEUTRAL,
	HF_GRADE_GOOD
};

struct hf_condition {
	const char *name; /* such as "up" or "outage" */
	enum hf_grade grade;
	const struct hf_problem *problem; /* the cause; NULL: none */
};

const char *hf_grade_name(enum hf_grade grade);

/* The condition of something whose worst problem this is; "fine" for NULL. */
struct hf_condition hf_condition_of_problem(const struct hf_problem *problem);
/* `problem` is the node's worst one, or NULL. */
struct hf_condition hf_condition_of_node(const struct hf_node *node,
					 const struct hf_problem *problem);
/* `pool` is NULL if it has no backends. */
struct hf_condition hf_condition_of_service(const Holdfast__ServiceState *service,
					    const struct hf_pool_sum *pool,
					    const struct hf_problems *problems);
struct hf_condition hf_condition_of_pool(const struct hf_pool_sum *pool,
					 const struct hf_problems *problems);
struct hf_condition hf_condition_of_backend(const struct hf_backend_sum *backend,
					    const struct hf_problems *problems);
struct hf_condition hf_condition_of_session(const Holdfast__SessionState *session);

#endif
