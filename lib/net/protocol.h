/* SPDX-License-Identifier: BSD-2-Clause */
/* IP protocols, by IANA's numbers and by name; and their ports. */
#ifndef HF_PROTOCOL_H
#define HF_PROTOCOL_H

#include <stdint.h>

#define HF_PROTOCOL_ALL	 255 /* stands for all protocols; IANA has reserved this number */
#define HF_PROTOCOL_TEXT 8   /* the longest name, and the NUL */

/* Reads a name that hf_protocol_format() writes, or a number. Returns 0 or -EINVAL. */
int hf_protocol_parse(const char *text, uint8_t *protocol);

/* Writes to and returns `text`, of HF_PROTOCOL_TEXT bytes: "tcp", "all", or the number of one that
 * has no name here. */
const char *hf_protocol_format(uint8_t protocol, char *text);

/* A range of ports, in host order, as text: "80", "1000-2000", or "all" for 0 to 65535.
 * hf_ports_parse() returns 0, or -EINVAL, also for port 0 alone. hf_ports_format() writes to and
 * returns `text`, of HF_PORTS_TEXT bytes. */
#define HF_PORTS_TEXT 12
int hf_ports_parse(const char *text, uint16_t *first, uint16_t *last);
const char *hf_ports_format(uint16_t first, uint16_t last, char *text);

#endif
