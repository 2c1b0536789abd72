/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The parse tree of a configuration file: texts, lists and sections with their lines. Only
 * lib/config/ sees it, and only while it loads a file.
 */
#ifndef HF_CONFIG_PARSE_TREE_H
#define HF_CONFIG_PARSE_TREE_H

#include <stdio.h>

#include "lib/config/config.h"
#include "lib/config/schema.h"

struct hf_config_text {
	const char *path;
	char *bytes;
	size_t length;
	struct hf_config_error *error; /* receives the file's first fault */
	bool is_service_file;	       /* the text is a service file, in which lists may be empty */
};

enum hf_yaml_type { HF_YAML_TEXT, HF_YAML_LIST, HF_YAML_SECTION };

struct hf_yaml_node {
	const struct hf_config_text *file;
	struct hf_yaml_node *parent; /* NULL: this is the whole file */
	/* A list's entries; in a section, keys and values alternate. */
	struct hf_yaml_node **entries;
	uint32_t count;
	uint32_t index;		  /* position among the parent's entries */
	uint32_t line, last_line; /* from 1; last_line is the line of the node's last text */
	enum hf_yaml_type type;
	bool is_plain;	/* the text has no quotes */
	bool is_null;	/* YAML's null, which means "not set" */
	bool is_binary; /* !!binary */
	/* For a key that takes one of several words: the enum value of its word (schema.h). */
	int word;
	uint32_t length; /* length of the text, which may contain NULs */
	char text[];	 /* empty for lists and sections */
};

/* read.c: reads all of the file, which may be a pipe, into text->bytes. The caller frees them in
 * any case. Returns 0 or a negative errno. */
int hf_config_read_bytes(FILE *file, struct hf_config_text *text);

/* Reads YAML with any keys. *root is NULL if the file is empty. Returns 0, -EINVAL or -ENOMEM. The
 * caller frees *root in any case. */
int hf_yaml_parse(const struct hf_config_text *text, struct hf_yaml_node **root);
/* Like hf_yaml_parse(), but the keys, words and nesting must be those of the schema. */
int hf_yaml_parse_by_schema(const struct hf_config_text *text, struct hf_yaml_node **root);
/* Checks that the section `w` has only these keys, with values of the right type, and all required
 * ones. Returns 0 or -EINVAL. */
int hf_yaml_validate_section(struct hf_yaml_node *w, const char *name,
			     const struct hf_config_key *keys);
void hf_yaml_free(struct hf_yaml_node *w);

/* locate.c: these find the value of a key below `w`, such as "port" or "check.port". They return
 * NULL or 0 if it is not set, or if `w` is NULL. */
const struct hf_yaml_node *hf_yaml_get(const struct hf_yaml_node *w, const char *key);
const char *hf_yaml_get_text(const struct hf_yaml_node *w, const char *key);
int hf_yaml_get_enum(const struct hf_yaml_node *w, const char *key);
/* Returns entry `i` of the list at `key`, or NULL after the last entry. */
const struct hf_yaml_node *hf_yaml_get_entry(const struct hf_yaml_node *w, const char *key,
					     uint32_t i);

/* Returns the line of a key's value. If it is missing, that of the innermost part that exists. */
uint32_t hf_yaml_line(const struct hf_yaml_node *w, const char *key);

/* Writes to and returns `path`, such as "services[2].port". An empty key means `w` itself. */
#define HF_YAML_PATH_SIZE 96
const char *hf_yaml_path(const struct hf_yaml_node *w, const char *key,
			 char path[HF_YAML_PATH_SIZE]);

#endif
