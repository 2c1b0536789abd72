// SPDX-License-Identifier: BSD-2-Clause
/* The table of the causes of failed health checks: their texts, and their kinds of failure. */
#include "lbnode/health/core/failure.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

static const struct {
	const char *prefix; /* how the cause's text begins */
	enum hf_failure failure;
} rows[] = {
	[HF_CAUSE_OTHER] = { "", HF_FAILURE_OTHER },
	[HF_CAUSE_SILENT] = { "no answer", HF_FAILURE_SILENCE },
	[HF_CAUSE_STALLED] = { "accepts connections, but does not answer", HF_FAILURE_SILENCE },
	/* Its text is that of an errno. */
	[HF_CAUSE_UNREACHABLE] = { "", HF_FAILURE_SILENCE },
	[HF_CAUSE_REFUSED] = { "Connection refused", HF_FAILURE_REFUSAL },
	[HF_CAUSE_STATUS] = { "status", HF_FAILURE_BAD_ANSWER },
	[HF_CAUSE_BODY] = { "the body does not contain the expected text", HF_FAILURE_BAD_ANSWER },
	[HF_CAUSE_REPLY] = { "the answer does not contain the expected text",
			     HF_FAILURE_BAD_ANSWER },
	[HF_CAUSE_EXIT] = { "the command ended with", HF_FAILURE_COMMAND },
	[HF_CAUSE_UNABLE] = { "can't run", HF_FAILURE_NOT_RUN },
	[HF_CAUSE_NODE_AWAY] = { "its host answers, but its node, which checks it, is away",
				 HF_FAILURE_NOT_RUN },
	[HF_CAUSE_NO_PROXY] = { "its kube-proxy is no longer healthy", HF_FAILURE_NO_PROXY },
	[HF_CAUSE_CLIENTS] = { "clients get no answer", HF_FAILURE_OTHER },
	[HF_CAUSE_HANGING] = { "clients' requests hang", HF_FAILURE_OTHER },
	[HF_CAUSE_CLOSED] = { "clients' connections are closed without an answer",
			      HF_FAILURE_OTHER },
	[HF_CAUSE_EOF] = { "closes the connection without an answer", HF_FAILURE_OTHER },
	[HF_CAUSE_GRPC_CALL] = { "the gRPC call failed with", HF_FAILURE_OTHER },
	[HF_CAUSE_NOT_GRPC] = { "the answer is not valid gRPC", HF_FAILURE_OTHER },
	[HF_CAUSE_NOT_CHECKED] = { "not checked yet", HF_FAILURE_OTHER },
	[HF_CAUSE_PORTS_CLOSED] = { "no port is open", HF_FAILURE_REFUSAL },
	[HF_CAUSE_HOST_SILENT] = { "its host does not answer", HF_FAILURE_SILENCE },
};

_Static_assert(sizeof(rows) / sizeof(rows[0]) == HF_CAUSE_CODES, "each code needs a row");

struct hf_cause hf_cause_make(enum hf_cause_code code, const char *detail)
{
	struct hf_cause cause = { .code = code };

	snprintf(cause.text, sizeof(cause.text), "%s%s", rows[code].prefix, detail);
	return cause;
}

struct hf_cause hf_cause_of_errno(int err)
{
	if (err == ECONNREFUSED)
		return hf_cause_make(HF_CAUSE_REFUSED, "");
	if (err == EHOSTUNREACH || err == ENETUNREACH || err == EHOSTDOWN || err == ENETDOWN ||
	    err == ETIMEDOUT || err == EADDRNOTAVAIL)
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
	return rows[cause->code].failure;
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
