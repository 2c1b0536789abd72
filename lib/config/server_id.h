/* SPDX-License-Identifier: BSD-2-Clause */
/* The default ID of a backend in QUIC connection IDs and in cookies. */
#ifndef HF_CONFIG_SERVER_ID_H
#define HF_CONFIG_SERVER_ID_H

#include "lib/config/config.h"

/* The first bytes of the name's SHA-256, which anyone can compute: printf %s web1 | sha256sum. */
void hf_server_id_of_name(const char *name, uint8_t id[HF_CONFIG_SERVER_ID_MAX]);

/* The first `bits` bits of the name's SHA-256, as a number: 1 to 16 bits. */
uint32_t hf_cookie_id_of_name(const char *name, uint32_t bits);

#endif
