// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/views/view.h"

#include <string.h>
#include <time.h>

#include "lbctl/client/cluster_json.h"
#include "lbctl/client/gather.h"
#include "lib/base/format.h"
#include "lib/socket/program.h"
#include "lib/base/log.h"

static enum hf_colour colour_of(const char *state)
{
	const char *const good[] = { hf_member_state_name(HF_MEMBER_ALIVE),
				     hf_usable_state_name(HF_USABLE_UP),
				     hf_pool_state_name(HF_POOL_NORMAL),
				     hf_vip_state_name(HF_VIP_ANNOUNCED), HF_BGP_ESTABLISHED };
	const char *const bad[] = { hf_member_state_name(HF_MEMBER_DEAD),
				    hf_usable_state_name(HF_USABLE_DOWN),
				    hf_vip_state_name(HF_VIP_WITHDRAWN),
				    hf_pool_state_name(HF_POOL_PANIC),
				    hf_pool_state_name(HF_POOL_FAIL_OPEN) };

	for (size_t i = 0; i < sizeof(good) / sizeof(good[0]); i++)
		if (strcmp(state, good[i]) == 0)
			return HF_COLOUR_GOOD;
	for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++)
		if (strcmp(state, bad[i]) == 0)
			return HF_COLOUR_BAD;
	return HF_COLOUR_WARN;
}

struct hf_cell hf_cell_plain(const char *text)
{
	return hf_cell_text(HF_COLOUR_PLAIN, "%s", text);
}

struct hf_cell hf_cell_state(const char *state)
{
	return state[0] ? hf_cell_text(colour_of(state), "%s", state) : HF_CELL_UNKNOWN;
}

struct hf_cell hf_cell_digest(uint64_t digest)
{
	return hf_cell_text(HF_COLOUR_PLAIN, "0x%08x", (uint32_t)(digest >> 32));
}

struct hf_cell hf_cell_number(double number)
{
	return hf_cell_sum(number, true);
}

struct hf_cell hf_cell_count(uint64_t count)
{
	return hf_cell_text(HF_COLOUR_PLAIN, "%lu", (unsigned long)count);
}

struct hf_cell hf_cell_sum(double sum, bool is_complete)
{
	char text[HF_NUMBER_TEXT];

	return hf_cell_text(is_complete ? HF_COLOUR_PLAIN : HF_COLOUR_WARN, "%s%s",
			    is_complete ? "" : ">=", hf_number_text(sum, text));
}

struct hf_cell hf_cell_exact_sum(uint64_t sum, bool is_complete)
{
	return is_complete ? hf_cell_count(sum)
			   : hf_cell_text(HF_COLOUR_WARN, ">=%lu", (unsigned long)sum);
}

struct hf_cell hf_cell_duration(int64_t ms)
{
	if (ms < 0)
		return hf_cell_text(HF_COLOUR_WARN, "never");
	return hf_cell_text(HF_COLOUR_PLAIN, "%s", HF_DURATION_STR(ms / 1000));
}

struct hf_cell hf_cell_fraction(uint64_t part, uint64_t all)
{
	return hf_cell_text(part < all ? HF_COLOUR_BAD : HF_COLOUR_PLAIN, "%lu/%lu",
			    (unsigned long)part, (unsigned long)all);
}

const char *hf_node_error_text(const struct hf_node *n, Holdfast__Program program)
{
	return n->error[program][0] ? n->error[program] : "not asked";
}

struct hf_cell hf_cell_node(const struct hf_node *n)
{
	return hf_cell_text(HF_COLOUR_BOLD, "%s%s", n->name, n->local ? " *" : "");
}

const char *hf_clock_text(int64_t ms, char text[HF_CLOCK_TEXT])
{
	const time_t seconds = (time_t)(ms / 1000);
	struct tm tm;

	if (!localtime_r(&seconds, &tm) || !strftime(text, HF_CLOCK_TEXT, "%Y-%m-%d %H:%M:%S", &tm))
		text[0] = '\0';
	return text;
}

void hf_show_daemon_problems(const struct hf_node *n, char *const *problems, size_t count)
{
	for (size_t i = 0; i < count; i++)
		printf("%s!%s %s: %s\n", hf_colour(HF_COLOUR_BAD), hf_colour(HF_COLOUR_PLAIN),
		       n->name, problems[i]);
}

void hf_print_json(const struct hf_context *context, json_t *json)
{
	json_dumpf(json, context->out, JSON_INDENT(1) | JSON_PRESERVE_ORDER | JSON_ENCODE_ANY);
	fputc('\n', context->out);
	json_decref(json);
}

void hf_print_json_line(const struct hf_context *context, json_t *json)
{
	json_dumpf(json, context->out, JSON_COMPACT | JSON_PRESERVE_ORDER);
	fputc('\n', context->out);
	json_decref(json);
}

