/* SPDX-License-Identifier: BSD-2-Clause */
/* The state of an import: its memory, and its diagnostics for the operator. */
#ifndef HF_LBCTL_IMPORT_DIAGNOSTICS_H
#define HF_LBCTL_IMPORT_DIAGNOSTICS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include "lbctl/import/map.h"
#include "lbctl/import/statement.h"
#include "lib/net/address.h"

enum hf_import_verdict {
	HF_IMPORT_SKIPPED, /* the line is invalid, and keepalived ignores it, too */
	HF_IMPORT_KEPT,	   /* backends get their packets as before */
	HF_IMPORT_CHANGED, /* Holdfast does it in another way */
	HF_IMPORT_LOST,	   /* Holdfast does not do it; the diagnostic says what to do instead */
	HF_IMPORT_REFUSED, /* the file is wrong: nothing is written */
};

struct hf_diagnostic {
	struct hf_location place;
	enum hf_import_verdict verdict;
	char *text;
};

/* Time-outs of idle connections in IPVS, in seconds. 0: not set. */
struct hf_lvs_timeouts {
	uint32_t tcp, tcp_closing, udp;
};

/* An address of the host that imports. */
struct hf_import_network {
	const char *interface;
	struct hf_address address;
	struct hf_prefix subnet;
	bool forwards; /* the host forwards packets of this family that arrive on the interface */
};

/* An import: diagnostics, virtual servers, and all memory that they point to. */
struct hf_import {
	struct hf_diagnostic *diagnostics;
	uint32_t diagnostic_count;
	uint32_t count_of[HF_IMPORT_REFUSED + 1]; /* number of diagnostics, by verdict */
	struct hf_virtual_server *servers;	  /* the parsed virtual servers (model.h) */
	uint32_t server_count;
	uint32_t backend_count; /* number of backends in the generated configuration */
	/* keepalived's parsed file; NULL: the input is of another kind. */
	const struct hf_statement *root;
	/* The client certificate that SSL_GET presents; NULL: none. */
	const char *cert_file, *key_file;
	struct hf_lvs_timeouts timeouts;
	/* The different prefix lengths that VIPs use, which are limited; 0: free entry. */
	uint32_t vip_lengths[8];
	/* The number of services that are not left out, by their struct hf_prefix. */
	struct hf_import_map service_counts;
	/* Callback: whether this host has the address. If it is NULL, the host has none. */
	bool (*is_own_address)(const struct hf_address *address);
	/* This host's addresses, without the loopback device. */
	const struct hf_import_network *networks;
	uint32_t network_count;
	/* Inspects this host's files and processes; NULL: check scripts are not reviewed. */
	const struct hf_script_host *script_host;
	struct hf_listed_vip *vips; /* the addresses in virtual_ipaddress blocks (vips.h) */
	struct hf_import_map vips_by_address;
	/* VRRP groups (vrrp_group.h); only for a file without virtual servers. */
	struct hf_vrrp_group *groups;
	/* Only beside virtual servers: the groups that get the other ports of their VIPs. */
	struct hf_vrrp_group *directors;
	/* The addresses that the operator has given by --backend, for VRRP servers that the file
	 * does not name. */
	const struct hf_address *given_servers;
	uint32_t given_count;
	bool is_replacing; /* the file belongs to a keepalived that runs on this host */
	void **memory;
	size_t memory_count;
};

/* Allocate zeroed memory that belongs to the import, and copy a text to such memory. */
void *hf_import_allocate(struct hf_import *import, size_t size);
char *hf_import_copy(struct hf_import *import, const char *text, size_t length);

void hf_import_report(struct hf_import *import, struct hf_location place,
		      enum hf_import_verdict verdict, const char *format, ...)
	__attribute__((format(printf, 4, 5)));

#define HF_REPORT_LOST(import, place, ...) \
	hf_import_report(import, place, HF_IMPORT_LOST, __VA_ARGS__)
#define HF_REPORT_CHANGED(import, place, ...) \
	hf_import_report(import, place, HF_IMPORT_CHANGED, __VA_ARGS__)

/* Refuses an input that is too large. This diagnostic replaces all earlier ones, among which it
 * would be hard to find. */
#define HF_REFUSE_TOO_LARGE(import, place, ...) \
	(hf_import_clear_diagnostics(import),   \
	 hf_import_report(import, place, HF_IMPORT_REFUSED, __VA_ARGS__))

void hf_import_clear_diagnostics(struct hf_import *import);
/* Sorts diagnostics by line, and removes duplicates. */
void hf_import_sort_diagnostics(struct hf_import *import);
/* Prints each diagnostic on a line: "FILE:LINE: VERDICT: TEXT". */
void hf_import_print_diagnostics(const struct hf_import *import, FILE *out);
void hf_diagnostic_print(const struct hf_diagnostic *diagnostic, FILE *out);
const char *hf_import_verdict_name(enum hf_import_verdict verdict);

#endif
