// SPDX-License-Identifier: BSD-2-Clause
#include "lib/base/text.h"

#include <ctype.h>
#include <locale.h>
#include <string.h>
#include <wchar.h>

const char *hf_duration_text(uint32_t seconds, char text[HF_DURATION_TEXT])
{
	if (seconds < 120)
		snprintf(text, HF_DURATION_TEXT, "%u s", seconds);
	else if (seconds < 7200)
		snprintf(text, HF_DURATION_TEXT, "%u min", seconds / 60);
	else
		snprintf(text, HF_DURATION_TEXT, "%u h", seconds / 3600);
	return text;
}

/* Decodes the UTF-8 character at `text` (RFC 3629). Returns its length, or 0 if it is invalid. */
static size_t read_character(const unsigned char *text, uint32_t *code_point)
{
	static const uint32_t min_code_point[] = { 0, 0, 0x80, 0x800, 0x10000 };
	size_t length = *text < 0x80		 ? 1
			: (*text & 0xe0) == 0xc0 ? 2
			: (*text & 0xf0) == 0xe0 ? 3
			: (*text & 0xf8) == 0xf0 ? 4
						 : 0;

	if (length < 2) {
		*code_point = *text;
		return length;
	}
	*code_point = *text & (0x7f >> length);
	for (size_t i = 1; i < length; i++) {
		if ((text[i] & 0xc0) != 0x80)
			return 0;
		*code_point = *code_point << 6 | (text[i] & 0x3f);
	}
	if (*code_point < min_code_point[length] || *code_point > 0x10ffff)
		return 0;
	return *code_point >= 0xd800 && *code_point < 0xe000 ? 0 : length; /* UTF-16 surrogates */
}

static bool is_printable(uint32_t code_point)
{
	if (code_point < 0x20 || (code_point >= 0x7f && code_point < 0xa0))
		return false;
	/* Unicode's Bidi_Control, and line and paragraph separators. */
	return code_point != 0x61c && code_point != 0x200e && code_point != 0x200f &&
	       !(code_point >= 0x2028 && code_point <= 0x202e) &&
	       !(code_point >= 0x2066 && code_point <= 0x2069);
}

void hf_text_sanitize(char *text)
{
	while (*text) {
		uint32_t code_point;
		size_t length = read_character((unsigned char *)text, &code_point);
		bool good = length && is_printable(code_point);

		for (size_t i = 0; i < (length ? length : 1); i++, text++)
			if (!good)
				*text = '?';
	}
}

const char *hf_text_unprintable_reason(const char *text)
{
	while (*text) {
		uint32_t code_point;
		const size_t length = read_character((const unsigned char *)text, &code_point);

		if (!length)
			return "is not valid UTF-8";
		if (!is_printable(code_point))
			return "contains a control character";
		text += length;
	}
	return NULL;
}

/* Returns the length of the byte's escaped form. */
static size_t escape_byte(unsigned char byte, char out[sizeof("\\x00")])
{
	static const char special[] = "\r\n\t\"\\", letters[] = "rnt\"\\";
	const char *found = memchr(special, byte, sizeof(special) - 1);

	if (found)
		return sprintf(out, "\\%c", letters[found - special]);
	return sprintf(out, byte >= ' ' && byte <= '~' ? "%c" : "\\x%02x", byte);
}

const char *hf_text_quote(char *out, size_t size, const char *bytes, size_t length)
{
	size_t used = 1, i;

	out[0] = '"';
	for (i = 0; i < length; i++) {
		char escaped[sizeof("\\x00")];
		const size_t width = escape_byte(bytes[i], escaped);

		if (used + width + sizeof("\"...") > size)
			break;
		memcpy(out + used, escaped, width);
		used += width;
	}
	snprintf(out + used, size - used, "\"%s", i < length ? "..." : "");
	return out;
}

/* wcwidth() needs a locale with Unicode. Without one, each character counts as one column. */
static size_t character_width(uint32_t code_point)
{
	static _Thread_local locale_t unicode;
	locale_t old_locale;
	int width;

	if (code_point < 0x80)
		return 1;
	if (!unicode)
		unicode = newlocale(LC_CTYPE_MASK, "C.UTF-8", (locale_t)0);
	old_locale = uselocale(unicode);
	width = wcwidth((wchar_t)code_point);
	uselocale(old_locale);
	return width < 0 ? 1 : (size_t)width;
}

/* Returns the width of the character at *text, and skips it. An invalid byte takes one column. */
static size_t skip_character(const char **text)
{
	uint32_t code_point;
	const size_t length = read_character((const unsigned char *)*text, &code_point);

	*text += length ?: 1;
	return length ? character_width(code_point) : 1;
}

size_t hf_text_width(const char *text)
{
	size_t width = 0;

	while (*text)
		width += skip_character(&text);
	return width;
}

size_t hf_text_fitting_length(const char *text, size_t columns)
{
	const char *end = text, *next = text;
	size_t width = 0;

	while (*next && (width += skip_character(&next)) <= columns)
		end = next;
	return end - text;
}

bool hf_text_is_sentence(const char *text)
{
	return isupper((unsigned char)text[0]);
}

bool hf_text_is_name(const char *text, size_t length)
{
	for (size_t i = 0; i < length; i++)
		if (!isalnum((unsigned char)text[i]) && !strchr("._-", text[i]))
			return false;
	return length > 0;
}
