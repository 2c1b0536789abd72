/* SPDX-License-Identifier: BSD-2-Clause */
/* Formats texts for terminals. */
#ifndef HF_TEXT_H
#define HF_TEXT_H

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

#define HF_DURATION_TEXT 24

/* Formats a duration as "90 s", "5 min" or "3 h". Writes to and returns `text`. */
const char *hf_duration_text(uint32_t seconds, char text[HF_DURATION_TEXT]);

/* Makes untrusted text safe to print as one line of a terminal, in place. Control characters (C0
 * and C1), marks that change the text's direction, line separators and invalid UTF-8 become '?',
 * one for each byte. */
void hf_text_sanitize(char *text);

/* Returns why hf_text_sanitize() would change the text, as words that follow its name, such as "is
 * not valid UTF-8". NULL: the text is printable. */
const char *hf_text_unprintable_reason(const char *text);

/* Writes any bytes as printable ASCII in double quotes, with escapes such as \r and \x00. If they
 * don't fit, "..." follows the quotes. `size` must be 6 or more. Returns `out`. */
const char *hf_text_quote(char *out, size_t size, const char *bytes, size_t length);

/* Returns how many columns of a terminal the text takes, whatever the user's locale is. */
size_t hf_text_width(const char *text);
/* Returns the length in bytes of the longest run of whole characters that fits the columns. */
size_t hf_text_fitting_length(const char *text, size_t columns);

/* Whether the text has only letters, digits and "._-", and at least one of them. */
bool hf_text_is_name(const char *text, size_t length);

/* Returns whether the text begins with a capital letter. That distinguishes advice that is a
 * sentence from advice that is a command to type. */
bool hf_text_is_sentence(const char *text);

#endif
