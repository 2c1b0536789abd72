// SPDX-License-Identifier: BSD-2-Clause
/* lbctl apply: sends a file's shared sections to all nodes, which then reload with them. */
#include <errno.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>

#include "lbctl/changes/change.h"
#include "lbctl/config/file.h"
#include "lib/config/config.h"
#include "lib/log.h"
#include "lib/sections.h"

#define PIECE (HF_QUESTION_MAX - 64)

/* Returns the kinds of sections that the text has. The caller frees to->text. */
static unsigned int pick_shared(const char *text, size_t length, struct hf_applied *to)
{
	FILE *out = open_memstream(&to->text, &to->length);
	const unsigned int kinds = hf_sections_write(out, text, length, HF_SECTIONS_SHARED);

	fclose(out);
	crypto_generichash(to->hash, sizeof(to->hash), (uint8_t *)to->text, to->length, NULL, 0);
	return kinds;
}

bool hf_apply_changes(const struct hf_applied *applied, const struct hf_node *n)
{
	struct hf_applied now;

	if (!n->written || !n->written->text.len)
		return true;
	pick_shared((const char *)n->written->text.data, n->written->text.len, &now);
	free(now.text);
	return memcmp(now.hash, applied->hash, sizeof(now.hash)) != 0;
}

bool hf_apply_send(const struct hf_context *c, const struct hf_node *n)
{
	static struct hf_question_to q;
	Holdfast__Stage body = HOLDFAST__STAGE__INIT;
	const char *error = NULL;

	for (; body.from < c->applied->length && !error; body.from += PIECE) {
		body.text.data = (uint8_t *)c->applied->text + body.from;
		body.text.len = MIN(c->applied->length - body.from, PIECE);
		hf_address_question(n, &q);
		hf_ask_lbnode(&q, "stage", &body.base);
		error = hf_change_ask(c, &q);
		if (error)
			hf_change_tell(c, false, n->name, "%s", error);
		hf_ask_free(&q, 1);
	}
	return !error;
}

/* A whole configuration is checked here first, unless it came by a pipe, so that errors name the
 * lines of this file. */
static bool read_shared(const char *path, struct hf_applied *applied)
{
	const struct hf_config *config = NULL;
	struct hf_config_error error = { "" };
	struct stat about;
	size_t length;
	char *text = hf_read_file(path, &length);
	const unsigned int kinds = text ? pick_shared(text, length, applied) : 0;

	if (!text)
		hf_error("%s: can't read it: %s", path, strerror(errno));
	else if (!(kinds & HF_SECTIONS_SHARED))
		hf_error("%s has no line that begins with `services:` or `pools:`; it must be YAML "
			 "in UTF-8, with sections in the first column",
			 path);
	else if (kinds & HF_SECTIONS_NODE && stat(path, &about) == 0 && S_ISREG(about.st_mode) &&
		 hf_config_load(path, &config, &error) < 0)
		hf_error("%s", error.text);
	hf_config_free(config);
	free(text);
	return kinds & HF_SECTIONS_SHARED && !error.text[0];
}

int hf_command_apply(const struct hf_context *context)
{
	struct hf_applied applied = { .text = NULL };
	struct hf_context c = *context;
	int status = HF_EXIT_WRONG;

	c.applied = &applied;
	if (read_shared(c.word_count ? c.words[0] : HF_DEFAULT_CONFIG, &applied))
		status = hf_command_reload(&c);
	free(applied.text);
	return status;
}
