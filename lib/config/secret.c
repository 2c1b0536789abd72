// SPDX-License-Identifier: BSD-2-Clause
#include "lib/config/secret.h"

#include <stdio.h>
#include <string.h>
#include <sys/param.h>

/* Fewer bytes than this are often the same in a request and its answer by chance. */
#define ECHO_MIN 4

static bool is_key(const char *path, const char *key)
{
	const size_t length = strlen(path), key_length = strlen(key);

	return length >= key_length && strcmp(path + length - key_length, key) == 0;
}

static const char *find_in_url(const char *url)
{
	const char *at = url + strcspn(url, "?@");

	return *at == '@' ? url + (url[0] == '/') : *at ? at + 1 : NULL;
}

/* Finds the arguments in "PROGRAM, A, B", and in "PROGRAM A B", which is a common mistake. */
static const char *find_arguments(const char *command)
{
	const char *blank = strchr(command, ' ');

	return blank ? blank + 1 : NULL;
}

const char *hf_secret_find(const char *key, const char *value)
{
	if (is_key(key, "check.send"))
		return value;
	if (is_key(key, "check.command"))
		return find_arguments(value);
	return is_key(key, "check.path") || is_key(key, "check.host") ? find_in_url(value) : NULL;
}

const char *hf_secret_hide(const char *key, const char *value, char out[HF_FORMAT_SIZE])
{
	const char *secret = hf_secret_find(key, value);

	return secret ? hf_format(out, "%.*s" HF_SECRET_MASK, (int)(secret - value), value) : value;
}

/* A mask ends its value. Elsewhere it may be a tag of XML. */
static bool has_mask(const char *text)
{
	const char *last = text ? strrchr(text, '<') : NULL;
	int end = 0;

	if (last)
		sscanf(last, HF_SECRET_PREFIX "%*16[0-9a-f]>%n", &end);
	return last && (end ? !last[end] : strcmp(last, HF_SECRET_MASK) == 0);
}

bool hf_check_is_masked(const struct hf_config_check *check)
{
	for (uint32_t i = 0; i < check->command_count; i++)
		if (has_mask(check->command[i]))
			return true;
	return has_mask(check->send) || has_mask(check->path);
}

size_t hf_secret_hide_echo(const struct hf_config_check *check, const char *answer, size_t length,
			   char *out, size_t size)
{
	const size_t run = MIN(ECHO_MIN, check->send_length);

	size = MIN(size, length);
	memcpy(out, answer, size);
	for (size_t i = 0; run && i < size && i + run <= length; i++)
		if (memmem(check->send, check->send_length, answer + i, run))
			memset(out + i, '*', MIN(run, size - i));
	return size;
}

void hf_secret_cut_summary(char summary[HF_SUMMARY_SIZE])
{
	for (char *colon = summary; (colon = strstr(colon, ": ")); colon++) {
		const char *value = colon + 2, *end = strstr(value, "; ") ?: strchr(value, '\0');

		if (!hf_secret_find(HF_FORMAT("%.*s", (int)(colon - summary), summary),
				    HF_FORMAT("%.*s", (int)(end - value), value)))
			continue;
		/* A secret may contain "; ", so all further items go, too. */
		snprintf(colon, HF_SUMMARY_SIZE - (colon - summary), " changed");
		return;
	}
}
