// SPDX-License-Identifier: BSD-2-Clause
/* Parses keepalived's checkers of a real server. */
#include <string.h>

#include "lbctl/import/keywords.h"

#define CHECKER(member) HF_FIELD(hf_checker, member)
#define NO_SOURCE	"checks leave by the route to the backend; let that choose the address"

static const struct hf_keyword common_rows[] = {
	{ .name = "retry", .kind = HF_TAKES_NUMBER, .at = CHECKER(times.retry) },
	{ .name = "alpha", .kind = HF_TAKES_BOOLEAN },
	{ .name = "log_all_failures", .kind = HF_TAKES_BOOLEAN },
};

static const struct hf_keywords common_keywords = {
	HF_ROWS(common_rows),
	&hf_import_time_keywords,
	offsetof(struct hf_checker, times),
};

/* Keywords of all checkers that open a connection. */
static const struct hf_keyword connection_rows[] = {
	{ .name = "connect_ip", .kind = HF_TAKES_ADDRESS, .at = CHECKER(address) },
	{ .name = "connect_port",
	  .kind = HF_TAKES_NUMBER,
	  .at = CHECKER(port),
	  .least = 1,
	  .most = 65535 },
	{ .name = "bindto", .kind = HF_TAKES_ADDRESS, .lost = NO_SOURCE },
	{ .name = "bind_if", .kind = HF_TAKES_TEXT, .lost = NO_SOURCE },
	{ .name = "bind_port",
	  .kind = HF_TAKES_NUMBER,
	  .least = 1,
	  .most = 65535,
	  .lost = NO_SOURCE },
	{ .name = "fwmark", .kind = HF_TAKES_NUMBER, .lost = NO_SOURCE },
};

static const struct hf_keywords connection_keywords = { HF_ROWS(connection_rows), &common_keywords,
							0 };

static void take_status_code(struct hf_import *import, void *target, const struct hf_statement *s)
{
	struct hf_checker *c = target;

	for (uint32_t i = 1; i < s->word_count; i++) {
		const char *text = s->words[i], *dash = strchr(text, '-');
		char first[8];
		uint32_t least, most;

		snprintf(first, sizeof(first), "%.*s", dash ? (int)(dash - text) : 7, text);
		if (!hf_import_number(first, 100, 599, &least) ||
		    !hf_import_number(dash ? dash + 1 : text, least, 599, &most)) {
			hf_import_skip_value(import, s, "codes such as 200 or 200-299");
			return;
		}
		if (i > 1) {
			hf_import_note(import, s->place, HF_IMPORT_LOST,
				       "status_code %s: a check has one range; %s counts as a "
				       "failure",
				       text, text);
			continue;
		}
		c->status_least = least;
		c->status_most = most;
	}
	if (s->word_count < 2)
		hf_import_skip_value(import, s, "codes such as 200 or 200-299");
}

static void take_digest(struct hf_import *import, void *target, const struct hf_statement *s)
{
	(void)target;
	if (strlen(hf_import_value(s)) != 32)
		hf_import_skip_value(import, s, "32 hex digits");
}

static const struct hf_keyword url_rows[] = {
	{ .name = "path", .kind = HF_TAKES_TEXT, .at = CHECKER(path) },
	{ .name = "digest",
	  .kind = HF_TAKES_TEXT,
	  .take = take_digest,
	  .lost = "checks don't compare digests; set `body` to a text of the page" },
	{ .name = "status_code", .kind = HF_TAKES_ANY, .take = take_status_code },
	{ .name = "virtualhost", .kind = HF_TAKES_TEXT, .at = CHECKER(host) },
	{ .name = "regex", .kind = HF_TAKES_TEXT, .at = CHECKER(regex) },
	{ .name = "regex_no_match",
	  .kind = HF_TAKES_NOTHING,
	  .at = CHECKER(is_regex_reversed),
	  .lost = "a check can't require that a text is missing; have the page report its health" },
	{ .name = "regex_options", .kind = HF_TAKES_TEXT, .at = CHECKER(regex_options) },
	{ .name = "regex_stack", .kind = HF_TAKES_TEXT },
	{ .name = "regex_min_offset", .kind = HF_TAKES_NUMBER },
	{ .name = "regex_max_offset", .kind = HF_TAKES_NUMBER },
};

