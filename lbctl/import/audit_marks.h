/* SPDX-License-Identifier: BSD-2-Clause */
/* Compares statements of keepalived.conf with the result of the import, and marks those that are
 * carried over. The audit (audit.h) reports all others. */
#ifndef HF_LBCTL_IMPORT_AUDIT_MARKS_H
#define HF_LBCTL_IMPORT_AUDIT_MARKS_H

#include "lbctl/import/model.h"
#include "lbctl/import/vrrp_group.h"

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
	/* How many words after the keyword are compared; further ones are reported as dropped. */
	uint32_t values;
	/* Whether the converted configuration has the statement's setting unchanged. If not, this
	 * callback may add a diagnostic. */
	bool (*matches)(const struct hf_audit_context *result, const struct hf_statement *s);
};

/* Marks a statement of keepalived.conf, and the blocks around it, as carried over into Holdfast's
 * configuration. Statements inside its own block are not marked. Words after the first `values` are
 * reported as dropped. */
void hf_audit_mark_carried(struct hf_import *import, const struct hf_statement *s, uint32_t values);

/* Marks a block of keepalived.conf as carried over into Holdfast's configuration, and each of its
 * statements for which a row of `table` finds the same setting in `result`. */
void hf_audit_block(const struct hf_audit_context *result, const struct hf_comparison *table,
		    const struct hf_statement *block);

/* A comparison callback for settings that are always carried over. Returns true unless a later
 * statement with the same keyword overrides `s`. */
bool hf_audit_is_last(const struct hf_audit_context *result, const struct hf_statement *s);

/* These return whether the statement's value equals that of `key` in the pool's health check, and
 * add a diagnostic if not. `offset` is added to keepalived's value first: `retry 2` equals `fall:
 * 3`. */
bool hf_audit_time(struct hf_import *import, const struct hf_statement *s, const char *key,
		   uint32_t ms);
bool hf_audit_count(struct hf_import *import, const struct hf_statement *s, const char *key,
		    uint32_t count, uint32_t offset);

#endif
