// SPDX-License-Identifier: BSD-2-Clause
/* Parses keepalived's checkers of a real server. */
#include "lbctl/import/checks.h"

#include <string.h>

#include "lbctl/import/keywords.h"

#define CHECKER(member) HF_FIELD(hf_checker, member)
#define NO_SOURCE	"checks leave by the route to the backend; let that choose the address"

static const struct hf_keyword common_keywords[] = {
	{ HF_KEYWORD("retry", NUMBER), CHECKER(times.retry) },
	{ HF_KEYWORD("alpha log_all_failures", BOOLEAN) },
	{ .shared = hf_import_time_keywords, HF_FIELD(hf_checker, times) },
};

/* Keywords of all checkers that open a connection. */
static const struct hf_keyword connection_keywords[] = {
	{ HF_KEYWORD("connect_ip", ADDRESS), CHECKER(address) },
	{ HF_KEYWORD("connect_port", NUMBER), CHECKER(port), .min = 1, .max = 65535 },
	{ HF_KEYWORD("bindto", ADDRESS), .lost = NO_SOURCE },
	{ HF_KEYWORD("bind_if", TEXT), .lost = NO_SOURCE },
	{ HF_KEYWORD("bind_port", NUMBER), .min = 1, .max = 65535, .lost = NO_SOURCE },
	{ HF_KEYWORD("fwmark", NUMBER), .lost = NO_SOURCE },
	{ .shared = common_keywords },
};

static void parse_status_code(struct hf_import *import, void *target, const struct hf_statement *s)
{
	struct hf_checker *c = target;

	for (uint32_t i = 1; i < s->word_count; i++) {
		const char *text = s->words[i], *dash = strchr(text, '-');
		char first[8];
		uint32_t min, max;

		snprintf(first, sizeof(first), "%.*s", dash ? (int)(dash - text) : 7, text);
		if (!hf_import_number(first, 100, 599, &min) ||
		    !hf_import_number(dash ? dash + 1 : text, min, 599, &max)) {
			hf_import_skip_value(import, s, "codes such as 200 or 200-299");
			return;
		}
		if (i > 1) {
			HF_REPORT_LOST(import, s->place,
				       "status_code %s: a check has one range; %s counts as a "
				       "failure",
				       text, text);
			continue;
		}
		c->status_min = min;
		c->status_max = max;
	}
	if (s->word_count < 2)
		hf_import_skip_value(import, s, "codes such as 200 or 200-299");
}

static void parse_digest(struct hf_import *import, void *target, const struct hf_statement *s)
{
	(void)target;
	if (strlen(hf_import_value(s)) != 32)
		hf_import_skip_value(import, s, "32 hex digits");
}

static const struct hf_keyword url_keywords[] = {
	{ HF_KEYWORD("path", TEXT), CHECKER(path) },
	{ HF_KEYWORD("digest", TEXT), .parse = parse_digest,
	  .lost = "checks don't compare digests; set `body` to a text of the page" },
	{ HF_KEYWORD("status_code", ANY), .parse = parse_status_code },
	{ HF_KEYWORD("virtualhost", TEXT), CHECKER(host) },
	{ HF_KEYWORD("regex", TEXT), CHECKER(regex) },
	{ HF_KEYWORD("regex_no_match", NOTHING), CHECKER(is_regex_reversed),
	  .lost = "a check can't require that a text is missing; have the page report its health" },
	{ HF_KEYWORD("regex_options", TEXT), CHECKER(regex_options) },
	{ HF_KEYWORD("regex_stack", TEXT) },
	{ HF_KEYWORD("regex_min_offset regex_max_offset", NUMBER) },
	{ 0 },
};

/* Parses a `url` block of an HTTP checker. Holdfast checks only the first URL; later ones are
 * parsed just to find errors. */
static void parse_url(struct hf_import *import, void *target, const struct hf_statement *s)
{
	struct hf_checker *c = target, other = { .place = s->place }, *url = c->urls ? &other : c;

	if (c->urls++)
		HF_REPORT_LOST(import, s->place,
			       "a check requests one URL; this one is not checked");
	hf_import_parse_block(import, url_keywords, url, s);
	if (!url->path)
		hf_import_refuse(import, s, "a path");
}

static const struct hf_keyword http_keywords[] = {
	{ HF_KEYWORD("nb_get_retry", NUMBER), CHECKER(times.retry) },
	{ HF_KEYWORD("http_protocol", CHOICE), .choices = "1.0 1.0C 1.0c 1.1" },
	{ HF_KEYWORD("fast_recovery", BOOLEAN) },
	{ HF_KEYWORD("enable_sni", NOTHING) },
	{ HF_KEYWORD("virtualhost", TEXT), CHECKER(host) },
	{ HF_KEYWORD("url", BLOCK), .parse = parse_url },
	{ .shared = connection_keywords },
};

static void parse_host(struct hf_import *import, void *target, const struct hf_statement *s)
{
	struct hf_keyword rows[sizeof(connection_keywords) / sizeof(struct hf_keyword)];

	/* A `host` block has the connection keywords, without those that all checkers share. */
	memcpy(rows, connection_keywords, sizeof(rows));
	rows[sizeof(rows) / sizeof(rows[0]) - 1].shared = NULL;
	hf_import_parse_block(import, rows, target, s);
}

static const struct hf_keyword smtp_keywords[] = {
	{ HF_KEYWORD("helo_name", TEXT) },
	{ HF_KEYWORD("host", BLOCK), .parse = parse_host },
	{ .shared = connection_keywords },
};

