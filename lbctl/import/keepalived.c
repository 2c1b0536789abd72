// SPDX-License-Identifier: BSD-2-Clause
/*
 * Converts keepalived.conf to virtual servers, as keepalived would run them. What it fills in, such
 * as a missing protocol, is filled in here, too. Invalid values, which it logs and skips, are
 * skipped with a diagnostic. Errors that change the meaning of the rest are refused.
 */
#include "lbctl/import/keepalived.h"

#include <string.h>
#include <sys/param.h>

#include "lbctl/import/checks.h"
#include "lbctl/import/group.h"
#include "lbctl/import/keywords.h"
#include "lbctl/import/vips.h"
#include "lbctl/import/vrrp.h"

#define VIRTUAL(member) HF_FIELD(hf_virtual_server, member)
#define REAL(member)	HF_FIELD(hf_real_server, member)
#define WEIGHT_MAX	2147483647
#define SCHEDULERS	"rr wrr lc wlc lblc sh mh dh fo ovf lblcr sed nq twos"
#define CHECKERS                                                                           \
	"HTTP_GET SSL_GET TCP_CHECK SMTP_CHECK DNS_CHECK MISC_CHECK UDP_CHECK PING_CHECK " \
	"BFD_CHECK FILE_CHECK"
#define BY_LEASE "Holdfast announces a VIP exactly while it can serve it (docs/setup/bgp.md)"

static const char *read_tunnel(const struct hf_statement *s, struct hf_forwarding_method *method)
{
	const char *type = "ipip";

	for (uint32_t i = 2; i < s->word_count; i++) {
		const char *word = s->words[i],
			   *next = i + 1 < s->word_count ? s->words[i + 1] : "";

		if (strcmp(word, "type") == 0)
			type = next;
		else if (strcmp(word, "port") == 0 &&
			 !hf_import_number(next, 1, 65535, &method->port))
			return "a port of the tunnel";
		else if (strcmp(word, "port") != 0) {
			if (!hf_import_is_choice("nocsum csum remcsum", word))
				return "type, port, nocsum, csum or remcsum";
			continue;
		}
		i++;
	}
	if (!hf_import_is_choice("ipip gue gre", type))
		return "type ipip, gue or gre";
	if ((strcmp(type, "gue") == 0) != (method->port != 0))
		return "a port with type gue, and only there";
	if (method->kind == HF_FORWARD_IPIP && type[1] == 'u')
		method->kind = HF_FORWARD_GUE;
	else if (method->kind == HF_FORWARD_IPIP && type[1] == 'r')
		method->kind = HF_FORWARD_GRE;
	return NULL;
}

static void parse_method(struct hf_import *import, void *target, const struct hf_statement *s)
{
	struct hf_forwarding_method *method = target;
	const char *value = hf_import_value(s), *expected;
	struct hf_forwarding_method read = { .place = s->place };

	if (strcmp(value, "NAT") == 0)
		read.kind = HF_FORWARD_NAT;
	else if (strcmp(value, "DR") == 0)
		read.kind = HF_FORWARD_DIRECT;
	else if (strcmp(value, "TUN") == 0)
		read.kind = HF_FORWARD_IPIP;
	else {
		hf_import_skip_value(import, s, "NAT, DR or TUN");
		return;
	}
	expected = read_tunnel(s, &read);
	if (expected)
		hf_import_refuse(import, s, expected);
	for (uint32_t i = 2; i < s->word_count; i++)
		if (hf_import_is_choice("nocsum csum remcsum", s->words[i]))
			HF_REPORT_CHANGED(import, s->place, "%s: left out; " HF_NO_CHECKSUM,
					  s->words[i]);
	*method = read;
}

static void parse_protocol(struct hf_import *import, void *target, const struct hf_statement *s)
{
	for (uint32_t i = HF_VIRTUAL_TCP; i <= HF_VIRTUAL_SCTP; i++)
		if (strcasecmp(hf_import_name_protocol(i), hf_import_value(s)) == 0) {
			((struct hf_virtual_server *)target)->protocol = i;
			return;
		}
	hf_import_skip_value(import, s, "TCP, UDP or SCTP");
}

