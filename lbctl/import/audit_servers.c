// SPDX-License-Identifier: BSD-2-Clause
/* Checks which statements of keepalived's virtual servers have made it into the generated Holdfast
 * configuration, so that all others can be reported (audit.h). */
#include "lbctl/import/audit_servers.h"

#include <string.h>

#include "lbctl/import/audit_marks.h"
#include "lbctl/import/keywords.h"
#include "lib/base/format.h"

static bool value_is_text(const struct hf_statement *s, const char *text)
{
	return text && strcmp(hf_import_value(s), text) == 0;
}

static bool value_is_number(const struct hf_statement *s, uint32_t number)
{
	uint32_t written;

	return hf_import_number(hf_import_value(s), 0, 0, &written) && written == number;
}

static bool has_interval(const struct hf_audit_context *r, const struct hf_statement *s)
{
	const struct hf_checker *c = r->server->check;

	return c && hf_audit_time(r->import, s, "interval", c->times.delay_loop);
}

static bool has_timeout(const struct hf_audit_context *r, const struct hf_statement *s)
{
	const struct hf_checker *c = r->server->check;

	return c && hf_audit_time(r->import, s, "timeout", c->times.connect_timeout);
}

static bool has_retries(const struct hf_audit_context *r, const struct hf_statement *s)
{
	const struct hf_checker *c = r->server->check;

	return c && hf_audit_count(r->import, s, "fall", c->times.retry, 1);
}

static bool has_host(const struct hf_audit_context *r, const struct hf_statement *s)
{
	const struct hf_checker *c = r->server->check;

	return c && value_is_text(s, c->host);
}

static bool has_on_down(const struct hf_audit_context *r, const struct hf_statement *s)
{
	return r->server->resets_on_down == hf_import_is_choice("false off no", hf_import_value(s));
}

static bool has_weight(const struct hf_audit_context *r, const struct hf_statement *s)
{
	return !r->server->ignores_weights &&
	       value_is_number(s, r->real ? r->real->written_weight : r->server->weight);
}

/* Keywords that keepalived allows in a virtual server, a real server and a checker alike. */
static const struct hf_comparison inherited_comparisons[] = {
	{ "delay_loop", 1, has_interval },
	{ "connect_timeout misc_timeout", 1, has_timeout },
	{ "retry nb_get_retry", 1, has_retries },
	{ "virtualhost", 1, has_host },
	{ "inhibit_on_failure", 1, has_on_down },
	{ "weight", 1, has_weight },
	{ 0 },
};

static bool has_check_port(const struct hf_audit_context *r, const struct hf_statement *s)
{
	return value_is_number(s, r->server->check->port ?: r->server->addresses[0].port);
}

static bool has_check_address(const struct hf_audit_context *r, const struct hf_statement *s)
{
	struct hf_address address;

	return hf_address_parse(hf_import_value(s), &address) == 0 &&
	       hf_address_equal(&address, r->server->check->port
						  ? &r->real->address
						  : &r->server->addresses[0].vips.address);
}

static bool has_path(const struct hf_audit_context *r, const struct hf_statement *s)
{
	return value_is_text(s, r->server->check->path);
}

static bool has_status(const struct hf_audit_context *r, const struct hf_statement *s)
{
	const struct hf_checker *c = r->server->check;

	return value_is_text(s, HF_FORMAT("%u-%u", c->status_min, c->status_max)) ||
	       (c->status_min == c->status_max && value_is_number(s, c->status_min));
}

static bool has_body(const struct hf_audit_context *r, const struct hf_statement *s)
{
	return value_is_text(s, r->server->check->regex);
}

static bool has_query(const struct hf_audit_context *r, const struct hf_statement *s)
{
	return value_is_text(s, r->server->check->query);
}

static bool has_query_type(const struct hf_audit_context *r, const struct hf_statement *s)
{
	(void)r;
	return strcasecmp(hf_import_value(s), "A") == 0;
}

static bool has_http_version(const struct hf_audit_context *r, const struct hf_statement *s)
{
	(void)r;
	return value_is_text(s, "1.1");
}

static const struct hf_comparison checker_comparisons[] = {
	{ "connect_port", 1, has_check_port },
	{ "connect_ip", 1, has_check_address },
	{ "path", 1, has_path },
	/* parse_status_code() has reported any further ranges. */
	{ "status_code", HF_ANY_VALUES, has_status },
	{ "regex", 1, has_body },
	{ "http_protocol", 1, has_http_version },
	{ "enable_sni", 0, hf_audit_is_last },
	{ "name", 1, has_query },
	{ "type", 1, has_query_type },
	{ "payload", HF_ANY_VALUES, hf_audit_is_last },
	{ "require_reply", HF_ANY_VALUES, hf_audit_is_last },
	{ "misc_path", HF_ANY_VALUES, hf_audit_is_last },
	{ 0 },
};

