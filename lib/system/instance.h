/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder says under which names Holdfast's programs run on a host: instances, groups, marker
 * files and pods. Start here.
 *
 * Names of instances, so that several daemons of one kind can run on a host. They are part of the
 * names of sockets, locks, bpffs pins and files, and appear in JSON.
 */
#ifndef HF_INSTANCE_H
#define HF_INSTANCE_H

#include <stdbool.h>

/* Where the files of all instances outlast a reboot. */
#define HF_STATE_DIRECTORY "/var/lib/holdfast"

/* The environment variable that names the instance for programs without --instance. */
#define HF_INSTANCE_VARIABLE "HOLDFAST_INSTANCE"

/* Returns whether the name can be used everywhere: it has no slashes, since files are named after
 * it; no dots, which bpffs refuses; no characters that need escapes in JSON and logs; and it is
 * short enough for a socket's path. */
bool hf_instance_name_is_valid(const char *name);

/* Returns the instance that the option names (`option`, may be NULL), else the one that the
 * environment names, else `fallback`. Returns NULL if that name is invalid, with the reason in
 * `error`. */
#define HF_INSTANCE_ERROR_SIZE 256
const char *hf_instance_choose(const char *option, const char *fallback,
			       char error[HF_INSTANCE_ERROR_SIZE]);

#endif
