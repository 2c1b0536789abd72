/* SPDX-License-Identifier: BSD-2-Clause */
/* The default ID of a backend in QUIC connection IDs and in cookies. */
#ifndef HF_CONFIG_SERVER_ID_H
#define HF_CONFIG_SERVER_ID_H

#include "lib/config/config.h"

/* Writes a backend's default QUIC server ID: the first bytes of its name's SHA-256. Operators can
 * compute it, too: printf %s web1 | sha256sum. */
void hf_server_id_of_name(const char *name, uint8_t id[HF_CONFIG_SERVER_ID_MAX]);

/* Returns a backend's default ID in TCP timestamp cookies: the first `bits` bits (1 to 16) of its
 * name's SHA-256. */
uint32_t hf_cookie_id_of_name(const char *name, uint32_t bits);

#endif
