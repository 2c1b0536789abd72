// SPDX-License-Identifier: BSD-2-Clause
/* lbctl init: makes this host the first node of a cluster that announces its VIPs by ARP. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lbctl/config/check.h"
#include "lbctl/config/file.h"
#include "lbctl/import/model.h"
#include "lbctl/setup/host.h"
#include "lbctl/setup/node_section.h"
#include "lbctl/setup/verify.h"
#include "lib/base/log.h"
#include "lib/cluster/maglev.h"
#include "lib/config/sections.h"
#include "lib/kernel/subnet.h"

/* The largest number of flows that still gets the smallest flow table. That is enough, since most
 * TCP connections need no entry. */
#define SMALL_FLOW_TABLE "tables:\n    flows: 340000\n"

#define ANNOUNCE \
	"# One node holds each VIP; another takes over if it fails.\nannounce: {arp: true}\n"

struct endpoint {
	struct hf_address address;
	char text[HF_ADDRESS_TEXT]; /* the address as text */
	uint16_t port;		    /* 0: none was given */
};

static bool read_endpoints(const struct hf_option_values *words, bool are_vips,
			   struct endpoint *list)
{
	for (uint32_t i = 0; i < words->count; i++) {
		struct hf_config_seed seed;
		const bool has_port = hf_config_parse_seed(words->list[i], 0, &seed);

		if (hf_address_parse(has_port ? seed.host : words->list[i], &list[i].address) < 0 ||
		    (are_vips && !has_port)) {
			hf_error("--%s \"%.80s\" is not an address%s port, such as 192.0.2.100:80 "
				 "or [2001:db8::100]:80",
				 are_vips ? "vip" : "backend", words->list[i],
				 are_vips ? " with a" : ", with or without a");
			return false;
		}
		hf_address_format(&list[i].address, list[i].text);
		list[i].port = has_port ? seed.port : 0;
	}
	return true;
}

static void write_port_pool(FILE *out, uint16_t port, const struct endpoint *backends,
			    uint32_t count)
{
	char name[HF_ADDRESS_TEXT];

	fprintf(out,
		"    - name: port-%u\n      table_size: %u\n"
		"      check: {type: tcp, interval: 1, timeout: 1, fall: 2}\n      backends:\n",
		port, hf_maglev_size_for(count, 1));
	HF_EACH_IN (b, backends, count) {
		fprintf(out, "          - {name: \"%s\", address: \"%s\"",
			hf_import_name_backend(&b->address, name), b->text);
		fprintf(out, b->port ? ", port: %u}\n" : "}\n", b->port);
	}
}

/* Writes `vip_ranges` for the VIPs that are in no subnet of this host. They are assumed to be on
 * the interface that leads to the first backend. */
static void write_outside_vips(FILE *out, const struct endpoint *vips, uint32_t count,
			       const struct hf_address *backend)
{
	const struct hf_prefix server = hf_prefix_of_host(backend);
	char interface[IF_NAMESIZE] = "", other[IF_NAMESIZE];
	const char *heading = "vip_ranges:\n";
	struct hf_address own;

	if (hf_subnet_find(&server, interface, &own) == -ENOENT || !interface[0])
		return;
	HF_EACH_IN (v, vips, count) {
		const struct hf_prefix vip = hf_prefix_of_host(&v->address);

		if (hf_subnet_find(&vip, other, &own) != -ENOENT)
			continue;
		fprintf(out, "%s    - {addresses: \"%s\", interfaces: [\"%s\"]}\n", heading,
			v->text, interface);
		heading = "";
	}
}

/* Writes a configuration from --vip and --backend. Each port of a VIP gets a pool of its own, so
 * that the backends are checked at that port. */
static bool write_from_options(FILE *out, const struct hf_context *c,
			       struct hf_config_cluster *cluster)
{
	struct endpoint vips[HF_OPTION_VALUES_MAX], backends[HF_OPTION_VALUES_MAX];
	bool has_pool[UINT16_MAX + 1] = { false };
	char interface[IF_NAMESIZE];
	struct hf_prefix first;
	struct hf_address own;

