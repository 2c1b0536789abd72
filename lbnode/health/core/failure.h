/* SPDX-License-Identifier: BSD-2-Clause */
/* What the cause of a failed check says about the backend. No I/O. */
#ifndef HF_LBNODE_HEALTH_FAILURE_H
#define HF_LBNODE_HEALTH_FAILURE_H

#include "lib/config/config.h"

/* How causes begin. They travel in notices, so their text must not change. */
#define HF_CAUSE_REFUSED   "Connection refused" /* strerror(ECONNREFUSED) */
#define HF_CAUSE_SILENT	   "no answer"
#define HF_CAUSE_STALLED   "accepts connections, but does not answer"
#define HF_CAUSE_UNABLE	   "can't run"
#define HF_CAUSE_STATUS	   "status" /* of HTTP */
#define HF_CAUSE_BODY	   "the body does not contain the expected text"
#define HF_CAUSE_REPLY	   "the answer does not contain the expected text"
#define HF_CAUSE_EXIT	   "the command ended with"
#define HF_CAUSE_NODE_AWAY "its host answers, but its node, which checks it, is away"
#define HF_CAUSE_NO_PROXY  "its kube-proxy is no longer healthy"

enum hf_failure {
	HF_FAILURE_SILENCE,    /* nothing came back, or the network has no path */
	HF_FAILURE_REFUSAL,    /* its port is closed */
	HF_FAILURE_BAD_ANSWER, /* its service has answered, but not as the check demands */
	HF_FAILURE_COMMAND,    /* an exit status, which can stand for any of these */
	HF_FAILURE_UNCHECKED,  /* the check has not run */
	HF_FAILURE_NO_PROXY,   /* a worker's rules go stale, but may still work */
	HF_FAILURE_OTHER,
};

enum hf_failure hf_failure_classify(const char *cause);

/* Whether a healthy server fails in this way if it lacks the role that the pool asks for. */
bool hf_failure_indicates_other_role(const char *cause, const struct hf_config_pool *pool);

#endif
