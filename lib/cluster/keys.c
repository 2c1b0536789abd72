// SPDX-License-Identifier: BSD-2-Clause
#include "lib/cluster/keys.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/system/groups.h"

_Static_assert(HF_CLUSTER_KEY_BYTES == crypto_kdf_KEYBYTES, "the cluster key is a kdf master key");

#define CONTEXT		 "holdfast" /* crypto_kdf_CONTEXTBYTES long */
#define HINT_CREATE	 "create one with `syncd keygen FILE`"
#define HINT_PERMISSIONS "`chown root:" HF_GROUP_KEY "` it and `chmod 640` it"
#define FLOW_PREFIX	 "flow "

/* Enough for a full ring of keys, and as much again for comments. */
#define FILE_MAX 4096

/* `create_hint` is the advice if the file is missing, `permissions_hint` if its permissions are
 * wrong. */
static int open_private(const char *path, const char *create_hint, const char *permissions_hint,
			char *error, size_t size)
{
	struct stat st;
	int fd = open(path, O_RDONLY | O_CLOEXEC), err;

	if (fd < 0) {
		err = -errno;
		snprintf(error, size, "can't read the key file %s: %s; %s", path, strerror(errno),
			 err == -ENOENT ? create_hint : permissions_hint);
		return err;
	}
	if (fstat(fd, &st) < 0 || (st.st_mode & (S_IRWXO | S_IWGRP))) {
		close(fd);
		snprintf(error, size, "everyone can access the key file %s; %s", path,
			 permissions_hint);
		return -EPERM;
	}
	return fd;
}

static int read_key(const char *text, struct hf_cluster_key *key)
{
	size_t length = 0;
	const char *end = NULL;

	if (strlen(text) != 2 * sizeof(key->bytes) ||
	    sodium_hex2bin(key->bytes, sizeof(key->bytes), text, 2 * sizeof(key->bytes), NULL,
			   &length, &end))
		return -EINVAL;
	return length == sizeof(key->bytes) && !*end ? 0 : -EINVAL;
}

/* Returns what is wrong with the line, or NULL. */
static const char *read_line(const char *line, struct hf_key_ring *ring, bool *has_flow)
{
	if (!line[0] || line[0] == '#')
		return NULL;
	if (strncmp(line, FLOW_PREFIX, strlen(FLOW_PREFIX)) == 0) {
		if (*has_flow)
			return "a second flow key; keep one";
		*has_flow = true;
		return read_key(line + strlen(FLOW_PREFIX), &ring->flow) < 0
			       ? "`flow` needs 64 hexadecimal digits"
			       : NULL;
	}
	if (ring->count == HF_KEY_RING_MAX)
		return "more than 8 keys; remove old ones";
	if (read_key(line, &ring->key[ring->count]) < 0)
		return "a key is 64 hexadecimal digits";
	ring->count++;
	return NULL;
}

static int read_lines(const char *path, char *text, struct hf_key_ring *ring, char *error,
		      size_t size)
{
	bool has_flow = false;
	int number = 0;
	char *line;

	while ((line = strsep(&text, "\n"))) {
		const char *problem = read_line(line, ring, &has_flow);

		number++;
		if (!problem)
			continue;
		snprintf(error, size, "the key file %s, line %d: %s; " HINT_CREATE, path, number,
			 problem);
		return -EINVAL;
	}
	if (!ring->count) {
		snprintf(error, size, "the key file %s has no key; " HINT_CREATE, path);
		return -EINVAL;
	}
	if (!has_flow)
		ring->flow = ring->key[0];
	return 0;
}

int hf_key_ring_read(const char *path, struct hf_key_ring *ring, char *error, size_t size)
{
	char text[FILE_MAX + 1];
	int fd = open_private(path, HINT_CREATE, HINT_PERMISSIONS, error, size), err = -EINVAL;
	ssize_t got;

	memset(ring, 0, sizeof(*ring));
	if (fd < 0)
		return fd;
	got = read(fd, text, sizeof(text));
	close(fd);
	if (got < 0 || got == sizeof(text) || memchr(text, '\0', got)) {
		snprintf(error, size, "the key file %s is not a text file with keys; " HINT_CREATE,
			 path);
	} else {
		text[got] = '\0';
		err = read_lines(path, text, ring, error, size);
	}
	sodium_memzero(text, sizeof(text));
	if (err)
		sodium_memzero(ring, sizeof(*ring));
	return err;
}

int hf_key_read(const char *path, uint8_t *key, size_t bytes, char *error, size_t size)
{
	char text[256] = "", create_hint[80];
	size_t length = 0;
	const char *end;
	int fd, err;

	snprintf(create_hint, sizeof(create_hint),
		 "create one with `(umask 077; openssl rand -hex %zu >FILE)`", bytes);
	fd = open_private(path, create_hint, "`chown root` it and `chmod 600` it", error, size);
	if (fd < 0)
		return fd;
	err = read(fd, text, sizeof(text) - 1) < 0 ||
	      sodium_hex2bin(key, bytes, text, strcspn(text, "\n"), NULL, &length, &end) < 0 ||
	      length != bytes || *end != '\n' || end[1];
	close(fd);
	sodium_memzero(text, sizeof(text));
	if (!err)
		return 0;
	snprintf(error, size, "the key file %s is not one line of %zu hexadecimal digits; %s", path,
		 2 * bytes, create_hint);
	return -EINVAL;
}

bool hf_key_file_is_readable_by(const char *path, const char *group)
{
	const struct group *g = getgrnam(group);
	struct stat st;

	return g && stat(path, &st) == 0 && st.st_gid == g->gr_gid && (st.st_mode & S_IRGRP);
}

void hf_key_ring_insecure(struct hf_key_ring *ring)
{
	memset(ring, 0, sizeof(*ring));
	ring->count = 1;
}

void hf_key_derive(const struct hf_cluster_key *key, enum hf_key_use use, void *derived,
		   size_t size)
{
	crypto_kdf_derive_from_key(derived, size, use, CONTEXT, key->bytes);
}
