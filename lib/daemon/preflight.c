// SPDX-License-Identifier: BSD-2-Clause
#include "lib/daemon/preflight.h"

#include <cap-ng.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/base/cleanup.h"
#include "lib/base/format.h"
#include "lib/base/log.h"

/* The limit on open files that a daemon asks for. It is not simply the hard limit, which may be a
 * billion, because some health check commands close every possible descriptor. */
#define FILES_WANTED 65536

static const struct {
	int capability;
	const char *name;
} needed[] = {
	{ CAP_BPF, "CAP_BPF" },
	{ CAP_NET_ADMIN, "CAP_NET_ADMIN" },
	{ CAP_PERFMON, "CAP_PERFMON" },
};

#define NEEDED (sizeof(needed) / sizeof(needed[0]))

int hf_preflight_check_capabilities(void)
{
	for (size_t i = 0; i < NEEDED; i++) {
		if (capng_have_capability(CAPNG_EFFECTIVE, needed[i].capability))
			continue;
		hf_error("this process may not load BPF programs (%s is missing); run it as root, "
			 "or grant CAP_BPF, CAP_NET_ADMIN and CAP_PERFMON",
			 needed[i].name);
		return -EPERM;
	}
	return 0;
}

int hf_preflight_drop_capabilities(bool changes_users)
{
	/* Retain CAP_SETUID and CAP_SETGID only if the process has them. An operator's own systemd
	 * unit need not grant them. */
	bool retains_setuid = changes_users && capng_have_capability(CAPNG_PERMITTED, CAP_SETUID) &&
			      capng_have_capability(CAPNG_PERMITTED, CAP_SETGID);

	capng_clear(CAPNG_SELECT_BOTH);
	if (retains_setuid)
		capng_updatev(CAPNG_ADD, CAPNG_EFFECTIVE | CAPNG_PERMITTED, CAP_SETUID, CAP_SETGID,
			      -1);
	for (size_t i = 0; i < NEEDED; i++)
		capng_update(CAPNG_ADD, CAPNG_EFFECTIVE | CAPNG_PERMITTED, needed[i].capability);
	if (capng_apply(CAPNG_SELECT_CAPS) == 0)
		return 0;
	hf_error("can't drop capabilities that are not needed");
	return -EPERM;
}

int hf_preflight_drop_admin(void)
{
	capng_get_caps_process();
	capng_update(CAPNG_DROP, CAPNG_EFFECTIVE | CAPNG_PERMITTED, CAP_SYS_ADMIN);
	if (capng_apply(CAPNG_SELECT_CAPS) == 0)
		return 0;
	hf_error("can't drop CAP_SYS_ADMIN");
	return -EPERM;
}

void hf_preflight_raise_file_limit(void)
{
	struct rlimit limit;

	if (getrlimit(RLIMIT_NOFILE, &limit) < 0 || limit.rlim_cur >= FILES_WANTED)
		return;
	limit.rlim_cur = limit.rlim_max < FILES_WANTED ? limit.rlim_max : FILES_WANTED;
	setrlimit(RLIMIT_NOFILE, &limit);
}

static void log_locked(const char *program, const char *instance, const char *path, int fd)
{
	char pid[16] = "";
	ssize_t got = pread(fd, pid, sizeof(pid) - 1, 0);

	pid[got > 0 ? strcspn(pid, "\n") : 0] = '\0';
	hf_error("another %s already runs instance %s%s%s (lock %s); stop it first, or choose "
		 "another --instance",
		 program, instance, pid[0] ? ", process " : "", pid, path);
}

int hf_preflight_lock(const char *directory, const char *program, const char *instance)
{
	char path[256];
	int fd, err;

	snprintf(path, sizeof(path), "%s/%s-%s.lock", directory, program, instance);
	mkdir(directory, 0755);
	/* Mode 0600, because anyone who can read the file could hold the lock, and so prevent the
	 * program from starting. */
	fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
	if (fd < 0) {
		err = -errno;
		hf_error("can't open the lock %s: %s; run this as root, or as the owner of that "
			 "file",
			 path, strerror(errno));
		return err;
	}
	if (flock(fd, LOCK_EX | LOCK_NB) < 0) {
		err = errno == EWOULDBLOCK ? -EBUSY : -errno;
		log_locked(program, instance, path, fd);
		close(fd);
		return err;
	}
	if (ftruncate(fd, 0) < 0 || dprintf(fd, "%d\n", getpid()) < 0)
		hf_warning("can't write the process id to %s", path);
	return fd;
}

bool hf_preflight_is_locked(const char *program, const char *instance)
{
	HF_AUTO_CLOSE int fd = open(HF_FORMAT(HF_RUN_DIRECTORY "/%s-%s.lock", program, instance),
				    O_RDONLY | O_CLOEXEC);

	return fd >= 0 && flock(fd, LOCK_SH | LOCK_NB) < 0;
}

static void mask_signals(int how)
{
	sigset_t set;

	sigemptyset(&set);
	sigaddset(&set, SIGHUP);
	sigaddset(&set, SIGTERM);
	sigaddset(&set, SIGINT);
	sigprocmask(how, &set, NULL);
}

void hf_preflight_block_signals(void)
{
	signal(SIGPIPE, SIG_IGN);
	mask_signals(SIG_BLOCK);
}

void hf_preflight_unblock_signals(void)
{
	mask_signals(SIG_UNBLOCK);
}
