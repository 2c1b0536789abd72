/* SPDX-License-Identifier: BSD-2-Clause */
/* Tables of keepalived's keywords: the type of each value, the field that stores it, and a
 * diagnostic about it. */
#ifndef HF_LBCTL_IMPORT_KEYWORDS_H
#define HF_LBCTL_IMPORT_KEYWORDS_H

#include "lbctl/import/lexer.h"
#include "lbctl/import/lookup.h"
#include "lbctl/import/model.h"

/* The kind of value that a keyword has, and the type of its field. As in keepalived, further words
 * are ignored. */
enum hf_keyword_kind {
	HF_ARG_NOTHING, /* no value; sets a bool field */
	HF_ARG_TEXT,	/* const char * */
	HF_ARG_CHOICE,	/* const char *, one of `choices` */
	HF_ARG_NUMBER,	/* uint32_t, from `min` to `max` */
	HF_ARG_TIME,	/* seconds, stored as uint32_t milliseconds; not 0 if `min` is not 0 */
	HF_ARG_BOOLEAN, /* an optional true or false, which is validated but not stored */
	HF_ARG_ADDRESS, /* const char * */
	/* parse() reads the value, and gets the row's field as its target if there is one. */
	HF_ARG_ANY,
	HF_ARG_BLOCK, /* parse() reads the block */
};

/* Initialisers for a struct hf_keyword: its name and kind of value, and the field that stores the
 * value. The offset is stored plus 1, so that 0 means no field. */
#define HF_KEYWORD(word, argument) .name = (word), .kind = HF_ARG_##argument
#define HF_FIELD(type, member)	   .offset = offsetof(struct type, member) + 1

/* A row of a table of keepalived's keywords. The last row has no name, and its `shared` may point
 * to a further table that several blocks use. That table's fields are relative to the last row's
 * `offset` in the target. */
struct hf_keyword {
	const char *name; /* the keyword, or several separated by blanks */
	enum hf_keyword_kind kind;
	size_t offset; /* the field's offset in the target plus 1, from HF_FIELD(); 0: no field */
	uint32_t min, max; /* max 0: no limit */
	const char *choices;
	/* Text of a "lost" or "changed" diagnostic for each use; NULL: none. */
	const char *lost, *changed;
	void (*parse)(struct hf_import *import, void *target, const struct hf_statement *s);
	const struct hf_keyword *shared;
};

#define HF_TIMEOUT_MAX 2678400 /* IPVS's limit, in seconds */

/* Diagnostics about options that both keepalived and ipvsadm have. */
#define HF_NO_ENGINE                                                                           \
	"calls are distributed by the client's address, not by Call-ID, so all backends must " \
	"know all calls"
#define HF_NO_CHECKSUM	"Holdfast's tunnels have no option for checksums"
#define HF_NO_THRESHOLD "Holdfast does not limit connections to backends; limit them on the server"

/* Diagnostics about keywords that several blocks have. */
#define HF_NO_SCRIPTS "Holdfast runs no scripts on changes; `lbctl events --follow` reports them"
#define HF_UNKNOWN    "lbctl knows no such keyword here; remove it if you can do without it"
#define HF_NO_MAIL    "Holdfast sends no mail; let Prometheus alert (docs/operation/monitoring.md)"
#define HF_ALPHA                                                                                   \
	"a backend that is added serves after its first passed check, as with alpha; when a node " \
	"starts, backends serve until checks fail"

/* delay_loop and other times that virtual servers, real servers and checkers can have. The target
 * is a struct hf_check_times. */
extern const struct hf_keyword hf_import_time_keywords[];

/* Reads a block into the target. Unknown keywords go to hf_import_unknown(). */
void hf_import_parse_block(struct hf_import *import, const struct hf_keyword *keywords,
			   void *target, const struct hf_statement *block);

/* Adds a diagnostic that refuses the statement, and says what was expected. */
void hf_import_refuse(struct hf_import *import, const struct hf_statement *s, const char *expected);

/* Adds a diagnostic about a line with an invalid value, which keepalived logs and skips, so the
 * default applies. A line without a value is refused, because keepalived exits then. `expected`
 * says what a valid value is. */
void hf_import_skip_value(struct hf_import *import, const struct hf_statement *s,
			  const char *expected);

/* Adds a diagnostic about a line that keepalived logs and skips for this reason. */
void hf_import_skip(struct hf_import *import, const struct hf_statement *s, const char *reason);

/* Reports an unknown keyword as lost, because a later keepalived may know it. If it has a block, it
 * is refused, because keepalived would misread the rest of the file. */
void hf_import_unknown(struct hf_import *import, const struct hf_statement *s);

/* Parses a whole number within the limits. A `max` of 0 means no limit. */
bool hf_import_number(const char *text, uint32_t min, uint32_t max, uint32_t *number);

/* Parses the granularity of persistence: a mask for IPv4, or a prefix length for IPv6. */
bool hf_import_mask(const char *text, bool is_ipv4, struct hf_persistence *persistence);

/* Whether the text is one of `choices`, which are separated by blanks. */
bool hf_import_is_choice(const char *choices, const char *text);

/* Whether the statement begins with one of `keywords`, which are separated by blanks. */
bool hf_import_is_keyword(const struct hf_statement *s, const char *keywords);

/* Whether `word` is among the words after the statement's keyword. `s` may be NULL. */
bool hf_import_has_word(const struct hf_statement *s, const char *word);

/* Finds the address in the text, but not as part of a longer one: 192.0.2.10 has no 192.0.2.1. */
const char *hf_import_find_address(const char *text, const char *address);

/* Returns the first statement of global_defs with this keyword, or NULL. */
const struct hf_statement *hf_import_find_global(const struct hf_import *import,
						 const char *keyword);

/* Returns the location of the block's first statement with one of these keywords and this value, or
 * else the block's own. */
struct hf_location hf_import_locate(struct hf_location block, const char *keywords,
				    const char *value);

/* Parses a time in seconds, with an optional fraction, into milliseconds. If `min` is not 0, a time
 * of 0 is invalid. */
bool hf_import_time(const char *text, uint32_t min, uint32_t *ms);

#endif
