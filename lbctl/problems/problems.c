// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/problems/problems.h"

#include <ctype.h>
#include <search.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lbctl/memory.h"
#include "lib/system/pod.h"

#define POOL_NAMES_MAX 8 /* in a problem's text */

struct indexed_text {
	const char *text; /* must be first, for hf_compare_keys() */
	uint32_t position;
};

/* Returns the problem with this text. If there is none, returns NULL, and the caller must append
 * it. */
static struct hf_problem *find_or_index(struct hf_problems *problems, const char *text)
{
	struct indexed_text *key = hf_allocate(1, sizeof(*key)), **found;

	*key = (struct indexed_text){ text, problems->count };
	found = tsearch(key, &problems->by_text, hf_compare_keys);
	if (!found || *found == key)
		return NULL;
	free(key);
	return &problems->list[(*found)->position];
}

struct hf_problem *hf_problem_add(struct hf_problems *problems, Holdfast__Problem code,
				  enum hf_severity severity, const struct hf_node *node,
				  const char *remedy, const char *format, ...)
{
	struct hf_problem *p;
	va_list arguments;
	char *text;

	va_start(arguments, format);
	text = hf_vformat_text(format, arguments);
	va_end(arguments);
	p = find_or_index(problems, text);
	if (p) {
		free(text);
	} else {
		problems->list = hf_resize_array(problems->list, problems->count + 1,
						 sizeof(*problems->list));
		p = &problems->list[problems->count++];
		*p = (struct hf_problem){ .code = code, .severity = severity, .text = text };
		hf_append_text(&p->remedy, "%s", HF_POD_REMEDY(remedy));
	}
	if (!node || (p->node_count && p->nodes[p->node_count - 1] == node))
		return p; /* no node to add, or it is already listed */
	p->nodes = hf_resize_array(p->nodes, p->node_count + 1, sizeof(struct hf_node *));
	p->nodes[p->node_count++] = node;
	return p;
}

void hf_problem_add_pool(struct hf_problem *p, const char *pool)
{
	const size_t length = strlen(pool);

	/* Skip a pool that is already listed: each node that has the problem adds it again. */
	for (const char *at = p->pools; at && (at = strstr(at, pool)); at++)
		if ((at == p->pools || at[-1] == ' ') && (!at[length] || at[length] == ','))
			return;
	hf_append_text(&p->pools, "%s%s", p->pools ? ", " : "", pool);
	p->pool_count++;
}

static void prepend_pools(struct hf_problem *p)
{
	const uint32_t more = p->pool_count > POOL_NAMES_MAX ? p->pool_count - POOL_NAMES_MAX : 0;
	const char *end = p->pools;
	char *text = NULL;

	if (!p->pools)
		return;
	for (uint32_t i = more; i < p->pool_count; i++)
		end = strchrnul(end + 1, ',');
	hf_append_text(&text, "pool%s %.*s%s: %s", p->pool_count > 1 ? "s" : "",
		       (int)(end - p->pools), p->pools, more ? HF_FORMAT(" and %u more", more) : "",
		       p->text);
	free(p->text);
	p->text = text;
}

void hf_problem_add_service(struct hf_problem *p, const Holdfast__ServiceState *service)
{
	p->services = hf_resize_array(p->services, p->service_count + 1, sizeof(void *));
	p->services[p->service_count++] = service;
}

void hf_problem_set_backend(struct hf_problem *p, const Holdfast__BackendState *b)
{
	p->pool = b->pool;
	p->backend = b->name;
}

/* If a standalone number is at `at`, returns the position after it and after any unit of time, so
 * that counts and durations are not compared. Otherwise, and for a port number, returns `at`. */
static const char *skip_amount(const char *text, const char *at)
{
	static const char *const units[] = { " s", " min", " h", " d" };
	const char *end = at + strspn(at, "0123456789");

	if (end == at || (at > text && at[-1] != ' ') || (*end && !strchr(" ,;", *end)) ||
	    (at - text >= 5 && strncmp(at - 5, "port ", 5) == 0))
		return at;
	for (size_t i = 0; i < sizeof(units) / sizeof(units[0]); i++)
		if (strncmp(end, units[i], strlen(units[i])) == 0 &&
		    !isalpha((unsigned char)end[strlen(units[i])]))
			return end + strlen(units[i]);
	return end;
}

