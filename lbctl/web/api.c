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

#define FRESH_MS       1000 /* many clients cost the cluster no more than one */
#define WORDS_MAX      3
#define COMMANDS_MAX   24 /* in the API */
#define STATUS_FINE    200
#define STATUS_WRONG   400
#define STATUS_NOTHING 503

/* For the status page only. lbctl has no such commands. */
static const struct hf_command own[] = {
	{ .name = "totals",
	  .api_parameters = "",
	  .summary = "Services, backends and BGP sessions, with sums over all nodes",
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
#define OWN (sizeof(own) / sizeof(own[0]))

/* The last answer of each command. Further requests for a command wait while it runs, but not those
 * for other commands, so a slow `explain` does not delay `status`. */
static struct view {
	pthread_mutex_t busy;
	char *question; /* its parameters; NULL: not asked yet */
	struct hf_api_answer answer;
	struct hf_ms at;
} views[COMMANDS_MAX] = { [0 ... COMMANDS_MAX - 1] = { .busy = PTHREAD_MUTEX_INITIALIZER } };

const struct hf_command *hf_api_command(size_t number)
{
	const struct hf_command *command;

	for (size_t i = 0; (command = hf_command_at(i)); i++)
		if (command->api_parameters && !number--)
			return command;
	return number < OWN ? &own[number] : NULL;
}

const struct hf_command *hf_api_find(const char *name)
{
	const struct hf_command *command;
	size_t i = 0;

	while ((command = hf_api_command(i++)) && strcmp(command->name, name) != 0)
		;
	return command;
}

bool hf_api_takes(const struct hf_option *option)
{
	return strcmp(option->name, "json") != 0 && strcmp(option->name, "follow") != 0 &&
	       strcmp(option->name, "here") != 0;
}

/* Returns the index of the word with this name in the API, or -1. */
static int find_word(const struct hf_command *command, const char *name)
{
	const char *at = command->api_parameters;
	size_t length = strlen(name);

	for (int i = 0; *at; i++) {
		size_t word = strcspn(at, " ");

		if (word == length && strncmp(at, name, length) == 0)
			return i;
		at += word + (at[word] == ' ');
	}
	return -1;
}

static bool is_yes(const char *value)
{
	return !value[0] || strcmp(value, "1") == 0 || strcmp(value, "true") == 0;
}

static bool take_parameter(struct hf_context *c, const struct hf_command *command,
			   const struct hf_parameter *p, char why[HF_SETTING_ERROR_SIZE])
{
	const struct hf_option *option = hf_command_option(command, p->name);
	const struct hf_setting *s = hf_setting_find(p->name);
	int word = find_word(command, p->name);

	if (word >= 0) {
		c->args[word] = (char *)p->value;
		return true;
	}
	if (!option || !hf_api_takes(option))
		snprintf(why, HF_SETTING_ERROR_SIZE, "%s has no parameter \"%.60s\"", command->name,
			 p->name);
	else if (s->kind == HF_SETTING_FLAG && !is_yes(p->value))
		snprintf(why, HF_SETTING_ERROR_SIZE, "%s must be 1, or left out", s->name);
	else
		return hf_setting_parse(c, s, p->value, why);
	return false;
}

static bool take_parameters(struct hf_context *c, const struct hf_command *command,
			    const struct hf_parameter *parameters, size_t count,
			    char why[HF_SETTING_ERROR_SIZE])
{
	for (size_t i = 0; i < count; i++)
		if (!take_parameter(c, command, &parameters[i], why))
			return false;
	while (c->arg_count < WORDS_MAX && c->args[c->arg_count])
		c->arg_count++;
	if (c->arg_count >= command->least)
		return true;
	snprintf(why, HF_SETTING_ERROR_SIZE, "%s needs more parameters: %s", command->name,
		 command->api_parameters);
	return false;
}

void hf_api_fail(struct hf_api_answer *answer, unsigned int status, const char *error)
{
	json_auto_t *object = json_pack("{s:o}", "error", hf_json_sanitized(error));

	answer->status = status;
	answer->text = json_dumps(object, 0);
	answer->size = answer->text ? strlen(answer->text) : 0;
}

/* Runs the command, and stores its output in the answer. */
static void run_command(struct hf_context *c, const struct hf_command *command,
			struct hf_api_answer *answer)
{
	char *error = hf_log_thread_error();
	int code;

	error[0] = '\0';
	answer->text = NULL;
	c->out = open_memstream(&answer->text, &answer->size);
	if (!c->out) {
		hf_api_fail(answer, STATUS_NOTHING, "out of memory");
		return;
	}
	code = command->run(c);
	fclose(c->out);
	answer->status = STATUS_FINE;
	if ((answer->size || code == HF_EXIT_OK) && !error[0])
		return;
	free(answer->text);
	hf_api_fail(answer, code == HF_EXIT_USAGE || c->node ? STATUS_WRONG : STATUS_NOTHING,
		    error[0] ? error : "no daemon that knows has answered");
}

static char *write_question(const struct hf_parameter *parameters, size_t count)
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

static struct view *find_view(const struct hf_command *command)
{
	size_t number = 0;

	while (hf_api_command(number) != command)
		number++;
	assert(number < COMMANDS_MAX);
	return &views[number];
}

void hf_api_ask(const char *instance, const struct hf_command *command,
		const struct hf_parameter *parameters, size_t count, struct hf_api_answer *answer)
{
	char *words[WORDS_MAX + 1] = { NULL }, *question, why[HF_SETTING_ERROR_SIZE] = "";
	struct hf_context c = { .instance = instance, .reason = "", .json = true, .args = words };
	struct view *v = find_view(command);

	if (!take_parameters(&c, command, parameters, count, why)) {
		hf_api_fail(answer, STATUS_WRONG, why);
		return;
	}
	question = write_question(parameters, count);
	pthread_mutex_lock(&v->busy);
	if (v->question && question && strcmp(v->question, question) == 0 &&
	    hf_now().ms - v->at.ms < FRESH_MS) {
		free(question);
	} else {
		free(v->question);
		free(v->answer.text);
		v->question = question;
		run_command(&c, command, &v->answer);
		v->at = hf_now();
	}
	*answer = v->answer;
	answer->text = memcpy(hf_allocate(answer->size + 1, 1), answer->text, answer->size);
	pthread_mutex_unlock(&v->busy);
}