static bool is_queried(Holdfast__Program program, unsigned int parts)
{
	for (unsigned int part = 1; part < 1U << HF_PART_COUNT; part <<= 1)
		if (parts & part && hf_part_program((enum hf_part)part) == program)
			return true;
	return false;
}

bool hf_view_check_members(const struct hf_cluster *c)
{
	if (c->members_error[0])
		hf_warning("nothing is known about other nodes: this node's syncd: %s",
			   c->members_error);
	return !c->members_error[0];
}

bool hf_view_check_node(const struct hf_node *n)
{
	if (!hf_node_can_query(n))
		hf_warning("%s: not asked, because it is %s", n->name,
			   hf_node_liveness_name(n->liveness));
	return hf_node_can_query(n);
}

/* Returns whether the node has answered all queries. If not, logs the reason. */
static bool check_node_answers(const struct hf_node *n, unsigned int parts)
{
	bool good = hf_view_check_node(n);

	for (int i = HOLDFAST__PROGRAM__PROGRAM_SYNCD; i < HF_PROGRAM_COUNT; i++) {
		Holdfast__Program program = (Holdfast__Program)i;

		if (!n->error[i][0] || !is_queried(program, parts))
			continue;
		hf_warning("%s: %s: %s", n->name, hf_program_find(program)->name, n->error[i]);
		good = false;
	}
	return good;
}

/* Logs the problems, and returns whether there are none. */
static bool log_problems(const struct hf_node *n, char *const *problems, size_t count)
{
	for (size_t i = 0; i < count; i++)
		hf_warning("%s: %s", n->name, problems[i]);
	return !count;
}

struct hf_cluster *hf_view_gather(const struct hf_context *context, unsigned int parts, int *status)
{
	struct hf_cluster *c = hf_gather(context->instance, parts, context->node);
	bool any = false, good = hf_view_check_members(c);

	if (context->node && !c->count)
		hf_error("there is no node %s; `lbctl nodes` lists them", context->node);
	HF_EACH_NODE (n, c) {
		good &= check_node_answers(n, parts);
		if (parts & HF_PART_SYNCD && n->syncd)
			good &= log_problems(n, n->syncd->problems, n->syncd->n_problems);
		if (parts & HF_PART_BGP && n->lbbgp)
			good &= log_problems(n, n->lbbgp->problems, n->lbbgp->n_problems);
		any |= hf_node_has_part(n, parts);
	}
	*status = !any ? HF_EXIT_UNKNOWN : good ? HF_EXIT_OK : HF_EXIT_DEGRADED;
	return c;
}

static size_t filter_services(const struct hf_context *context, Holdfast__Services *list)
{
	size_t count = 0;

	for (size_t i = 0; i < list->n_services; i++) {
		Holdfast__ServiceState *s = list->services[i];

		if (!context->pool || strcmp(context->pool, s->pool) == 0)
			list->services[count++] = s;
		else
			holdfast__service_state__free_unpacked(s, NULL);
	}
	return list->n_services = count;
}

/* Removes the backends that --pool, --backend and --state do not select from the list. Returns how
 * many are left. */
static size_t filter_states(const struct hf_context *context, Holdfast__BackendState **list,
			    size_t count)
{
	size_t kept = 0;

	for (size_t i = 0; i < count; i++) {
		Holdfast__BackendState *b = list[i];

		if ((!context->pool || strcmp(context->pool, b->pool) == 0) &&
		    (!context->backend || strcmp(context->backend, b->name) == 0) &&
		    (!context->state || strcmp(context->state, b->state) == 0))
			list[kept++] = b;
		else
			holdfast__backend_state__free_unpacked(b, NULL);
	}
	return kept;
}

/* Filters a node's backends by the options, and returns how many match. Removed backends count only
 * with --state, because scripts take no match for `--backend NAME` to mean that it has left its
 * pool. Otherwise their number is added to *removed. */
static size_t filter_backends(const struct hf_context *context, Holdfast__Backends *list,
			      size_t *removed)
{
	list->n_backends = filter_states(context, list->backends, list->n_backends);
	list->n_removed = filter_states(context, list->removed, list->n_removed);
	if (context->state)
		return list->n_backends + list->n_removed;
	*removed += list->n_removed;
	return list->n_backends;
}

struct hf_cluster *hf_view_gather_or_print(const struct hf_context *context, unsigned int parts,
					   int *status)
{
	struct hf_cluster *c = hf_view_gather(context, parts, status);
	size_t count = 0, removed = 0;

	HF_EACH_NODE (n, c) {
		if (n->services)
			count += filter_services(context, n->services);
		if (n->backends)
			count += filter_backends(context, n->backends, &removed);
	}
	if (!count && (context->pool || context->backend || context->state)) {
		hf_warning("%s that pool, name and state",
			   removed ? "only removed backends match" : "nothing matches");
		*status = HF_EXIT_FAILED;
	}
	if (!context->json)
		return c;
	hf_print_json(context, hf_json_of_cluster(c));
	hf_cluster_free(c);
	return NULL;
}
