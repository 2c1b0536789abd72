/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Evaluates a configuration change from the state of the canary, the node that got it first. No
 * I/O. `before` and `now` are the same node before and after its reload, with HF_PART_SERVICES and
 * HF_PART_BACKENDS. A failure counts if `lbctl status` would report it as a new fault once all
 * nodes have the change.
 */
#ifndef HF_LBCTL_CANARY_EVIDENCE_H
#define HF_LBCTL_CANARY_EVIDENCE_H

#include "lbctl/client/cluster.h"
#include "lib/config/config.h"

/* The findings about a canary (the node that tests a change). Each text describes the first finding
 * of its kind, or is NULL if there is none. */
struct hf_evidence_report {
	char *fault;
	char *missing;	     /* a check or probe has not passed yet, but still may */
	char *unverified;    /* something that the canary can't test; this does not fail it */
	uint32_t timeout_ms; /* longest timeout of the checks whose result is missing */
};

/* Sets one of a report's texts, unless it is already set. */
__attribute__((format(printf, 2, 3))) void hf_evidence_record(char **text, const char *format, ...);
void hf_evidence_report_free(struct hf_evidence_report *report);

/* Adds to the report the results of the health checks that the configuration change has added or
 * modified, and the pools that it has left without backends. */
void hf_evidence_add_checks(struct hf_evidence_report *report, const struct hf_node *before,
			    const struct hf_node *now);

/* Whether the backends of `pool` that are down are so only because they are other nodes, which lack
 * a new service until they get the change. `backend` limits this to one name; it may be NULL. */
bool hf_evidence_is_down_until_changed(const struct hf_node *before, const struct hf_node *now,
				       const char *pool, const char *backend);

/* Whether a service must be probed after a configuration change: it is new, has none of its old
 * backends left, or has a new one without a check. `before` and `now` are the node before and after
 * the change. */
bool hf_evidence_needs_probe(const struct hf_node *before, const struct hf_node *now,
			     const Holdfast__ServiceState *service);

/* What a node's checks say of a pool after a change, from worst to best. */
struct hf_pool_outlook {
	enum {
		HF_OUTLOOK_UNKNOWN, /* no node has been asked */
		HF_OUTLOOK_FAILS,
		HF_OUTLOOK_AWAITED,
		HF_OUTLOOK_WORKS,
	} state;
	const char *pool;
	char cause[256];
	uint32_t timeout_ms; /* of a check whose result is awaited */
};

/* Whether a listed backend of the node's pool is up. */
bool hf_evidence_pool_works(const struct hf_node *node, const char *pool);
/* Whether the node had this service before the change, with a pool that worked. */
bool hf_evidence_service_worked(const struct hf_node *before,
				const Holdfast__ServiceState *service);
/* Raises the outlook to what node `now` says of the pool. `before` may be another node. */
void hf_evidence_evaluate_pool(struct hf_pool_outlook *outlook, const struct hf_node *before,
			       const struct hf_node *now, const char *pool);

/* The result of probing a backend, from worst to best. A service's outcome is the best among its
 * backends. */
enum hf_probe_outcome {
	HF_OUTCOME_UNTRIED,
	HF_OUTCOME_NOT_SENT,
	HF_OUTCOME_SILENT,
	HF_OUTCOME_REFUSED,
	HF_OUTCOME_ANSWERED,
};

struct hf_probe_result {
	enum hf_probe_outcome outcome;
	/* Some backend has failed without a known cause. Its firewall may admit clients, but not
	 * the nodes. */
	bool is_unconfirmed;
	/* The outcome for an unchanged service. Any answer shows that no router drops the answers.
	 * A connection also shows that the pool's firewalls admit the nodes. */
	enum hf_probe_outcome control;
	/* A backend in service that has not accepted the connection, or "". */
	char rejecting[HF_CONFIG_NAME_MAX + 1];
};

/* Adds the backends of one answer to a service's result. */
void hf_evidence_update_result(struct hf_probe_result *result, const Holdfast__Probed *probed);

/* Adds the outcome of probing a service to the report. */
void hf_evidence_add_probe(struct hf_evidence_report *report, const Holdfast__ServiceState *service,
			   struct hf_probe_result result);

#endif
