/* SPDX-License-Identifier: BSD-2-Clause */
/* The keys that a configuration file can have. By them read.c checks a file's form, config.c fills
 * a `struct hf_config`, and digest.c hashes it. */
#ifndef HF_CONFIG_SCHEMA_H
#define HF_CONFIG_SCHEMA_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Milliseconds. These defaults also hold for `announce` in a file without `bgp`. */
#define HF_CONFIG_LEASE_DEFAULT 10000
#define HF_CONFIG_SYNC_DEFAULT	10000
#define HF_CONFIG_HOLD_DEFAULT	500
#define HF_CONFIG_DRAIN_DEFAULT 10000

/* The type of a key's value, and what it becomes in the struct of its section. */
enum hf_key_kind {
	HF_KEY_TEXT,	/* char *: one character or more */
	HF_KEY_NAME,	/* char *: see hf_config_name_is_valid() */
	HF_KEY_PARSED,	/* a text that a validator converts itself, such as an address */
	HF_KEY_BYTES,	/* char *, and how many: any bytes, as "\x00" in quotes or as !!binary */
	HF_KEY_WORD,	/* an enum or bool: one of some words, in capitals or not */
	HF_KEY_NUMBER,	/* an integer */
	HF_KEY_TIME,	/* milliseconds: "2" or "0.25" seconds */
	HF_KEY_SECONDS, /* milliseconds: whole seconds only */
	HF_KEY_TEXTS,	/* char **, and how many: a list of texts */
	HF_KEY_SECTION, /* a struct: more keys */
	HF_KEY_LIST,	/* structs, and how many: a list of sections */
};

/* How a key counts in the digest that nodes compare. */
enum hf_key_digest {
	/* Counts unless it has its default; for all new keys that nodes must share. */
	HF_DIGEST_IF_SET,
	HF_DIGEST_FIXED, /* digest.c has its own code for the key */
	HF_DIGEST_NEVER, /* neither the key nor the keys below it count */
};

struct hf_config_word {
	const char *word; /* NULL: the end of a list */
	int value;
};

struct hf_config_key {
	const char *name; /* NULL: the end of a section */
	enum hf_key_kind kind;
	enum hf_key_digest digest;
	/* If the first key of a section is required, that section gets no defaults when it is
	 * missing. */
	bool is_required;
	/* The key's member in the section's struct. Size 0: it has none, and only validators read
	 * the value. The keys of such a SECTION have their members in the outer struct. */
	size_t offset, size;
	size_t count_offset;	  /* BYTES, TEXTS, LIST: offset of the uint32_t count */
	int64_t default_value;	  /* the default of numbers and words */
	const char *default_text; /* the default of texts */
	/* Range of a number; TEXTS, LIST: `highest` is the maximum count. */
	uint32_t lowest, highest;
	const struct hf_config_word *words; /* WORD */
	const struct hf_config_key *keys;   /* SECTION, LIST */
	size_t entry_size;		    /* LIST */
	bool is_array;			    /* LIST: its member is an array, not a pointer */
};

extern const struct hf_config_key hf_config_keys[], hf_config_service_keys[], hf_config_pool_keys[],
	hf_config_quic_keys[], hf_config_backend_keys[];

/* Read and write the member of a word, a number or a time. */
int64_t hf_config_get_number(const struct hf_config_key *key, const void *section);
void hf_config_set_number(const struct hf_config_key *key, void *section, int64_t value);

#endif