/* Parses persistence_timeout, which turns persistence on even without a value. */
static void parse_persistence(struct hf_import *import, void *target, const struct hf_statement *s)
{
	struct hf_virtual_server *server = target;
	uint32_t seconds = 0;

	if (s->word_count >= 2 && !hf_import_number(s->words[1], 1, HF_TIMEOUT_MAX, &seconds)) {
		hf_import_skip_value(import, s, "1 to 2678400 seconds");
		return;
	}
	server->persistence.place = s->place;
	server->persistence.seconds = seconds;
}

/* Parses persistence_granularity: a netmask for IPv4, a prefix length for IPv6. A server that uses
 * a virtual_server_group has no address yet, so there the value's form decides. */
static void parse_granularity(struct hf_import *import, void *target, const struct hf_statement *s)
{
	struct hf_virtual_server *server = target;
	const char *value = hf_import_value(s);
	bool is_ipv4 = server->address_count ? server->addresses[0].vips.address.family == 4
					     : strchr(value, '.') != NULL;

	server->persistence.mask_place = s->place;
	if (!hf_import_mask(value, is_ipv4, &server->persistence))
		hf_import_skip_value(import, s, is_ipv4 ? "a mask" : "1 to 128 bits");
}

/* Parses sh-port or mh-port. keepalived ignores each unless the matching scheduler, sh or mh, was
 * set on an earlier line. */
static void parse_port_flag(struct hf_import *import, void *target, const struct hf_statement *s)
{
	struct hf_virtual_server *server = target;

	(void)import;
	if (server->scheduler &&
	    strncmp(server->scheduler, s->words[0], strlen(server->scheduler)) == 0)
		server->hashes_ports = true;
}

static void parse_quorum(struct hf_import *import, void *target, const struct hf_statement *s)
{
	(void)import;
	((struct hf_virtual_server *)target)->quorum_place = s->place;
}

/* Parses ADDRESS [PORT]. Like keepalived, ignores a prefix length or the end of a range. */
static bool read_endpoint(struct hf_import *import, const struct hf_statement *s,
			  struct hf_address *address, uint32_t *port)
{
	const char *value = hf_import_value(s);
	char text[HF_ADDRESS_TEXT];

	snprintf(text, sizeof(text), "%.*s", (int)strcspn(value, "/-"), value);
	if (hf_address_parse(text, address) == 0 &&
	    (s->word_count < 3 || hf_import_number(s->words[2], 0, 65535, port)))
		return true;
	hf_import_refuse(import, s, "an address, and a port after it");
	return false;
}

static void parse_sorry_server(struct hf_import *import, void *target, const struct hf_statement *s)
{
	struct hf_real_server *sorry = &((struct hf_virtual_server *)target)->sorry;

	*sorry = (struct hf_real_server){ .place = s->place, .weight = 1 };
	sorry->is_sorry = read_endpoint(import, s, &sorry->address, &sorry->port);
}

static void parse_sorry_method(struct hf_import *import, void *target, const struct hf_statement *s)
{
	struct hf_real_server *sorry = &((struct hf_virtual_server *)target)->sorry;

	if (sorry->is_sorry)
		parse_method(import, &sorry->method, s);
	else
		hf_import_skip(import, s, "there is no sorry_server before it");
}

static void parse_inhibit(struct hf_import *import, void *real, const struct hf_statement *s)
{
	(void)import;
	((struct hf_real_server *)real)->inhibit =
		hf_import_is_choice("false off no", hf_import_value(s)) ? HF_INHIBIT_ENDS
									: HF_INHIBIT_KEEPS;
}

