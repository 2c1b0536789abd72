// SPDX-License-Identifier: BSD-2-Clause
/* Maps the text that describes a failed health check to the kind of failure. */
#include "lbnode/health/core/failure.h"

#include <errno.h>
#include <string.h>

static const struct {
	const char *prefix;
	enum hf_failure failure;
} causes[] = {
	{ HF_CAUSE_SILENT, HF_FAILURE_SILENCE },    { HF_CAUSE_STALLED, HF_FAILURE_SILENCE },
	{ HF_CAUSE_REFUSED, HF_FAILURE_REFUSAL },   { HF_CAUSE_STATUS, HF_FAILURE_BAD_ANSWER },
	{ HF_CAUSE_BODY, HF_FAILURE_BAD_ANSWER },   { HF_CAUSE_REPLY, HF_FAILURE_BAD_ANSWER },
	{ HF_CAUSE_EXIT, HF_FAILURE_COMMAND },	    { HF_CAUSE_UNABLE, HF_FAILURE_NOT_RUN },
	{ HF_CAUSE_NODE_AWAY, HF_FAILURE_NOT_RUN }, { HF_CAUSE_NO_PROXY, HF_FAILURE_NO_PROXY },
};

/* A cause that is the strerror() text of one of these means that the backend was not reached. */
static const int network_errors[] = {
	EHOSTUNREACH, ENETUNREACH, EHOSTDOWN, ENETDOWN, ETIMEDOUT, EADDRNOTAVAIL,
};

enum hf_failure hf_failure_classify(const char *cause)
{
	for (size_t i = 0; i < sizeof(causes) / sizeof(causes[0]); i++)
		if (strncmp(cause, causes[i].prefix, strlen(causes[i].prefix)) == 0)
			return causes[i].failure;
	for (size_t i = 0; i < sizeof(network_errors) / sizeof(network_errors[0]); i++)
		if (strcmp(cause, strerror(network_errors[i])) == 0)
			return HF_FAILURE_SILENCE;
	return HF_FAILURE_OTHER;
}

/* Whether a healthy backend would fail with this cause if it merely lacked the pool's `role`
 * (primary or replica). A refused connection counts only for a plain TCP check, whose only way to
 * test a role is a port that just this role opens. */
bool hf_failure_indicates_other_role(const char *cause, const struct hf_config_pool *pool)
{
	enum hf_failure failure;

	if (pool->role == HF_CONFIG_ROLE_ANY)
		return false;
	failure = hf_failure_classify(cause);
	return failure == HF_FAILURE_BAD_ANSWER || failure == HF_FAILURE_COMMAND ||
	       (failure == HF_FAILURE_REFUSAL && pool->check.type == HF_CONFIG_CHECK_TCP);
}
