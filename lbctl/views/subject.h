/* SPDX-License-Identifier: BSD-2-Clause */
/* The backend, service or node that `describe` and `wait` are about. No I/O. */
#ifndef HF_LBCTL_SUBJECT_H
#define HF_LBCTL_SUBJECT_H

#include "lbctl/problems/problems.h"

enum hf_subject_kind { HF_SUBJECT_BACKEND, HF_SUBJECT_SERVICE, HF_SUBJECT_NODE, HF_SUBJECT_KINDS };

#define HF_SUBJECT_NAME_SIZE 160

struct hf_subject {
	enum hf_subject_kind kind;
	char name[HF_SUBJECT_NAME_SIZE]; /* in full: web/web1, 203.0.113.10:80/tcp, lb1 */
	/* One of these is set, depending on `kind`. Backends and services are those of the first
	 * node that has answered. */
	const Holdfast__BackendState *backend;
	const Holdfast__ServiceState *service;
	const struct hf_node *node;
	bool is_removed; /* the backend has left its pool on all nodes, but is still known */
};

const char *hf_subject_kind_name(enum hf_subject_kind kind);
/* Returns HF_SUBJECT_KINDS if the text is not "backend", "service" or "node". */
enum hf_subject_kind hf_subject_kind_parse(const char *text);

/*
 * Returns all subjects that match the name; the caller frees the list, which points into the
 * cluster. client/names.h has the forms of names. A pool's name stands for its services.
 */
struct hf_subject *hf_subjects_find(const struct hf_cluster *cluster, enum hf_subject_kind kind,
				    const char *name, uint32_t *count);
/* Returns a node whose answer lists the backends, services or nodes, according to `kind`. Returns
 * NULL if no node has sent that list. */
const struct hf_node *hf_subjects_known_by(const struct hf_cluster *cluster,
					   enum hf_subject_kind kind);

/* Whether routers get a route to the service from the node. */
bool hf_service_is_announced_by(const struct hf_node *node, const Holdfast__ServiceState *service);

bool hf_subject_has_problem(const struct hf_subject *subject, const struct hf_problem *problem);
bool hf_problem_is_in_pool(const struct hf_problem *problem, const char *pool);
/* Both return the subject's worst problem, or NULL. The second one ignores doubts. */
const struct hf_problem *hf_subject_first_problem(const struct hf_subject *subject,
						  const struct hf_problems *problems);
const struct hf_problem *hf_subject_worst_problem(const struct hf_subject *subject,
						  const struct hf_problems *problems);
/* Whether a log line, from the node called `node`, is about the subject. */
bool hf_subject_is_in_log(const struct hf_subject *subject, const char *node, const char *text);

/* Writes a service's name, as in struct hf_subject. Returns `name`. */
const char *hf_subject_name_service(const Holdfast__ServiceState *service,
				    char name[HF_SUBJECT_NAME_SIZE]);

#endif
