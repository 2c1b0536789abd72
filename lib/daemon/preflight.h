/* SPDX-License-Identifier: BSD-2-Clause */
/* Checks and preparations at a daemon's start. Functions return 0 or a negative errno; errors are
 * logged with their remedy. */
#ifndef HF_PREFLIGHT_H
#define HF_PREFLIGHT_H

#include <stdbool.h>

/* Checks that this process may load BPF programs and change the network. Returns -EPERM if not. */
int hf_preflight_check_capabilities(void);

#define HF_RUN_DIRECTORY "/run/holdfast"

/* Acquires the lock that allows one process for each instance of a program. Returns its descriptor:
 * the lock is held until that is closed. Returns -EBUSY if another process has it. Makes the
 * directory if there is none. */
int hf_preflight_lock(const char *directory, const char *program, const char *instance);
/* Whether a process holds the lock of hf_preflight_lock(), in HF_RUN_DIRECTORY. */
bool hf_preflight_is_locked(const char *program, const char *instance);

/* Drops all capabilities except CAP_BPF, CAP_NET_ADMIN and CAP_PERFMON and, for programs that start
 * processes as other users, CAP_SETUID and CAP_SETGID. Returns 0 or -EPERM. */
int hf_preflight_drop_capabilities(bool changes_users);
/* Drops only CAP_SYS_ADMIN. Returns 0 or -EPERM. */
int hf_preflight_drop_admin(void);

/* Between these two calls SIGHUP, SIGTERM and SIGINT are blocked: they don't interrupt the start,
 * and a request to reload is carried out after it. hf_daemon_main() makes the first call, the
 * daemon the second one, when its event loop is about to run. The first call also ignores SIGPIPE,
 * so that writing to a closed connection returns an error and does not end the program. */
void hf_preflight_block_signals(void);
void hf_preflight_unblock_signals(void);

/* Raises the soft limit on open files, as far as the hard limit allows. systemd's default of 1,024
 * is too low: a node needs a descriptor for each pool that changes, and for each running health
 * check. */
void hf_preflight_raise_file_limit(void);

#endif
