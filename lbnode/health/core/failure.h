/* SPDX-License-Identifier: BSD-2-Clause */
/* Classifies a failed health check by its cause, the text that describes the failure. No I/O. */
#ifndef HF_LBNODE_HEALTH_FAILURE_H
#define HF_LBNODE_HEALTH_FAILURE_H

#include "lib/config/config.h"

/* The prefixes of causes. Nodes exchange them in KV entries, so their text must not change. */
#define HF_CAUSE_REFUSED   "Connection refused" /* strerror(ECONNREFUSED) */
#define HF_CAUSE_SILENT	   "no answer"
#define HF_CAUSE_STALLED   "accepts connections, but does not answer"
#define HF_CAUSE_UNABLE	   "can't run"
#define HF_CAUSE_STATUS	   "status" /* followed by an HTTP status code */
#define HF_CAUSE_BODY	   "the body does not contain the expected text"
#define HF_CAUSE_REPLY	   "the answer does not contain the expected text"
#define HF_CAUSE_EXIT	   "the command ended with"
#define HF_CAUSE_NODE_AWAY "its host answers, but its node, which checks it, is away"
#define HF_CAUSE_NO_PROXY  "its kube-proxy is no longer healthy"

enum hf_failure {
	HF_FAILURE_SILENCE,    /* nothing came back, or the network has no path */
	HF_FAILURE_REFUSAL,    /* the backend's port is closed */
	HF_FAILURE_BAD_ANSWER, /* the service has answered, but not as the check expects */
	HF_FAILURE_COMMAND,    /* a command's exit status, which can mean any of the above */
	HF_FAILURE_NOT_RUN,    /* the check has not run */
	/* The backend is a Kubernetes worker whose kube-proxy is unhealthy. Its forwarding rules go
	 * stale, but may still work. */
	HF_FAILURE_NO_PROXY,
	HF_FAILURE_OTHER,
};

enum hf_failure hf_failure_classify(const char *cause);

/* Whether a healthy backend would fail with this cause if it merely lacked the `role` (primary or
 * replica) that the pool's check tests for. */
bool hf_failure_indicates_other_role(const char *cause, const struct hf_config_pool *pool);

#endif
