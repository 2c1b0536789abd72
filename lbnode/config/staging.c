// SPDX-License-Identifier: BSD-2-Clause
/*
 * Stages the configuration that `lbctl apply` sends. A configuration has shared sections, which are
 * the same on all nodes, and each node's own sections. The received shared sections are combined
 * with this node's own sections in FILE.next. After a dry run, FILE.next is swapped with the
 * configuration file, FILE.
 *
 * The state goes from OPEN (receiving) through BUSY (dry run) to PASSED, and then through BUSY
 * (reserved for a reload) and SWAPPED back to OPEN. Each request names the sections by their hash,
 * which detects a concurrent apply. Functions that return a string return an error message, or "".
 */
#include "lbnode/config/staging.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lbnode/config/rollback_file.h"
#include "lib/base/array.h"
#include "lib/base/replace_file.h"
#include "lib/config/base_comment.h"
#include "lib/config/file_access.h"
#include "lib/config/sections.h"

#define CONFLICT_ERROR "another `lbctl apply` has interfered; try again"

/* Stores a chunk at the offset chunk->from. The offset 0 begins a new text, and any other chunk
 * must continue the current one. */
const char *hf_staging_add(struct hf_staging *s, const Holdfast__Stage *chunk)
{
	if (s->state >= HF_STAGING_BUSY || (chunk->from && chunk->from != s->length))
		return CONFLICT_ERROR;
	if (chunk->from + chunk->text.len > HF_SECTIONS_MAX)
		return "the file is too large; copy it to each node, and run `lbctl reload`";
	if (!HF_ARRAY_RESERVE(s->text, chunk->from + chunk->text.len + 1))
		return strerror(ENOMEM);
	if (chunk->text.len)
		memcpy(s->text + chunk->from, chunk->text.data, chunk->text.len);
	s->length = chunk->from + chunk->text.len;
	s->state = HF_STAGING_OPEN;
	return "";
}

static bool has_hash(const struct hf_staging *s, ProtobufCBinaryData hash)
{
	return hash.len == sizeof(s->hash) && memcmp(hash.data, s->hash, hash.len) == 0;
}

const char *hf_staging_begin_dry_run(struct hf_staging *s, const char *config_path,
				     ProtobufCBinaryData hash)
{
	if (s->state != HF_STAGING_OPEN || !s->text)
		return CONFLICT_ERROR;
	crypto_generichash(s->hash, sizeof(s->hash), (uint8_t *)s->text, s->length, NULL, 0);
	if (!has_hash(s, hash))
		return CONFLICT_ERROR;
	if (!realpath(config_path, s->path))
		return "its configuration file is gone; see `lbctl doctor` there";
	snprintf(s->next_path, sizeof(s->next_path), "%s.next", s->path);
	s->state = HF_STAGING_BUSY;
	return "";
}

/* Whether the shared sections of `file` are exactly the staged ones, apart from the base comment.
 */
static bool has_staged_sections(const struct hf_staging *s, const struct hf_config *file)
{
	const char *end = s->text + s->length, *newline = memchr(s->text, '\n', s->length);
	const char *staged = newline && hf_is_base_comment(s->text, end) ? newline + 1 : s->text;
	char *text = NULL;
	size_t length = 0;
	FILE *out = open_memstream(&text, &length);
	bool is_same;

	if (!out)
		return false;
	hf_sections_write(out, file->text, file->text_length, HF_SECTIONS_SHARED);
	is_same = fclose(out) == 0 && length == (size_t)(end - staged) &&
		  memcmp(text, staged, length) == 0;
	free(text);
	return is_same;
}

/* Whether replacing the file would lose edits that were never loaded. `running` has the digests of
 * the active text. */
static bool would_lose_edits(const struct hf_staging *s, const struct hf_config *file,
			     const struct hf_text_digest *running)
{
	struct hf_text_digest digest;

	if (hf_text_digest_bytes(file->text, file->text_length) == running->bytes ||
	    has_staged_sections(s, file))
		return false;
	digest = hf_text_digest_make(file->text, file->text_length);
	/* The file was edited. FILE.next copies the node's own sections, so an edit that has
	 * changed only their values survives. Any other edit counts as lost, even that of a
	 * comment. */
	return digest.own == running->own ||
	       !hf_shared_digest_equal(digest.shared, running->shared);
}

static int write_next_file(const struct hf_staging *s, const char *text, size_t length)
{
	const struct hf_new_file file = hf_config_new_file(text, length);

	return hf_write_temp_file(s->path, s->next_path, &file);
}

/* Writes FILE.next, and loads it for the dry run. */
int hf_staging_load(struct hf_staging *s, const struct hf_text_digest *running,
		    const struct hf_config **config, struct hf_config_error *error)
{
	const struct hf_config *on_disk;
	char *text = NULL;
	size_t length;
	FILE *out;
	int err = hf_config_load(s->path, &on_disk, error);

	if (err)
		return err;
	s->has_unloaded_edits = would_lose_edits(s, on_disk, running);
	out = open_memstream(&text, &length);
	if (out) {
		hf_sections_write(out, on_disk->text, on_disk->text_length, HF_SECTIONS_OWN);
		hf_sections_write(out, s->text, s->length, HF_SECTIONS_BASE | HF_SECTIONS_SHARED);
	}
	err = out && fclose(out) == 0 ? write_next_file(s, text, length) : -ENOMEM;
	free(text);
	hf_config_free(on_disk);
	if (!err)
		return hf_config_load(s->next_path, config, error);
	snprintf(error->text, sizeof(error->text),
		 "can't write %.300s: %s; change the file by other means, and run `lbctl reload`",
		 s->next_path, strerror(-err));
	return err;
}

