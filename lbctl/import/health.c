// SPDX-License-Identifier: BSD-2-Clause
/* keepalived has checkers for each real server, and Holdfast has one check for a pool: the first
 * checker that it supports. */
#include "lbctl/import/health.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lbctl/import/keywords.h"
#include "lbctl/import/scripts.h"

/* Milliseconds. keepalived's defaults, and the limits of lib/config/validate_health.c. */
#define DELAY_LOOP	60000
#define CONNECT_TIMEOUT 5000
#define INTERVAL_MIN	100
#define INTERVAL_MAX	3600000
#define FALL_MAX	100
/* A health check that needs longer than this to detect a dead backend gets a diagnostic. */
#define SLOW_DETECTION_MS 10000
#define COMMAND_MAX	  64
#define HOST_MAX	  253

#define ADDRESS_VARIABLE "$HOLDFAST_ADDRESS"
#define UNQUOTED_CHARACTERS \
	"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789/._-:=,@%+"

static bool is_same(const char *a, const char *b)
{
	return a == b || (a && b && strcmp(a, b) == 0);
}

static bool is_same_command(const struct hf_checker *a, const struct hf_checker *b)
{
	if (a->command_count != b->command_count)
		return false;
	for (uint32_t i = 0; i < a->command_count; i++)
		if (strcmp(a->command[i], b->command[i]) != 0)
			return false;
	return true;
}

static bool is_same_checker(const struct hf_checker *a, const struct hf_checker *b)
{
	return a->type == b->type && a->port == b->port && is_same(a->path, b->path) &&
	       is_same(a->host, b->host) && is_same(a->query, b->query) &&
	       is_same(a->regex, b->regex) && a->is_regex_reversed == b->is_regex_reversed &&
	       a->status_min == b->status_min && a->status_max == b->status_max &&
	       is_same(a->payload, b->payload) && is_same(a->expected, b->expected) &&
	       is_same_command(a, b);
}

static bool convert_udp(struct hf_import *import, const struct hf_real_server *real,
			const struct hf_checker *c)
{
	if (c->payload && c->payload[strspn(c->payload, " ")] && c->needs_reply &&
	    !(c->expected && strpbrk(c->expected, "xX")))
		return true;
	if (!c->needs_reply && real->method.kind != HF_FORWARD_DIRECT) {
		HF_REPORT_CHANGED(import, c->place,
				  "%s: no check is needed, since lbhost reports a closed port",
				  c->name);
		return false;
	}
	HF_REPORT_LOST(
		import, c->place,
		"%s: UDP checks need something to send, and an answer; add a check with `send` and "
		"`expect`, or of type command",
		c->name);
	return false;
}

static void convert_http(struct hf_import *import, struct hf_checker *c)
{
	const struct hf_location url = hf_import_locate(c->place, "url", "");

	if (c->type == HF_CHECKER_HTTPS) {
		c->cert_file = import->cert_file;
		c->key_file = import->key_file;
	}
	if (c->path && (c->path[0] != '/' || strpbrk(c->path, " \t\"") || strlen(c->path) > 1024)) {
		HF_REPORT_LOST(import, hf_import_locate(url, "path", c->path),
			       "path %s: begin with /, and write blanks as %%20", c->path);
		c->path = NULL;
	}
	if (c->host && (strspn(c->host, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
					"0123456789._-") != strlen(c->host) ||
			!c->host[0] || strlen(c->host) > HOST_MAX)) {
		HF_REPORT_LOST(import, c->place, "virtualhost %s is not a host's name", c->host);
		c->host = NULL;
	}
	if (c->is_regex_reversed)
		c->regex = NULL;
	if (c->regex &&
	    (c->regex_options || !c->regex[0] || strpbrk(c->regex, "\\^$.|?*+()[]{}"))) {
		HF_REPORT_LOST(
			import, hf_import_locate(url, "regex", c->regex),
			"regex %s: checks don't support regular expressions; set `body` to a plain "
			"text",
			c->regex);
		c->regex = NULL;
	}
	if (!c->status_min) {
		c->status_min = 200;
		c->status_max = 299;
	}
}