static const struct hf_keywords url_keywords = { HF_ROWS(url_rows), NULL, 0 };

/* Only the first URL is used. Others are parsed to find errors. */
static void take_url(struct hf_import *import, void *target, const struct hf_statement *s)
{
	struct hf_checker *c = target, other = { .place = s->place }, *url = c->urls ? &other : c;

	if (c->urls++)
		hf_import_note(import, s->place, HF_IMPORT_LOST,
			       "a check requests one URL; this one is not checked");
	hf_import_walk(import, &url_keywords, url, s);
	if (!url->path)
		hf_import_refuse(import, s, "a path");
}

static const struct hf_keyword http_rows[] = {
	{ .name = "nb_get_retry", .kind = HF_TAKES_NUMBER, .at = CHECKER(times.retry) },
	{ .name = "http_protocol", .kind = HF_TAKES_CHOICE, .choices = "1.0 1.0C 1.0c 1.1" },
	{ .name = "fast_recovery", .kind = HF_TAKES_BOOLEAN },
	{ .name = "enable_sni", .kind = HF_TAKES_NOTHING },
	{ .name = "virtualhost", .kind = HF_TAKES_TEXT, .at = CHECKER(host) },
	{ .name = "url", .kind = HF_TAKES_BLOCK, .take = take_url },
};

static const struct hf_keywords http_keywords = { HF_ROWS(http_rows), &connection_keywords, 0 };

static const struct hf_keywords host_keywords = { HF_ROWS(connection_rows), NULL, 0 };

static void take_host(struct hf_import *import, void *target, const struct hf_statement *s)
{
	hf_import_walk(import, &host_keywords, target, s);
}

static const struct hf_keyword smtp_rows[] = {
	{ .name = "helo_name", .kind = HF_TAKES_TEXT },
	{ .name = "host", .kind = HF_TAKES_BLOCK, .take = take_host },
};

static const struct hf_keywords smtp_keywords = { HF_ROWS(smtp_rows), &connection_keywords, 0 };

static const struct hf_keyword dns_rows[] = {
	{ .name = "type",
	  .kind = HF_TAKES_CHOICE,
	  .choices = "A NS CNAME SOA MX TXT AAAA a ns cname soa mx txt aaaa" },
	{ .name = "name", .kind = HF_TAKES_TEXT, .at = CHECKER(query) },
};

static const struct hf_keywords dns_keywords = { HF_ROWS(dns_rows), &connection_keywords, 0 };

/* If there is only one word, it is a whole command line, which may have arguments in 'quotes'. */
static void take_command(struct hf_import *import, void *target, const struct hf_statement *s)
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
			if (*text == '\'')
				is_quoted = !is_quoted && text[1]; /* keepalived skips a last one */
			else
				*word++ = *text;
		}
		*word++ = '\0';
	}
	if (is_quoted)
		hf_import_refuse(import, s, "a second ' for each one");
}

static const struct hf_keyword misc_rows[] = {
	{ .name = "misc_path", .kind = HF_TAKES_TEXT, .take = take_command },
	{ .name = "misc_timeout", .kind = HF_TAKES_NUMBER, .at = CHECKER(command_timeout) },
	{ .name = "misc_dynamic",
	  .kind = HF_TAKES_NOTHING,
	  .lost = "a check's exit status sets no weight; `lbctl weight` does" },
	{ .name = "user",
	  .kind = HF_TAKES_TEXT,
	  .lost = "commands run as lbnode does; have the command change its user" },
};