static const struct hf_keyword real_keywords[] = {
	{ HF_KEYWORD("retry", NUMBER), REAL(times.retry), .min = 1 },
	{ HF_KEYWORD("virtualhost", TEXT), REAL(host) },
	{ HF_KEYWORD("snmp_name", TEXT) },
	{ HF_KEYWORD("smtp_alert", BOOLEAN), .lost = HF_NO_MAIL },
	{ HF_KEYWORD("weight", NUMBER), REAL(weight), .max = WEIGHT_MAX },
	{ HF_KEYWORD("lvs_method", ANY), REAL(method), .parse = parse_method },
	{ HF_KEYWORD("uthreshold lthreshold", NUMBER), .lost = HF_NO_THRESHOLD },
	{ HF_KEYWORD("inhibit_on_failure", BOOLEAN), .parse = parse_inhibit },
	{ HF_KEYWORD("notify_up notify_down", TEXT), .lost = HF_NO_SCRIPTS },
	{ HF_KEYWORD("alpha", BOOLEAN), .changed = HF_ALPHA },
	{ HF_KEYWORD(CHECKERS, BLOCK), .parse = hf_import_checker },
	{ .shared = hf_import_time_keywords, HF_FIELD(hf_real_server, times) },
};

static void parse_real_server(struct hf_import *import, void *target, const struct hf_statement *s)
{
	struct hf_real_server *real = hf_import_add_real(target, s->place);

	if (read_endpoint(import, s, &real->address, &real->port))
		hf_import_parse_block(import, real_keywords, real, s);
}

static const struct hf_keyword virtual_keywords[] = {
	{ HF_KEYWORD("retry", NUMBER), VIRTUAL(times.retry), .min = 1 },
	{ HF_KEYWORD("virtualhost", TEXT), VIRTUAL(host) },
	{ HF_KEYWORD("snmp_name", TEXT) },
	{ HF_KEYWORD("smtp_alert", BOOLEAN), .lost = HF_NO_MAIL },
	{ HF_KEYWORD("ip_family", CHOICE), .choices = "inet inet6" },
	{ HF_KEYWORD("lb_algo lvs_sched", CHOICE), VIRTUAL(scheduler), .choices = SCHEDULERS },
	{ HF_KEYWORD("hashed", NOTHING) },
	{ HF_KEYWORD("ops", NOTHING), VIRTUAL(is_one_packet) },
	{ HF_KEYWORD("flag-1", NOTHING) },
	{ HF_KEYWORD("flag-2", NOTHING), VIRTUAL(hashes_ports) },
	{ HF_KEYWORD("flag-3", NOTHING) },
	{ HF_KEYWORD("sh-port", NOTHING), .parse = parse_port_flag },
	{ HF_KEYWORD("sh-fallback", NOTHING) },
	{ HF_KEYWORD("mh-port", NOTHING), .parse = parse_port_flag },
	{ HF_KEYWORD("mh-fallback", NOTHING) },
	{ HF_KEYWORD("lb_kind lvs_method", ANY), VIRTUAL(method), .parse = parse_method },
	{ HF_KEYWORD("persistence_engine", TEXT), .lost = HF_NO_ENGINE },
	{ HF_KEYWORD("persistence_timeout", ANY), .parse = parse_persistence },
	{ HF_KEYWORD("persistence_granularity", ANY), .parse = parse_granularity },
	{ HF_KEYWORD("protocol", ANY), .parse = parse_protocol },
	{ HF_KEYWORD("ha_suspend", NOTHING), .changed = BY_LEASE },
	{ HF_KEYWORD("inhibit_on_failure", NOTHING), VIRTUAL(inhibits) },
	{ HF_KEYWORD("alpha", NOTHING), .changed = HF_ALPHA },
	{ HF_KEYWORD("omega", NOTHING), .changed = BY_LEASE },
	{ HF_KEYWORD("quorum_up quorum_down", TEXT), .lost = HF_NO_SCRIPTS },
	{ HF_KEYWORD("quorum", NUMBER), VIRTUAL(quorum), .min = 1, .parse = parse_quorum },
	{ HF_KEYWORD("hysteresis", NUMBER),
	  .lost = "min_backends has none; `rise` of the check and bgp.hold_down damp changes" },
	{ HF_KEYWORD("weight", NUMBER), VIRTUAL(weight), .min = 1, .max = WEIGHT_MAX },
	{ HF_KEYWORD("sorry_server", ANY), .parse = parse_sorry_server },
	{ HF_KEYWORD("sorry_server_inhibit", NOTHING) },
	{ HF_KEYWORD("sorry_server_lvs_method", ANY), .parse = parse_sorry_method },
	{ HF_KEYWORD("real_server", BLOCK), .parse = parse_real_server },
	{ .shared = hf_import_time_keywords, HF_FIELD(hf_virtual_server, times) },
};

