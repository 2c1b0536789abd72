// SPDX-License-Identifier: BSD-2-Clause
/* The changes and consequences that `lbctl diff` reports for an edit of a running configuration,
 * and the edits that `lbctl apply` refuses. */
#include "lbctl/config/diff.h"

#include <stdlib.h>
#include <string.h>

#include "lbctl/changes/edit_guard.h"
#include "lib/base/format.h"
#include "lib/config/masked_text.h"
#include "lib/config/text_digest.h"
#include "tests/unit/config_file.h"
#include "tests/unit/unit.h"

#define S(port, pool)		"{address: 203.0.113.10, port: " #port ", protocol: tcp, pool: " #pool "},"
#define A			"{name: a, address: 192.0.2.1},"
#define B			"{name: b, address: 192.0.2.2},"
#define P(name, keys, backends) "{name: " #name ", " keys "backends: [" backends "]},"
#define YAML(services, pools)	HEAD "services: [" services "]\npools: [" pools "]\n"
#define WEB(keys, backends)	YAML(S(80, web), P(web, keys, backends))
#define RESETS			"on_down: reset, check: {type: tcp}, "
#define ONE			"active: one, preempt: true, "
#define BGP			"bgp: {local_as: 64512}\n"
#define DNS(name)		"{name: " #name ", discover: {dns: web.example.net}},"

/* One node. Each of its backends is up, and has 100 flows. */
static struct running {
	Holdfast__ServiceState services[4], *service_list[4];
	Holdfast__BackendState backends[4], *backend_list[4];
	Holdfast__OverrideState override, *override_list;
	char addresses[4][HF_ADDRESS_TEXT];
	Holdfast__Services all_services;
	Holdfast__Backends all_backends;
	Holdfast__Overrides overrides;
	Holdfast__NodeFacts facts;
	Holdfast__Written written;
	const struct hf_config *config;
	struct hf_node node;
	char *report; /* a line "WHAT FLOWS TEXT" for each change */
} r;

static const struct hf_config *load(const char *text)
{
	if (config_read(text, strlen(text)) < 0)
		fail_msg("%s", config_error.text);
	return config;
}

static void add_backend(const struct hf_config_pool *pool, const struct hf_config_backend *backend,
			bool serves)
{
	const size_t i = r.all_backends.n_backends++;

	r.backends[i] = (Holdfast__BackendState){
		.pool = (char *)pool->name,
		.name = (char *)backend->name,
		.address = (char *)hf_address_format(&backend->address, r.addresses[i]),
		.encapsulation = (char *)hf_config_encapsulation_name(pool->encapsulation),
		.state = backend->is_drained ? "drained" : "up",
		.weight = serves && !backend->is_drained ? 100 : 0,
		.configured_weight = 100,
		.pins = 100,
	};
	r.backend_list[i] = &r.backends[i];
}

static int stop(void **state)
{
	(void)state;
	hf_config_free(r.config);
	free(r.report);
	memset(&r, 0, sizeof(r));
	return 0;
}

static void run(const char *text)
{
	stop(NULL);
	r.config = load(text);
	r.written.text = (ProtobufCBinaryData){ strlen(text), (uint8_t *)text };
	r.all_services.services = r.service_list;
	r.all_backends.backends = r.backend_list;
	r.node = (struct hf_node){ "lb1",
				   .local = true,
				   .lbnode = &r.facts,
				   .written = &r.written,
				   .services = &r.all_services,
				   .backends = &r.all_backends,
				   .overrides = &r.overrides };
	HF_EACH_IN (s, r.config->services, r.config->service_count) {
		const size_t i = r.all_services.n_services++;

		r.services[i] =
			(Holdfast__ServiceState){ .address = "203.0.113.10",
						  .port = s->port,
						  .protocol = "tcp",
						  .pool = (char *)r.config->pools[s->pool].name };
		r.service_list[i] = &r.services[i];
	}
	HF_EACH_IN (pool, r.config->pools, r.config->pool_count) {
		HF_EACH_IN (b, pool->backends, pool->backend_count)
			add_backend(pool, b, !pool->has_one_active || b == pool->backends);
		if (pool->discover.dns)
			add_backend(pool,
				    &(struct hf_config_backend){ "found", .address.family = 4 },
				    true);
	}
}

static void disable_first(char *target)
{
	r.override = (Holdfast__OverrideState){
		.target = target, .action = "disable", .author = "alice", .reason = "", .hold = ""
	};
	r.override_list = &r.override;
	r.overrides = (Holdfast__Overrides){ .n_overrides = 1, .overrides = &r.override_list };
	r.backends[0].state = "disabled";
	r.backends[0].weight = 0;
}

