/* SPDX-License-Identifier: BSD-2-Clause */
/* Local variables that are released at the end of their block: `HF_AUTO_CLOSE int fd = open(...)`.
 * Each must be initialised, and may be negative or NULL. */
#ifndef HF_CLEANUP_H
#define HF_CLEANUP_H

#include <dirent.h>
#include <ifaddrs.h>
#include <stdio.h>
#include <unistd.h>

#define HF_AUTO_CLOSE	    __attribute__((cleanup(hf_cleanup_fd)))
#define HF_AUTO_FCLOSE	    __attribute__((cleanup(hf_cleanup_file)))
#define HF_AUTO_CLOSEDIR    __attribute__((cleanup(hf_cleanup_dir)))
#define HF_AUTO_FREEIFADDRS __attribute__((cleanup(hf_cleanup_ifaddrs)))

static inline void hf_cleanup_fd(const int *fd)
{
	if (*fd >= 0)
		close(*fd);
}

static inline void hf_cleanup_file(FILE **file)
{
	if (*file)
		fclose(*file);
}

static inline void hf_cleanup_dir(DIR **directory)
{
	if (*directory)
		closedir(*directory);
}

static inline void hf_cleanup_ifaddrs(struct ifaddrs **list)
{
	freeifaddrs(*list);
}

#endif
