// SPDX-License-Identifier: BSD-2-Clause
/* An operator applies an edit of a copy that was taken at any earlier time. Each change has added a
 * key of its own to the text before it, so a text has the keys of all its ancestors. */
#include "lbctl/config/stale_copy.h"
#include "lib/base/format.h"
#include "tests/sim/state/world.h"

static uint64_t find_parent(uint64_t text)
{
	for (const struct change *c = world.change; c < world.change + world.change_count; c++)
		if (c->after == text)
			return c->before < text ? c->before : 0;
	return 0;
}

static void add_keys(struct hf_config_values *values, uint64_t text)
{
	for (; text; text = find_parent(text))
		hf_config_values_add(values, HF_FORMAT("key%lu", (unsigned long)text), "1", false);
	hf_config_values_sort(values);
}

static bool is_refused(const struct node *at, uint64_t base)
{
	struct hf_config_values old = { 0 }, running = { 0 }, file = { 0 };
	const struct hf_copy_facts facts = {
		.file.digest = { base, base },
		.running = { { at->text, at->text }, .lineage = 1 },
		.next = { { UINT32_MAX, UINT32_MAX }, .lineage = 2 },
		.file_values = &file,
		.running_values = &running,
		.base_values = has_stored(&at->rollout.journal, base) ? &old : NULL,
	};
	bool is_stale;

	add_keys(&old, base);
	add_keys(&running, at->text);
	hf_config_values_add(&file, "edit", "1", false);
	add_keys(&file, base);
	is_stale = hf_copy_evaluate(&facts).is_stale;
	hf_config_values_free(&old);
	hf_config_values_free(&running);
	hf_config_values_free(&file);
	return is_stale;
}

/* A copy is good exactly if the node runs its base, even if changes have come and gone since. */
void command_apply_copy(struct node *at)
{
	const uint64_t base =
		draw(2) ? at->text : FIRST_TEXT + draw(world.last_text - FIRST_TEXT + 1);

	if (is_refused(at, base) != (base != at->text))
		sim_break(world.sim, "%s runs text %lu, and misjudges a copy of text %lu",
			  at->host->name, (unsigned long)at->text, (unsigned long)base);
	if (base == at->text)
		command_apply(at, 0);
}