static bool has_service_protocol(const struct hf_audit_context *r, const struct hf_statement *s)
{
	return strcasecmp(hf_import_value(s), hf_import_name_protocol(r->server->protocol)) == 0;
}

static bool has_scheduler(const struct hf_audit_context *r, const struct hf_statement *s)
{
	return value_is_text(s, r->server->scheduler) &&
	       hf_import_is_choice("sh mh", r->server->scheduler);
}

static bool hashes_ports(const struct hf_audit_context *r, const struct hf_statement *s)
{
	(void)s;
	return !r->server->has_affinity;
}

static bool has_persistence(const struct hf_audit_context *r, const struct hf_statement *s)
{
	return r->server->persistence.place.statement == s;
}

static bool has_granularity(const struct hf_audit_context *r, const struct hf_statement *s)
{
	const struct hf_persistence *p = &r->server->persistence;

	return p->place.line && p->mask_place.statement == s;
}

static bool has_quorum_of_one(const struct hf_audit_context *r, const struct hf_statement *s)
{
	return value_is_number(s, 1) && !r->server->min_backends;
}

static const struct hf_comparison server_comparisons[] = {
	{ "protocol", 1, has_service_protocol },
	{ "ip_family", 1, hf_audit_is_last },
	{ "lb_algo lvs_sched", 1, has_scheduler },
	{ "sh-port mh-port flag-2", 0, hashes_ports },
	{ "sh-fallback mh-fallback flag-1", 0, hf_audit_is_last },

	{ "persistence_timeout", 1, has_persistence },
	{ "persistence_granularity", 1, has_granularity },
	{ "quorum", 1, has_quorum_of_one },
	{ 0 },
};

static void audit_checker(const struct hf_audit_context *r, const struct hf_statement *block)
{
	const struct hf_statement *url = hf_import_find(block, "url", NULL);

	hf_audit_block(r, inherited_comparisons, block);
	hf_audit_block(r, checker_comparisons, block);
	for (const struct hf_statement *s = block->first; s; s = s->next)
		if (s == url || (hf_import_is_keyword(s, "host") && !s->is_reported))
			audit_checker(r, s);
}

static void audit_server(struct hf_import *import, const struct hf_virtual_server *server)
{
	struct hf_audit_context r = { import, .server = server };

	hf_audit_block(&r, inherited_comparisons, server->place.statement);
	hf_audit_block(&r, server_comparisons, server->place.statement);
	HF_EACH_IN (address, server->addresses, server->address_count)
		hf_audit_mark_carried(import, address->place.statement, server->group ? 1 : 2);
	HF_EACH_IN (real, server->reals, server->real_count) {
		if (real->is_left_out)
			continue;
		r.real = real;
		hf_audit_mark_carried(import, real->place.statement, 2);
		hf_audit_block(&r, inherited_comparisons, real->place.statement);
		for (const struct hf_checker *c = real->checkers; c; c = c->next)
			if (c->is_used)
				audit_checker(&r, c->place.statement);
	}
}

static bool has_flow_timeouts(const struct hf_audit_context *r, const struct hf_statement *s)
{
	uint32_t seconds = 0;

	for (uint32_t i = 1; i + 1 < s->word_count; i += 2)
		if (!hf_import_number(s->words[i + 1], 0, 0, &seconds) ||
		    seconds != *hf_import_timeout(r->import, s->words[i]))
			return false;
	return r->import->server_count;
}

static bool has_cert_file(const struct hf_audit_context *r, const struct hf_statement *s)
{
	return value_is_text(s, r->import->cert_file);
}

static bool has_key_file(const struct hf_audit_context *r, const struct hf_statement *s)
{
	return value_is_text(s, r->import->key_file);
}

void hf_audit_servers(struct hf_import *import)
{
	static const struct hf_comparison global_comparisons[] = {
		{ "lvs_timeouts", HF_ANY_VALUES, has_flow_timeouts },
		{ 0 },
	};
	static const struct hf_comparison ssl_comparisons[] = {
		{ "certificate", 1, has_cert_file },
		{ "key", 1, has_key_file },
		{ 0 },
	};
	const struct hf_audit_context r = { .import = import };
	bool has_https = false;

	HF_EACH_IN (server, import->servers, import->server_count) {
		if (!server->is_left_out)
			audit_server(import, server);
		has_https |= server->check && server->check->type == HF_CHECKER_HTTPS;
	}
	for (const struct hf_statement *s = import->root->first; s; s = s->next)
		if (hf_import_is_keyword(s, "global_defs"))
			hf_audit_block(&r, global_comparisons, s);
		else if (has_https && hf_import_is_keyword(s, "SSL"))
			hf_audit_block(&r, ssl_comparisons, s);
}
