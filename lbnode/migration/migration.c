// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/migration/migration.h"

#include <errno.h>
#include <glob.h>
#include <inttypes.h>
#include <net/if.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "lbnode/config/journal_file.h"
#include "lbnode/dataplane/hooks.h"
#include "lbnode/discovery/discovery.h"
#include "lbnode/migration/core/entries.h"
#include "lbnode/migration/core/history.h"
#include "lbnode/persist/kv_file.h"
#include "lbnode/persist/saved_config.h"
#include "lbnode/persist/state_file.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/base/replace_file.h"

#define VERSION	     1
#define VERSION_FILE "version"
#define KEPT_PREFIX  "v0."
/* Up to 0.5.0: the version of the last apply log that the node has followed, as text. */
#define APPLIED_FILE "applied"

struct migration {
	const char *instance;
	Holdfast__FormerChange record;
	struct hf_journal journal;
	/* The KV entries as they were stored, and those of them that this release keeps. */
	struct hf_kv_store *former, *current;
	int err; /* the first failure to change the directory */
};

int hf_migration_check_version(const char *instance)
{
	const uint64_t version = hf_state_load_number(instance, VERSION_FILE, 10);

	if (version <= VERSION)
		return 0;
	hf_error("a later release has converted " HF_STATE_DIRECTORY "/%s.* to version %" PRIu64
		 ", and this one reads version %d; install that release again, or put back the "
		 "files that it has kept: `ls " HF_STATE_DIRECTORY "/%s.v%d.*`",
		 instance, version, VERSION, instance, VERSION);
	return -EPROTO;
}

/* Returns a record that is all 0 if the file is missing, invalid, or of this release. */
static Holdfast__FormerChange load_record(const char *instance)
{
	Holdfast__FormerChange record = HOLDFAST__FORMER_CHANGE__INIT, *stored;
	size_t length;
	uint8_t *bytes = hf_state_load(instance, "change", &length);

	stored = bytes ? holdfast__former_change__unpack(NULL, length, bytes) : NULL;
	if (stored)
		record = *stored;
	record.base.n_unknown_fields = 0; /* they are freed here */
	holdfast__former_change__free_unpacked(stored, NULL);
	free(bytes);
	return record;
}

/* Gives the file a second name. That needs no space, and keeps the contents because state files are
 * replaced, not rewritten. An interrupted migration may have made the name already. */
static int keep_file(const char *path, const char *suffix)
{
	const char *kept = HF_FORMAT("%.*s" KEPT_PREFIX "%s", (int)(suffix - path), path, suffix);

	if (strncmp(suffix, KEPT_PREFIX, strlen(KEPT_PREFIX)) == 0 || link(path, kept) == 0 ||
	    errno == EEXIST)
		return 0;
	return -errno;
}

/* Keeps all files of the instance. Returns whether it has any. */
static bool keep_files(struct migration *m)
{
	const char *prefix = HF_FORMAT(HF_STATE_DIRECTORY "/%s.", m->instance);
	bool has_files = false;
	glob_t all;

	if (glob(HF_STATE_DIRECTORY "/*.*", 0, NULL, &all) != 0)
		return false;
	for (char **path = all.gl_pathv; *path; path++) {
		if (strncmp(*path, prefix, strlen(prefix)) != 0)
			continue;
		has_files = true;
		m->err = m->err ?: keep_file(*path, *path + strlen(prefix));
	}
	globfree(&all);
	hf_sync_directory_of(prefix);
	return has_files;
}

static void write_queued(struct migration *m)
{
	m->err = m->err ?: hf_state_write_now();
}

/* Up to 0.4.0, a pool's stored list does not name its source. */
static int label_list(const char *instance, const struct hf_config_pool *pool)
{
	const char *name = HF_FORMAT("members-%s", pool->name);
	char line[HF_FORMAT_SIZE], *labelled;
	size_t length;
	char *text = hf_state_load(instance, name, &length);
	int err = 0;

	if (text && strncmp(text, HF_STORED_LIST_SOURCE, strlen(HF_STORED_LIST_SOURCE)) != 0) {
		if (asprintf(&labelled, "%s\n%s", hf_stored_list_source_line(&pool->discover, line),
			     text) < 0)
			labelled = NULL;
		err = labelled ? hf_state_save(instance, name, labelled, strlen(labelled))
			       : -ENOMEM;
		free(labelled);
	}
	free(text);
	return err;
}

/* The lists belong to the configuration that was in force, which may not be `next`. */
static int label_lists(const char *instance, const struct hf_config *next)
{
	const struct hf_config *saved = hf_saved_config_load(instance), *config = saved ?: next;
	int err = 0;

	for (uint32_t i = 0; i < config->pool_count && !err; i++)
		if (hf_config_has_discovery(&config->pools[i].discover))
			err = label_list(instance, &config->pools[i]);
	hf_config_free(saved);
	return err;
}

/* Releases up to 0.3.0 used native XDP wherever the driver accepted it, and stored nothing about
 * that. So an interface counts as native, unless it still has a program attached. */
