// SPDX-License-Identifier: BSD-2-Clause
#include "lib/kernel/repairs.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "lib/base/cleanup.h"
#include "lib/base/replace_file.h"

#define REPAIRS_MAX 64

#define LOG_INTERVAL HF_MS(60 * 1000)
/* Two repairs within this time count as recurring, since some configuration agents run once an
 * hour. */
#define GAP_MAX		HF_MS(2 * 3600 * 1000)
#define REPORT_TIME_MIN HF_MS(60 * 1000)

static struct hf_repair repairs[REPAIRS_MAX];
static uint32_t repair_count;
static const char *file_path; /* NULL: repairs are not saved */

static struct hf_repair *find_repair(const char *name)
{
	for (uint32_t i = 0; i < repair_count; i++)
		if (strcmp(repairs[i].name, name) == 0)
			return &repairs[i];
	return NULL;
}

/* Adds an entry for the object. If the table is full, it replaces the entry that was restored
 * longest ago. */
static struct hf_repair *add_repair(const char *name)
{
	struct hf_repair *r = &repairs[0];

	for (uint32_t i = 1; i < repair_count; i++)
		if (repairs[i].last.ms < r->last.ms)
			r = &repairs[i];
	if (repair_count < REPAIRS_MAX)
		r = &repairs[repair_count++];
	*r = (struct hf_repair){ .count = 0 };
	snprintf(r->name, sizeof(r->name), "%s", name);
	return r;
}

static void print_repairs(FILE *out, const void *context)
{
	(void)context;
	for (uint32_t i = 0; i < repair_count; i++)
		fprintf(out, "%u %" PRId64 " %" PRId64 " %s\n", repairs[i].count,
			repairs[i].last.ms, repairs[i].gap.ms, repairs[i].name);
}

static void save_repairs(void)
{
	if (file_path)
		hf_replace_file_printed(file_path,
					(struct hf_new_file){ .mode = 0644, .is_volatile = true },
					print_repairs, NULL);
}

static bool record_restore(struct hf_repair *r, struct hf_ms now)
{
	const bool is_logged = !r->count || now.ms - r->logged.ms >= LOG_INTERVAL.ms;

	r->is_missing = false;
	r->gap.ms = now.ms - r->last.ms;
	r->last = now;
	r->count++;
	if (is_logged)
		r->logged = now;
	save_repairs();
	return is_logged;
}

bool hf_repair_record(const char *name, enum hf_repair_state state, struct hf_ms now)
{
	struct hf_repair *r = find_repair(name);
	bool was_missing;

	if (!r && state == HF_REPAIR_INTACT)
		return false;
	if (!r)
		r = add_repair(name);
	if (state == HF_REPAIR_RESTORED)
		return record_restore(r, now);
	was_missing = r->is_missing;
	r->is_missing = state == HF_REPAIR_MISSING;
	return r->is_missing && !was_missing;
}

const struct hf_repair *hf_repair_get(uint32_t i)
{
	return i < repair_count ? &repairs[i] : NULL;
}

bool hf_repair_recurs(const struct hf_repair *r, struct hf_ms now)
{
	const int64_t since = now.ms - r->last.ms;

	return r->count > 1 && r->gap.ms <= GAP_MAX.ms &&
	       (since <= 2 * r->gap.ms || since <= REPORT_TIME_MIN.ms);
}

void hf_repairs_persist_to(const char *path)
{
	file_path = path;
	save_repairs();
}

void hf_repairs_load(const char *path)
{
	HF_AUTO_FCLOSE FILE *file = fopen(path, "re");
	struct hf_repair r = { .count = 0 };

	repair_count = 0;
	while (file && repair_count < REPAIRS_MAX &&
	       fscanf(file, "%u %" SCNd64 " %" SCNd64 " %95[^\n]", &r.count, &r.last.ms, &r.gap.ms,
		      r.name) == 4)
		repairs[repair_count++] = r;
}
