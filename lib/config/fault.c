// SPDX-License-Identifier: BSD-2-Clause
/* Reports what is wrong in a configuration, and in which line. Also parses numbers, times and names
 * for all validators. */
#include "lib/config/internal.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define DIGITS "0123456789"

int hf_config_fault(const struct hf_yaml_node *w, const char *key, const char *format, ...)
{
	struct hf_config_error *error = w->file->error;
	char message[400], path[HF_YAML_PATH_SIZE];
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(message, sizeof(message), format, arguments);
	va_end(arguments);
	snprintf(error->text, sizeof(error->text), "%s:%u: %s: %s", w->file->path,
		 hf_yaml_line(w, key), hf_yaml_path(w, key, path), message);
	return -EINVAL;
}

bool hf_config_parse_number(const char *text, uint32_t *value)
{
	char *end;
	unsigned long number = strtoul(text, &end, 10);

	*value = number;
	return text[0] >= '0' && text[0] <= '9' && !*end && number <= UINT32_MAX &&
	       (text[0] != '0' || !text[1]);
}

/* A number that is written in a form which the configuration does not accept. */
struct number_form {
	/* What is wrong with the form, such as "a unit"; NULL: the text is no number at all. */
	const char *name;
	double value; /* the number that was meant; negative: that is not certain */
};

/* Returns the factor that a unit after a number stands for, or -1 if the unit is unknown. In a
 * time, `m` means minutes; elsewhere it is ambiguous, and counts as unknown. */
static double find_factor(const char *unit, bool is_time)
{
	static const struct {
		const char *name;
		bool is_time;
		double factor;
	} units[] = { { "ms", true, 0.001 },  { "s", true, 1 },	    { "sec", true, 1 },
		      { "seconds", true, 1 }, { "m", true, 60 },    { "min", true, 60 },
		      { "h", true, 3600 },    { "d", true, 86400 }, { "k", false, 1e3 },
		      { "K", false, 1e3 },    { "M", false, 1e6 },  { "%", false, 1 } };

	for (size_t i = 0; i < sizeof(units) / sizeof(units[0]); i++)
		if (units[i].is_time == is_time && strcmp(units[i].name, unit) == 0)
			return units[i].factor;
	return -1;
}

/* Returns the value of digits in groups of three, such as 2_000_000, or -1. */
static double read_groups(const char *text)
{
	size_t at = strspn(text, DIGITS);
	const char separator = text[at];
	double value = (double)strtoul(text, NULL, 10);

	if (!at || at > 3 || text[0] == '0' || !separator || !strchr("_,.' ", separator))
		return -1;
	for (; text[at] == separator && strspn(text + at + 1, DIGITS) == 3; at += 4)
		value = value * 1000 + (double)strtoul(text + at + 1, NULL, 10);
	return text[at] ? -1 : value;
}

static struct number_form find_form(const char *text, bool is_time)
{
	char *end;
	const double value = strtod(text, &end), grouped = read_groups(text);

	if (end == text || !strpbrk(text, DIGITS))
		return (struct number_form){ NULL, -1 };
	if (text[0] == '+' || text[0] == '-')
		return (struct number_form){ "a sign", *end ? -1 : value };
	if (is_time && *end == ',') /* "1,500" may mean 1.5 or 1500 */
		return (struct number_form){ "a comma in place of a decimal point", -1 };
	if (grouped >= 0 && (*end || !is_time))
		return (struct number_form){ "separators between its digits", *end ? grouped : -1 };
	if (text[0] == '0' && text[1] && strchr("xXob", text[1]))
		return (struct number_form){ "the prefix of another base", *end ? -1 : value };
	if (*end && strchr("_,.'", *end))
		return (struct number_form){ "separators between its digits", -1 };
	if (*end)
		return (struct number_form){ "a unit",
					     value * find_factor(end + (*end == ' '), is_time) };
	if (strpbrk(text, "eE"))
		return (struct number_form){ "an exponent", value };
	if (strchr(text, '.'))
		return (struct number_form){ "a decimal point", value };
	if (text[0] == '0') /* YAML 1.1 reads it as octal */
		return (struct number_form){ "a leading zero", -1 };
	return (struct number_form){ "spaces around it", value };
}

/* The values that a key accepts. */
struct number_range {
	double lowest, highest;
	bool is_time, is_whole;
};

/* Reports a number in a form that is not accepted, such as "2k". The message suggests the plain
 * number if the meaning is certain and within the range. */
static int refuse_number_form(const struct hf_yaml_node *w, struct number_range range)
{
	const struct number_form form = find_form(w->text, range.is_time);
	const char *unit = range.is_time ? " of seconds" : "";

	if (form.value > 0 && form.value >= range.lowest && form.value <= range.highest &&
	    (!range.is_whole || form.value == (uint32_t)form.value))
		return hf_config_fault(w, "",
				       "\"%.40s\" has %s; write it as a plain number%s: %.10g",
				       w->text, form.name, unit, form.value);
	return hf_config_fault(w, "", "\"%.40s\" %s%s; use a plain %snumber%s, %.10g to %.10g",
			       w->text, form.name ? "has " : "is not a number",
			       form.name ? form.name : "", range.is_whole ? "whole " : "", unit,
			       range.lowest, range.highest);
}

static int read_whole_number(const struct hf_yaml_node *w, struct number_range range,
			     uint32_t *value)
{
	if (w->text[strspn(w->text, DIGITS)] || (w->text[0] == '0' && w->text[1]))
		return refuse_number_form(w, range);
	if (!hf_config_parse_number(w->text, value) || *value < range.lowest ||
	    *value > range.highest)
		return hf_config_fault(w, "", "%.40s is out of range; use %.0f to %.0f", w->text,
				       range.lowest, range.highest);
	*value *= range.is_time ? 1000 : 1;
	return 0;
}

int hf_config_read_number(const struct hf_yaml_node *w, enum hf_key_kind kind, uint32_t lowest,
			  uint32_t highest, uint32_t *value)
{
	const double unit = kind == HF_KEY_NUMBER ? 1 : 1000;
	const struct number_range range = { lowest / unit, highest / unit, kind != HF_KEY_NUMBER,
					    kind != HF_KEY_TIME };
	double seconds;
	char *end;

	if (!w)
		return 0;
	if (range.is_whole)
		return read_whole_number(w, range, value);
	seconds = strtod(w->text, &end);
	if (*end || w->text[strspn(w->text, DIGITS ".")])
		return refuse_number_form(w, range);
	*value = seconds > 1e6 ? UINT32_MAX : (uint32_t)(seconds * 1000 + 0.5);
	if (*value >= lowest && *value <= highest)
		return 0;
	return hf_config_fault(w, "", "\"%.40s\" is not within %g to %g seconds", w->text,
			       range.lowest, range.highest);
}

bool hf_config_host_is_valid(const char *name)
{
	size_t length = strspn(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
				     "0123456789._-");

	return length > 0 && length <= HF_CONFIG_HOST_MAX && name[length] == '\0';
}

bool hf_config_name_is_valid(const char *name)
{
	return hf_config_host_is_valid(name) && strlen(name) <= HF_CONFIG_NAME_MAX;
}
