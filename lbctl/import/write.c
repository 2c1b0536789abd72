// SPDX-License-Identifier: BSD-2-Clause
/* Writes holdfast.yaml: services, pools, and FILL IN where the operator has to add something. */
#include "lbctl/import/write.h"

#include <stdlib.h>
#include <string.h>

#include <sodium.h>

#include "lbctl/import/vrrp_group.h"
#include "lbctl/memory.h"
#include "lib/base/format.h"
#include "lib/cluster/maglev.h"
#include "lib/config/config.h"

static void write_head(const char *source, FILE *out)
{
	fprintf(out,
		"# From %s, by `lbctl import`. `man holdfast.yaml` explains every key.\n"
		"# FILL IN marks what the source does not say. Then run `lbctl check FILE`.\n"
		"# If no host on the segment has the VIPs, `lbctl init FILE` fills in everything.\n"
		"\n"
		"cluster:\n"
		"    # FILL IN: make a key with `syncd keygen /etc/holdfast/cluster.key`, copy it "
		"to "
		"all nodes,\n"
		"    # and write `key_file: /etc/holdfast/cluster.key` instead of this line.\n"
		"    insecure: true\n"
		"    # FILL IN: the nodes, by name or address.\n"
		"    # seeds: [lb1.example.net, lb2.example.net]\n"
		"\n"
		"# FILL IN, unless clients come in by the default route.\n"
		"# node:\n"
		"#     interfaces: [eth0]\n"
		"\n",
		source);
}

static void write_announce_options(FILE *out)
{
	fputs("# FILL IN: without one of these, Holdfast announces no VIP. On one segment, as with "
	      "VRRP:\n"
	      "# announce: {arp: true}\n"
	      "# Or by BGP:\n"
	      "# bgp:\n"
	      "#     local_as: 64602\n"
	      "\n",
	      out);
}

/* Writes a text in YAML's double quotes. Control characters were removed when the file was read. */
static void write_quoted(FILE *out, const char *text)
{
	fputc('"', out);
	for (; *text; text++)
		fprintf(out, *text == '"' || *text == '\\' ? "\\%c" : "%c", *text);
	fputc('"', out);
}

static void write_key(FILE *out, const char *key, const char *text)
{
	if (!text)
		return;
	fprintf(out, "          %s: ", key);
	write_quoted(out, text);
	fputc('\n', out);
}

static bool is_text(const char *bytes, size_t length)
{
	for (size_t i = 0; i < length; i++)
		if (bytes[i] < ' ' || bytes[i] > '~')
			return false;
	return true;
}

/* Writes bytes that are given in hex, with or without blanks between them. */
static void write_bytes(FILE *out, const char *key, const char *hex)
{
	const int variant = sodium_base64_VARIANT_ORIGINAL;
	size_t length = 0, hex_length = hex ? strlen(hex) : 0;
	HF_SCOPED char *bytes = hf_allocate(hex_length + 1, 1),
		       *base64 = hf_allocate(2 * hex_length + 8, 1);

	if (hex)
		sodium_hex2bin((unsigned char *)bytes, hex_length, hex, hex_length, " ", &length,
			       NULL);
	if (is_text(bytes, length))
		write_key(out, key, length ? bytes : NULL);
	else
		fprintf(out, "          %s: !!binary %s\n", key,
			sodium_bin2base64(base64, 2 * hex_length + 8, (unsigned char *)bytes,
					  length, variant));
}

static void write_services(const struct hf_virtual_server *server, FILE *out)
{
	const bool is_stateless = server->is_one_packet && server->protocol == HF_VIRTUAL_UDP;
	char vips[HF_ADDRESS_TEXT], ports[HF_PORTS_TEXT];

	HF_EACH_IN (a, server->addresses, server->address_count) {
		fprintf(out, "    - {address: \"%s\", ", hf_vips_format(&a->vips, vips));
		if (server->protocol != HF_VIRTUAL_SCTP)
			fprintf(out, "port: %s, ", hf_import_format_port(a->port, ports));
		fprintf(out, "protocol: %s, pool: \"%s\"%s}\n",
			hf_import_name_protocol(server->protocol), server->name,
			is_stateless ? ", stateless: true" : "");
	}
}

static void write_command(const struct hf_checker *c, FILE *out)
{
	fprintf(out, "          command: [");
	for (uint32_t i = 0; i < c->command_count; i++) {
		fputs(i ? ", " : "", out);
		write_quoted(out, c->command[i]);
	}
	fprintf(out, "]\n");
}

