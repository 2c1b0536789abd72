/* SPDX-License-Identifier: BSD-2-Clause */
/* The keys that a configuration file can have. By them read.c checks a file's form, config.c fills
 * a `struct hf_config`, and digest.c hashes it. */
#ifndef HF_CONFIG_SCHEMA_H
#define HF_CONFIG_SCHEMA_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Defaults of bgp.lease_time, sync_timeout, hold_down and drain_time, in milliseconds. They also
 * apply to a file that has `announce` but no `bgp`. */
#define HF_CONFIG_LEASE_DEFAULT 10000
#define HF_CONFIG_SYNC_DEFAULT	10000
#define HF_CONFIG_HOLD_DEFAULT	500
#define HF_CONFIG_DRAIN_DEFAULT 10000

/* The type of a key's value, and what it becomes in the struct of its section. */
enum hf_key_kind {
	HF_KEY_TEXT,   /* char *: one character or more */
	HF_KEY_NAME,   /* char *: see hf_config_name_is_valid() */
	HF_KEY_PARSED, /* a text that a validator converts itself, such as an address */
	/* A char * and a length. Any bytes can be written, as "\x00" in quotes or as !!binary. */
	HF_KEY_BYTES,
	HF_KEY_WORD,	/* an enum or bool: one of the key's words, in upper or lower case */
	HF_KEY_NUMBER,	/* an integer */
	HF_KEY_TIME,	/* written in seconds, such as "2" or "0.25"; stored in milliseconds */
	HF_KEY_SECONDS, /* written in whole seconds; stored in milliseconds */
	HF_KEY_TEXTS,	/* a list of texts: a char ** and a count */
	HF_KEY_SECTION, /* a struct: more keys */
	HF_KEY_LIST,	/* a list of sections: an array of structs and a count */
};

/* Whether a key is part of the configuration's digest, by which nodes detect that their
 * configurations differ. */
enum hf_key_digest {
	/* The key is hashed unless it has its default value. Use this for each new key that must be
	 * the same on all nodes. */
	HF_DIGEST_IF_SET,
	HF_DIGEST_FIXED, /* digest.c hashes the key by code of its own */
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
	/* The key must be present. If this is set for a section's first key and the whole section
	 * is missing, the section's struct stays zero instead of getting defaults. */
	bool is_required;
	/* Where the key's value is stored in the section's struct. Size 0: it is not stored, and
	 * only validators read it. For a SECTION, size 0 means that its keys are stored in the
	 * enclosing struct. */
	size_t offset, size;
	size_t count_offset;	  /* BYTES, TEXTS, LIST: offset of the uint32_t count */
	int64_t default_value;	  /* the default of numbers and words */
	const char *default_text; /* the default of texts */
	/* Range of a number; TEXTS, LIST: `highest` is the maximum count. */
	uint32_t lowest, highest;
	const struct hf_config_word *words; /* for HF_KEY_WORD: the words that are allowed */
	const struct hf_config_key *keys;   /* for HF_KEY_SECTION and HF_KEY_LIST: the inner keys */
	size_t entry_size;		    /* for HF_KEY_LIST: the size of an entry's struct */
	bool is_array; /* for HF_KEY_LIST: the member is an array, not a pointer */
};

extern const struct hf_config_key hf_config_keys[], hf_config_service_keys[], hf_config_pool_keys[],
	hf_config_quic_keys[], hf_config_backend_keys[];

/* Read and write the member in which `section` stores this key's value. The key must be a word, a
 * number or a time. */
int64_t hf_config_get_number(const struct hf_config_key *key, const void *section);
void hf_config_set_number(const struct hf_config_key *key, void *section, int64_t value);

#endif
