// SPDX-License-Identifier: BSD-2-Clause
/*
 * Reads a file of allowed or denied clients. Such a list fails closed: a wrong line lets nobody in,
 * and keeps nobody in. So an allow list is just its other lines, and a deny list also keeps its
 * former entries. A file that is being written keeps them, too.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lib/config/internal.h"

#define BYTE_ORDER_MARK "\xef\xbb\xbf"

/* Converts UTF-16, as Windows saves it, to ASCII. */
static void narrow_utf16(struct hf_config_text *text)
{
	const uint8_t *unit = (const uint8_t *)text->bytes;
	int low;

	if (text->length < 2 ||
	    (memcmp(unit, "\xff\xfe", 2) != 0 && memcmp(unit, "\xfe\xff", 2) != 0))
		return;
	low = unit[0] == 0xfe;
	text->length = text->length / 2 - 1;
	for (size_t i = 0; i < text->length; i++) {
		unit += 2;
		text->bytes[i] = (char)(unit[!low] || unit[low] > 127 ? '?' : unit[low]);
	}
}

static bool is_line_end(char c)
{
	return c == '\n' || c == '\r';
}

/* Copies a line without its comment and the blanks around it. An overlong line is truncated, and
 * then fails to parse as a prefix. */
static void copy_trimmed(char out[2 * HF_ADDRESS_TEXT], const char *line, const char *end)
{
	const char *stop;

	while (line < end && (*line == ' ' || *line == '\t'))
		line++;
	for (stop = line; stop < end && *stop != '#' && *stop != ';';)
		stop++;
	while (stop > line && (stop[-1] == ' ' || stop[-1] == '\t'))
		stop--;
	for (const char *last = out + 2 * HF_ADDRESS_TEXT - 1; line < stop && out < last; line++)
		*out++ = *line ?: '?';
	*out = '\0';
}

static int refuse_line(const struct hf_config_text *text, uint32_t line, int err, const char *word)
{
	snprintf(text->error->text, sizeof(text->error->text), "%.250s:%u: %s%s", text->path, line,
		 err == -E2BIG ? "more than 100,000 prefixes" : "not an address or a prefix: ",
		 word);
	return err;
}

/* Appends the prefix of each line to `list`. Returns 0, -E2BIG, or -EINVAL if it has left out wrong
 * lines. It turns those into comments, so that the text can be saved as a good one. */
static int read_client_lines(const struct hf_config_text *text, struct hf_client_list *list)
{
	char *at = text->bytes, *const end = at + text->length, word[2 * HF_ADDRESS_TEXT];
	const uint32_t limit = list->count + HF_CLIENT_LIST_MAX;
	int err = 0;

	if (text->length >= 3 && memcmp(at, BYTE_ORDER_MARK, 3) == 0)
		at += 3;
	for (uint32_t line = 1; at < end; line++) {
		char *const start = at, *stop = at;
		struct hf_prefix prefix;

		while (stop < end && !is_line_end(*stop))
			stop++;
		copy_trimmed(word, start, stop);
		at = stop + (end - stop > 1 && stop[0] == '\r' && stop[1] == '\n' ? 2 : stop < end);
		if (!word[0])
			continue;
		if (hf_prefix_parse(word, &prefix) < 0) {
			err = err ?: refuse_line(text, line, -EINVAL, word);
			*start = '#';
		} else if (list->count == limit) {
			return refuse_line(text, line, -E2BIG, "");
		} else {
			list->entry[list->count++] = (struct hf_client_entry){ prefix, line };
		}
	}
	return err;
}

/* Adds the entries of the former text, which also takes the place of `text`. */
static int add_former_entries(struct hf_client_list *list, struct hf_config_text *text,
			      const struct hf_former_text *former)
{
	struct hf_config_error ignored;
	struct hf_config_text copy = { text->path, .length = former->length, .error = &ignored };

	if (hf_config_copy_text(&copy, former->bytes) < 0)
		return -ENOMEM;
	free(text->bytes);
	text->bytes = copy.bytes;
	text->length = copy.length;
	read_client_lines(&copy, list);
	return 0;
}

static size_t max_entries_in(size_t length)
{
	return MIN(length / 2 + 1, HF_CLIENT_LIST_MAX);
}

int hf_config_load_client_file(struct hf_config *config, struct hf_client_list *list,
			       struct hf_config_text *text, const struct hf_former_text *former)
{
	const size_t capacity = max_entries_in(text->length) + max_entries_in(former->length);
	const bool is_unfinished = former->bytes && list->progress.unfinished_since.ms;
	struct hf_client_list read = *list;
	int err;

	narrow_utf16(text);
	/* A part of a line may be a wider prefix than the whole. */
	while (is_unfinished && text->length && !is_line_end(text->bytes[text->length - 1]))
		text->length--;
	read.entry = hf_config_allocate(config, capacity * sizeof(*read.entry));
	err = read.entry ? read_client_lines(text, &read) : -ENOMEM;
	if (err == -EINVAL && former->bytes)
		err = 0;
	if (!err && (is_unfinished || (text->error->text[0] && !list->allows)))
		err = add_former_entries(&read, text, former);
	if (!err)
		hf_client_list_normalize(&read);
	if (!err && read.count > HF_CLIENT_LIST_MAX)
		err = refuse_line(text, 1, -E2BIG, "");
	if (err)
		return err == -E2BIG ? -EINVAL : err;
	*list = read;
	return 0;
}