bool hf_problem_is_same(const struct hf_problem *a, const struct hf_problem *b)
{
	const char *x = a->text, *y = b->text;

	if (a->code != b->code || a->severity != b->severity)
		return false;
	do {
		x = skip_amount(a->text, x);
		y = skip_amount(b->text, y);
		if (*x != *y++)
			return false;
	} while (*x++);
	return true;
}

static bool costs_packets(const struct hf_problem *p)
{
	switch (p->code) {
	case HOLDFAST__PROBLEM__VIP_SKIPS_NODE:
	case HOLDFAST__PROBLEM__BACKEND_NO_ROUTE:
	case HOLDFAST__PROBLEM__INTERFACE_WITHOUT_PROGRAM:
	case HOLDFAST__PROBLEM__INTERFACE_SEND_ERRORS:
	case HOLDFAST__PROBLEM__INTERFACE_OVERRUN:
	case HOLDFAST__PROBLEM__PACKETS_DROPPED:
	case HOLDFAST__PROBLEM__SESSION_ON_FOREIGN_INTERFACE:
		return p->severity <= HF_FAULT;
	default:
		return p->severity == HF_OUTAGE;
	}
}

bool hf_problems_show_packet_loss(const struct hf_problems *problems, const struct hf_node *node)
{
	HF_EACH_IN (p, problems->list, problems->count)
		for (uint32_t i = 0; i < p->node_count; i++)
			if (p->nodes[i] == node && costs_packets(p))
				return true;
	return false;
}

void hf_problems_free(struct hf_problems *problems)
{
	for (uint32_t i = 0; i < problems->count; i++) {
		free(problems->list[i].text);
		free(problems->list[i].remedy);
		free(problems->list[i].nodes);
		free(problems->list[i].pools);
		free(problems->list[i].services);
	}
	tdestroy(problems->by_text, free);
	free(problems->list);
	*problems = (struct hf_problems){ .count = 0 };
}

const char *hf_severity_name(enum hf_severity severity)
{
	static const char *const names[] = { "outage", "fault", "maintenance", "doubt" };

	return names[severity];
}

const char *hf_problem_format_nodes(const struct hf_problem *problem, char *out, size_t size)
{
	size_t used = 0;

	out[0] = '\0';
	for (uint32_t i = 0; i < problem->node_count && used < size; i++) {
		const char *name = problem->nodes[i]->name;

		/* Only this node's name can be unknown, if none of its daemons answers. */
		used += snprintf(out + used, size - used, "%s%s", i ? ", " : "",
				 strcmp(name, "?") == 0 ? "this node" : name);
	}
	return out;
}

const char *hf_problem_name_vips(const char *first, uint32_t count, char out[HF_VIPS_TEXT])
{
	if (count > 1)
		snprintf(out, HF_VIPS_TEXT, "%.49s and %u other%s", first, count - 1,
			 count > 2 ? "s" : "");
	else
		snprintf(out, HF_VIPS_TEXT, "%.49s", first);
	return out;
}

const char *hf_remedy_for_query_failure(const char *program, enum hf_query_failure failure,
					char out[64])
{
	if (failure == HF_QUERY_DENIED)
		snprintf(out, 64, "sudo lbctl status");
	else
		snprintf(out, 64, "systemctl %s %s",
			 failure == HF_QUERY_NOT_RUNNING ? "enable --now" : "restart", program);
	return out;
}

int hf_problem_split_command(const char *text, char command[HF_COMMAND_SIZE])
{
	const char *mark = strstr(text, "; `");
	int length = (int)strlen(text);

	if (!mark || text[length - 1] != '`')
		return length;
	snprintf(command, HF_COMMAND_SIZE, "%.*s", (int)(text + length - mark - 4), mark + 3);
	return (int)(mark - text);
}

const char *hf_remedy_on_node(const struct hf_node *node, const char *command, char out[160])
{
	if (node->local)
		snprintf(out, 160, "%s", command);
	else
		snprintf(out, 160, "on %s: %s", node->name, command);
	return out;
}

void hf_problems_sort(struct hf_problems *problems)
{
	struct hf_problem *sorted = hf_allocate(problems->count, sizeof(*sorted));
	uint32_t count = 0;

	tdestroy(problems->by_text, free);
	problems->by_text = NULL;
	HF_EACH_IN (p, problems->list, problems->count)
		prepend_pools(p);
	for (int severity = HF_OUTAGE; severity <= HF_DOUBT; severity++)
		for (uint32_t i = 0; i < problems->count; i++)
			if ((int)problems->list[i].severity == severity)
				sorted[count++] = problems->list[i];
	free(problems->list);
	problems->list = sorted;
}