/* Whether all check commands of the pool are the same. */
static bool has_one_command(const struct hf_virtual_server *server)
{
	const struct hf_checker *first = NULL;

	HF_EACH_IN (real, server->reals, server->real_count)
		for (const struct hf_checker *c = real->checkers; c && !real->is_left_out;
		     c = c->next) {
			if (c->type != HF_CHECKER_MISC)
				continue;
			first = first ?: c;
			if (!is_same_command(c, first))
				return false;
		}
	return true;
}

static bool convert_command(struct hf_import *import, const struct hf_virtual_server *server,
			    const struct hf_checker *c)
{
	if (!server->has_one_command) {
		HF_REPORT_LOST(
			import, c->place,
			"misc_path %s: a pool has one command, and these differ; write one that "
			"checks $HOLDFAST_ADDRESS",
			c->command[0]);
		return false;
	}
	if (c->command[0][0] == '/' && c->command_count <= COMMAND_MAX)
		return true;
	HF_REPORT_LOST(import, c->place,
		       "misc_path %s: a command needs its full path, and 63 arguments at most",
		       c->command[0]);
	return false;
}

static bool convert_by_type(struct hf_import *import, const struct hf_virtual_server *server,
			    const struct hf_real_server *real, struct hf_checker *c)
{
	switch (c->type) {
	case HF_CHECKER_HTTP:
	case HF_CHECKER_HTTPS:
		convert_http(import, c);
		return true;
	case HF_CHECKER_SMTP:
		HF_REPORT_LOST(
			import, c->place,
			"SMTP_CHECK: only the TCP connection is checked; add `expect: \"220 \"` to "
			"test the greeting");
		c->type = HF_CHECKER_TCP;
		return true;
	case HF_CHECKER_DNS:
		if (c->query && c->query[0])
			return true;
		HF_REPORT_LOST(
			import, c->place,
			"DNS_CHECK of the root: set `query` to a host that the servers know");
		return false;
	case HF_CHECKER_UDP:
		return convert_udp(import, real, c);
	case HF_CHECKER_MISC:
		return convert_command(import, server, c);
	case HF_CHECKER_TCP:
		return true;
	case HF_CHECKER_OTHER:
		break;
	}
	HF_REPORT_LOST(import, c->place,
		       "%s: Holdfast has no such check; one of type command can do it", c->name);
	return false;
}

/* Returns the first value that is set: by the checker, the real server or the virtual server. */
static uint32_t first_nonzero(uint32_t a, uint32_t b, uint32_t c, uint32_t otherwise)
{
	return a ? a : b ? b : c ? c : otherwise;
}

static uint32_t retries_of(const struct hf_virtual_server *server,
			   const struct hf_real_server *real, const struct hf_checker *c)
{
	uint32_t usual = c->type == HF_CHECKER_MISC ? 0 : c->type == HF_CHECKER_DNS ? 3 : 1;

	return c->times.retry != UINT32_MAX	   ? c->times.retry
	       : real->times.retry != UINT32_MAX   ? real->times.retry
	       : server->times.retry != UINT32_MAX ? server->times.retry
						   : usual;
}

/* Converts the checker's times to Holdfast's. From here on, `retry` is the number of failures after
 * which a backend is down (`fall`). */
static void convert_times(const struct hf_virtual_server *server, const struct hf_real_server *real,
			  struct hf_checker *c)
{
	struct hf_check_times *t = &c->times;
	uint32_t retries = retries_of(server, real, c);

	t->delay_loop = first_nonzero(t->delay_loop, real->times.delay_loop,
				      server->times.delay_loop, DELAY_LOOP);
	t->delay_loop = MIN(MAX(t->delay_loop, INTERVAL_MIN), INTERVAL_MAX);
	t->connect_timeout = first_nonzero(t->connect_timeout, real->times.connect_timeout,
					   server->times.connect_timeout, CONNECT_TIMEOUT);
	if (c->type == HF_CHECKER_MISC)
		t->connect_timeout = c->command_timeout
					     ? MIN(c->command_timeout, INTERVAL_MAX / 1000) * 1000
					     : t->delay_loop;
	t->connect_timeout = MIN(MAX(t->connect_timeout, INTERVAL_MIN), INTERVAL_MAX);
	t->retry = retries < FALL_MAX ? retries + 1 : FALL_MAX;
}