	if (!read_endpoints(&c->vips, true, vips) || !read_endpoints(&c->backends, false, backends))
		return false;
	/* Make this host's address in the VIP's subnet the seed. syncd then gossips on that
	 * segment, even if the default route leads elsewhere. */
	if (hf_prefix_parse(vips[0].text, &first) == 0 &&
	    hf_subnet_find(&first, interface, &own) == 0)
		hf_address_format(&own, cluster->seeds[cluster->seed_count++].host);
	hf_host_write_head(out, cluster);
	fputs(HF_NODE_SECTION SMALL_FLOW_TABLE ANNOUNCE, out);
	write_outside_vips(out, vips, c->vips.count, &backends[0].address);
	fputs("services:\n", out);
	HF_EACH_IN (v, vips, c->vips.count)
		fprintf(out, "    - {address: \"%s\", port: %u, protocol: tcp, pool: port-%u}\n",
			v->text, v->port, v->port);
	fputs("pools:\n", out);
	HF_EACH_IN (v, vips, c->vips.count) {
		if (!has_pool[v->port])
			write_port_pool(out, v->port, backends, c->backends.count);
		has_pool[v->port] = true;
	}
	return true;
}

void hf_host_write_first(FILE *out, const struct hf_config *c,
			 const struct hf_config_cluster *cluster, const char *node)
{
	hf_host_write_head(out, cluster);
	if (!(hf_sections_write(out, c->text, c->text_length, HF_SECTIONS_NODE) & HF_SECTIONS_NODE))
		fputs(node, out);
	if (!c->has_announce && !c->bgp.local_as)
		fputs(ANNOUNCE, out);
	hf_sections_write(out, c->text, c->text_length, HF_SECTIONS_HOST | HF_SECTIONS_SHARED);
}

static bool write_from_file(FILE *out, const char *path)
{
	const struct hf_config *c = hf_load_file_sections(path, "cluster: {insecure: true}");

	if (!c)
		return false;
	hf_host_write_first(out, c, &c->cluster, HF_NODE_SECTION);
	hf_config_free(c);
	return true;
}

/* Whether no other host uses the configuration's VIPs. The test is skipped if `lbctl init` has run
 * here before, since this cluster then has them itself. */
static bool may_use_vips(const char *text)
{
	const struct hf_config *config =
		hf_load_sections(HF_DEFAULT_CONFIG, text, strlen(text), "");
	const bool may =
		config && (access(HF_DEFAULT_CONFIG, F_OK) == 0 || hf_vips_are_free(config, NULL));

	hf_config_free(config);
	return may;
}

static int start_cluster(const struct hf_context *c, const char *config)
{
	if (!hf_host_can_become_node(config) || !may_use_vips(config) ||
	    !hf_host_set_up(c, config, NULL))
		return HF_EXIT_FAILED;
	if (hf_verify_service(c->instance))
		return hf_command_invite(c);
	hf_notice("this node keeps running; when it works, `lbctl invite` prints a token");
	return HF_EXIT_FAILED;
}

int hf_command_init(const struct hf_context *c)
{
	struct hf_config_cluster cluster = { HF_CONFIG_CLUSTER_DEFAULT,
					     .port = HF_CONFIG_GOSSIP_PORT,
					     .owners = HF_CONFIG_OWNERS };
	char *config = NULL;
	int status = HF_EXIT_USAGE;
	size_t size;
	FILE *out = open_memstream(&config, &size);
	bool is_written = false;

	if (c->arg_count && !c->vips.count && !c->backends.count)
		is_written = write_from_file(out, c->args[0]);
	else if (!c->arg_count && c->vips.count && c->backends.count)
		is_written = write_from_options(out, c, &cluster);
	else
		hf_error("init takes either a file, or --vip and --backend; see `lbctl init "
			 "--help`");
	fclose(out);
	if (is_written)
		status = start_cluster(c, config);
	free(config);
	return status;
}