static bool is_unset_or_same(const char *name, const char *allowed)
{
	return !name || (allowed && strcmp(name, allowed) == 0);
}

/* Whether each command and file that `pool` names is also named by `existing`, in the same
 * setting. */
static bool adds_no_paths(const struct hf_config_pool *pool, const struct hf_config_pool *existing)
{
	bool is_allowed = is_unset_or_same(pool->discover.file, existing->discover.file) &&
			  is_unset_or_same(pool->check.cert_file, existing->check.cert_file) &&
			  is_unset_or_same(pool->check.key_file, existing->check.key_file) &&
			  is_unset_or_same(pool->cookie_key_file, existing->cookie_key_file) &&
			  (!pool->check.command_count ||
			   pool->check.command_count == existing->check.command_count);

	for (uint32_t i = 0; is_allowed && i < pool->check.command_count; i++)
		is_allowed = is_unset_or_same(pool->check.command[i], existing->check.command[i]);
	for (uint32_t i = 0; is_allowed && i < pool->quic_count; i++)
		is_allowed = is_unset_or_same(pool->quic[i].key_file,
					      i < existing->quic_count ? existing->quic[i].key_file
								       : NULL);
	return is_allowed;
}

static bool adds_client_file(const struct hf_config *current, const struct hf_config *next)
{
	for (uint32_t i = 0; i < next->client_file_count; i++) {
		uint32_t k = 0;

		while (k < current->client_file_count &&
		       !is_unset_or_same(next->client_files[i].file, current->client_files[k].file))
			k++;
		if (k == current->client_file_count)
			return true;
	}
	return false;
}

/* An apply can come from another node. So it must not make lbnode run a program, or read a file,
 * that the current configuration does not name. */
const char *hf_staging_check_allowed(const struct hf_config *current, const struct hf_config *next)
{
	static const struct hf_config_pool none;
	static char reason[256];

	if (current->cluster.insecure)
		return "with cluster.insecure anybody could apply a file; copy it to each node, "
		       "and "
		       "run `lbctl reload`";
	if (current->announces && !next->announces && !next->bgp.local_as)
		return "without the section `announce` no packet would reach the VIPs; keep it";
	/* bgp is one of the node's own sections, so an apply should not be able to change it. Check
	 * it anyway, since YAML can begin a section in ways that lib/config/sections.h does not
	 * detect. */
	if (!is_unset_or_same(next->bgp.include, current->bgp.include) ||
	    !is_unset_or_same(next->bgp.bird_socket, current->bgp.bird_socket))
		return "the section bgp names a new file; run `lbctl reload` first";
	for (uint32_t i = 0; i < next->service_file_count; i++)
		if (i >= current->service_file_count ||
		    !is_unset_or_same(next->service_files[i], current->service_files[i]))
			return "service_files names a new file, which only root on this node may "
			       "do; "
			       "edit the file on each node, and run `lbctl reload`";
	if (adds_client_file(current, next))
		return "a service names a new file of clients, which only root on this node may "
		       "do; "
		       "edit the file on each node, and run `lbctl reload`";
	for (const struct hf_config_pool *p = next->pools; p < next->pools + next->pool_count;
	     p++) {
		/* A pool may name no paths at all, or the same ones as any current pool. */
		bool is_harmless = adds_no_paths(p, &none);

		for (uint32_t i = 0; i < current->pool_count && !is_harmless; i++)
			is_harmless = adds_no_paths(p, &current->pools[i]);
		if (is_harmless)
			continue;
		snprintf(reason, sizeof(reason),
			 "pool %s names a new command or file, which only root on this node may "
			 "do; edit the file on each node, and run `lbctl reload`",
			 p->name);
		return reason;
	}
	return "";
}

static int swap_files(const struct hf_staging *s)
{
	return renameat2(AT_FDCWD, s->next_path, AT_FDCWD, s->path, RENAME_EXCHANGE);
}

/* Reserves the sections that have passed their dry run for a reload. */
const char *hf_staging_claim(struct hf_staging *s, ProtobufCBinaryData hash)
{
	if (!has_hash(s, hash))
		return CONFLICT_ERROR;
	if (s->state != HF_STAGING_PASSED)
		return "the new file has not passed its trial here";
	s->state = HF_STAGING_BUSY;
	return "";
}

const char *hf_staging_commit(struct hf_staging *s)
{
	if (swap_files(s) < 0)
		return "its file can't be replaced; change it by other means, and run `lbctl "
		       "reload`";
	s->state = HF_STAGING_SWAPPED;
	return "";
}

/* Since the swap, FILE.next has held the previous file. */
uint32_t hf_staging_end(struct hf_staging *s, bool is_refused)
{
	char copy[HF_UNLOADED_PATH_SIZE];
	uint32_t number = !is_refused && s->has_unloaded_edits
				  ? hf_unloaded_find_number(s->path, s->next_path)
				  : 0;

	if (number && rename(s->next_path, hf_unloaded_path(s->path, number, copy)) < 0)
		number = 0;
	if (is_refused && s->state == HF_STAGING_SWAPPED)
		swap_files(s);
	else
		unlink(s->next_path);
	hf_sync_directory_of(s->path);
	s->state = HF_STAGING_OPEN;
	return number;
}
