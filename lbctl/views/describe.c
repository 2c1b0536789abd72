// SPDX-License-Identifier: BSD-2-Clause
/* lbctl describe: all that is known about one backend, service or node. */
#include <string.h>

#include "lbctl/message.h"
#include "lbctl/views/status.h"
#include "lbctl/views/view.h"
#include "lbctl/memory.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/base/text.h"
#include "lib/base/time.h"

#define CHANGES_DEFAULT 10
#define LABEL		"  %-17s"

/* Each print_*() function prints the value of one field of the description. `other` is a related
 * field that is printed on the same line, as in "3 of 4", or NULL. */
static void print_value(const json_t *value, const json_t *other)
{
	if (json_is_string(value))
		fputs(json_string_value(value), stdout);
	else if (json_is_true(value))
		fputs("yes", stdout);
	else
		printf("%lld", json_integer_value(value));
	if (other)
		printf(" of %lld", json_integer_value(other));
}

static void print_since(const json_t *value, const json_t *other)
{
	printf("%s, %s ago", HF_CLOCK(json_integer_value(value)),
	       HF_DURATION_STR(json_integer_value(other)));
}

static void print_delay(const json_t *value, const json_t *other)
{
	(void)other;
	printf("in %s", HF_DURATION_STR(json_integer_value(value)));
}

/* A list of names, or of nodes or backends with their states. */
static void print_list(const json_t *value, const json_t *other)
{
	json_t *item;
	size_t i;

	(void)other;
	json_array_foreach (value, i, item) {
		fputs(i ? ", " : "", stdout);
		if (json_is_string(item))
			print_value(item, NULL);
		else
			printf("%s%s %s", hf_json_text(item, "node"), hf_json_text(item, "name"),
			       hf_json_text(item, "state"));
		if (hf_json_text(item, "cause")[0])
			printf(" (%s)", hf_json_text(item, "cause"));
	}
}

static const struct {
	const char *label, *key, *other;
	void (*print)(const json_t *value, const json_t *other);
} lines[] = {
	{ "reason", "reason", "", print_value },
	{ "since", "since", "state_s", print_since },
	{ "its kernel says", "finding", "", print_value },
	{ "remedy", "remedy", "", print_value },
	{ "next try", "next_try_s", "", print_delay },
	{ "on trial", "on_trial", "", print_value },
	{ "override ends", "override_ends_s", "", print_delay },
	{ "pool", "pool", "", print_value },
	{ "address", "address", "", print_value },
	{ "backup", "backup", "", print_value },
	{ "weight", "weight", "configured_weight", print_value },
	{ "reported weight", "reported_weight", "", print_value },
	{ "balance", "balance", "", print_value },
	{ "checks", "checks", "", print_list },
	{ "lbhost reports", "reports", "", print_value },
	{ "usable", "usable", "total", print_value },
	{ "backends", "backends", "", print_list },
	{ "announced by", "announced_by", "", print_list },
	{ "version", "version", "", print_value },
	{ "kernel", "kernel", "", print_value },
	{ "BGP sessions", "sessions_established", "sessions", print_value },
	{ "VIPs announced", "vips_announced", "vips", print_value },
	{ "flows", "flows", "", print_value },
	{ "clients", "sticky_clients", "", print_value },
};

/* Prints the subject's problems, except the one that was already printed as the reason for its
 * state. */
static void print_other_problems(const json_t *d)
{
	const char *reason = hf_json_text(d, "reason"), *heading = "also reported:\n";
	json_t *p;
	size_t i;

	json_array_foreach (json_object_get(d, "problems"), i, p) {
		if (!i && reason[0] && strstr(hf_json_text(p, "text"), reason))
			continue;
		printf("%s  %s\n    %s%s\n", heading, hf_json_text(p, "text"),
		       hf_text_is_sentence(hf_json_text(p, "remedy")) ? "" : "try: ",
		       hf_json_text(p, "remedy"));
		heading = "";
	}
}

static void print_changes(const json_t *d)
{
	json_t *change;
	size_t i;

	json_array_foreach (json_object_get(d, "changes"), i, change) {
		const json_t *nodes = json_object_get(change, "nodes");

		printf("%s  %s%s%s ", i ? "" : "last changes:\n", hf_colour(HF_COLOUR_FAINT),
		       HF_CLOCK(json_integer_value(json_object_get(change, "at_ms"))),
		       hf_colour(HF_COLOUR_PLAIN));
		if (json_array_size(nodes) > 3)
			printf("%zu nodes", json_array_size(nodes));
		else
			print_list(nodes, NULL);
		printf(": %s\n", hf_json_text(change, "text"));
	}
}

static void print_description(const json_t *d)
{
	printf("%s %s%s%s: %s\n", hf_json_text(d, "kind"), hf_colour(HF_COLOUR_BOLD),
	       hf_json_text(d, "name"), hf_colour(HF_COLOUR_PLAIN), hf_json_text(d, "state"));
	for (size_t i = 0; i < sizeof(lines) / sizeof(lines[0]); i++) {
		const json_t *value = json_object_get(d, lines[i].key);

		if (!value)
			continue;
		printf(LABEL, lines[i].label);
		lines[i].print(value, json_object_get(d, lines[i].other));
		putchar('\n');
	}
	print_other_problems(d);
	print_changes(d);
}

static void show_subjects(const struct hf_context *c, const struct hf_status *status,
			  const struct hf_subject *subjects, uint32_t count)
{
	struct hf_events logs = hf_logs_of_cluster(c->instance, status->cluster);
	json_auto_t *list = json_array();

	for (uint32_t i = 0; i < count; i++) {
		json_t *d = hf_describe(&subjects[i], status, &logs,
					c->count ? c->count : CHANGES_DEFAULT, hf_wall_clock());

		json_array_append_new(list, d);
		if (c->json)
			continue;
		fputs(i ? "\n" : "", stdout);
		print_description(d);
	}
	if (c->json)
		hf_print_json(c, json_incref(list));
	hf_events_free(&logs);
}

int hf_command_describe(const struct hf_context *c)
{
	const enum hf_subject_kind kind = hf_subject_kind_parse(c->args[0]);
	HF_SCOPED struct hf_subject *subjects = NULL;
	struct hf_status status;
	int exit_status = HF_EXIT_OK;
	uint32_t count;

	if (kind == HF_SUBJECT_KINDS) {
		hf_error("can't describe a \"%s\"; use backend, service or node", c->args[0]);
		return HF_EXIT_USAGE;
	}
	hf_status_collect_about(&status, c, kind, c->args[1], true);
	subjects = hf_subjects_find(status.cluster, kind, c->args[1], &count);
	if (count) {
		hf_view_check_members(status.cluster);
		show_subjects(c, &status, subjects, count);
		/* Scripts take this failure to mean that a backend has left its pool. */
		if (subjects[0].is_removed)
			exit_status = HF_EXIT_FAILED;
	} else if (c->node && !status.cluster->count) {
		hf_error("there is no node %s; `lbctl nodes` lists them", c->node);
		exit_status = HF_EXIT_FAILED;
	} else if (hf_subjects_known_by(status.cluster, kind)) {
		hf_error("there is no %s %s; `lbctl %ss` lists them", c->args[0], c->args[1],
			 c->args[0]);
		exit_status = HF_EXIT_FAILED;
	} else {
		hf_error("no daemon that knows the %ss has answered; `lbctl status` says why",
			 c->args[0]);
		exit_status = HF_EXIT_UNKNOWN;
	}
	hf_status_free(&status);
	return exit_status;
}
