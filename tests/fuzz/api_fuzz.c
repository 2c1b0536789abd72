// SPDX-License-Identifier: BSD-2-Clause
/* Any parameters for any view of `lbctl serve`: JSON, or an error that is JSON; and no parameter
 * sets an option that changes something. Nobody is asked: the cluster has no nodes. */
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include "lbctl/web/api.h"
#include "lbctl/views/explain.h"
#include "lbctl/client/gather.h"
#include "lbctl/views/view.h"
#include "lbctl/views/trace.h"
#include "lib/base/log.h"

#define PARAMETERS_MOST 16

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

static void must(bool condition)
{
	if (!condition)
		abort();
}

struct hf_cluster *hf_gather(const char *instance, unsigned int parts, const char *only)
{
	struct hf_cluster *cluster = calloc(1, sizeof(*cluster));

	(void)instance;
	(void)parts;
	(void)only;
	must(cluster);
	return cluster;
}

void hf_query_run(const char *instance, struct hf_daemon_query *queries, uint32_t count,
		  uint32_t timeout_ms)
{
	(void)instance;
	(void)queries;
	(void)timeout_ms;
	must(!count);
}

void hf_query_free_answers(struct hf_daemon_query *queries, uint32_t count)
{
	(void)queries;
	must(!count);
}

void hf_query_set_lbnode_request(struct hf_daemon_query *query, const char *name,
				 const ProtobufCMessage *body)
{
	(void)query;
	(void)name;
	(void)body;
	abort();
}

void *hf_answer_body(const struct hf_daemon_query *query, const char *name)
{
	(void)query;
	(void)name;
	abort();
}

void hf_query_set_node(const struct hf_node *node, struct hf_daemon_query *query)
{
	(void)node;
	(void)query;
	abort();
}

/* In the place of all commands but `explain`. */
static int show(const struct hf_context *c)
{
	must(c->json && c->out && c->args && !c->streaming && !c->force && !c->confirm_s);
	must(!c->by && !c->reason[0] && !c->file && !c->config && !c->canary && !c->listen);
	must((!c->node || c->node[0]) && c->count <= 1000000000);
	for (int i = 0; i < c->arg_count; i++)
		must(c->args[i]);
	fputs("{}\n", c->out);
	return HF_EXIT_OK;
}

#define SHOW(command)                                 \
	int command(const struct hf_context *context) \
	{                                             \
		return show(context);                 \
	}

SHOW(hf_command_status)
SHOW(hf_command_nodes)
SHOW(hf_command_services)
SHOW(hf_command_backends)
SHOW(hf_command_describe)
SHOW(hf_command_probe)
SHOW(hf_command_wait)
SHOW(hf_command_flows)
SHOW(hf_command_clients)
SHOW(hf_command_sync)
SHOW(hf_command_bgp)
SHOW(hf_command_events)
SHOW(hf_command_counters)
SHOW(hf_command_overrides)
SHOW(hf_command_diff)
SHOW(hf_totals_print)
SHOW(hf_rate_history_print)
SHOW(hf_drops_print)

/* These are no views. */
#define NEVER(command)                                \
	int command(const struct hf_context *context) \
	{                                             \
		(void)context;                        \
		abort();                              \
	}

NEVER(hf_command_top)
NEVER(hf_command_export_status)
NEVER(hf_command_cookie)
NEVER(hf_command_quic)
NEVER(hf_command_trace)
NEVER(hf_command_learn)
NEVER(hf_command_drain)
NEVER(hf_command_undrain)
NEVER(hf_command_leave)
NEVER(hf_command_disable)
NEVER(hf_command_enable)
NEVER(hf_command_weight)
NEVER(hf_command_forget)
NEVER(hf_command_reload)
NEVER(hf_command_apply)
NEVER(hf_command_init)
NEVER(hf_command_invite)
NEVER(hf_command_join)
NEVER(hf_command_reset)
NEVER(hf_command_vips)
NEVER(hf_command_confirm)
NEVER(hf_command_rollback)
NEVER(hf_command_check)
NEVER(hf_command_import)
NEVER(hf_command_catch_up)
NEVER(hf_command_activate)
NEVER(hf_command_replace)
NEVER(hf_command_doctor)
NEVER(hf_command_serve)
NEVER(hf_command_support_bundle)
NEVER(hf_command_help)
NEVER(hf_command_version)

/* Takes name=value&name=value apart, as the HTTP server does. */
static size_t read_parameters(char *text, struct hf_parameter list[PARAMETERS_MOST])
{
	size_t count = 0;
	char *part;

	while (count < PARAMETERS_MOST && (part = strsep(&text, "&"))) {
		char *value = part;

		list[count].name = strsep(&value, "=");
		list[count++].value = value ? value : "";
	}
	return count;
}

static void check_answer(const struct hf_api_response *answer)
{
	json_t *json = json_loadb(answer->text, answer->size, 0, NULL);

	must(json_is_object(json));
	must(answer->status == 200 || answer->status == 400 || answer->status == 503);
	must((answer->status == 200) == !json_object_get(json, "error"));
	json_decref(json);
}

/* The input is a view, with its parameters after a question mark. */
int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	char *text = strndup((const char *)bytes, length), *parameters = text;
	const struct hf_command *command = hf_api_find(strsep(&parameters, "?"));
	struct hf_parameter list[PARAMETERS_MOST];
	struct hf_api_response answer;
	size_t count = 0;

	hf_log_open("fuzz", HF_LOG_ERROR);
	if (parameters)
		count = read_parameters(parameters, list);
	if (command) {
		hf_api_run("fuzz", command, list, count, &answer);
		check_answer(&answer);
		free(answer.text);
	}
	free(text);
	return 0;
}
