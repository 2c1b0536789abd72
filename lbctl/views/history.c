// SPDX-License-Identifier: BSD-2-Clause
/* lbctl history: the revisions of the configuration, the latest first. */
#include "lbctl/client/revisions.h"
#include "lbctl/memory.h"
#include "lbctl/message.h"
#include "lbctl/views/view.h"
#include "lib/base/log.h"
#include "lib/cluster/revision_kinds.h"
#include "lib/cluster/stamp.h"

static const struct hf_column columns[] = {
	{ "revision", HF_COL_RIGHT },
	{ "time", 0 },
	{ "by", 0 },
	{ "command", 0 },
	{ "state", 0 },
	{ "summary", 0 },
};

/* Whether this is the history's oldest entry, which is no change but the configuration from before
 * the oldest revision that is kept. */
static bool is_initial(const Holdfast__History *h, const Holdfast__HistoryEntry *e)
{
	return e == h->entries[h->n_entries - 1];
}

static const char *name_command(const Holdfast__History *h, const Holdfast__HistoryEntry *e)
{
	if (is_initial(h, e))
		return "";
	if (e->revision->kind == HF_REVISION_ROLLBACK || e->revision->is_undo)
		return "rollback";
	if (e->revision->kind == HF_REVISION_APPLY)
		return "apply";
	return e->revision->is_canary ? "canary" : "reload";
}

static const char *name_state(const Holdfast__History *h, const Holdfast__HistoryEntry *e)
{
	const Holdfast__Revision *r = e->revision;

	if (hf_revision_is_rejected(r))
		return "failed";
	if (r->state == HF_REVISION_OVERRULED)
		return "overruled";
	if (r->state == HF_REVISION_EXPIRED)
		return "expired";
	if (e->is_undone)
		return "undone";
	if (e != hf_revision_for_rollback(h, UINT64_MAX))
		return "replaced";
	return r->state == HF_REVISION_UNCONFIRMED ? "unconfirmed" : "current";
}

/* Returns the text for the column "summary". The caller frees it. */
static char *summarize(const Holdfast__History *h, const Holdfast__HistoryEntry *e)
{
	const Holdfast__HistoryEntry *target = hf_revision_for_rollback(h, e->target);
	const char *summary = e->revision->summary;
	char *text = NULL;

	if (is_initial(h, e))
		hf_append_text(&text, "the oldest configuration that is known");
	else if (e->revision->kind != HF_REVISION_ROLLBACK)
		hf_append_text(&text, "%s", summary);
	else
		hf_append_text(&text, "to %s%s%s%s", target ? "revision " : "an older revision",
			       target ? HF_REVISION(h, target) : "", summary[0] ? ": " : "",
			       summary);
	return text;
}

static int64_t time_ms_of(const Holdfast__Revision *r)
{
	return r->time ? (int64_t)hf_stamp_to_ms(HF_STAMP(r->time)) : 0;
}

static void show_history(const Holdfast__History *h)
{
	struct hf_table *t = HF_TABLE(columns);

	HF_EACH (e, h, entries) {
		const Holdfast__Revision *r = e->revision;
		HF_SCOPED char *summary = summarize(h, e);

		hf_table_add(t, hf_cell_text(HF_COLOUR_BOLD, "%s", HF_REVISION(h, e)));
		hf_table_add(t, hf_cell_plain(r->time ? HF_CLOCK(time_ms_of(r)) : "-"));
		hf_table_add(t, hf_cell_plain(r->author[0] ? r->author : "-"));
		hf_table_add(t, hf_cell_plain(is_initial(h, e) ? "-" : name_command(h, e)));
		hf_table_add(t, hf_cell_plain(name_state(h, e)));
		hf_table_add(t, hf_cell_plain(summary));
	}
	hf_table_print(t, stdout);
}

static json_t *json_of_history(const Holdfast__History *h)
{
	json_t *list = json_array();

	HF_EACH (e, h, entries) {
		HF_SCOPED char *summary = summarize(h, e);

		HF_JSON_APPEND(list, "{s:s, s:I, s:o, s:s, s:s, s:o}", "revision",
			       HF_REVISION(h, e), "time", (json_int_t)time_ms_of(e->revision),
			       "author", hf_json_sanitized(e->revision->author), "command",
			       name_command(h, e), "state", name_state(h, e), "summary",
			       hf_json_sanitized(summary));
	}
	return list;
}

int hf_command_history(const struct hf_context *c)
{
	int status;
	HF_SCOPED_CLUSTER *cluster = hf_view_gather(c, HF_PART_FACTS, &status);
	HF_SCOPED_HISTORY *history = hf_revisions_fetch(c->instance, cluster);

	if (c->json)
		hf_print_json(c, history ? json_of_history(history) : json_null());
	else if (history)
		show_history(history);
	if (history)
		return status;
	if (status != HF_EXIT_UNKNOWN)
		hf_error("no node has sent a history; see `lbctl status`");
	return HF_EXIT_UNKNOWN;
}
