// SPDX-License-Identifier: BSD-2-Clause
#include "syncd/keygen.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <sodium.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/base/cleanup.h"
#include "lib/base/log.h"
#include "lib/base/replace_file.h"
#include "lib/cluster/keys.h"
#include "lib/system/groups.h"

/* Marker line in the key file, above a key that was added but is not used yet. `promote` requires
 * and removes it, so that a second `promote` can't bring the old key back. */
#define ADDED "# Added, and not yet in force:\n"

static bool has_added(const char *path)
{
	HF_AUTO_FCLOSE FILE *file = fopen(path, "re");
	char line[256];

	while (file && fgets(line, sizeof(line), file))
		if (strcmp(line, ADDED) == 0)
			return true;
	return false;
}

static void write_key_line(FILE *file, const char *prefix, const struct hf_cluster_key *key)
{
	char text[2 * sizeof(key->bytes) + 1];

	sodium_bin2hex(text, sizeof(text), key->bytes, sizeof(key->bytes));
	fprintf(file, "%s%s\n", prefix, text);
	sodium_memzero(text, sizeof(text));
}

struct key_file {
	const struct hf_key_ring *ring;
	bool has_added; /* the last key was added, and is not in force yet */
};

static void print_keys(FILE *file, const void *context)
{
	const struct key_file *keys = context;
	const struct hf_key_ring *ring = keys->ring;

	fprintf(file, "# Holdfast's keys: the first is in force, the others are understood.\n");
	for (uint32_t i = 0; i < ring->count; i++) {
		if (keys->has_added && i == ring->count - 1)
			fprintf(file, ADDED);
		write_key_line(file, "", &ring->key[i]);
	}
	fprintf(file, "# Flows are hashed under this one: it stays.\n");
	write_key_line(file, "flow ", &ring->flow);
}

/* A new file is readable for syncd's group, if this machine has it. If it doesn't, or the caller
 * may not do that, only the owner can read the file. */
static int replace_keys(const char *path, const struct hf_key_ring *ring, bool added)
{
	const struct group *group = getgrnam(HF_GROUP_KEY);
	const struct key_file keys = { ring, added };
	int err = -EPERM;

	if (group)
		err = hf_replace_file_printed(
			path, (struct hf_new_file){ .mode = 0640, .group = group->gr_gid },
			print_keys, &keys);
	return err ? hf_replace_file_printed(path, (struct hf_new_file){ .mode = 0600 }, print_keys,
					     &keys)
		   : 0;
}

static int make_file(const char *path)
{
	struct hf_key_ring ring = { .count = 1 };
	struct stat st;
	int err;

	if (lstat(path, &st) == 0) {
		hf_error("%s already exists; to change its key, begin with `syncd keygen %s add`",
			 path, path);
		return -EEXIST;
	}
	randombytes_buf(&ring.key[0], sizeof(ring.key[0]));
	randombytes_buf(&ring.flow, sizeof(ring.flow));
	err = replace_keys(path, &ring, false);
	sodium_memzero(&ring, sizeof(ring));
	if (!err)
		hf_notice("created %s; copy it to all nodes, with its group and mode", path);
	return err;
}

static int change_ring(const char *path, struct hf_key_ring *ring, enum hf_keygen_step step)
{
	struct hf_cluster_key last = ring->key[ring->count - 1];

	switch (step) {
	case HF_KEYGEN_ADD:
		if (ring->count == HF_KEY_RING_MAX) {
			hf_error("there are %d keys already; retire the old ones first",
				 HF_KEY_RING_MAX);
			return -ENOSPC;
		}
		randombytes_buf(&ring->key[ring->count++], sizeof(ring->key[0]));
		return 0;
	case HF_KEYGEN_PROMOTE:
		if (ring->count < 2 || !has_added(path)) {
			hf_error("no key has been added since the last one came into force: `syncd "
				 "keygen %s add` first",
				 path);
			return -ENOENT;
		}
		memmove(&ring->key[1], &ring->key[0], (ring->count - 1) * sizeof(ring->key[0]));
		ring->key[0] = last;
		return 0;
	case HF_KEYGEN_RETIRE:
	default:
		if (has_added(path)) {
			hf_error("a key was added and is not in force yet, which would be lost: "
				 "`syncd keygen %s promote` first",
				 path);
			return -EBUSY;
		}
		ring->count = 1;
		return 0;
	}
}

static const char *const success_texts[] = {
	[HF_KEYGEN_ADD] = "added a key; copy the file to all nodes, run `lbctl reload`, and only "
			  "then promote it",
	[HF_KEYGEN_PROMOTE] = "the new key is in force; copy the file to all nodes, run `lbctl "
			      "reload`, and only then retire the old one",
	[HF_KEYGEN_RETIRE] =
		"removed the old keys; copy the file to all nodes, and run `lbctl reload`",
};

int hf_keygen(const char *path, enum hf_keygen_step step)
{
	struct hf_key_ring ring;
	char error[512];
	int err;

	if (step == HF_KEYGEN_NEW) {
		err = make_file(path);
	} else {
		err = hf_key_ring_read(path, &ring, error, sizeof(error));
		if (err)
			hf_error("%s", error);
		else
			err = change_ring(path, &ring, step);
		if (err)
			return err;
		err = replace_keys(path, &ring, step == HF_KEYGEN_ADD);
		sodium_memzero(&ring, sizeof(ring));
		if (!err)
			hf_notice("%s: %s", path, success_texts[step]);
	}
	if (err && err != -EEXIST)
		hf_error("can't write %s: %s", path, strerror(-err));
	return err;
}
