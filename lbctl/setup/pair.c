// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/setup/pair.h"

#include <stdlib.h>

#include "lbctl/import/vips.h"
#include "lbctl/import/vrrp.h"
#include "lbctl/message.h"
#include "lib/base/format.h"

/* One server's settings that decide the VRRP election. */
struct candidate {
	int priority, weight, is_nopreempt, is_master;
};

static json_t *summarise_group(const struct hf_vrrp_group *g)
{
	const struct hf_vrrp_check *c = &g->check;
	json_t *settings = json_object(), *summary = json_object();

	HF_JSON_ADD(settings, "{s:o}", "script", hf_json_sanitized(c->command ?: ""));
	HF_JSON_ADD(settings, "{s:i}", "interval", (int)c->interval_ms);
	HF_JSON_ADD(settings, "{s:i}", "fall", (int)c->fall);
	HF_JSON_ADD(settings, "{s:i}", "rise", (int)c->rise);
	HF_JSON_ADD(settings, "{s:b}", "weight", c->weight != 0);
	HF_JSON_ADD(settings, "{s:i}", "advert_int", (int)g->failover_delay_ms);
	HF_JSON_ADD(summary, "{s:o}", "settings", settings);
	HF_JSON_ADD(summary, "{s:i}", "priority", (int)g->priority);
	HF_JSON_ADD(summary, "{s:i}", "weight", (int)c->weight);
	HF_JSON_ADD(summary, "{s:b}", "nopreempt", g->is_nopreempt);
	HF_JSON_ADD(summary, "{s:b}", "master", g->is_master);
	return summary;
}

static void summarise_server(const struct hf_virtual_server *s, json_t *summary)
{
	json_auto_t *reals = json_object();

	HF_EACH_IN (real, s->reals, s->real_count)
		HF_JSON_ADD(reals, "{s:i}", HF_ADDRESS_STR(&real->address), (int)real->weight);
	HF_EACH_IN (a, s->addresses, s->address_count) {
		const char *name = HF_FORMAT("%s/%s", HF_ENDPOINT_STR(&a->vips.address, a->port),
					     hf_import_name_protocol(s->protocol));

		HF_JSON_ADD(summary, "{s:{s:{s:O}}}", name, "settings", "real_server", reals);
	}
}

json_t *hf_pair_summarise(const struct hf_import *import)
{
	json_t *summary = json_object();

	for (const struct hf_vrrp_group *g = import->groups; g; g = g->next)
		for (const struct hf_vrrp_vip *vip = g->vips; vip; vip = vip->next)
			json_object_set_new(summary, HF_ADDRESS_STR(&vip->address),
					    summarise_group(g));
	HF_EACH_IN (s, import->servers, import->server_count)
		summarise_server(s, summary);
	return summary;
}

static struct candidate read_candidate(const json_t *summary)
{
	return (struct candidate){
		.priority = (uint8_t)json_integer_value(json_object_get(summary, "priority")),
		.weight = (uint16_t)json_integer_value(json_object_get(summary, "weight")),
		.is_nopreempt = json_is_true(json_object_get(summary, "nopreempt")),
		.is_master = json_is_true(json_object_get(summary, "master")),
	};
}

/* Returns how Holdfast would choose the active server differently from VRRP, or NULL if it would
 * not. Holdfast prefers the server that has the VIP now, and takes `nopreempt` from the first
 * server's file. */
static const char *find_election_difference(struct candidate first, struct candidate second,
					    bool second_holds)
{
	const struct candidate higher = second.priority > first.priority ? second : first;
	const int gap = abs(first.priority - second.priority);

	if (higher.weight && higher.weight <= gap)
		return "the script's weight is too small to move the VIP, but Holdfast fails over; "
		       "raise the weight if you want that";
	if (higher.is_nopreempt != first.is_nopreempt)
		return "nopreempt counts on the server with the higher priority; run `lbctl "
		       "replace` there";
	if (first.is_nopreempt)
		return NULL;
	if (!gap && !first.is_master && !second.is_master)
		return "the VIP stays where it is after a failure, but Holdfast moves it back; add "
		       "nopreempt, or raise one priority";
	if (gap && second_holds != (second.priority > first.priority))
		return "the lower one has the VIP now, and Holdfast would always prefer it; try "
		       "again when the VIP is back";
	return NULL;
}

static void compare_election(struct hf_import *import, const struct hf_vrrp_group *g,
			     const json_t *summary)
{
	json_auto_t *own = summarise_group(g);
	const struct candidate first = read_candidate(summary), second = read_candidate(own);
	const char *difference = find_election_difference(
		first, second, hf_vips_is_on_this_host(import, &g->vips->address));

	if (summary && difference)
		HF_REPORT_LOST(import, g->place, "%s has the priorities %d and %d: %s", g->name,
			       first.priority, second.priority, difference);
}

static void compare_settings(struct hf_import *import, struct hf_location place, const char *name,
			     json_t *first, const json_t *second)
{
	const char *keyword;
	json_t *value;

	json_object_foreach (json_object_get(first, "settings"), keyword, value) {
		const json_t *own = json_object_get(json_object_get(second, "settings"), keyword);

		if (own && !json_equal(value, own))
			HF_REPORT_LOST(
				import, place,
				"%s: the servers' files differ in `%s`, and both would follow the "
				"first; make them equal",
				name, keyword);
	}
}

void hf_pair_compare(struct hf_import *import, const char *file, json_t *first)
{
	json_auto_t *second = hf_pair_summarise(import), *both = json_copy(second);
	const struct hf_location place = { .file = file };
	const char *name;
	json_t *value;

	json_object_update(both, first);
	json_object_foreach (both, name, value) {
		if (json_object_get(first, name) && json_object_get(second, name))
			compare_settings(import, place, name, value, json_object_get(second, name));
		else
			HF_REPORT_LOST(import, place,
				       "%s is in only one server's file; make the files equal",
				       name);
	}
	for (const struct hf_vrrp_group *g = import->groups; g; g = g->next)
		compare_election(import, g,
				 json_object_get(first, HF_ADDRESS_STR(&g->vips->address)));
}