static const char *report(struct hf_changes *changes)
{
	FILE *out;

	free(r.report);
	out = open_memstream(&r.report, &(size_t){ 0 });
	HF_EACH_IN (c, changes->list, changes->count)
		fprintf(out, "%s %s %s\n", c->category,
			c->are_flows_known ? HF_FORMAT("%lu", (unsigned long)c->flows) : "?",
			c->text);
	fclose(out);
	hf_changes_free(changes);
	return r.report;
}

static const char *diff(const char *text)
{
	const struct hf_cluster cluster = { .nodes = &r.node, .count = 1 };
	const struct hf_config *next = load(text);
	struct hf_changes changes = { .count = 0 };

	assert_true(hf_changes_of_config(&changes, &cluster, &r.node, next));
	hf_config_free(next);
	return report(&changes);
}

static void expect(const char *text, const char *words)
{
	if (!strstr(diff(text), words))
		fail_msg("expected \"%s\" in:\n%s", words, r.report);
}

static void expect_no(const char *text, const char *words)
{
	if (strstr(diff(text), words))
		fail_msg("did not expect \"%s\" in:\n%s", words, r.report);
}

static void an_equivalent_file_changes_nothing(void **state)
{
	(void)state;
	run(WEB("check: {type: http}, ", A B));
	assert_string_equal(
		diff(WEB("settle: true, check: {path: /, port: 80, type: http}, ", B A)), "");
	run(YAML(S(80, web), DNS(web)));
	assert_string_equal(diff(YAML(S(80, web), DNS(web))), "");
}

static void a_check_moves_with_the_first_service(void **state)
{
	(void)state;
	run(WEB(RESETS, A B));
	expect(YAML(S(81, web) S(80, web), P(web, RESETS, A B)),
	       "check 200 ~ web: its check moves from tcp port 80 of 203.0.113.10 to tcp port 81");
	expect(YAML(S(81, web) S(80, web), P(web, RESETS, A B)),
	       "key ? ~ pools[web].check.port: 81 instead of 80, because its default changes");
	expect_no(YAML(S(80, web) S(81, web), P(web, RESETS, A B)), "check");
	expect(YAML("{address: 203.0.113.11, port: 80, protocol: tcp, pool: web}," S(80, web),
		    P(web, RESETS, A B)),
	       "to tcp port 80 of 203.0.113.11");
	run(WEB("check: {type: http}, ", A));
	expect(WEB("check: {type: http, path: /up}, ", A), "check ? ~ web: its check sends");
	run(WEB("check: {type: tcp}, ", A));
	expect(WEB("check: {type: tcp, send: a}, ", A), "check ? ~ web: its check sends");
	expect(WEB("check: {type: tcp, expect: a}, ", A), "check ? ~ web: its check sends");
	expect(WEB("check: {type: tcp, tls: true}, ", A), "check ? ~ web: its check sends");
	expect(WEB("check: {type: tcp, tls: true}, ", A), "pools[web].check.tls: true");
	expect(WEB("check: {type: tcp}, balance: cpu, ", A), "pools[web].balance: cpu");
	expect(WEB("check: {type: grpc}, ", A), "to grpc port 80");
	run(WEB("check: {type: grpc}, ", A));
	expect(WEB("check: {type: grpc, service: a}, ", A), "check ? ~ web: its check sends");
	expect(WEB("check: {type: grpc, service: a}, ", A), "pools[web].check.service: a");
	run(WEB("check: {type: tcp, through: address}, ",
		"{name: a, address: 192.0.2.1, port: 81}"));
	expect(WEB("check: {type: tcp, through: address}, ",
		   "{name: a, address: 192.0.2.1, port: 82}"),
	       "its check of a moves from port 81 to port 82");
}

static void another_server_becomes_active(void **state)
{
	(void)state;
	run(WEB(ONE, A B));
	expect(WEB(ONE, B A), "b becomes active instead of a, because it comes first");
	expect(WEB(ONE, B), "another server becomes active: b");
	r.backends[0].preferred = true;
	assert_string_equal(diff(WEB(ONE, B A)), "pool 0 ~ web: its failover order becomes b, a\n");
	expect(WEB(ONE, "{name: a, address: 192.0.2.1, drained: true}," B), "b becomes active");
	expect(YAML(S(80, new), P(web, ONE, A B) P(new, ONE, B A)),
	       "new: b becomes active instead of web/a, for 203.0.113.10 port 80 tcp");
	run(WEB("", A B));
	expect(WEB(ONE, A B), "a becomes active, and the others get no new flows");
}