/* Parses what follows virtual_server: ADDRESS [PORT], "fwmark" NUMBER or "group" NAME. */
static void parse_virtual_address(struct hf_import *import, struct hf_virtual_server *server,
				  const struct hf_statement *s)
{
	const char *kind = hf_import_value(s), *name = s->word_count > 2 ? s->words[2] : "";
	struct hf_address address;
	uint32_t port = 0;

	if (strcmp(kind, "group") == 0 && name[0]) {
		server->group = name;
	} else if (strcmp(kind, "fwmark") == 0) {
		server->uses_fwmark = true;
		if (!hf_import_number(name, 0, 0, &port))
			hf_import_refuse(import, s, "a number");
	} else if (read_endpoint(import, s, &address, &port)) {
		hf_import_add_address(server, s->place, &address, port);
	}
}

/* Real servers inherit settings of the virtual server, even if these follow later in the block. */
static void complete_reals(struct hf_virtual_server *server)
{
	HF_EACH_IN (real, server->reals, server->real_count) {
		if (real->weight == UINT32_MAX)
			real->weight = server->weight;
		real->written_weight = real->weight;
		if (!real->method.place.line)
			real->method = server->method;
		if (real->inhibit == HF_INHIBIT_NOT_SET)
			real->inhibit = server->inhibits ? HF_INHIBIT_KEEPS : HF_INHIBIT_ENDS;
	}
}

static void parse_virtual_server(struct hf_import *import, const struct hf_statement *s)
{
	struct hf_virtual_server *server = hf_import_add_server(import, s->place);

	parse_virtual_address(import, server, s);
	hf_import_parse_block(import, virtual_keywords, server, s);
	if (server->sorry.is_sorry)
		*hf_import_add_real(server, s->place) = server->sorry;
	complete_reals(server);
}

/* Seconds. The limits are those of lib/config/validate.c. */
#define TIMEOUT_MIN 4
#define TIMEOUT_MAX 604800

static uint32_t clamp_timeout(struct hf_import *import, const struct hf_statement *s,
			      const char *name, uint32_t seconds)
{
	uint32_t clamped = MIN(MAX(seconds, TIMEOUT_MIN), TIMEOUT_MAX);

	if (clamped != seconds)
		HF_REPORT_CHANGED(import, s->place,
				  "lvs_timeouts %s %u: %u seconds, since Holdfast takes %u to %u",
				  name, seconds, clamped, TIMEOUT_MIN, TIMEOUT_MAX);
	return clamped;
}

/* Parses lvs_timeouts: pairs of a name (tcp, tcpfin, udp) and seconds. 0 keeps the default. */
static void parse_timeouts(struct hf_import *import, const struct hf_statement *s)
{
	static const char expected[] = "tcp, tcpfin or udp, each with 0 to 2678400 seconds";
	uint32_t seconds;

	if (s->word_count < 3 || s->word_count % 2 == 0)
		hf_import_refuse(import, s, expected);
	for (uint32_t i = 1; i + 1 < s->word_count; i += 2) {
		const char *name = s->words[i];
		uint32_t *timeout = hf_import_timeout(import, name);

		if (!timeout || !hf_import_number(s->words[i + 1], 0, HF_TIMEOUT_MAX, &seconds))
			hf_import_refuse(import, s, expected);
		else
			*timeout = seconds ? clamp_timeout(import, s, name, seconds) : 0;
	}
}