static void report_slow_detection(struct hf_import *import, const struct hf_checker *c)
{
	const struct hf_check_times *t = &c->times;

	if ((uint64_t)t->delay_loop * t->retry > SLOW_DETECTION_MS)
		HF_REPORT_CHANGED(
			import, c->place,
			"%s: `fall` failures, each an interval apart, take %u s to find a "
			"dead backend; a shorter interval finds it sooner",
			c->name, (uint32_t)((uint64_t)t->delay_loop * t->retry / 1000));
}

/* Returns the service's port, or 0 if the service has all ports, or uses SCTP. */
static uint32_t port_of_service(const struct hf_virtual_server *server)
{
	return server->protocol == HF_VIRTUAL_SCTP ? 0 : server->addresses[0].port;
}

/* Fills in the host name and port that a checker inherits from its real or virtual server. Checkers
 * can be compared only afterwards, since equal blocks may inherit different values. */
static void complete_checker(const struct hf_virtual_server *server,
			     const struct hf_real_server *real, struct hf_checker *c)
{
	if (!c->host && (c->type == HF_CHECKER_HTTP || c->type == HF_CHECKER_HTTPS))
		c->host = real->host ?: server->host;
	if (!c->port && !port_of_service(server))
		c->port = real->port ?: server->addresses[0].port;
}

/* Clears the check's port if it equals the service's, so that the check goes to the VIP. Returns
 * false, with a diagnostic, if there is no port to check. */
static bool convert_check_port(struct hf_import *import, const struct hf_virtual_server *server,
			       struct hf_checker *c)
{
	const uint32_t service = port_of_service(server);

	if (!c->port && !service && c->type != HF_CHECKER_MISC) {
		HF_REPORT_LOST(import, c->place, "%s: no port to check; add a check with `port`",
			       c->name);
		return false;
	}
	if (c->port == service)
		c->port = 0;
	return true;
}

/* Adds a diagnostic if the checker's connect_ip is not where Holdfast's check will connect. That
 * check goes to the VIP at each backend or, if it has a port of its own, to the backend's
 * address. */
static void compare_address(struct hf_import *import, const struct hf_virtual_server *server,
			    const struct hf_real_server *real, const struct hf_checker *c)
{
	struct hf_address address;

	if (!c->address || hf_address_parse(c->address, &address) < 0 ||
	    hf_address_equal(&address, &real->address) ||
	    (!c->port && hf_address_equal(&address, &server->addresses[0].vips.address)))
		return;
	HF_REPORT_LOST(import, hf_import_locate(c->place, "connect_ip", c->address),
		       "connect_ip %s: checks connect to %s", c->address,
		       c->port ? "the backend's own address"
		       : real->method.kind == HF_FORWARD_DIRECT
			       ? "the VIP, at the backend's MAC address"
			       : "the VIP, through the backend's tunnel");
}

static bool convert_checker(struct hf_import *import, const struct hf_virtual_server *server,
			    const struct hf_real_server *real, struct hf_checker *c)
{
	c->is_tried = true;
	if (!convert_check_port(import, server, c) || !convert_by_type(import, server, real, c))
		return false;
	compare_address(import, server, real, c);
	convert_times(server, real, c);
	c->is_used = true;
	return true;
}

/* Merges a checker that differs only in its times into the pool's single check. That check gets the
 * longest timeout and the most retries, so that no server fails it that passed before. */
static void merge_checker(struct hf_import *import, const struct hf_virtual_server *server,
			  const struct hf_real_server *real, struct hf_checker *c)
{
	struct hf_check_times *t = &server->check->times;

	c->is_used = true;
	c->port = server->check->port;
	compare_address(import, server, real, c);
	convert_times(server, real, c);
	t->connect_timeout = MAX(t->connect_timeout, c->times.connect_timeout);
	t->retry = MAX(t->retry, c->times.retry);
}

/* Adds diagnostics about checkers that differ from the pool's check. `first` is that check before
 * it was converted. */
static void compare_checkers(struct hf_import *import, const struct hf_virtual_server *server,
			     const struct hf_checker *first)
{
	HF_EACH_IN (real, server->reals, server->real_count) {
		for (struct hf_checker *c = real->checkers; c && !real->is_left_out; c = c->next)
			if (!c->is_tried && is_same_checker(c, first))
				merge_checker(import, server, real, c);
			else if (!c->is_tried)
				HF_REPORT_LOST(
					import, c->place,
					"%s: a pool has one check, and this one has that of line "
					"%u; "
					"one of type command can do more",
					c->name, first->place.line);
		if (!real->checkers && !real->is_left_out && !real->is_sorry)
			HF_REPORT_CHANGED(import, real->place,
					  "a real server without a check gets that of its pool, in "
					  "line %u",
					  first->place.line);
	}
}

