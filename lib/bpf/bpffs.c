// SPDX-License-Identifier: BSD-2-Clause
#include "lib/bpf/bpffs.h"

#include <bpf/bpf.h>
#include <dirent.h>
#include <errno.h>
#include <linux/magic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "lib/base/cleanup.h"
#include "lib/base/format.h"
#include "lib/base/log.h"

const char *hf_bpffs_path(const char *instance, const char *bpffs_pin,
			  char path[HF_BPFFS_PATH_SIZE])
{
	snprintf(path, HF_BPFFS_PATH_SIZE, "%s/%.100s%s%.100s", HF_BPFFS_ROOT, instance,
		 bpffs_pin ? "/" : "", bpffs_pin ? bpffs_pin : "");
	return path;
}

static int make_directory(const char *path)
{
	int err;

	if (mkdir(path, 0700) == 0 || errno == EEXIST)
		return 0;
	err = -errno;
	hf_error("can't create the directory %s for pinned BPF objects: %s; run as root", path,
		 strerror(-err));
	return err;
}

int hf_bpffs_make_dir(const char *instance)
{
	char path[HF_BPFFS_PATH_SIZE];
	struct statfs fs;
	int err;

	if (statfs(HF_BPFFS, &fs) < 0 || fs.f_type != BPF_FS_MAGIC) {
		hf_error("no BPF file system at %s, which keeps the data plane running without its "
			 "daemon; `mount -t bpf bpf %s`",
			 HF_BPFFS, HF_BPFFS);
		return -ENODEV;
	}
	err = make_directory(HF_BPFFS_ROOT);
	return err ? err : make_directory(hf_bpffs_path(instance, NULL, path));
}

int hf_bpffs_pin(const char *instance, const char *bpffs_pin, int fd)
{
	char path[HF_BPFFS_PATH_SIZE];
	int err;

	hf_bpffs_path(instance, bpffs_pin, path);
	if (unlink(path) < 0 && errno != ENOENT)
		err = -errno;
	else
		err = bpf_obj_pin(fd, path);
	if (err)
		hf_error("can't pin %s: %s", path, strerror(-err));
	return err;
}

/* Marks a pin that is staged, but not yet committed. It is a prefix because the pins of links end
 * in an interface's name, which could look like any suffix. */
#define STAGED_PREFIX "new-"

int hf_bpffs_stage(const char *instance, const char *bpffs_pin, int fd)
{
	return hf_bpffs_pin(instance, HF_FORMAT(STAGED_PREFIX "%s", bpffs_pin), fd);
}

int hf_bpffs_open_staged(const char *instance, const char *bpffs_pin)
{
	return hf_bpffs_open(instance, HF_FORMAT(STAGED_PREFIX "%s", bpffs_pin));
}

static int commit_bpffs_pin(const char *instance, const char *bpffs_pin)
{
	char from[HF_BPFFS_PATH_SIZE], to[HF_BPFFS_PATH_SIZE];
	int err;

	hf_bpffs_path(instance, HF_FORMAT(STAGED_PREFIX "%s", bpffs_pin), from);
	if (rename(from, hf_bpffs_path(instance, bpffs_pin, to)) == 0)
		return 0;
	err = -errno;
	hf_error("can't rename %s to %s: %s", from, to, strerror(-err));
	return err;
}

static bool is_staged(void *context, const char *bpffs_pin)
{
	(void)context;
	return strncmp(bpffs_pin, STAGED_PREFIX, strlen(STAGED_PREFIX)) == 0;
}

/* Lists the pins first, because a directory that changes meanwhile may be listed incompletely. */
int hf_bpffs_commit(const char *instance, const char *last)
{
	char path[HF_BPFFS_PATH_SIZE];
	struct dirent **bpffs_pins = NULL;
	int count = scandir(hf_bpffs_path(instance, NULL, path), &bpffs_pins, NULL, NULL);
	int err = count < 0 && errno == ENOMEM ? -ENOMEM : 0;

	for (int i = 0; i < count; i++) {
		const char *name = bpffs_pins[i]->d_name;

		if (!err && is_staged(NULL, name) &&
		    strcmp(name + strlen(STAGED_PREFIX), last) != 0)
			err = commit_bpffs_pin(instance, name + strlen(STAGED_PREFIX));
		free(bpffs_pins[i]);
	}
	free(bpffs_pins);
	return err ? err : commit_bpffs_pin(instance, last);
}

int hf_bpffs_rollback(const char *instance)
{
	return hf_bpffs_unpin(instance, is_staged, NULL);
}

int hf_bpffs_open(const char *instance, const char *bpffs_pin)
{
	char path[HF_BPFFS_PATH_SIZE];

	return bpf_obj_get(hf_bpffs_path(instance, bpffs_pin, path));
}

int hf_bpffs_open_map(const char *instance, const char *bpffs_pin, uint32_t value_size)
{
	struct bpf_map_info info = { 0 };
	__u32 length = sizeof(info);
	int map = hf_bpffs_open(instance, bpffs_pin), err;

	if (map < 0)
		return map;
	err = bpf_obj_get_info_by_fd(map, &info, &length);
	if (!err && info.value_size == value_size)
		return map;
	close(map);
	return err ? err : -EINVAL;
}

int hf_bpffs_for_each(const char *instance, void (*visit)(void *context, const char *bpffs_pin),
		      void *context)
{
	char path[HF_BPFFS_PATH_SIZE];
	HF_AUTO_CLOSEDIR DIR *directory = opendir(hf_bpffs_path(instance, NULL, path));
	struct dirent *entry;

	if (!directory)
		return errno == ENOENT ? 0 : -errno;
	while ((entry = readdir(directory)))
		if (entry->d_name[0] != '.')
			visit(context, entry->d_name);
	return 0;
}

int hf_bpffs_unpin(const char *instance, bool (*remove)(void *context, const char *bpffs_pin),
		   void *context)
{
	char path[HF_BPFFS_PATH_SIZE];
	struct dirent *entry;
	HF_AUTO_CLOSEDIR DIR *directory = opendir(hf_bpffs_path(instance, NULL, path));
	int err = 0;

	if (!directory)
		return errno == ENOENT ? 0 : -errno;
	while ((entry = readdir(directory))) {
		if (entry->d_name[0] == '.' || !remove(context, entry->d_name))
			continue;
		hf_bpffs_path(instance, entry->d_name, path);
		/* ENOENT is no error: the `remove` callback may have unlinked this pin itself. */
		if (unlink(path) < 0 && errno != ENOENT) {
			err = -errno;
			hf_error("can't remove %s: %s", path, strerror(errno));
		}
	}
	return err;
}

void hf_bpffs_remove_dir(const char *instance)
{
	char path[HF_BPFFS_PATH_SIZE];

	if (rmdir(hf_bpffs_path(instance, NULL, path)) == 0)
		rmdir(HF_BPFFS_ROOT); /* fails while another instance is there */
}

bool hf_bpf_get_info_and_close(int fd, void *info, uint32_t size)
{
	HF_AUTO_CLOSE int object = fd;

	return object >= 0 && bpf_obj_get_info_by_fd(object, info, &size) == 0;
}

uint32_t hf_bpf_program_id(int program)
{
	struct bpf_prog_info info = { 0 };

	hf_bpf_get_info_and_close(dup(program), &info, sizeof(info));
	return info.id;
}
