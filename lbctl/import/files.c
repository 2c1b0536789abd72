// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/import/files.h"

#include <arpa/inet.h>
#include <glob.h>
#include <iconv.h>
#include <netdb.h>
#include <stdbool.h>
#include <string.h>
#include <sys/stat.h>

#include "lbctl/memory.h"
#include "lib/base/text.h"

#define FILE_MAX     (64UL << 20)
#define PATTERNS_MAX 1000 /* limit of the patterns that the braces of one include expand to */
#define BRACES_MAX   16	  /* limit of nested braces in an include pattern */

/* Returns a file's bytes as UTF-8 without a byte-order mark, or NULL if they can't be converted.
 * Windows editors may write UTF-16, or UTF-8 with such a mark. */
static const char *convert_to_utf8(struct hf_import *import, char *bytes, size_t length)
{
	char *text, *from = bytes, *to;
	size_t capacity = 2 * length; /* UTF-8 needs at most 3 bytes for 2 of UTF-16 */
	iconv_t converter;

	if (length >= 3 && memcmp(bytes, "\xef\xbb\xbf", 3) == 0)
		return hf_import_copy(import, bytes + 3, length - 3);
	if (length < 2 || (memcmp(bytes, "\xff\xfe", 2) != 0 && memcmp(bytes, "\xfe\xff", 2) != 0))
		return hf_import_copy(import, bytes, length);
	text = to = hf_import_allocate(import, capacity + 1);
	converter = iconv_open("UTF-8", "UTF-16");
	if (converter == (iconv_t)-1)
		return NULL;
	if (iconv(converter, &from, &length, &to, &capacity) == (size_t)-1)
		text = NULL;
	iconv_close(converter);
	return text;
}

/* Returns false if the file can't be read, or has more than FILE_MAX bytes. */
static bool read_to_end(struct hf_import *import, FILE *file, const char **text)
{
	size_t used = 0, got;
	HF_SCOPED char *bytes = NULL;

	do {
		bytes = hf_resize_array(bytes, used + 65536, 1);
		got = fread(bytes + used, 1, 65536, file);
		used += got;
	} while (got && used <= FILE_MAX);
	*text = convert_to_utf8(import, bytes, used);
	return *text && !ferror(file) && used <= FILE_MAX;
}

static struct hf_import_file *read_import_file(struct hf_import *import, const char *name)
{
	struct hf_import_file *file = hf_import_allocate(import, sizeof(*file));
	FILE *stream = strcmp(name, "-") == 0 ? stdin : fopen(name, "re");
	char *shown = hf_import_copy(import, name, strlen(name));
	struct stat status;
	bool is_good = stream && fstat(fileno(stream), &status) == 0 && !S_ISDIR(status.st_mode) &&
		       read_to_end(import, stream, &file->text);

	if (stream && stream != stdin)
		fclose(stream);
	hf_text_sanitize(shown);
	file->name = shown;
	return is_good ? file : NULL;
}

/* Whether the braces of a pattern, such as {a,b}, expand to at most PATTERNS_MAX patterns. glob(3)
 * has no such limit. */
static bool has_bounded_expansion(const char *pattern)
{
	uint32_t choices[BRACES_MAX], depth = 0, patterns = 1;

	for (; *pattern; pattern++) {
		if (*pattern == '{') {
			if (depth == BRACES_MAX)
				return false;
			choices[depth++] = 1;
		} else if (*pattern == ',' && depth) {
			choices[depth - 1]++;
		} else if (*pattern == '}' && depth) {
			patterns *= choices[--depth];
			if (patterns > PATTERNS_MAX)
				return false;
		}
	}
	return true;
}

struct hf_import_file *hf_import_find_files(struct hf_import *import, const char *pattern,
					    const char *from)
{
	const char *slash = from && pattern[0] != '/' ? strrchr(from, '/') : NULL;
	struct hf_import_file *first = NULL, **next = &first;
	char path[4096];
	glob_t found;

	if (!from)
		return read_import_file(import, pattern);
	snprintf(path, sizeof(path), "%.*s%s", slash ? (int)(slash - from) + 1 : 0, from, pattern);
	if (!has_bounded_expansion(path))
		return NULL;
	if (glob(path, GLOB_BRACE, NULL, &found) == 0)
		for (size_t i = 0; i < found.gl_pathc; i++) {
			*next = read_import_file(import, found.gl_pathv[i]);
			if (*next)
				next = &(*next)->next;
		}
	globfree(&found);
	return first;
}

uint32_t hf_import_find_port(const char *name)
{
	const struct servent *service = getservbyname(name, NULL);

	return service ? ntohs((uint16_t)service->s_port) : 0;
}
