/* SPDX-License-Identifier: BSD-2-Clause */
/* The options of all commands, and the fields of struct hf_context that they set. */
#ifndef HF_LBCTL_SETTINGS_H
#define HF_LBCTL_SETTINGS_H

#include <stddef.h>

#include "lbctl/command.h"

#define HF_DEFAULT_INSTANCE "default"
#define HF_DEFAULT_LISTEN   "127.0.0.1:9180"
#define HF_ANNOTATION_MAX   120 /* maximum bytes of --by or --reason */

struct hf_setting {
	const char *name;
	const char *argument; /* placeholder for the value in the help; NULL: no value */
	const char *help;     /* NULL: each command has its own help text */
	size_t offset;	      /* offset of the field in struct hf_context */
	enum {
		HF_SETTING_FLAG,
		HF_SETTING_NUMBER,
		HF_SETTING_TEXT,
		HF_SETTING_WORDS,
		HF_SETTING_ANNOTATION, /* text that goes to daemons, limited by HF_ANNOTATION_MAX */
		HF_SETTING_HERE
	} kind;
	char letter; /* short option; 0: none */
};

#define HF_SETTING_COUNT 35
extern const struct hf_setting hf_settings[];

/* Returns NULL if there is no such option. */
const struct hf_setting *hf_setting_find(const char *name);

#define HF_SETTING_ERROR_SIZE 160
/* Parses an option's value into its field of the context, which may keep a pointer to `text`.
 * Returns false if the value is invalid, with the reason in `error`. */
bool hf_setting_parse(struct hf_context *context, const struct hf_setting *setting,
		      const char *text, char error[HF_SETTING_ERROR_SIZE]);

#endif
