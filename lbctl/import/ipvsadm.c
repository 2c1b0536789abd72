// SPDX-License-Identifier: BSD-2-Clause
/* Converts the output of `ipvsadm -S`, or files written by hand for `ipvsadm -R`, to virtual
 * servers. Each line is a command that adds, changes or deletes a service or server. */
#include "lbctl/import/ipvsadm.h"

#include <ctype.h>
#include <string.h>
#include <sys/param.h>

#include "lbctl/import/files.h"
#include "lbctl/import/keywords.h"
#include "lbctl/import/map.h"

/* ipvsadm's options. One without a short form gets a made-up letter, listed in WITHOUT_SHORT. */
static const struct option_name {
	const char *name;
	char letter;
	/* OPTIONAL_VALUE: the value may be missing. */
	enum { NO_VALUE, WITH_VALUE, OPTIONAL_VALUE } kind;
	const char *lost;
} option_names[] = {
	{ "add-service", 'A', NO_VALUE, NULL },
	{ "edit-service", 'E', NO_VALUE, NULL },
	{ "delete-service", 'D', NO_VALUE, NULL },
	{ "clear", 'C', NO_VALUE, NULL },
	{ "add-server", 'a', NO_VALUE, NULL },
	{ "edit-server", 'e', NO_VALUE, NULL },
	{ "delete-server", 'd', NO_VALUE, NULL },
	{ "tcp-service", 't', WITH_VALUE, NULL },
	{ "udp-service", 'u', WITH_VALUE, NULL },
	{ "sctp-service", 'S', WITH_VALUE, NULL },
	{ "fwmark-service", 'f', WITH_VALUE, NULL },
	{ "scheduler", 's', WITH_VALUE, NULL },
	{ "persistent", 'p', OPTIONAL_VALUE, NULL },
	{ "netmask", 'M', WITH_VALUE, NULL },
	{ "pe", 'P', WITH_VALUE, HF_NO_ENGINE },
	{ "real-server", 'r', WITH_VALUE, NULL },
	{ "gatewaying", 'g', NO_VALUE, NULL },
	{ "ipip", 'i', NO_VALUE, NULL },
	{ "masquerading", 'm', NO_VALUE, NULL },
	{ "weight", 'w', WITH_VALUE, NULL },
	{ "u-threshold", 'x', WITH_VALUE, HF_NO_THRESHOLD },
	{ "l-threshold", 'y', WITH_VALUE, HF_NO_THRESHOLD },
	{ "ops", 'o', NO_VALUE, NULL },
	{ "ipv6", '6', NO_VALUE, NULL },
	{ "sched-flags", 'b', WITH_VALUE, NULL },
	{ "tun-type", 'T', WITH_VALUE, NULL },
	{ "tun-port", 'O', WITH_VALUE, NULL },
	{ "tun-nocsum", 'n', NO_VALUE, NULL },
	{ "tun-csum", 'c', NO_VALUE, NULL },
	{ "tun-remcsum", 'R', NO_VALUE, NULL },
};

#define OPTIONS	      (sizeof(option_names) / sizeof(option_names[0]))
#define COMMANDS      "AEDCaed"
#define SERVICE_NAMES "tuSf6"
#define WITHOUT_SHORT "SPTOncR" /* internal letters of the options that have only a long form */

struct service_key {
	struct hf_address address;
	uint32_t port;
	uint32_t protocol; /* HF_VIRTUAL_NONE: a firewall mark */
};

struct real_key {
	uint32_t service; /* index in import->servers */
	struct hf_address address;
	uint32_t port;
};

/* The positions of services and real servers in their arrays, from 1; 0: missing or deleted. A
 * deleted service stays in its array with `is_left_out`, so that the others don't move. */
struct positions {
	struct hf_import_map services, reals;
};

/* The options of one line. */
struct line {
	struct hf_import *import;
	struct positions *positions;
	struct hf_location place;
	char command; /* 0: none yet */
	enum hf_virtual_protocol protocol;
	bool has_service, is_marked, has_real, is_one_packet, is_invalid;
	struct hf_address address, real;
	uint32_t port, real_port; /* for a fwmark service, `port` holds the mark */
	uint32_t weight;
	const char *scheduler;
	bool hashes_ports;
	struct hf_persistence persistence;
	struct hf_forwarding_method method;
	/* By index in option_names: the option's value, or ""; NULL: not on this line. */
	const char *given[OPTIONS];
};