static void write_check(const struct hf_checker *c, FILE *out)
{
	static const char *const types[] = {
		[HF_CHECKER_TCP] = "tcp", [HF_CHECKER_HTTP] = "http", [HF_CHECKER_HTTPS] = "https",
		[HF_CHECKER_DNS] = "dns", [HF_CHECKER_UDP] = "udp",   [HF_CHECKER_MISC] = "command",
	};

	fprintf(out, "      check:\n          type: %s\n", types[c->type]);
	fprintf(out, "          interval: %.7g\n          timeout: %.7g\n",
		c->times.delay_loop / 1000.0, c->times.connect_timeout / 1000.0);
	fprintf(out, "          fall: %u\n          rise: 1\n", c->times.retry);
	if (c->port)
		fprintf(out, "          port: %u\n", c->port);
	if (c->type == HF_CHECKER_HTTP || c->type == HF_CHECKER_HTTPS) {
		write_key(out, "path", c->path);
		write_key(out, "host", c->host);
		fprintf(out, "          status: %u", c->status_min);
		fprintf(out, c->status_max > c->status_min ? "-%u\n" : "\n", c->status_max);
		write_key(out, "body", c->regex);
		write_key(out, "cert_file", c->cert_file);
		write_key(out, "key_file", c->key_file);
	} else if (c->type == HF_CHECKER_DNS) {
		write_key(out, "query", c->query);
	} else if (c->type == HF_CHECKER_UDP) {
		write_bytes(out, "send", c->payload);
		write_bytes(out, "expect", c->expected);
	} else if (c->type == HF_CHECKER_MISC) {
		write_command(c, out);
	}
}

static void write_backend(const struct hf_real_server *real, enum hf_forwarding pool, FILE *out)
{
	char text[HF_ADDRESS_TEXT], name[HF_ADDRESS_TEXT];

	if (real->is_left_out && !real->is_drained)
		return;
	fprintf(out, "          %s- {name: \"%s\", address: \"%s\"", real->is_drained ? "# " : "",
		hf_import_name_backend(&real->address, name),
		hf_address_format(&real->address, text));
	if (real->has_own_port)
		fprintf(out, ", port: %u", real->port);
	if (real->weight != HF_CONFIG_WEIGHT_DEFAULT && !real->is_drained)
		fprintf(out, ", weight: %u", real->weight);
	if (real->method.kind == HF_FORWARD_DIRECT && pool != HF_FORWARD_DIRECT)
		fprintf(out, ", encapsulation: none");
	if (real->is_sorry)
		fprintf(out, ", backup: true, check: false");
	fprintf(out, "}%s\n", real->is_drained ? " # it had weight 0" : "");
}

static uint32_t choose_table_size(const struct hf_virtual_server *server)
{
	uint32_t min_weight = UINT32_MAX;
	uint64_t sum = 0;

	HF_EACH_IN (real, server->reals, server->real_count) {
		if (real->is_drained || real->is_sorry)
			continue;
		sum += real->weight;
		min_weight = real->weight < min_weight ? real->weight : min_weight;
	}
	return hf_maglev_size_for(sum, min_weight);
}

static void write_pool(const struct hf_virtual_server *server, FILE *out)
{
	fprintf(out, "    - name: \"%s\"\n      table_size: %u\n", server->name,
		choose_table_size(server));
	/* With GUE, `last_chance` is switched off: only lbhost understands that GUE option, and
	 * imported backends may use the kernel's own tunnel. */
	if (server->method.kind == HF_FORWARD_GUE)
		fprintf(out,
			"      encapsulation: gue\n      gue_port: %u\n      last_chance: false\n",
			server->method.port);
	else
		fprintf(out, "      encapsulation: %s\n",
			server->method.kind == HF_FORWARD_DIRECT ? "none" : "ipip");
	if (server->min_backends)
		fprintf(out, "      min_backends: %u\n", server->min_backends);
	if (server->has_affinity)
		fprintf(out, "      affinity: client\n");
	if (server->affinity_timeout_s)
		fprintf(out, "      affinity_timeout: %u\n", server->affinity_timeout_s);
	if (server->has_affinity && server->client_ipv4_bits < 32)
		fprintf(out, "      affinity_ipv4: %u\n", server->client_ipv4_bits);
	if (server->has_affinity && server->client_ipv6_bits < 128)
		fprintf(out, "      affinity_ipv6: %u\n", server->client_ipv6_bits);
	if (server->resets_on_down)
		fprintf(out, "      on_down: reset\n");
	if (server->check) {
		fprintf(out, "      fail_open: false\n");
		write_check(server->check, out);
	}
	fprintf(out, "      backends:\n");
	HF_EACH_IN (real, server->reals, server->real_count)
		write_backend(real, server->method.kind, out);
}

static void write_timeouts(const struct hf_lvs_timeouts *t, FILE *out)
{
	if (!t->tcp && !t->tcp_closing && !t->udp)
		return;
	fprintf(out, "timeouts:\n");
	if (t->tcp)
		fprintf(out, "    tcp_established: %u\n", t->tcp);
	if (t->tcp_closing)
		fprintf(out, "    tcp_closing: %u\n", t->tcp_closing);
	if (t->udp)
		fprintf(out, "    udp: %u\n", t->udp);
	fputc('\n', out);
}

/* Writes a check's command as a YAML list. It is wrapped in `bash -c`, unless it is short, has an
 * absolute path, and has no special characters. */
