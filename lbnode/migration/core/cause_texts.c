// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/migration/core/cause_texts.h"

#include <string.h>

/* How the texts of 0.5.0 begin. They stay as they are when today's are reworded. */
static const struct {
	const char *prefix;
	enum hf_cause_code code;
} causes[] = {
	{ "no answer", HF_CAUSE_SILENT },
	{ "accepts connections, but does not answer", HF_CAUSE_STALLED },
	{ "No route to host", HF_CAUSE_UNREACHABLE },
	{ "Network is unreachable", HF_CAUSE_UNREACHABLE },
	{ "Host is down", HF_CAUSE_UNREACHABLE },
	{ "Network is down", HF_CAUSE_UNREACHABLE },
	{ "Connection timed out", HF_CAUSE_UNREACHABLE },
	{ "Cannot assign requested address", HF_CAUSE_UNREACHABLE },
	{ "Connection refused", HF_CAUSE_REFUSED },
	{ "status", HF_CAUSE_STATUS },
	{ "the body does not contain the expected text", HF_CAUSE_BODY },
	{ "the answer does not contain the expected text", HF_CAUSE_REPLY },
	{ "the command ended with", HF_CAUSE_EXIT },
	{ "can't run", HF_CAUSE_UNABLE },
	{ "its host answers, but its node, which checks it, is away", HF_CAUSE_NODE_AWAY },
	{ "its kube-proxy is no longer healthy", HF_CAUSE_NO_PROXY },
	{ "clients get no answer", HF_CAUSE_CLIENTS },
	{ "clients' requests hang", HF_CAUSE_HANGING },
	{ "clients' connections are closed without an answer", HF_CAUSE_CLOSED },
	{ "closes the connection without an answer", HF_CAUSE_EOF },
	{ "the gRPC call failed with", HF_CAUSE_GRPC_CALL },
	{ "the answer is not valid gRPC", HF_CAUSE_NOT_GRPC },
	{ "not checked yet", HF_CAUSE_NOT_CHECKED },
};

struct hf_cause hf_migration_parse_cause(const char *text)
{
	struct hf_cause cause = hf_cause_make(HF_CAUSE_OTHER, text);

	for (size_t i = 0; i < sizeof(causes) / sizeof(causes[0]); i++) {
		const size_t length = strlen(causes[i].prefix);

		/* An errno's text is the whole cause: libcurl's errors begin with some of them. */
		if (strncmp(text, causes[i].prefix, length) == 0 &&
		    (causes[i].code != HF_CAUSE_UNREACHABLE || !text[length]))
			cause.code = causes[i].code;
	}
	return cause;
}