static void refuse_option(struct line *l, const char *subject, const char *expected)
{
	hf_import_report(l->import, l->place, HF_IMPORT_REFUSED, "%s: expected %s", subject,
			 expected);
	l->is_invalid = true;
}

/* Parses ADDRESS:PORT or [ADDRESS]:PORT. The port may be a name, or missing. */
static void parse_endpoint(struct line *l, const char *text, struct hf_address *address,
			   uint32_t *port)
{
	const char *end = text[0] == '[' ? strchr(text, ']') : strchr(text, ':');
	size_t length = end ? (size_t)(end - text) - (text[0] == '[') : strlen(text);
	const char *number = end ? strchr(end, ':') : NULL;
	char bare[HF_ADDRESS_TEXT];

	snprintf(bare, sizeof(bare), "%.*s", (int)length, text + (text[0] == '['));
	if (length >= sizeof(bare) || hf_address_parse(bare, address) < 0) {
		refuse_option(l, text, "an address and a port, as `ipvsadm -Sn` saves them");
		return;
	}
	*port = 0;
	if (!number || hf_import_number(number + 1, 0, 65535, port))
		return;
	*port = hf_import_find_port(number + 1);
	if (!*port)
		refuse_option(l, text, "a port, as `ipvsadm -Sn` saves it");
}

static void parse_service(struct line *l, char letter, const char *value)
{
	l->has_service = true;
	l->is_marked = letter == 'f';
	l->protocol = letter == 't'   ? HF_VIRTUAL_TCP
		      : letter == 'u' ? HF_VIRTUAL_UDP
		      : letter == 'S' ? HF_VIRTUAL_SCTP
				      : HF_VIRTUAL_NONE;
	if (!l->is_marked)
		parse_endpoint(l, value, &l->address, &l->port);
	else if (!hf_import_number(value, 1, 0, &l->port))
		refuse_option(l, value, "a firewall mark");
}

static void parse_tunnel(struct line *l, const char *type)
{
	if (strcmp(type, "gue") == 0)
		l->method.kind = HF_FORWARD_GUE;
	else if (strcmp(type, "gre") == 0)
		l->method.kind = HF_FORWARD_GRE;
	else if (strcmp(type, "ipip") != 0)
		refuse_option(l, type, "ipip, gue or gre");
}

/* Parses -p. Its timeout is optional. */
static void parse_persistent(struct line *l, const char *value)
{
	l->persistence.place = l->place;
	if (*value && !hf_import_number(value, 1, HF_TIMEOUT_MAX, &l->persistence.seconds))
		refuse_option(l, value, "1 to 2678400 seconds");
}

static void parse_netmask(struct line *l, const char *value)
{
	l->persistence.mask_place = l->place;
	if (!hf_import_mask(value, l->address.family != 6, &l->persistence))
		refuse_option(l, value, "a mask, or 1 to 128 bits for IPv6");
}

static void apply_option(struct line *l, char letter, const char *value)
{
	switch (letter) {
	case 't':
	case 'u':
	case 'S':
	case 'f':
		parse_service(l, letter, value);
		return;
	case 'r':
		l->has_real = true;
		parse_endpoint(l, value, &l->real, &l->real_port);
		return;
	case 's':
		l->scheduler = value;
		return;
	case 'b':
		l->hashes_ports = strstr(value, "-port") || strstr(value, "flag-2");
		if (strstr(value, "flag-3"))
			HF_REPORT_CHANGED(l->import, l->place,
					  "flag-3: left out; no scheduler uses it");
		return;
	case 'p':
		parse_persistent(l, value);
		return;
	case 'M':
		parse_netmask(l, value);
		return;
	case 'w':
		if (!hf_import_number(value, 0, 2147483647, &l->weight))
			refuse_option(l, value, "a weight");
		return;
	case 'g':
		l->method.kind = HF_FORWARD_DIRECT;
		return;
	case 'i': /* keep GUE or GRE if an earlier --tun-type has set it */
		l->method.kind = MAX(l->method.kind, HF_FORWARD_IPIP);
		return;
	case 'm':
		l->method.kind = HF_FORWARD_NAT;
		return;
	case 'T':
		parse_tunnel(l, value);
		return;
	case 'O':
		if (!hf_import_number(value, 1, 65535, &l->method.port))
			refuse_option(l, value, "a port");
		return;
	case 'o':
		l->is_one_packet = true;
		return;
	default: /* a command, or an option without an effect here */
		if (!strchr(COMMANDS, letter))
			return;
		if (l->command)
			refuse_option(l, "two commands", "one a line");
		l->command = letter;
	}
}