static int list_native_interfaces(const char *instance)
{
	struct if_nameindex *all;
	char *text = NULL;
	size_t length;
	FILE *out;
	int err;

	if (hf_state_is_on_disk(instance, "native") || !hf_saved_config_exists(instance))
		return 0;
	out = open_memstream(&text, &length);
	if (!out)
		return -ENOMEM;
	all = if_nameindex();
	for (const struct if_nameindex *i = all; i && i->if_name; i++)
		if (!hf_node_hooks_is_attached(instance, i->if_name))
			fprintf(out, "%s\n", i->if_name);
	err = fclose(out) == 0 && all ? hf_state_save(instance, "native", text, length) : -ENOMEM;
	if (all)
		if_freenameindex(all);
	free(text);
	return err;
}

static void load_entry(void *migration, const struct hf_kv_entry *entry)
{
	struct migration *m = migration;
	const bool is_of_0_4_0 = m->record.text && !m->journal.count;

	/* 0.4.0 passes the drains of VIPs on without acting on them, and may have ended one since.
	 * lbbgp's own file has those that are in force. */
	if (!is_of_0_4_0 || entry->key[0] != HF_KV_VIP_DRAIN)
		hf_kv_put(m->former, entry);
}

/* Saves a text as one of the journal's, and returns its digests; all 0 if `text` is NULL. */
static struct hf_text_digest save_text(const char *instance, const char *text, size_t length)
{
	if (!text)
		return (struct hf_text_digest){ .bytes = 0 };
	hf_journal_text_save(instance, text, length);
	return hf_text_digest_make(text, length);
}

/* Up to 0.4.0, a node has its last two texts in place of a journal. */
static int build_journal(struct migration *m)
{
	size_t last_length = 0, previous_length = 0;
	char *last = (char *)hf_saved_config_text(m->instance, &last_length);
	char *previous =
		last ? (char *)hf_saved_config_previous_text(m->instance, &previous_length) : NULL;
	struct hf_former_history former = {
		.record = m->record,
		.last = save_text(m->instance, last, last_length),
		.previous = save_text(m->instance, previous, previous_length),
		.reached_version = MAX(m->record.reached_version,
				       hf_state_load_number(m->instance, APPLIED_FILE, 10)),
	};
	int err = 0;

	if (previous)
		hf_config_summarize(previous, previous_length, last, last_length, former.summary);
	if (last)
		err = hf_migration_build_history(&former, m->former, hf_stamp_from_wall_clock(),
						 &m->journal);
	free(last);
	free(previous);
	return err;
}

/* The revisions reach the disk before the journal that refers to them. The entries that they are
 * made from leave it only after that journal. */
static int convert_decisions(struct migration *m)
{
	const struct hf_kv_entry *entry;
	struct hf_migrated_entry buffer;

	m->journal = hf_journal_file_load(m->instance);
	hf_kv_file_load(m->instance, load_entry, m);
	if (!m->journal.count) {
		if (build_journal(m) < 0)
			return -ENOMEM;
		hf_kv_file_save(m->instance, m->former);
	}
	hf_journal_file_save(m->instance, &m->journal, &m->journal);
	write_queued(m);
	for (uint64_t cursor = 0; (entry = hf_kv_next(m->former, &cursor));)
		if (!hf_migration_is_retired(entry) &&
		    hf_kv_put(m->current, hf_migration_convert(entry, &buffer)) == HF_KV_PUT_FULL)
			return -ENOMEM;
	hf_kv_file_save(m->instance, m->current);
	hf_state_remove(m->instance, APPLIED_FILE);
	return 0;
}

static int convert_files(struct migration *m, const struct hf_config *config)
{
	int err = -ENOMEM;

	m->former = hf_kv_store_new(randombytes_random());
	m->current = hf_kv_store_new(randombytes_random());
	if (m->former && m->current)
		err = label_lists(m->instance, config)
			      ?: list_native_interfaces(m->instance) ?: convert_decisions(m);
	hf_kv_store_free(m->former);
	hf_kv_store_free(m->current);
	return err;
}

/* Writes the version once all that was saved before it is on disk. */
static void save_version(struct migration *m, int version)
{
	const char *text = HF_FORMAT("%d\n", version);

	write_queued(m);
	if (!m->err)
		m->err = hf_state_save(m->instance, VERSION_FILE, text, strlen(text));
	write_queued(m);
}

int hf_migration_run(const char *instance, const struct hf_config *config)
{
	struct migration m = { instance, .record = load_record(instance) };

	/* A record shows that an earlier release, which ignores the version, has run since. */
	if (hf_state_load_number(instance, VERSION_FILE, 10) == VERSION && !m.record.text)
		return 0;
	if (!hf_state_is_on_disk(instance, VERSION_FILE) && !keep_files(&m)) {
		save_version(&m, VERSION);
		return 0;
	}
	save_version(&m, 0);
	if (convert_files(&m, config) < 0)
		return -ENOMEM;
	save_version(&m, VERSION);
	if (m.err)
		hf_warning("can't finish converting " HF_STATE_DIRECTORY
			   "/%s.*: %s; all of it is in force, and the next start tries again",
			   instance, strerror(-m.err));
	else
		hf_notice("converted " HF_STATE_DIRECTORY "/%s.* to version %d", instance, VERSION);
	return 0;
}
