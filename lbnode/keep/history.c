// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/keep/history.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "lbnode/keep/state_file.h"
#include "lib/log.h"

#define IN_FORCE    "yaml"
#define BEFORE	    "before.yaml"
#define UNCONFIRMED "unconfirmed" /* holds the number of seconds */

static bool is_unconfirmed(const char *instance)
{
	size_t length;
	char *text = hf_state_load(instance, UNCONFIRMED, &length);
	bool waits = text && atoi(text);

	free(text);
	return waits;
}

/* If the configuration has not changed, the file keeps its time, which tells when it was put in
 * force. The former one is written first, so that it is not lost if this host dies in between. */
void hf_history_save(const char *instance, const struct hf_config *config)
{
	size_t former_length;
	uint8_t *former = hf_state_load(instance, IN_FORCE, &former_length);

	if (!former || config->text_length != former_length ||
	    memcmp(config->text, former, former_length) != 0) {
		if (former && !is_unconfirmed(instance))
			hf_state_save(instance, BEFORE, former, former_length);
		hf_state_save(instance, IN_FORCE, config->text, config->text_length);
	}
	free(former);
}

uint8_t *hf_history_text(const char *instance, size_t *length)
{
	return hf_state_load(instance, IN_FORCE, length);
}

static const struct hf_config *load_kept(const char *instance, const char *what)
{
	const struct hf_config *config = NULL;
	struct hf_config_error error;
	char path[PATH_MAX];

	snprintf(path, sizeof(path), HF_STATE_DIRECTORY "/%s.%s", instance, what);
	return hf_config_load(path, &config, &error) == 0 ? config : NULL;
}

const struct hf_config *hf_history_load(const char *instance)
{
	return load_kept(instance, IN_FORCE);
}

const struct hf_config *hf_history_load_before(const char *instance, struct hf_ms within)
{
	char path[PATH_MAX];
	struct stat about;

	snprintf(path, sizeof(path), HF_STATE_DIRECTORY "/%s." IN_FORCE, instance);
	if (stat(path, &about) < 0 || time(NULL) - about.st_mtime > within.ms / 1000)
		return NULL;
	return load_kept(instance, BEFORE);
}

void hf_history_set_unconfirmed(const char *instance, uint32_t seconds)
{
	char text[16];

	if (!seconds && !is_unconfirmed(instance))
		return;
	snprintf(text, sizeof(text), "%u\n", seconds);
	hf_state_save(instance, UNCONFIRMED, text, strlen(text));
}

int hf_write_like(const char *model, const char *path, const void *text, size_t length)
{
	struct stat about;
	int fd, err = 0;

	if (stat(model, &about) < 0)
		return -errno;
	fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, about.st_mode & 0777);
	if (fd < 0)
		return -errno;
	/* open() leaves out what the umask has. */
	if (fchmod(fd, about.st_mode & 0777) < 0 || write(fd, text, length) != (ssize_t)length ||
	    fsync(fd) < 0 || (about.st_gid != getegid() && fchown(fd, (uid_t)-1, about.st_gid) < 0))
		err = -errno;
	close(fd);
	return err;
}

/* Replaces the file in one step. */
static int replace_file(const char *path, const uint8_t *text, size_t length)
{
	char next[PATH_MAX + 8];
	int err;

	snprintf(next, sizeof(next), "%s.new", path);
	err = hf_write_like(path, next, text, length);
	if (!err && rename(next, path) < 0)
		err = -errno;
	if (err)
		unlink(next);
	return err;
}

/* Checks the text that was kept, since a later version may have written one that this version
 * refuses. */
static int check_kept(const char *instance)
{
	const struct hf_config *config = NULL;
	struct hf_config_error error;
	char path[PATH_MAX];
	int err;

	snprintf(path, sizeof(path), HF_STATE_DIRECTORY "/%s." BEFORE, instance);
	err = hf_config_load(path, &config, &error);
	if (err)
		hf_error("the former configuration is not valid any more, and this one stays: %s",
			 error.text);
	hf_config_free(config);
	return err;
}

int hf_history_go_back(const char *instance, const char *config_path)
{
	char path[PATH_MAX];
	size_t length;
	uint8_t *text = hf_state_load(instance, BEFORE, &length);
	int err = -ENOENT;

	if (!text) {
		hf_error("there is no former configuration: this one has been in force all the "
			 "time");
		return err;
	}
	err = check_kept(instance);
	if (err) {
		free(text);
		return err;
	}
	err = realpath(config_path, path) ? replace_file(path, text, length) : -errno;
	free(text);
	if (err)
		hf_error("%s can't be replaced: %s; the former one is " HF_STATE_DIRECTORY
			 "/%s." BEFORE ": copy it there, and `lbctl reload`",
			 config_path, strerror(-err), instance);
	return err;
}

void hf_history_undo_unconfirmed(const char *instance, const char *config_path)
{
	if (!is_unconfirmed(instance))
		return;
	if (hf_history_go_back(instance, config_path) == 0)
		hf_warning("restarted before its configuration was confirmed, so the former one is "
			   "in force");
	hf_history_set_unconfirmed(instance, 0);
}