/* Finds an option by its letter or, if that is 0, by its name. */
static const struct option_name *find_ipvs_option(char letter, const char *name, size_t length)
{
	HF_EACH_IN (o, option_names, OPTIONS)
		if (letter ? o->letter == letter && !strchr(WITHOUT_SHORT, letter)
			   : strlen(o->name) == length && memcmp(o->name, name, length) == 0)
			return o;
	return NULL;
}

/* Handles an option. `inline_value` is the value in the same word, or NULL if it may be in the next
 * one. Returns 1 if the next word is used, or else 0. */
static uint32_t parse_option(struct line *l, const struct option_name *o, const char *inline_value,
			     const char *next)
{
	bool uses_next = o->kind != NO_VALUE && !inline_value && next && next[0] != '-';
	const char *value = inline_value ? inline_value : uses_next ? next : "";

	if (o->kind == WITH_VALUE && !*value) {
		refuse_option(l, o->name, "a value");
		return 0;
	}
	if (o->lost)
		HF_REPORT_LOST(l->import, l->place, "%s%s%s: %s", o->name, *value ? " " : "", value,
			       o->lost);
	else if (l->given[o - option_names])
		HF_REPORT_CHANGED(l->import, l->place, "%s: only the last one counts", o->name);
	l->given[o - option_names] = value;
	apply_option(l, o->letter, value);
	return uses_next;
}

/* Handles --NAME, --NAME=VALUE, or letters, the last of which may be followed by a value. Returns 1
 * if the next word is used, or else 0. */
static uint32_t parse_word(struct line *l, const char *word, const char *next)
{
	const struct option_name *o;

	if (strncmp(word, "--", 2) == 0) {
		size_t length = strcspn(word + 2, "=");

		o = find_ipvs_option(0, word + 2, length);
		if (o)
			return parse_option(l, o, word[2 + length] ? word + 3 + length : NULL,
					    next);
	}
	for (const char *c = word + 1; word[0] == '-' && word[1] != '-' && *c; c++) {
		o = find_ipvs_option(*c, "", 0);
		if (!o)
			break;
		if (o->kind != NO_VALUE || !c[1])
			return parse_option(l, o, o->kind != NO_VALUE && c[1] ? c + 1 : NULL, next);
		parse_option(l, o, NULL, NULL);
	}
	refuse_option(l, word, "an option of ipvsadm for services and servers");
	return 0;
}

static uint32_t *find_service_position(const struct line *l)
{
	const struct service_key key = { l->address, l->port, l->protocol };

	return &hf_import_map_at(&l->positions->services, &key, sizeof(key))->number;
}

static void set_service(const struct line *l, struct hf_virtual_server *s)
{
	if (!s) {
		s = hf_import_add_server(l->import, l->place);
		hf_import_add_address(s, l->place, &l->address, l->port);
		*find_service_position(l) = l->import->server_count;
	}
	s->protocol = l->protocol;
	s->uses_fwmark = l->is_marked;
	s->scheduler = l->scheduler;
	s->hashes_ports = l->hashes_ports;
	s->persistence = l->persistence;
	s->is_one_packet = l->is_one_packet;
}

static uint32_t *find_real_position(const struct line *l, const struct hf_virtual_server *s,
				    const struct hf_address *address, uint32_t port)
{
	const struct real_key key = { (uint32_t)(s - l->import->servers), *address, port };

	return &hf_import_map_at(&l->positions->reals, &key, sizeof(key))->number;
}

static void set_server(struct line *l, struct hf_virtual_server *s)
{
	uint32_t *position = find_real_position(l, s, &l->real, l->real_port);
	struct hf_real_server *real = *position ? &s->reals[*position - 1] : NULL;

	if (!real != (l->command == 'a')) {
		refuse_option(l, "real-server", real ? "one that is new" : "one that is there");
		return;
	}
	if (l->command == 'd') {
		*real = s->reals[--s->real_count];
		*find_real_position(l, s, &real->address, real->port) = *position;
		*position = 0;
		return;
	}
	if (!real) {
		real = hf_import_add_real(s, l->place);
		*position = s->real_count;
	}
	real->address = l->real;
	real->port = l->real_port;
	real->weight = l->weight;
	real->method = l->method;
}

static void clear_positions(struct positions *positions)
{
	hf_import_map_clear(&positions->services);
	hf_import_map_clear(&positions->reals);
}

static void delete_all_services(const struct line *l)
{
	HF_EACH_IN (s, l->import->servers, l->import->server_count)
		s->is_left_out = true;
	hf_import_remove_left_out(l->import);
	clear_positions(l->positions);
}