static const struct hf_keywords misc_keywords = { HF_ROWS(misc_rows), &common_keywords, 0 };

/* Refuses a value with other characters than `digits`. */
static void check_hex(struct hf_import *import, const struct hf_statement *s, const char *digits)
{
	for (uint32_t i = 1; i < s->word_count; i++)
		if (strspn(s->words[i], digits) != strlen(s->words[i]))
			hf_import_refuse(import, s, "hex digits");
}

static void take_payload(struct hf_import *import, void *target, const struct hf_statement *s)
{
	(void)target;
	check_hex(import, s, "0123456789abcdefABCDEF ");
}

static void take_reply(struct hf_import *import, void *target, const struct hf_statement *s)
{
	struct hf_checker *c = target;

	check_hex(import, s, "0123456789abcdefABCDEFxX ");
	c->needs_reply = true;
	if (s->word_count > 1)
		c->expected = s->words[1];
}

static const struct hf_keyword udp_rows[] = {
	{ .name = "payload", .kind = HF_TAKES_TEXT, .at = CHECKER(payload), .take = take_payload },
	{ .name = "require_reply", .kind = HF_TAKES_ANY, .take = take_reply },
	{ .name = "min_reply_length", .kind = HF_TAKES_NUMBER },
	{ .name = "max_reply_length", .kind = HF_TAKES_NUMBER },
};

static const struct hf_keywords udp_keywords = { HF_ROWS(udp_rows), &connection_keywords, 0 };

static const struct hf_keyword bfd_rows[] = { { .name = "name", .kind = HF_TAKES_TEXT } };

static const struct hf_keyword file_rows[] = {
	{ .name = "track_file", .kind = HF_TAKES_TEXT },
	{ .name = "weight", .kind = HF_TAKES_TEXT },
};

static const struct hf_keywords file_keywords = { HF_ROWS(file_rows), NULL, 0 };

static const struct hf_keywords bfd_keywords = { HF_ROWS(bfd_rows), NULL, 0 };

static const struct {
	const char *name;
	enum hf_checker_type type;
	const struct hf_keywords *keywords;
} checkers[] = {
	{ "HTTP_GET", HF_CHECKER_HTTP, &http_keywords },
	{ "SSL_GET", HF_CHECKER_HTTPS, &http_keywords },
	{ "TCP_CHECK", HF_CHECKER_TCP, &connection_keywords },
	{ "SMTP_CHECK", HF_CHECKER_SMTP, &smtp_keywords },
	{ "DNS_CHECK", HF_CHECKER_DNS, &dns_keywords },
	{ "MISC_CHECK", HF_CHECKER_MISC, &misc_keywords },
	{ "UDP_CHECK", HF_CHECKER_UDP, &udp_keywords },
	{ "PING_CHECK", HF_CHECKER_OTHER, &connection_keywords },
	{ "BFD_CHECK", HF_CHECKER_OTHER, &bfd_keywords },
	{ "FILE_CHECK", HF_CHECKER_OTHER, &file_keywords },
};

void hf_import_checker(struct hf_import *import, void *target, const struct hf_statement *s)
{
	struct hf_real_server *real = target;
	struct hf_checker *c = hf_import_allocate(import, sizeof(*c)), **end = &real->checkers;
	size_t i = 0;

	while (strcmp(checkers[i].name, s->words[0]) != 0)
		i++;
	c->place = s->place;
	c->type = checkers[i].type;
	c->name = checkers[i].name;
	c->times.retry = UINT32_MAX;
	hf_import_walk(import, checkers[i].keywords, c, s);
	if ((c->type == HF_CHECKER_HTTP || c->type == HF_CHECKER_HTTPS) && !c->urls)
		hf_import_refuse(import, s, "a url");
	if (c->type == HF_CHECKER_MISC && !c->command_count)
		hf_import_refuse(import, s, "a misc_path");
	while (*end)
		end = &(*end)->next;
	*end = c;
}