static void write_vrrp_command(const char *command, FILE *out)
{
	static const char plain[] =
		"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-/:=, ";

	fputs("          command: [", out);
	if (command[0] != '/' || command[strspn(command, plain)] || strlen(command) > 120) {
		fputs("/bin/bash, -c, ", out);
		write_quoted(out, command);
	} else {
		for (const char *word = command; *word; word += strspn(word, " ")) {
			const int length = (int)strcspn(word, " ");

			fprintf(out, "%s\"%.*s\"", word == command ? "" : ", ", length, word);
			word += length;
		}
	}
	fputs("]\n", out);
}

static void write_vrrp_pool(const struct hf_vrrp_group *g, FILE *out)
{
	static const struct hf_vrrp_check default_check = { "/bin/true", .interval_ms = 1000,
							    .timeout_ms = 1000, .fall = 3,
							    .rise = 1 };
	const struct hf_vrrp_check *c = g->check.command ? &g->check : &default_check;
	char text[HF_ADDRESS_TEXT], name[HF_ADDRESS_TEXT];

	fprintf(out, "    - name: \"%s\"\n      active: one\n%s      on_down: reset\n%s", g->name,
		g->is_nopreempt ? "" : "      preempt: true\n",
		c->fails_closed ? "      fail_open: false\n" : "");
	if (g->failover_delay_ms != HF_VRRP_DELAY_MS)
		fprintf(out, "      failover_delay: %.7g\n", g->failover_delay_ms / 1000.0);
	fprintf(out, "      table_size: %u\n", hf_maglev_size_for(g->server_count, 1));
	fputs("      check:\n          type: command\n          through: local\n", out);
	write_vrrp_command(c->command, out);
	fprintf(out, "          interval: %.7g\n          timeout: %.7g\n", c->interval_ms / 1000.0,
		c->timeout_ms / 1000.0);
	fprintf(out, "          fall: %u\n          rise: %u\n      backends:\n", c->fall, c->rise);
	for (uint32_t i = 0; i < g->server_count; i++)
		fprintf(out, "          - {name: \"%s\", address: \"%s\"}%s\n",
			hf_import_name_backend(&g->servers[i], name),
			hf_address_format(&g->servers[i], text),
			i + g->placeholder_count >= g->server_count
				? " # FILL IN: this is an example"
				: "");
}

/* Whether a virtual server has all ports of this protocol at the VIP. */
static bool has_all_ports(const struct hf_import *import, const struct hf_address *vip,
			  enum hf_virtual_protocol protocol)
{
	HF_EACH_IN (s, import->servers, import->server_count)
		HF_EACH_IN (a, s->addresses, s->address_count)
			if (!s->is_left_out && s->protocol == protocol && !a->port &&
			    hf_prefix_contains(&a->vips, vip))
				return true;
	return false;
}

static void write_all_ports(const struct hf_import *import, const struct hf_vrrp_group *groups,
			    FILE *out)
{
	static const char *const keys[] = { [HF_VIRTUAL_NONE] = "protocol: all",
					    [HF_VIRTUAL_TCP] = "port: all, protocol: tcp",
					    [HF_VIRTUAL_UDP] = "port: all, protocol: udp" };
	static const enum hf_virtual_protocol protocols[] = { HF_VIRTUAL_TCP, HF_VIRTUAL_UDP,
							      HF_VIRTUAL_NONE };

	for (const struct hf_vrrp_group *g = groups; g; g = g->next)
		for (const struct hf_vrrp_vip *v = g->vips; v; v = v->next)
			HF_EACH_IN (protocol, protocols, 3)
				if (!has_all_ports(import, &v->address, *protocol))
					fprintf(out, "    - {address: \"%s\", %s, pool: \"%s\"}\n",
						HF_ADDRESS_STR(&v->address), keys[*protocol],
						g->name);
}

static void write_vip_ranges(const struct hf_vrrp_group *groups, FILE *out)
{
	const char *heading = "\n# VIPs that may be outside the servers' subnets.\nvip_ranges:\n";
	char text[HF_ADDRESS_TEXT];

	for (const struct hf_vrrp_group *g = groups; g; g = g->next)
		for (const struct hf_vrrp_vip *v = g->vips; v; v = v->next)
			if (v->interface) {
				fprintf(out, "%s    - {addresses: \"%s\", interfaces: [\"%s\"]}\n",
					heading, hf_address_format(&v->address, text),
					v->interface);
				heading = "";
			}
}

void hf_import_write(const struct hf_import *import, const char *source, FILE *out)
{
	const struct hf_vrrp_group *groups = import->groups ?: import->directors;

	write_head(source, out);
	if (import->groups) {
		fputs("announce: {arp: true}\n", out);
		write_vip_ranges(groups, out);
		fputc('\n', out);
	} else {
		write_announce_options(out);
		write_timeouts(&import->timeouts, out);
	}
	fprintf(out, "services:\n");
	HF_EACH_IN (server, import->servers, import->server_count)
		if (!server->is_left_out)
			write_services(server, out);
	write_all_ports(import, groups, out);
	fprintf(out, "\npools:\n");
	HF_EACH_IN (s, import->servers, import->server_count)
		if (!s->is_left_out)
			write_pool(s, out);
	for (const struct hf_vrrp_group *g = groups; g; g = g->next)
		write_vrrp_pool(g, out);
}