static void a_vip_is_withdrawn(void **state)
{
	(void)state;
	run(WEB("", A B) BGP);
	expect(WEB("", A B),
	       "vip 200 - 203.0.113.10 would be withdrawn: it is no longer announced");
	expect(WEB("min_backends: 3, ", A B) BGP, "~ 203.0.113.10: pool web would have fewer");
	expect_no(WEB("min_backends: 2, ", A B) BGP, "vip");
	disable_first("web/a");
	expect(WEB("", A) BGP, "withdrawn: pool web would have no usable backend");
	run(WEB("", A) "announce: {arp: true}\n");
	expect(WEB("", A) "announce: {arp: true}\n"
			  "vip_ranges: [{addresses: 203.0.113.0/24, arp: false}]\n",
	       "would be withdrawn: it is no longer announced by ARP");
	expect(WEB("", "{name: a, address: 192.0.2.1, drained: true}") "announce: {arp: true}\n",
	       "vip ? ~ 203.0.113.10: pool web would have no usable backend");
}

static void a_pool_gets_overrides_only_with_a_service(void **state)
{
	const char *split = YAML(S(80, web) S(81, api), P(web, "", A B) P(api, "", A B));

	(void)state;
	run(YAML(S(80, web) S(81, web), P(web, "", A B)));
	disable_first("web/a");
	expect(split, "web/a: its override also applies to api/a");
	expect(YAML(S(80, web) S(81, web) S(82, api), P(web, "", A B) P(api, "", A B)),
	       "web/a: its override does not apply to api/a, which is the same server");
	disable_first("+/a");
	expect_no(split, "does not apply");
}

static bool is_refused(const char *text)
{
	const struct hf_config *next = load(text);
	struct hf_comparison c;
	char *refusal;
	bool has_refusal;

	assert_true(hf_comparison_init(&c, NULL, NULL, &r.node, next));
	refusal = hf_edit_guard_check(&c);
	has_refusal = refusal;
	free(refusal);
	hf_comparison_destroy(&c);
	hf_config_free(next);
	return has_refusal;
}

static void an_edit_must_not_move_a_check_to_another_port(void **state)
{
#define WITH_CHECK(services, port) YAML(services, P(web, "check: {type: tcp" port "}, ", A B))
	(void)state;
	run(WITH_CHECK(S(80, web) S(81, web), ""));
	assert_true(is_refused(WITH_CHECK(S(443, web) S(80, web) S(81, web), "")));
	assert_true(is_refused(WITH_CHECK(S(81, web) S(80, web), "")));
	assert_true(is_refused(WITH_CHECK(S(81, web), "")));
	assert_false(is_refused(WITH_CHECK(S(443, web) S(80, web), ", port: 80")));
	assert_false(is_refused(WITH_CHECK(S(80, web) S(443, web), "")));
	assert_true(is_refused(WITH_CHECK(S(8080, web) S(81, web), "")));
	assert_false(is_refused(WITH_CHECK(S(8080, web) S(81, web), ", port: 8080")));
}

static void an_edit_must_not_take_the_last_working_backend(void **state)
{
	(void)state;
	run(WEB("", A B));
	assert_false(is_refused(WEB("", A)));
	disable_first("web/a");
	assert_true(is_refused(WEB("", A)));
	assert_true(is_refused(WEB("", A "{name: b, address: 192.0.2.2, drained: true}")));
	assert_false(is_refused(YAML(S(81, web), P(web, "", A))));
	r.backends[1].state = "down";
	assert_false(is_refused(WEB("", A)));
}

static void a_rename_drains_nothing(void **state)
{
	const char *renamed = "service 0 ~ 203.0.113.10 port 80 tcp: pool shop instead of web; "
			      "flows stay where they are\npool 0 ~ web is renamed to shop\n";

	(void)state;
	run(WEB(RESETS, A B));
	assert_string_equal(diff(YAML(S(80, shop), P(shop, RESETS, A B))), renamed);
	expect_no(WEB(RESETS, A "{name: c, address: 192.0.2.2}"), "drain");
	expect(WEB(RESETS, A "{name: c, address: 192.0.2.2}"), "web/b is renamed to web/c");
	expect(WEB(RESETS, A), "backend 100 - web/b: its flows drain");
	run(YAML(S(80, web), DNS(web)));
	assert_string_equal(diff(YAML(S(80, shop), DNS(shop))), renamed);
}

