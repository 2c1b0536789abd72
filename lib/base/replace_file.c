// SPDX-License-Identifier: BSD-2-Clause
#include "lib/base/replace_file.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/base/cleanup.h"

/* Gives the new file the owner, group and mode of the file that it replaces, or else those in
 * `file`. Most processes lack the right to set the owner, so that failure is ignored. Failing to
 * set the group is an error only if the group can read the file and others can't. */
static int set_access(int fd, const char *path, const struct hf_new_file *file)
{
	struct stat wanted, actual;

	if (fstat(fd, &actual) < 0)
		return -errno;
	if (file->is_generated || stat(path, &wanted) < 0)
		wanted = (struct stat){ .st_mode = file->mode,
					.st_uid = actual.st_uid,
					.st_gid = file->group ? file->group : actual.st_gid };
	if (wanted.st_gid != actual.st_gid && fchown(fd, (uid_t)-1, wanted.st_gid) < 0 &&
	    (wanted.st_mode & (S_IRGRP | S_IROTH)) == S_IRGRP)
		return -errno;
	if (fchmod(fd, wanted.st_mode & 0777) < 0)
		return -errno;
	if (wanted.st_uid != actual.st_uid && fchown(fd, wanted.st_uid, (gid_t)-1) < 0 &&
	    errno != EPERM)
		return -errno;
	return 0;
}

static int write_contents(int fd, const struct hf_new_file *file)
{
	for (size_t done = 0; done < file->length;) {
		const ssize_t written =
			write(fd, (const char *)file->bytes + done, file->length - done);

		if (written < 0)
			return -errno;
		done += written;
	}
	return !file->is_volatile && fsync(fd) < 0 ? -errno : 0;
}

int hf_write_temp_file(const char *path, const char *temp_path, const struct hf_new_file *file)
{
	int fd, err;

	unlink(temp_path); /* a crash may have left one */
	fd = open(temp_path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	if (fd < 0)
		return -errno;
	err = set_access(fd, path, file);
	if (!err)
		err = write_contents(fd, file);
	if (close(fd) < 0 && !err)
		err = -errno;
	if (err)
		unlink(temp_path);
	return err;
}

/* A rename is on disk once its directory is synced. Not every file system supports that. */
void hf_sync_directory_of(const char *path)
{
	char copy[PATH_MAX];
	HF_AUTO_CLOSE int fd = -1;

	snprintf(copy, sizeof(copy), "%s", path);
	fd = open(dirname(copy), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (fd >= 0)
		fsync(fd);
}

int hf_replace_file(const char *path, const struct hf_new_file *file)
{
	char target[PATH_MAX], temp_path[PATH_MAX];
	const char *slash, *name;
	int err;

	if (!file->is_generated && realpath(path, target))
		path = target;
	slash = strrchr(path, '/');
	name = slash ? slash + 1 : path;
	/* The temporary name begins with a dot, so programs that include all files of a directory
	 * skip it. */
	if (snprintf(temp_path, sizeof(temp_path), "%.*s.%s.new", (int)(name - path), path, name) >=
	    (int)sizeof(temp_path))
		return -ENAMETOOLONG;
	err = hf_write_temp_file(path, temp_path, file);
	if (!err && rename(temp_path, path) < 0) {
		err = -errno;
		unlink(temp_path);
	}
	if (!err && !file->is_volatile)
		hf_sync_directory_of(temp_path);
	return err;
}

int hf_replace_file_printed(const char *path, struct hf_new_file file,
			    void (*print)(FILE *out, const void *context), const void *context)
{
	char *text = NULL;
	FILE *out = open_memstream(&text, &file.length);
	int err = -ENOMEM;

	if (!out)
		return err;
	print(out, context);
	if (fclose(out) == 0) {
		file.bytes = text;
		err = hf_replace_file(path, &file);
		explicit_bzero(text, file.length); /* the text may contain keys */
	}
	free(text);
	return err;
}
