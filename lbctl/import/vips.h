/* SPDX-License-Identifier: BSD-2-Clause */
/* The addresses that keepalived moves, with or without virtual servers. */
#ifndef HF_LBCTL_IMPORT_VIPS_H
#define HF_LBCTL_IMPORT_VIPS_H

#include "lbctl/import/lexer.h"

/* The keywords of the blocks that list VIPs, separated by blanks. */
#define HF_VRRP_VIPS "virtual_ipaddress virtual_ipaddress_excluded"

struct hf_listed_vip {
	struct hf_location place;
	struct hf_address address;
	const char *interface; /* "" if the file names none */
	struct hf_listed_vip *next;
};

/* Parses ADDRESS or ADDRESS/LENGTH. */
bool hf_import_vrrp_address(const char *word, struct hf_address *address);

/* Fills import->vips from import->root. */
void hf_vips_list(struct hf_import *import);

/* Return the VIP with this address, or the first one that a text mentions; or NULL. */
const struct hf_listed_vip *hf_vips_find(const struct hf_import *import,
					 const struct hf_address *address);
const struct hf_listed_vip *hf_vips_find_in(const struct hf_import *import, const char *text);

/* Whether this host has the address at this moment. */
bool hf_vips_is_on_this_host(const struct hf_import *import, const struct hf_address *vip);

/* Returns the interface of a line of virtual_ipaddress, or "". */
const char *hf_vips_interface(const struct hf_statement *line);

#endif
