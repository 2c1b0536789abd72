/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The cookie in the timestamps of this host's connections (lib/packet/cookie.h). It is fixed when
 * lbhost starts with cookies for the first time, and stays in the kernel until `lbhost --detach`:
 * if it changed, clients would treat new packets as old ones, and drop them (RFC 7323 section 5,
 * PAWS).
 */
#ifndef HF_LBHOST_COOKIE_H
#define HF_LBHOST_COOKIE_H

#include <stdbool.h>
#include <stdint.h>

#include "lbhost/bpf/types.h"

#define HF_COOKIE_BPFFS_PIN "cookie"

struct hf_cookie_settings {
	uint32_t id, bits;    /* the backend's ID and its width; 0 bits: no cookies */
	const char *key_file; /* path of the key, which is 16 bytes as hex digits */
};

/* Reads "ID/BITS", as `lbctl cookie` prints it. Returns false if the text is invalid. */
bool hf_cookie_parse(const char *text, struct hf_cookie_settings *settings);

/* Writes the parameters of the TCP timestamp cookie to *cookie: those that this instance already
 * has in bpffs, or else new ones from the settings. Returns 0 or a negative errno, logged. */
int hf_cookie_open(const char *instance, const struct hf_cookie_settings *settings,
		   struct hf_host_cookie *cookie);

/* Pins the parameters of the TCP timestamp cookie in bpffs, unless the instance has some already.
 * Call it once the programs are loaded. Returns 0 or a negative errno, logged. */
int hf_cookie_store(const char *instance, const struct hf_host_cookie *cookie);

/* Reads the parameters of this instance's TCP timestamp cookie from bpffs. Returns false if it has
 * none. */
bool hf_cookie_find(const char *instance, struct hf_host_cookie *cookie);

/* Returns the sysctl tcp_timestamps of this network namespace, or -1 if it can't be read. New
 * connections have cookies only if it is 2. */
int hf_read_tcp_timestamps(void);

/* Timestamp cookies encode the time of day, by an offset that was fixed at their first use. Returns
 * by how many milliseconds the host's wall clock has since moved ahead of that time. */
int32_t hf_cookie_lag(const struct hf_host_cookie *cookie);

#endif
