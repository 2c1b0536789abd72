// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/web/api.h"

#include <assert.h>
#include <jansson.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lbctl/memory.h"
#include "lbctl/message.h"
#include "lbctl/views/view.h"
#include "lbctl/views/trace.h"
#include "lib/base/log.h"
#include "lib/base/time.h"

/* Responses are cached, so that many clients cause no more load than one. */
#define CACHE_TTL_MS	   1000
#define ARGS_MAX	   3
#define COMMANDS_MAX	   24 /* most commands that the API can have */
#define STATUS_OK	   200
#define STATUS_BAD_REQUEST 400
#define STATUS_UNAVAILABLE 503

/* For the status page only. lbctl has no such commands. */
static const struct hf_command page_commands[] = {
	{ .name = "totals",
	  .api_parameters = "",
	  .summary = "The status, with services, backends, BGP sessions and decisions in force",
	  .run = hf_totals_print },
	{ .name = "past",
	  .api_parameters = "",
	  .summary = "Packets a second of each node in the last ten minutes",
	  .run = hf_rate_history_print },
	{ .name = "drops",
	  .api_parameters = "",
	  .summary = "Dropped packets and why, as they arrive",
	  .run = hf_drops_print },
};
#define PAGE_COMMAND_COUNT (sizeof(page_commands) / sizeof(page_commands[0]))

/* The last response of each command. Further requests for a command wait while it runs, but not
 * those for other commands, so a slow `explain` does not delay `status`. */
static struct cache_entry {
	pthread_mutex_t lock;
	char *key; /* the parameters of the cached response; NULL: not run yet */
	struct hf_api_response response;
	struct hf_ms stored_at;
} cache[COMMANDS_MAX] = { [0 ... COMMANDS_MAX - 1] = { .lock = PTHREAD_MUTEX_INITIALIZER } };

const struct hf_command *hf_api_command(size_t number)
{
	const struct hf_command *command;

	for (size_t i = 0; (command = hf_command_at(i)); i++)
		if (command->api_parameters && !number--)
			return command;
	return number < PAGE_COMMAND_COUNT ? &page_commands[number] : NULL;
}

const struct hf_command *hf_api_find(const char *name)
{
	const struct hf_command *command;
	size_t i = 0;

	while ((command = hf_api_command(i++)) && strcmp(command->name, name) != 0)
		;
	return command;
}

bool hf_api_accepts_option(const struct hf_option *option)
{
	return strcmp(option->name, "json") != 0 && strcmp(option->name, "follow") != 0 &&
	       strcmp(option->name, "here") != 0;
}

/* Returns the index of the positional argument with this name in the API, or -1. */
static int find_argument(const struct hf_command *command, const char *name)
{
	const char *at = command->api_parameters;
	size_t length = strlen(name);

	for (int i = 0; *at; i++) {
		size_t name_length = strcspn(at, " ");

		if (name_length == length && strncmp(at, name, length) == 0)
			return i;
		at += name_length + (at[name_length] == ' ');
	}
	return -1;
}

static bool is_yes(const char *value)
{
	return !value[0] || strcmp(value, "1") == 0 || strcmp(value, "true") == 0;
}

static bool apply_parameter(struct hf_context *c, const struct hf_command *command,
			    const struct hf_parameter *p, char error[HF_SETTING_ERROR_SIZE])
{
	const struct hf_option *option = hf_command_option(command, p->name);
	const struct hf_setting *s = hf_setting_find(p->name);
	int arg_index = find_argument(command, p->name);

	if (arg_index >= 0) {
		c->args[arg_index] = (char *)p->value;
		return true;
	}
	if (!option || !hf_api_accepts_option(option))
		snprintf(error, HF_SETTING_ERROR_SIZE, "%s has no parameter \"%.60s\"",
			 command->name, p->name);
	else if (s->kind == HF_SETTING_FLAG && !is_yes(p->value))
		snprintf(error, HF_SETTING_ERROR_SIZE, "%s must be 1, or left out", s->name);
	else
		return hf_setting_parse(c, s, p->value, error);
	return false;
}

static bool apply_parameters(struct hf_context *c, const struct hf_command *command,
			     const struct hf_parameter *parameters, size_t count,
			     char error[HF_SETTING_ERROR_SIZE])
{
	for (size_t i = 0; i < count; i++)
		if (!apply_parameter(c, command, &parameters[i], error))
			return false;
	while (c->arg_count < ARGS_MAX && c->args[c->arg_count])
		c->arg_count++;
	if (c->arg_count >= command->min_args)
		return true;
	snprintf(error, HF_SETTING_ERROR_SIZE, "%s needs more parameters: %s", command->name,
		 command->api_parameters);
	return false;
}

void hf_api_fail(struct hf_api_response *response, unsigned int status, const char *error)
{
	json_auto_t *object = json_pack("{s:o}", "error", hf_json_sanitized(error));

	response->status = status;
	response->text = json_dumps(object, 0);
	response->size = response->text ? strlen(response->text) : 0;
}

/* Runs the command, and stores its output in the response. */
static void run_command(struct hf_context *c, const struct hf_command *command,
			struct hf_api_response *response)
{
	char *error = hf_log_thread_error();
	int exit_status;

	error[0] = '\0';
	response->text = NULL;
	c->out = open_memstream(&response->text, &response->size);
	if (!c->out) {
		hf_api_fail(response, STATUS_UNAVAILABLE, "out of memory");
		return;
	}
	exit_status = command->run(c);
	fclose(c->out);
	response->status = STATUS_OK;
	if ((response->size || exit_status == HF_EXIT_OK) && !error[0])
		return;
	free(response->text);
	hf_api_fail(response,
		    exit_status == HF_EXIT_USAGE || c->node ? STATUS_BAD_REQUEST
							    : STATUS_UNAVAILABLE,
		    error[0] ? error : "no daemon that knows has answered");
}

static char *make_cache_key(const struct hf_parameter *parameters, size_t count)
{
	char *text = NULL;
	size_t size;
	FILE *out = open_memstream(&text, &size);

	for (size_t i = 0; out && i < count; i++)
		fprintf(out, "%s=%s\n", parameters[i].name, parameters[i].value);
	if (out)
		fclose(out);
	return text;
}

static struct cache_entry *find_cache_entry(const struct hf_command *command)
{
	size_t number = 0;

	while (hf_api_command(number) != command)
		number++;
	assert(number < COMMANDS_MAX);
	return &cache[number];
}

void hf_api_run(const char *instance, const struct hf_command *command,
		const struct hf_parameter *parameters, size_t count,
		struct hf_api_response *response)
{
	char *args[ARGS_MAX + 1] = { NULL }, *key, error[HF_SETTING_ERROR_SIZE] = "";
	struct hf_context c = { .instance = instance, .reason = "", .json = true, .args = args };
	struct cache_entry *entry = find_cache_entry(command);

	if (!apply_parameters(&c, command, parameters, count, error)) {
		hf_api_fail(response, STATUS_BAD_REQUEST, error);
		return;
	}
	key = make_cache_key(parameters, count);
	pthread_mutex_lock(&entry->lock);
	if (entry->key && key && strcmp(entry->key, key) == 0 &&
	    hf_now().ms - entry->stored_at.ms < CACHE_TTL_MS) {
		free(key);
	} else {
		free(entry->key);
		free(entry->response.text);
		entry->key = key;
		run_command(&c, command, &entry->response);
		entry->stored_at = hf_now();
	}
	*response = entry->response;
	response->text = memcpy(hf_allocate(response->size + 1, 1), response->text, response->size);
	pthread_mutex_unlock(&entry->lock);
}