static void apply_line(struct line *l)
{
	uint32_t *position = find_service_position(l);
	struct hf_virtual_server *s = *position ? &l->import->servers[*position - 1] : NULL;

	if (l->command == 'C') {
		delete_all_services(l);
	} else if (!l->command || !l->has_service) {
		refuse_option(l, "the line", "a command and a service, such as -A -t");
	} else if (!s != (l->command == 'A')) {
		refuse_option(l, "service", s ? "one that is new" : "one that a line before adds");
	} else if (l->command == 'D') {
		s->is_left_out = true;
		*position = 0;
	} else if (l->command == 'A' || l->command == 'E') {
		set_service(l, s);
	} else if (!l->has_real) {
		refuse_option(l, "the line", "a server, -r");
	} else {
		if (!l->real_port && !l->is_marked)
			l->real_port = l->port;
		set_server(l, s);
	}
}

static bool is_in_service(const struct line *l, char letter, const char *value)
{
	switch (letter) {
	case 's':
	case 'p':
		return true;
	case 'M':
		return l->persistence.place.line;
	case 'o':
		return l->protocol == HF_VIRTUAL_UDP;
	/* The fallback flags need no diagnostic: Holdfast always skips unusable backends. */
	case 'b':
		return l->hashes_ports || strstr(value, "-fallback") || strstr(value, "flag-1");
	default:
		return false;
	}
}

static bool is_in_server(const struct line *l, char letter, const char *value)
{
	const enum hf_forwarding kind = l->method.kind;

	switch (letter) {
	case 'r':
	case 'w':
		return true;
	case 'g':
		return kind == HF_FORWARD_DIRECT;
	case 'm':
		return kind == HF_FORWARD_NAT;
	case 'i':
		return kind >= HF_FORWARD_IPIP;
	case 'T':
		return strcmp(value, "ipip") == 0 ? kind == HF_FORWARD_IPIP
						  : kind > HF_FORWARD_IPIP;
	case 'O':
		return kind == HF_FORWARD_GUE;
	default:
		return false;
	}
}

/* Adds a diagnostic for each option of the line that had no effect on the imported service or
 * server. */
static void report_unused_options(const struct line *l)
{
	HF_EACH_IN (o, option_names, OPTIONS) {
		const char *value = l->given[o - option_names];

		if (!value || o->lost || strchr(COMMANDS SERVICE_NAMES, o->letter) ||
		    (isupper(l->command) ? is_in_service : is_in_server)(l, o->letter, value))
			continue;
		HF_REPORT_CHANGED(l->import, l->place, "%s%s%s: left out; %s", o->name,
				  *value ? " " : "", value,
				  strstr(o->name, "csum")
					  ? HF_NO_CHECKSUM
					  : "it has no effect on what this line becomes");
	}
}

static void parse_line(struct hf_import *import, struct positions *positions,
		       struct hf_location place, const char *text, size_t length)
{
	struct line l = {
		.import = import,
		.positions = positions,
		.place = place,
		.weight = 1,
		.persistence = HF_NO_PERSISTENCE,
		.method = { place, HF_FORWARD_DIRECT, 0 },
	};
	const char **words;
	uint32_t count = hf_import_split(import, text, length, &words), i = 0;

	if (!count || words[0][0] == '#')
		return;
	i += strcmp(words[0], "ipvsadm") == 0 || strcmp(words[0], "/sbin/ipvsadm") == 0;
	for (; i < count && !l.is_invalid; i++)
		i += parse_word(&l, words[i], i + 1 < count ? words[i + 1] : NULL);
	if (!l.is_invalid)
		apply_line(&l);
	if (!l.is_invalid)
		report_unused_options(&l);
}

void hf_import_ipvsadm(struct hf_import *import, const char *name, const char *text)
{
	struct hf_location place = { .file = name };
	struct positions positions = { 0 };

	while (*text) {
		size_t length = strcspn(text, "\n");

		place.line++;
		parse_line(import, &positions, place, text,
			   length - (length && text[length - 1] == '\r'));
		text += length + (text[length] == '\n');
	}
	clear_positions(&positions);
	hf_import_remove_left_out(import);
	if (!import->server_count && !import->count_of[HF_IMPORT_REFUSED])
		HF_REPORT_LOST(import, ((struct hf_location){ .file = name }),
			       "no virtual servers: no line adds one (-A) that stays; run `ipvsadm "
			       "-Sn` as root on the "
			       "active director");
}
