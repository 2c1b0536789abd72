/* SPDX-License-Identifier: BSD-2-Clause */
/* The state of an import: its memory, and its diagnostics for the operator. */
#ifndef HF_LBCTL_IMPORT_DIAGNOSTICS_H
#define HF_LBCTL_IMPORT_DIAGNOSTICS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include "lib/net/address.h"

/* A location in a configuration file. Line 0 means the whole file. */
struct hf_location {
	const char *file;
	uint32_t line;
	/* Which of the line's statements (lexer.h); NULL: none in particular. */
	struct hf_statement *statement;
};

enum hf_import_verdict {
	HF_IMPORT_SKIPPED, /* keepalived skips the line, too */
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
	struct hf_virtual_server *servers;	  /* model.h */
	uint32_t server_count;
	uint32_t backend_count; /* number of backends that are written (convert.c) */
	/* keepalived's parsed file; NULL: the input is of another kind. */
	const struct hf_statement *root;
	/* The client certificate that SSL_GET presents; NULL: none. */
	const char *cert_file, *key_file;
	struct hf_lvs_timeouts timeouts;
	uint32_t vip_lengths[8]; /* lengths of the VIPs' prefixes (group.c); 0: unused */
	/* Whether this host has the address; NULL: it has none. */
	bool (*is_own_address)(const struct hf_address *address);
	/* This host's addresses, without the loopback device. */
	const struct hf_import_network *networks;
	uint32_t network_count;
	const struct hf_script_host *script_host; /* scripts.h; NULL: scripts are not reviewed */
	struct hf_listed_vip *vips;		  /* vips.h */
	struct hf_vrrp_group *groups;		  /* vrrp.h; only if there is no virtual server */
	/* The servers of VRRP that the operator has named. */
	const struct hf_address *given_servers;
	uint32_t given_count;
	bool is_replacing; /* the file belongs to a keepalived that runs on this host */
	void **memory;
	size_t memory_count;
};

void hf_import_free(struct hf_import *import);

/* Makes space for one more entry in a list of `count` entries, which is NULL or from this function.
 * Its size doubles at each power of 2. Returns the list, which may have moved. */
void *hf_import_grow(void *list, size_t count, size_t size);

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

/* Sorts diagnostics by line, and removes duplicates. */
void hf_import_sort_diagnostics(struct hf_import *import);
/* Prints each diagnostic on a line: "FILE:LINE: VERDICT: TEXT". */
void hf_import_print_diagnostics(const struct hf_import *import, FILE *out);
void hf_diagnostic_print(const struct hf_diagnostic *diagnostic, FILE *out);
const char *hf_import_verdict_name(enum hf_import_verdict verdict);

#endif