static void parse_globals(struct hf_import *import, const struct hf_statement *globals)
{
	for (const struct hf_statement *s = globals->first; s; s = s->next)
		if (strcmp(s->words[0], "lvs_timeouts") == 0)
			parse_timeouts(import, s);
}

static void parse_ssl(struct hf_import *import, const struct hf_statement *ssl)
{
	const struct hf_statement *certificate = hf_import_find(ssl, "certificate", NULL);
	const struct hf_statement *key = hf_import_find(ssl, "key", NULL);

	if (!certificate || hf_import_value(certificate)[0] != '/' || !key ||
	    hf_import_value(key)[0] != '/' || hf_import_find(ssl, "password", NULL))
		return;
	import->cert_file = hf_import_value(certificate);
	import->key_file = hf_import_value(key);
}

static bool is_known_top_level(const char *word)
{
	static const char others[] =
		"linkbeat_use_polling linkbeat_interfaces net_namespace net_namespace_ipvs "
		"namespace_with_ipsets instance interface_up_down_delays child_wait_time "
		"use_pid_dir vrrp_track_process vrrp_track_file track_file vrrp_script "
		"vrrp_sync_group static_ipaddress static_routes static_rules track_group "
		"garp_group bfd_instance vrrp_instance";

	return !strchr(word, ' ') && hf_import_is_choice(others, word);
}

static void parse_top_level(struct hf_import *import, const struct hf_statement *s)
{
	const char *word = s->words[0];

	if (strcmp(word, "virtual_server") == 0 && s->has_block)
		parse_virtual_server(import, s);
	else if (strcmp(word, "virtual_server_group") == 0 && s->has_block)
		hf_import_group_check(import, s);
	else if (strncmp(word, "virtual_server", strlen("virtual_server")) == 0)
		hf_import_refuse(import, s, "a block in { }");
	else if (strcmp(word, "global_defs") == 0)
		parse_globals(import, s);
	else if (strcmp(word, "SSL") == 0)
		parse_ssl(import, s);
	else if (!is_known_top_level(word))
		hf_import_unknown(import, s);
}

/* Finds a statement by its keyword, at any depth. */
static const struct hf_statement *find_statement(const struct hf_statement *s, const char *keyword)
{
	while (s && strcmp(s->words[0], keyword) != 0) {
		const struct hf_statement *inner = s->first;

		while (!inner && !s->next && s->parent)
			s = s->parent;
		s = inner ? inner : s->next;
	}
	return s;
}

static void parse_without_servers(struct hf_import *import, const char *name,
				  const struct hf_statement *root, bool is_incomplete)
{
	const struct hf_statement *inner = find_statement(root->first, "virtual_server");
	const char *reason = "name the file that has them, or that includes them";

	if (inner) {
		HF_REPORT_LOST(
			import, inner->place,
			"no virtual servers: this one is inside %s of line %u; is a '}' missing?",
			inner->parent->words[0], inner->parent->place.line);
		return;
	}
	if (is_incomplete)
		reason = "they may be in the included files that are missing";
	else
		hf_import_vrrp(import, root);
	if (!import->groups && !import->count_of[HF_IMPORT_REFUSED])
		HF_REPORT_LOST(import, ((struct hf_location){ .file = name }),
			       "no virtual servers: %s", reason);
}

void hf_import_keepalived(struct hf_import *import, const char *name, const char *text,
			  const char *id)
{
	const struct hf_statement *root = hf_import_read(import, name, text, id);
	const bool is_incomplete = import->count_of[HF_IMPORT_LOST];

	import->root = root;
	hf_vips_list(import);
	for (const struct hf_statement *s = root->first; s; s = s->next)
		parse_top_level(import, s);
	hf_import_expand_groups(import);
	if (import->count_of[HF_IMPORT_REFUSED])
		return;
	if (import->server_count)
		hf_import_directors(import);
	else
		parse_without_servers(import, name, root, is_incomplete);
}
