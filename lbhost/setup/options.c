// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/setup/options.h"

#include <string.h>

#include "lib/base/format.h"
#include "lib/net/address.h"

#define VALUE_OF(o) HF_FORMAT("%.*s", (int)((o)->end - (o)->value), (o)->value)

typedef bool (*match_fn)(const struct hf_host_option *given, const struct hf_host_option *old);

/* The options that all daemons have. */
static const struct hf_program_option common_options[] = {
	{ .name = "instance", .letter = 'i', .argument = "NAME" },
	{ .name = "debug", .letter = 'd' },
	{ .name = NULL },
};

/* Finds an option by its letter, its name, or an abbreviation, which argp has found unique. */
static const struct hf_program_option *find_known(const struct hf_program_option *table,
						  const char *word)
{
	const struct hf_program_option *abbreviated = NULL;
	const size_t length = strcspn(word, "= ");

	for (; table->name && word[0] == '-' && length > 1; table++) {
		if (word[1] == table->letter)
			return table;
		if (word[1] != '-' || length == 2 ||
		    strncmp(word + 2, table->name, length - 2) != 0)
			continue;
		if (!table->name[length - 2])
			return table;
		abbreviated = table;
	}
	return abbreviated;
}

bool hf_host_option_next(const struct hf_program_option *table, const char **text,
			 struct hf_host_option *o)
{
	const char *word = *text + strspn(*text, " "), *end = word + strcspn(word, " ");
	const struct hf_program_option *own = find_known(table, word),
				       *known = own ?: find_known(common_options, word);

	*o = (struct hf_host_option){ own, known ? known->name : "", word, end, end };
	if (!strcmp(o->name, "allow"))
		o->name = "nodes";
	if (known && known->argument) {
		const char *name_end = word + (word[1] == '-' ? strcspn(word, "= ") : 2);

		o->value = name_end + (*name_end == ' ' || (*name_end == '=' && word[1] == '-'));
		o->end = o->value + strcspn(o->value, " ");
	}
	*text = o->end;
	return *word;
}

bool hf_host_option_append(char options[HF_LBHOST_OPTIONS_SIZE], const struct hf_host_option *o)
{
	const size_t used = strlen(options), room = HF_LBHOST_OPTIONS_SIZE - used;

	return (size_t)snprintf(options + used, room, "%s%.*s", used ? " " : "",
				(int)(o->end - o->text), o->text) < room;
}

static bool is_named(const struct hf_host_option *o, const char *name)
{
	return !strcmp(o->name, name);
}

static bool is_repeatable(const struct hf_host_option *o)
{
	return is_named(o, "interface") || is_named(o, "nodes") || is_named(o, "vip") ||
	       is_named(o, "backend") || is_named(o, "port") || is_named(o, "netns");
}

/* Compares two values. An address and its prefix of one host are the same. */
static bool is_same_value(const char *a, const char *b)
{
	struct hf_prefix x, y;

	return !strcmp(a, b) ||
	       (!hf_prefix_parse(a, &x) && !hf_prefix_parse(b, &y) && hf_prefix_equal(&x, &y));
}

/* Whether the mapping `a` is for the same port of a VIP as `b`, and for all its protocols. */
static bool covers_mapping(const char *a, const char *b)
{
	const char *protocol = strchr(a, '/');

	return !strncmp(a, b, strcspn(a, "=") + 1) && (!protocol || strstr(b, protocol));
}

static bool is_same_option(const struct hf_host_option *given, const struct hf_host_option *old)
{
	return given->name[0] && is_named(old, given->name) &&
	       (!is_repeatable(given) || is_same_value(VALUE_OF(given), VALUE_OF(old)));
}

static bool supersedes(const struct hf_host_option *given, const struct hf_host_option *old)
{
	if (is_named(given, "port") && is_named(old, "port"))
		return covers_mapping(VALUE_OF(given), VALUE_OF(old));
	return is_same_option(given, old) || (is_named(given, "tc") && is_named(old, "generic")) ||
	       (is_named(given, "generic") && is_named(old, "tc"));
}

/* Whether `vips`, a prefix or a range, has the address. */
static bool has_vip(const char *vips, const struct hf_address *address)
{
	struct hf_address_range range;
	struct hf_prefix prefix;

	if (!strchr(vips, '-'))
		return !hf_prefix_parse(vips, &prefix) && hf_prefix_contains(&prefix, address);
	if (!hf_address_range_parse(vips, &range))
		return false;
	while (hf_address_range_pop_prefix(&range, &prefix))
		if (hf_prefix_contains(&prefix, address))
			return true;
	return false;
}

static bool is_vip_of_mapping(const struct hf_host_option *vip, const struct hf_host_option *port)
{
	struct hf_address address;
	uint16_t number;

	return is_named(vip, "vip") && is_named(port, "port") &&
	       !hf_endpoint_parse(HF_FORMAT("%.*s", (int)strcspn(port->value, "= "), port->value),
				  &address, &number) &&
	       has_vip(VALUE_OF(vip), &address);
}

static bool has_match(const struct hf_program_option *table, const char *options, match_fn matches,
		      const struct hf_host_option *other)
{
	struct hf_host_option o;

	while (hf_host_option_next(table, &options, &o))
		if (matches(&o, other))
			return true;
	return false;
}

bool hf_host_options_inherit(const struct hf_program_option *table,
			     char options[HF_LBHOST_OPTIONS_SIZE], const char *old)
{
	char given[HF_LBHOST_OPTIONS_SIZE];
	struct hf_host_option o;

	memcpy(given, options, sizeof(given));
	while (hf_host_option_next(table, &old, &o))
		if (!has_match(table, given, supersedes, &o) && !hf_host_option_append(options, &o))
			return false;
	return true;
}

bool hf_host_options_subtract(const struct hf_program_option *table,
			      char options[HF_LBHOST_OPTIONS_SIZE], const char *old,
			      const char *removed, struct hf_host_option *missing)
{
	char rest[HF_LBHOST_OPTIONS_SIZE] = "";
	struct hf_host_option o;

	for (const char *text = removed; hf_host_option_next(table, &text, missing);)
		if (!has_match(table, old, is_same_option, missing))
			return false;
	while (hf_host_option_next(table, &old, &o))
		if (!has_match(table, removed, is_same_option, &o))
			hf_host_option_append(rest, &o);
	options[0] = '\0';
	for (const char *text = rest; hf_host_option_next(table, &text, &o);)
		if (!has_match(table, removed, is_vip_of_mapping, &o) ||
		    has_match(table, rest, is_vip_of_mapping, &o))
			hf_host_option_append(options, &o);
	return true;
}