/* Quotes the text for the shell if it has special characters. */
static void write_literal(FILE *out, const char *text, size_t length)
{
	if (strspn(text, UNQUOTED_CHARACTERS) >= length) {
		fwrite(text, 1, length, out);
		return;
	}
	fputc('\'', out);
	for (size_t i = 0; i < length; i++)
		fprintf(out, text[i] == '\'' ? "'\\''" : "%c", text[i]);
	fputc('\'', out);
}

static void write_word(FILE *out, const char *word, const char *address)
{
	const char *at;

	fputs(word[0] ? "" : "''", out);
	while ((at = hf_import_find_address(word, address))) {
		write_literal(out, word, (size_t)(at - word));
		fputs(ADDRESS_VARIABLE, out);
		word = at + strlen(address);
	}
	write_literal(out, word, strlen(word));
}

/* keepalived has a check command for each real server, which often contains the server's address.
 * Holdfast has one for the whole pool, and passes the backend's address in HOLDFAST_ADDRESS. So if
 * the command names its server, this replaces the address with that variable. */
static void share_command(struct hf_import *import, const struct hf_address *server,
			  struct hf_checker *c)
{
	char address[HF_ADDRESS_TEXT], *script;
	size_t length;
	bool is_named = false;
	FILE *out;

	hf_address_format(server, address);
	for (uint32_t i = 0; i < c->command_count; i++)
		is_named |= hf_import_find_address(c->command[i], address) != NULL;
	if (!is_named)
		return;
	out = open_memstream(&script, &length);
	for (uint32_t i = 0; i < c->command_count; i++) {
		fputs(i ? " " : "", out);
		write_word(out, c->command[i], address);
	}
	fclose(out);
	c->command = hf_import_allocate(import, 3 * sizeof(*c->command));
	c->command[0] = "/bin/sh";
	c->command[1] = "-c";
	c->command[2] = hf_import_copy(import, script, length);
	c->command_count = 3;
	free(script);
}

/* Chooses whether the pool resets the connections of a failed backend. keepalived does, unless the
 * real server has inhibit_on_failure. A pool has one setting for all backends, so connections are
 * kept if the real servers disagree. */
static void choose_on_down(struct hf_import *import, struct hf_virtual_server *server)
{
	const struct hf_real_server *ends = NULL, *keeps = NULL;

	HF_EACH_IN (real, server->reals, server->real_count)
		if (real->checkers && !real->is_left_out)
			*(real->inhibit == HF_INHIBIT_ENDS ? &ends : &keeps) = real;
	server->resets_on_down = ends && !keeps;
	if (ends && keeps)
		HF_REPORT_CHANGED(
			import, ends->place,
			"a real server without inhibit_on_failure keeps its connections when it "
			"fails, like that of line %u; `on_down: reset` ends those of all",
			keeps->place.line);
}

static void review_misc_path(struct hf_import *import, const struct hf_checker *c)
{
	const char *words[COMMAND_MAX + 1] = { NULL };

	memcpy(words, c->command, c->command_count * sizeof(*words));
	hf_script_review(import, hf_import_find(c->place.statement, "misc_path", NULL)->place,
			 words);
}

void hf_import_choose_check(struct hf_import *import, struct hf_virtual_server *server)
{
	for (uint32_t i = 0; i < server->real_count; i++)
		for (struct hf_checker *c = server->reals[i].checkers; c; c = c->next) {
			complete_checker(server, &server->reals[i], c);
			share_command(import, &server->reals[i].address, c);
		}
	server->has_one_command = has_one_command(server);
	HF_EACH_IN (real, server->reals, server->real_count) {
		for (struct hf_checker *c = real->checkers; c && !real->is_left_out; c = c->next) {
			struct hf_checker first = *c;

			if (!convert_checker(import, server, real, c))
				continue;
			server->check = c;
			choose_on_down(import, server);
			compare_checkers(import, server, &first);
			report_slow_detection(import, c);
			if (c->type == HF_CHECKER_MISC)
				review_misc_path(import, c);
			return;
		}
	}
}