static void a_change_behind_another_key_is_reported(void **state)
{
	(void)state;
	run(WEB("encapsulation: gue, discover: {dns: web.example.net}, ", A B));
	expect(WEB("encapsulation: gue, discover: {dns: web.example.net}, ", A),
	       "backend 100 - web/b: its flows drain");
	expect(WEB("encapsulation: gue, discover: {dns: new.example.net}, ", A B),
	       "backend 100 - web/found: its flows drain");
	expect(WEB("encapsulation: gue, gue_port: 7000, discover: {dns: web.example.net}, ", A B),
	       "backend 100 ~ web/a by another GUE port");
	run(WEB("quic_lb: [{rotation: 0}], ", A));
	expect(WEB("quic_lb: [{rotation: 0}], ", "{name: c, address: 192.0.2.1}"), "server_id");
}

static const char *diff_nodes(const char *other)
{
	Holdfast__Written written = { .text = { strlen(other), (uint8_t *)other } };
	struct hf_node nodes[] = { r.node, { "lb2", .written = &written } };
	struct hf_changes changes = { .count = 0 };

	hf_changes_between_nodes(&changes, &(struct hf_cluster){ .nodes = nodes, .count = 2 });
	return report(&changes);
}

static void nodes_are_compared_by_effective_values(void **state)
{
	(void)state;
	run(YAML(S(80, web) S(81, web), P(web, RESETS, A)));
	assert_string_equal(
		diff_nodes(YAML(S(80, web) S(81, web), P(web, RESETS "role: any, ", A))), "");
	assert_string_equal(diff_nodes(YAML(S(81, web) S(80, web), P(web, RESETS, A))),
			    "key ? pools[web].check.port: 80 on lb1; 81 on lb2\n");
	assert_string_equal(diff_nodes(YAML(S(80, web) S(81, web), P(web, RESETS, A)) "newer: 1\n"),
			    "key ? newer: not set on lb1; 1 on lb2\n");
}

#define SENDS(word) WEB("check: {type: tcp, send: " word "}, ", A)

static void a_secret_differs_without_being_shown(void **state)
{
	(void)state;
	run(SENDS("hunter1"));
	expect(SENDS("hunter2"), "~ pools[web].check.send: <secret> instead of <secret>\n");
	expect_no(SENDS("hunter2"), "hunter");
	expect(WEB("check: {type: tcp}, ", A), "- pools[web].check.send: <secret>\n");
	assert_string_equal(diff_nodes(SENDS("hunter1")), "");
	assert_string_equal(diff_nodes(SENDS("hunter2")),
			    "key ? pools[web].check.send: <secret> on lb1; <secret> on lb2\n");
}

static void a_reader_compares_a_file_with_a_masked_text(void **state)
{
	const char *text = SENDS("hunter1");
	const struct hf_shared_digest real = hf_text_digest_make(text, strlen(text)).shared;
	Holdfast__SharedDigest digest = { .unordered = real.unordered, .ordered = real.ordered };
	char *masked = hf_config_mask_text(text, strlen(text), &(struct hf_key_ring){ .count = 0 });

	(void)state;
	run(text);
	r.written.text = (ProtobufCBinaryData){ strlen(masked), (uint8_t *)masked };
	r.written.unmasked = &digest;
	assert_string_equal(diff(text), "");
	expect(SENDS("hunter2"), "check.send: <secret> instead of <secret>, perhaps");
	free(masked);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(an_equivalent_file_changes_nothing),
		cmocka_unit_test(a_check_moves_with_the_first_service),
		cmocka_unit_test(another_server_becomes_active),
		cmocka_unit_test(a_vip_is_withdrawn),
		cmocka_unit_test(a_pool_gets_overrides_only_with_a_service),
		cmocka_unit_test(an_edit_must_not_move_a_check_to_another_port),
		cmocka_unit_test(an_edit_must_not_take_the_last_working_backend),
		cmocka_unit_test(a_rename_drains_nothing),
		cmocka_unit_test(a_change_behind_another_key_is_reported),
		cmocka_unit_test(nodes_are_compared_by_effective_values),
		cmocka_unit_test(a_secret_differs_without_being_shown),
		cmocka_unit_test(a_reader_compares_a_file_with_a_masked_text),
	};

	return cmocka_run_group_tests(tests, NULL, stop);
}
