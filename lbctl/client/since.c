// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/client/since.h"

#include <ctype.h>
#include <string.h>
#include <time.h>

#include "lbctl/each.h"

#define DIGITS_MAX 10 /* digits of a number: enough for seconds since 1970 */
/* Longest time span in ms: reaches back far before 1970, but can't overflow. */
#define SPAN_MAX (INT64_C(1) << 50)

static const struct unit {
	const char *names[4];
	int64_t seconds;
} units[] = {
	{ { "s", "sec", "second", "seconds" }, 1 }, { { "m", "min", "minute", "minutes" }, 60 },
	{ { "h", "hr", "hour", "hours" }, 3600 },   { { "d", "day", "days" }, 86400 },
	{ { "w", "week", "weeks" }, 604800 },
};

static bool skip_text(const char **cursor, const char *text)
{
	if (strncmp(*cursor, text, strlen(text)) != 0)
		return false;
	*cursor += strlen(text);
	return true;
}

/* Parses a number such as "12" or "1.5" into thousandths. */
static bool parse_decimal(const char **cursor, int64_t *thousandths)
{
	const size_t digits = strspn(*cursor, "0123456789");

	if (!digits || digits > DIGITS_MAX)
		return false;
	for (*thousandths = 0; isdigit((unsigned char)**cursor); ++*cursor)
		*thousandths = *thousandths * 10 + (**cursor - '0') * INT64_C(1000);
	if (skip_text(cursor, "."))
		for (int64_t value = 100; isdigit((unsigned char)**cursor); ++*cursor, value /= 10)
			*thousandths += (**cursor - '0') * value;
	return true;
}

/* Returns the unit's length in seconds, or 0. */
static int64_t parse_unit(const char **cursor)
{
	const size_t length = strspn(*cursor, "abcdefghijklmnopqrstuvwxyz");

	HF_EACH_IN (unit, units, sizeof(units) / sizeof(units[0]))
		for (size_t i = 0; i < sizeof(unit->names) / sizeof(unit->names[0]); i++)
			if (unit->names[i] && strlen(unit->names[i]) == length &&
			    skip_text(cursor, unit->names[i]))
				return unit->seconds;
	return 0;
}

static bool parse_span(const char *cursor, int64_t *ms)
{
	skip_text(&cursor, "-");
	*ms = 0;
	do {
		int64_t thousandths, seconds;

		if (!parse_decimal(&cursor, &thousandths))
			return false;
		skip_text(&cursor, " ");
		seconds = parse_unit(&cursor);
		if (!seconds || thousandths > (SPAN_MAX - *ms) / seconds)
			return false;
		*ms += thousandths * seconds;
		skip_text(&cursor, " ");
	} while (*cursor && strcmp(cursor, "ago") != 0);
	return true;
}

/* Parses YYYY-MM-DD. strptime() accepts dates such as 30 February; they are rejected if timegm()
 * changes the day. */
static bool parse_date(const char **cursor, struct tm *tm)
{
	struct tm date = { .tm_mday = 0 };
	const char *end = strptime(*cursor, "%Y-%m-%d", &date);
	const int day = date.tm_mday;

	if (!end || date.tm_year < 70 || timegm(&date) < 0 || date.tm_mday != day)
		return false;
	*tm = date;
	*cursor = end;
	return true;
}

/* Parses HH:MM into `tm`, and any seconds into *ms. */
static bool parse_clock(const char **cursor, struct tm *tm, int64_t *ms)
{
	*cursor = strptime(*cursor, "%H:%M", tm);
	return *cursor && (!skip_text(cursor, ":") || (parse_decimal(cursor, ms) && *ms < 60000));
}

static int64_t ms_of_local(struct tm *tm)
{
	tm->tm_isdst = -1;
	return mktime(tm) * INT64_C(1000);
}

/* Converts `tm` from the zone that `text` names; "" is the local one. */
static bool apply_zone(const char *text, struct tm *tm, int64_t *ms)
{
	struct tm zone = { .tm_gmtoff = 0 };
	const char *end = strcmp(text, " UTC") == 0 ? "" : strptime(text, "%z", &zone);

	*ms += text[0] ? (timegm(tm) - zone.tm_gmtoff) * INT64_C(1000) : ms_of_local(tm);
	return !text[0] || (end && !*end);
}

static bool parse_calendar(const char *cursor, int64_t now_ms, int64_t *ms)
{
	const time_t now = (time_t)(now_ms / 1000);
	struct tm tm;

	if (!localtime_r(&now, &tm))
		return false;
	*ms = tm.tm_hour = tm.tm_min = tm.tm_sec = 0;
	if (skip_text(&cursor, "yesterday"))
		tm.tm_mday--;
	else if (!skip_text(&cursor, "today") && !parse_date(&cursor, &tm))
		return parse_clock(&cursor, &tm, ms) && !*cursor && apply_zone("", &tm, ms);
	if (*cursor && !((skip_text(&cursor, " ") || skip_text(&cursor, "T")) &&
			 parse_clock(&cursor, &tm, ms)))
		return false;
	return apply_zone(cursor, &tm, ms);
}

bool hf_since_parse(const char *text, int64_t now_ms, int64_t *since_ms)
{
	int64_t span = 0;

	if (skip_text(&text, "@"))
		return parse_decimal(&text, since_ms) && !*text;
	if (strcmp(text, "now") != 0 && !parse_span(text, &span))
		return parse_calendar(text, now_ms, since_ms);
	*since_ms = now_ms - span;
	return true;
}
