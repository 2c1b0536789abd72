/* SPDX-License-Identifier: BSD-2-Clause */
/* Parses IPVS connections, as `ipvsadm -Lnc` lists them. No I/O. */
#ifndef HF_LBCTL_CHANGES_IPVS_CONNECTIONS_H
#define HF_LBCTL_CHANGES_IPVS_CONNECTIONS_H

#include <stdbool.h>

#include "lib/net/address.h"

struct hf_ipvs_connection {
	struct hf_address client, vip, backend;
	uint16_t client_port, vip_port; /* host order */
	uint8_t protocol;
};

/* The kinds of lines in the listing. */
enum hf_ipvs_line {
	HF_IPVS_OPEN,	/* an open connection */
	HF_IPVS_OTHER,	/* an opening or closed connection, a persistence template, or a heading */
	HF_IPVS_INVALID /* not a line of ipvsadm's output */
};

/* Parses a line, without its newline. Sets *connection only for HF_IPVS_OPEN. */
enum hf_ipvs_line hf_ipvs_parse_line(const char *line, struct hf_ipvs_connection *connection);

#endif
