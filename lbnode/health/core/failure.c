// SPDX-License-Identifier: BSD-2-Clause
/* The table of the causes of failed health checks: their texts, and their kinds of failure. */
#include "lbnode/health/core/failure.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

struct cause_row {
	const char *prefix; /* how the cause's text begins */
	enum hf_failure failure;
};

/* Returns the code's row, whose prefix is NULL if there is no such code. The table is a switch, so
 * that a code without a row does not compile. */
static struct cause_row row_of(enum hf_cause_code code)
{
	switch (code) {
	case HF_CAUSE_OTHER:
		return (struct cause_row){ "", HF_FAILURE_OTHER };
	case HF_CAUSE_SILENT:
		return (struct cause_row){ "no answer", HF_FAILURE_SILENCE };
	case HF_CAUSE_STALLED:
		return (struct cause_row){ "accepts connections, but does not answer",
					   HF_FAILURE_SILENCE };
	case HF_CAUSE_UNREACHABLE: /* its text is that of one of network_errors */
		return (struct cause_row){ "", HF_FAILURE_SILENCE };
	case HF_CAUSE_REFUSED:
		return (struct cause_row){ "Connection refused", HF_FAILURE_REFUSAL };
	case HF_CAUSE_STATUS:
		return (struct cause_row){ "status", HF_FAILURE_BAD_ANSWER };
	case HF_CAUSE_BODY:
		return (struct cause_row){ "the body does not contain the expected text",
					   HF_FAILURE_BAD_ANSWER };
	case HF_CAUSE_REPLY:
		return (struct cause_row){ "the answer does not contain the expected text",
					   HF_FAILURE_BAD_ANSWER };
	case HF_CAUSE_EXIT:
		return (struct cause_row){ "the command ended with", HF_FAILURE_COMMAND };
	case HF_CAUSE_UNABLE:
		return (struct cause_row){ "can't run", HF_FAILURE_NOT_RUN };
	case HF_CAUSE_NODE_AWAY:
		return (struct cause_row){
			"its host answers, but its node, which checks it, is away",
			HF_FAILURE_NOT_RUN
		};
	case HF_CAUSE_NO_PROXY:
		return (struct cause_row){ "its kube-proxy is no longer healthy",
					   HF_FAILURE_NO_PROXY };
	case HF_CAUSE_CLIENTS:
		return (struct cause_row){ "clients get no answer", HF_FAILURE_OTHER };
	case HF_CAUSE_HANGING:
		return (struct cause_row){ "clients' requests hang", HF_FAILURE_OTHER };
	case HF_CAUSE_CLOSED:
		return (struct cause_row){ "clients' connections are closed without an answer",
					   HF_FAILURE_OTHER };
	case HF_CAUSE_EOF:
		return (struct cause_row){ "closes the connection without an answer",
					   HF_FAILURE_OTHER };
	case HF_CAUSE_GRPC_CALL:
		return (struct cause_row){ "the gRPC call failed with", HF_FAILURE_OTHER };
	case HF_CAUSE_NOT_GRPC:
		return (struct cause_row){ "the answer is not valid gRPC", HF_FAILURE_OTHER };
	case HF_CAUSE_NOT_CHECKED:
		return (struct cause_row){ "not checked yet", HF_FAILURE_OTHER };
	}
	return (struct cause_row){ NULL, HF_FAILURE_OTHER };
}

/* These errors mean that the backend was not reached. The list ends with 0. */
static const int network_errors[] = {
	EHOSTUNREACH, ENETUNREACH, EHOSTDOWN, ENETDOWN, ETIMEDOUT, EADDRNOTAVAIL, 0,
};

bool hf_cause_code_is_valid(uint32_t code)
{
	return row_of(code).prefix;
}

struct hf_cause hf_cause_make(enum hf_cause_code code, const char *detail)
{
	struct hf_cause cause = { .code = code };

	snprintf(cause.text, sizeof(cause.text), "%s%s", row_of(code).prefix ?: "", detail);
	return cause;
}

struct hf_cause hf_cause_of_errno(int err)
{
	if (err == ECONNREFUSED)
		return hf_cause_make(HF_CAUSE_REFUSED, "");
	for (const int *known = network_errors; *known; known++)
		if (err == *known)
			return hf_cause_make(HF_CAUSE_UNREACHABLE, strerror(err));
	return hf_cause_make(HF_CAUSE_OTHER, strerror(err));
}

bool hf_cause_mentions_refusal(const struct hf_cause *cause)
{
	return cause->code == HF_CAUSE_REFUSED || strstr(cause->text, strerror(ECONNREFUSED));
}

bool hf_cause_mentions_full_server(const struct hf_cause *cause)
{
	/* The words of Redis, MySQL and PostgreSQL. */
	return strstr(cause->text, "max number of clients") ||
	       strstr(cause->text, "Too many connections") ||
	       strstr(cause->text, "too many clients");
}

enum hf_failure hf_failure_classify(const struct hf_cause *cause)
{
	return row_of(cause->code).failure;
}

/* A refused connection counts only for a TCP check that expects no answer, whose only way to test a
 * role is a port that just this role opens. */
bool hf_failure_indicates_other_role(const struct hf_cause *cause,
				     const struct hf_config_pool *pool)
{
	const enum hf_failure failure = hf_failure_classify(cause);

	if (pool->role == HF_CONFIG_ROLE_ANY)
		return false;
	return failure == HF_FAILURE_BAD_ANSWER || failure == HF_FAILURE_COMMAND ||
	       (failure == HF_FAILURE_REFUSAL && pool->check.type == HF_CONFIG_CHECK_TCP &&
		!pool->check.expect);
}