static const struct hf_keyword dns_keywords[] = {
	{ HF_KEYWORD("type", CHOICE),
	  .choices = "A NS CNAME SOA MX TXT AAAA a ns cname soa mx txt aaaa" },
	{ HF_KEYWORD("name", TEXT), CHECKER(query) },
	{ .shared = connection_keywords },
};

/* Parses misc_path into a program and its arguments. A value of only one word is a whole command
 * line, and is split at blanks outside 'quotes'. */
static void parse_command(struct hf_import *import, void *target, const struct hf_statement *s)
{
	struct hf_checker *c = target;
	const char *text = hf_import_value(s);
	bool is_quoted = false;
	char *word;

	c->command = s->words + 1;
	c->command_count = s->word_count - 1;
	if (c->command_count > 1)
		return;
	c->command = hf_import_allocate(import, (strlen(text) + 1) * sizeof(*c->command));
	c->command_count = 0;
	word = hf_import_allocate(import, strlen(text) + 1);
	for (text += strspn(text, " "); *text; text += strspn(text, " ")) {
		c->command[c->command_count++] = word;
		for (; *text && (is_quoted || *text != ' '); text++) {
			/* keepalived ignores an opening quote at the very end. */
			if (*text == '\'')
				is_quoted = !is_quoted && text[1];
			else
				*word++ = *text;
		}
		*word++ = '\0';
	}
	if (is_quoted)
		hf_import_refuse(import, s, "a second ' for each one");
}

static const struct hf_keyword misc_keywords[] = {
	{ HF_KEYWORD("misc_path", TEXT), .parse = parse_command },
	{ HF_KEYWORD("misc_timeout", NUMBER), CHECKER(command_timeout) },
	{ HF_KEYWORD("misc_dynamic", NOTHING),
	  .lost = "a check's exit status sets no weight; `lbctl weight` does" },
	{ HF_KEYWORD("user", TEXT),
	  .lost = "commands run as lbnode does; have the command change its user" },
	{ .shared = common_keywords },
};

/* Returns the statement's values joined into one string, or NULL if there are none. Refuses the
 * statement if they have a character that is not in `digits`. */
static const char *read_hex(struct hf_import *import, const struct hf_statement *s,
			    const char *digits)
{
	size_t length = 0;
	char *text, *end;

	for (uint32_t i = 1; i < s->word_count; i++)
		length += strlen(s->words[i]);
	end = text = hf_import_allocate(import, length + 1);
	for (uint32_t i = 1; i < s->word_count; i++)
		end = stpcpy(end, s->words[i]);
	if (strspn(text, digits) != length)
		hf_import_refuse(import, s, "hex digits");
	return length ? text : NULL;
}

static void parse_payload(struct hf_import *import, void *target, const struct hf_statement *s)
{
	((struct hf_checker *)target)->payload = read_hex(import, s, "0123456789abcdefABCDEF ");
}

static void parse_reply(struct hf_import *import, void *target, const struct hf_statement *s)
{
	struct hf_checker *c = target;

	c->expected = read_hex(import, s, "0123456789abcdefABCDEFxX ");
	c->needs_reply = true;
}

static const struct hf_keyword udp_keywords[] = {
	{ HF_KEYWORD("payload", TEXT), .parse = parse_payload },
	{ HF_KEYWORD("require_reply", ANY), .parse = parse_reply },
	{ HF_KEYWORD("min_reply_length max_reply_length", NUMBER) },
	{ .shared = connection_keywords },
};

static const struct hf_keyword bfd_keywords[] = {
	{ HF_KEYWORD("name", TEXT) },
	{ 0 },
};

static const struct hf_keyword file_keywords[] = {
	{ HF_KEYWORD("track_file weight", TEXT) },
	{ 0 },
};

static const struct {
	const char *name;
	enum hf_checker_type type;
	const struct hf_keyword *keywords;
} checkers[] = {
	{ "HTTP_GET", HF_CHECKER_HTTP, http_keywords },
	{ "SSL_GET", HF_CHECKER_HTTPS, http_keywords },
	{ "TCP_CHECK", HF_CHECKER_TCP, connection_keywords },
	{ "SMTP_CHECK", HF_CHECKER_SMTP, smtp_keywords },
	{ "DNS_CHECK", HF_CHECKER_DNS, dns_keywords },
	{ "MISC_CHECK", HF_CHECKER_MISC, misc_keywords },
	{ "UDP_CHECK", HF_CHECKER_UDP, udp_keywords },
	{ "PING_CHECK", HF_CHECKER_OTHER, connection_keywords },
	{ "BFD_CHECK", HF_CHECKER_OTHER, bfd_keywords },
	{ "FILE_CHECK", HF_CHECKER_OTHER, file_keywords },
};

void hf_import_checker(struct hf_import *import, void *target, const struct hf_statement *s)
{
	struct hf_real_server *real = target;
	struct hf_checker *c = hf_import_allocate(import, sizeof(*c));
	size_t i = 0;

	while (strcmp(checkers[i].name, s->words[0]) != 0)
		i++;
	c->place = s->place;
	c->type = checkers[i].type;
	c->name = checkers[i].name;
	c->times.retry = UINT32_MAX;
	hf_import_parse_block(import, checkers[i].keywords, c, s);
	if ((c->type == HF_CHECKER_HTTP || c->type == HF_CHECKER_HTTPS) && !c->urls)
		hf_import_refuse(import, s, "a url");
	if (c->type == HF_CHECKER_MISC && !c->command_count)
		hf_import_refuse(import, s, "a misc_path");
	if (real->last_checker)
		real->last_checker->next = c;
	else
		real->checkers = c;
	real->last_checker = c;
}
