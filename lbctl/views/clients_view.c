// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/views/clients.h"

#include <math.h>

#include "lbctl/memory.h"
#include "lbctl/message.h"
#include "lbctl/views/view.h"
#include "lib/base/format.h"
#include "lib/base/log.h"

#define NAMES_MAX 3 /* most service or backend names in the heading */

const char *hf_measure_name(enum hf_measure measure)
{
	static const char *const names[HF_MEASURES] = { "packets", "bytes", "connections" };

	return names[measure];
}

static bool is_sampled(const struct hf_clients_result *r)
{
	return r->sums.total.tally[HF_MEASURE_PACKETS].variance > 0;
}

static bool is_exact(const struct hf_clients_result *r, const struct hf_client_sum *client)
{
	for (int m = 0; m < HF_MEASURES; m++)
		if (hf_tally_margin(&client->tally[m]))
			return false;
	return r->is_complete;
}

static const char *accuracy_mark(const struct hf_clients_result *r,
				 const struct hf_tally_sum *tally)
{
	if (is_sampled(r))
		return r->is_complete ? "~" : ">=~";
	return r->is_complete && !tally->missed ? "" : ">=";
}

/* Shows decimals for small rates, so that one event in a few seconds is not rounded to 0. */
static struct hf_cell make_rate_cell(const struct hf_clients_result *r,
				     const struct hf_tally_sum *tally)
{
	const double rate = (double)tally->count / r->sums.seconds;
	const char *mark = accuracy_mark(r, tally);
	char text[HF_NUMBER_TEXT];

	if (rate > 0 && rate < 10)
		snprintf(text, sizeof(text), rate < 0.1 ? "%.2f" : "%.1f", rate);
	else
		hf_number_text(rate, text);
	return hf_cell_text(mark[0] ? HF_COLOUR_WARN : HF_COLOUR_PLAIN, "%s%s", mark, text);
}

static void add_client_row(struct hf_table *t, const struct hf_clients_result *r, const char *name,
			   const struct hf_client_sum *client)
{
	const struct hf_tally_sum *tally = &client->tally[r->measure];
	const double count = (double)tally->count, margin = (double)hf_tally_margin(tally);
	const double total = (double)r->sums.total.tally[r->measure].count;

	hf_table_add(t, hf_cell_text(HF_COLOUR_BOLD, "%s", name));
	for (int m = 0; m < HF_MEASURES; m++)
		hf_table_add(t, make_rate_cell(r, &client->tally[m]));
	hf_table_add(t, total ? hf_cell_text(HF_COLOUR_PLAIN, "%.1f%%", 100 * count / total)
			      : hf_cell_plain("-"));
	hf_table_add(t, margin && count ? hf_cell_text(HF_COLOUR_PLAIN, "%.0f%%",
						       ceil(100 * margin / count))
					: hf_cell_plain("-"));
}

static void append_names(char **text, const struct hf_subject *list, uint32_t count)
{
	for (uint32_t i = 0; i < count && i < NAMES_MAX; i++)
		hf_append_text(text, "%s%s",
			       i ? ", " : HF_FORMAT(" of %s ", hf_subject_kind_name(list->kind)),
			       list[i].name);
	if (count > NAMES_MAX)
		hf_append_text(text, " and %u more", count - NAMES_MAX);
}

static void print_heading(const struct hf_clients_result *r)
{
	const struct hf_clients_scope *scope = r->scope;
	HF_SCOPED char *text = NULL;

	hf_append_text(&text, "clients");
	append_names(&text, scope->backends, scope->backend_count);
	append_names(&text, scope->services, scope->service_count);
	if (scope->pool && !scope->backend_count && !scope->service_count)
		hf_append_text(&text, " of pool %s", scope->pool);
	if (r->cluster->only_node[0])
		hf_append_text(&text, " on %s", r->cluster->only_node);
	hf_notice("%s in %.1f s, by %s", text, r->sums.seconds, hf_measure_name(r->measure));
}

static void print_caveats(const struct hf_clients_result *r)
{
	if (!r->sums.count && r->sums.total.tally[r->measure].count)
		hf_notice("no client stands out: each has too few %s", hf_measure_name(r->measure));
	if (is_sampled(r))
		hf_notice("figures with ~ are estimated from samples; a longer --for helps");
	if (!r->is_complete)
		hf_notice("not all nodes have counted, so the figures are lower bounds");
}

void hf_clients_print(const struct hf_clients_result *r)
{
	static const struct hf_column columns[] = {
		{ "client", 0 },
		{ "packets/s", HF_COL_RIGHT },
		{ "bytes/s", HF_COL_RIGHT },
		{ "new/s", HF_COL_RIGHT },
		{ "share", HF_COL_RIGHT },
		{ "margin", HF_COL_RIGHT },
	};
	struct hf_table *t = HF_TABLE(columns);

	print_heading(r);
	HF_EACH_IN (client, r->sums.list, r->sums.count)
		add_client_row(t, r, HF_ADDRESS_STR(&client->address), client);
	add_client_row(t, r, "all", &r->sums.total);
	hf_table_print(t, stdout);
	fflush(stdout);
	print_caveats(r);
}

static json_t *json_of_client(const struct hf_clients_result *r, const struct hf_client_sum *client)
{
	json_t *object = json_object(), *margins = json_object();

	if (client->address.family)
		HF_JSON_ADD(object, "{s:s}", "address", HF_ADDRESS_STR(&client->address));
	for (int m = 0; m < HF_MEASURES; m++) {
		const struct hf_tally_sum *tally = &client->tally[m];
		const char *name = hf_measure_name(m);

		HF_JSON_ADD(object, "{s:I, s+:f}", name, (json_int_t)tally->count, name,
			    "_per_second", (double)tally->count / r->sums.seconds);
		HF_JSON_ADD(margins, "{s:I}", name, (json_int_t)hf_tally_margin(tally));
	}
	HF_JSON_ADD(object, "{s:b, s:o}", "exact", is_exact(r, client), "margin", margins);
	return object;
}

static json_t *json_of_names(const struct hf_subject *list, uint32_t count)
{
	json_t *names = json_array();

	HF_EACH_IN (s, list, count)
		json_array_append_new(names, hf_json_sanitized(s->name));
	return names;
}

json_t *hf_json_of_clients(const struct hf_clients_result *r)
{
	const struct hf_clients_scope *scope = r->scope;
	json_t *object = json_object(), *nodes = json_array(), *clients = json_array();

	for (uint32_t i = 0; i < r->cluster->count; i++)
		HF_JSON_APPEND(nodes, "{s:s, s:o}", "name", r->cluster->nodes[i].name, "error",
			       r->errors[i][0] ? hf_json_sanitized(r->errors[i]) : json_null());
	HF_EACH_IN (client, r->sums.list, r->sums.count)
		json_array_append_new(clients, json_of_client(r, client));
	HF_JSON_ADD(object, "{s:s?, s:o, s:o}", "pool", scope->pool, "services",
		    json_of_names(scope->services, scope->service_count), "backends",
		    json_of_names(scope->backends, scope->backend_count));
	HF_JSON_ADD(object, "{s:s, s:f, s:b, s:b}", "sort", hf_measure_name(r->measure), "seconds",
		    r->sums.seconds, "sampled", is_sampled(r), "complete", r->is_complete);
	HF_JSON_ADD(object, "{s:o, s:o, s:o}", "nodes", nodes, "total",
		    json_of_client(r, &r->sums.total), "clients", clients);
	return object;
}
