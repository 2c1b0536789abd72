/* SPDX-License-Identifier: BSD-2-Clause */
/* Why a health check has failed, and what that proves about the backend. No I/O. */
#ifndef HF_LBNODE_HEALTH_FAILURE_H
#define HF_LBNODE_HEALTH_FAILURE_H

#include "lib/config/config.h"

#define HF_CAUSE_MAX 184

/* Each code has a row in failure.c, with its text and its kind of failure. The numbers are
 * gossiped, so new codes go to the end. */
enum hf_cause_code {
	HF_CAUSE_OTHER,	      /* none of the following, or no failure */
	HF_CAUSE_SILENT,      /* no answer within the timeout */
	HF_CAUSE_STALLED,     /* the same, but the connection was accepted */
	HF_CAUSE_UNREACHABLE, /* the kernel or a router has no path to the backend */
	HF_CAUSE_REFUSED,
	HF_CAUSE_STATUS, /* an unexpected HTTP status, or a gRPC status other than SERVING */
	HF_CAUSE_BODY,	 /* an HTTP body lacks the expected text */
	HF_CAUSE_REPLY,	 /* another answer lacks the expected text */
	HF_CAUSE_EXIT,	 /* a command's exit status */
	HF_CAUSE_UNABLE, /* a command can't be run */
	/* Only the backend's own node can check it, and that node is away. */
	HF_CAUSE_NODE_AWAY,
	HF_CAUSE_NO_PROXY, /* the backend's kube-proxy is unhealthy */
	/* The backend's checks pass, but its clients are not served (passive/): */
	HF_CAUSE_CLIENTS, /* their connections get no answer */
	HF_CAUSE_HANGING, /* their requests get no answer */
	HF_CAUSE_CLOSED,  /* their connections are closed without an answer */
	/* Further results of checks: */
	HF_CAUSE_EOF,	    /* the server has closed the connection before its first byte */
	HF_CAUSE_GRPC_CALL, /* a grpc-status other than OK, so the service's health is not known */
	HF_CAUSE_NOT_GRPC,  /* another protocol, or a malformed response */
	HF_CAUSE_NOT_CHECKED, /* the backend is new, and no check has finished */
	/* What is known of the server without a check (server.h): */
	HF_CAUSE_PORTS_CLOSED,
	HF_CAUSE_HOST_SILENT,
	HF_CAUSE_CODES,
};

/* Decisions depend on `code`. `text` is for operators. */
struct hf_cause {
	enum hf_cause_code code;
	char text[HF_CAUSE_MAX + 1];
};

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

/* Returns a cause whose text is the code's own, followed by `detail`. HF_CAUSE_OTHER has no text of
 * its own. A text that is too long is cut. */
struct hf_cause hf_cause_make(enum hf_cause_code code, const char *detail);
/* Returns the cause for a socket's error. */
struct hf_cause hf_cause_of_errno(int err);

/* Whether the connection was refused, or the text quotes a program that says so: a check command,
 * or libcurl. */
bool hf_cause_mentions_refusal(const struct hf_cause *cause);

/* Whether the text quotes a server that has reached its limit of connections. */
bool hf_cause_mentions_full_server(const struct hf_cause *cause);

enum hf_failure hf_failure_classify(const struct hf_cause *cause);

/* Whether a healthy backend would fail with this cause if it merely lacked the `role` (primary or
 * replica) that the pool's check tests for. */
bool hf_failure_indicates_other_role(const struct hf_cause *cause,
				     const struct hf_config_pool *pool);

#endif
