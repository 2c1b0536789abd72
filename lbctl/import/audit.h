/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Makes sure that no statement of keepalived.conf is changed or dropped without a diagnostic.
 *
 * It is not enough that a statement was read, because later steps merge and limit values. So when
 * the pools are final, each statement is compared with them. It counts as carried over only if a
 * comparison finds its value there. All other statements are reported, also those that no code here
 * knows of. A diagnostic about a block that is left out stands for its contents.
 */
#ifndef HF_LBCTL_IMPORT_AUDIT_H
#define HF_LBCTL_IMPORT_AUDIT_H

#include "lbctl/import/keywords.h"
#include "lbctl/import/vrrp.h"

/* What a block of keepalived.conf was converted to. Members that do not apply are NULL. */
struct hf_audit_context {
	struct hf_import *import;
	const struct hf_virtual_server *server;
	const struct hf_real_server *real;
	const struct hf_vrrp_group *group;
};

#define HF_ANY_VALUES UINT32_MAX

/* A row of a table that says how to compare statements with the result. The last row has no
 * keywords. */
struct hf_comparison {
	const char *keywords; /* separated by blanks */
	uint32_t values;      /* number of words after the keyword that the comparison covers */
	/* Whether the result has the statement's setting unchanged. If not, this may add a
	 * diagnostic. */
	bool (*matches)(const struct hf_audit_context *result, const struct hf_statement *s);
};

void hf_audit(struct hf_import *import);

/* The two parts of hf_audit(), in audit_servers.c and audit_vrrp.c. */
void hf_audit_servers(struct hf_import *import);
void hf_audit_vrrp(struct hf_import *import);

/* Marks the statement and the blocks around it as carried over, but not its contents. */
void hf_audit_mark_carried(struct hf_import *import, const struct hf_statement *s, uint32_t values);

/* Compares the statements of a block that is carried over. */
void hf_audit_block(const struct hf_audit_context *result, const struct hf_comparison *table,
		    const struct hf_statement *block);

/* The comparison for a setting that Holdfast applies anyway, or copies: true unless a later line
 * replaces the statement. */
bool hf_audit_is_last(const struct hf_audit_context *result, const struct hf_statement *s);

/* These compare the statement's value with a key of the pool's check, and add a diagnostic if they
 * differ. `offset` is by how much the key's value exceeds keepalived's for the same behaviour. */
bool hf_audit_time(struct hf_import *import, const struct hf_statement *s, const char *key,
		   uint32_t ms);
bool hf_audit_count(struct hf_import *import, const struct hf_statement *s, const char *key,
		    uint32_t count, uint32_t offset);

#endif
