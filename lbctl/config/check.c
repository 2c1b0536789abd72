// SPDX-License-Identifier: BSD-2-Clause
/* lbctl check and lbctl diff: whether a configuration is valid, and what it would change. */
#include <errno.h>
#include <regex.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lbctl/config/check.h"
#include "lbctl/config/comparison.h"
#include "lbctl/config/diff.h"
#include "lbctl/config/file.h"
#include "lbctl/client/gather.h"
#include "lbctl/client/large_pools.h"
#include "lbctl/client/slotless_backends.h"
#include "lbctl/message.h"
#include "lbctl/problems/find.h"
#include "lbctl/views/view.h"
#include "lib/config/certificate.h"
#include "lib/config/show.h"
#include "lib/config/values.h"
#include "lib/cluster/keys.h"
#include "lib/base/log.h"
#include "lib/discovery/member_file.h"
#include "lib/kernel/next_hop.h"
#include "lib/kernel/own_addresses.h"
#include "lib/kernel/subnet.h"

/* Whether a key file is valid. `err` is the result of reading it. Users who may not read keys can
 * still check the rest of the configuration. */
static bool is_key_acceptable(const char *path, int err)
{
	if (err != -EACCES || geteuid() == 0)
		return !err;
	hf_warning("%s was not checked: this user can't read it", path);
	return true;
}

static bool has_valid_certificate(const struct hf_config_check *check, char *reason, size_t size)
{
	struct hf_certificate certificate;
	const int err = hf_certificate_read(check, &certificate, reason, size);

	hf_certificate_clear(&certificate);
	return is_key_acceptable(check->key_file ?: check->cert_file, err);
}

/* Whether all key files in the configuration are valid. If not, writes the reason to `reason`. */
static bool has_valid_keys(const struct hf_config *config, char *reason, size_t size)
{
	const char *path = config->cluster.key_file;
	struct hf_key_ring ring;
	uint8_t key[16];

	if (path && !is_key_acceptable(path, hf_key_ring_read(path, &ring, reason, size)))
		return false;
	for (uint32_t i = 0; i < config->pool_count; i++) {
		const struct hf_config_pool *pool = &config->pools[i];

		for (uint32_t k = 0; k < pool->quic_count; k++) {
			path = pool->quic[k].key_file;
			if (path && !is_key_acceptable(path, hf_key_read(path, key, sizeof(key),
									 reason, size)))
				return false;
		}
		if (!has_valid_certificate(&pool->check, reason, size))
			return false;
		path = pool->cookie_key_file;
		if (pool->cookie_bits &&
		    !is_key_acceptable(path, hf_key_read(path, key, sizeof(key), reason, size)))
			return false;
	}
	return true;
}

/* Whether an interface of this machine has a subnet that contains `prefix`, whose addresses the
 * nodes are to announce by ARP. If not, or if the prefix includes the machine's own address, writes
 * the reason to `error`. */
static bool is_on_subnet(const struct hf_prefix *prefix, const char *section, const char *key,
			 struct hf_config_error *error)
{
	char interface[IF_NAMESIZE], text[HF_ADDRESS_TEXT], own_text[HF_ADDRESS_TEXT];
	struct hf_address own;
	int err = prefix->address.family ? hf_subnet_find(prefix, interface, &own) : 0;

	if (err == -EADDRINUSE)
		snprintf(error->text, sizeof(error->text),
			 "%s.%s: %s has %s, which is this machine's own address on %s; "
			 "use addresses that belong to no host",
			 section, key, hf_prefix_format(prefix, text),
			 hf_address_format(&own, own_text), interface);
	else if (err)
		snprintf(error->text, sizeof(error->text),
			 "%s.%s: no interface has a subnet with all of %s; it must "
			 "be on the segment that nodes share with routers",
			 section, key, hf_prefix_format(prefix, text));
	return !err;
}

static bool needs_subnet(const struct hf_config *c, const struct hf_address *vip)
{
	const struct hf_config_vip_range *range = hf_config_vip_range_of(c, vip);

	return range->by_arp && !range->interface_count && !c->is_for_kubernetes;
}

static bool is_valid_on_host(const struct hf_config *c, struct hf_config_error *error)
{
	const struct hf_config_steady *steady = &c->bgp.steady;

	for (uint32_t i = 0; i < c->service_count && hf_config_has_only_arp(c); i++)
		if (needs_subnet(c, &c->services[i].vips.address) &&
		    !is_on_subnet(&c->services[i].vips, "announce", "arp", error))
			return false;
	return is_on_subnet(&steady->prefix_ipv4, steady->key, "prefix", error) &&
	       is_on_subnet(&steady->prefix_ipv6, steady->key, "prefix_ipv6", error);
}

/* Writes the path of the running lbnode's configuration to `path`. */
static void find_config(const struct hf_context *context, char *path, size_t size)
{
	struct hf_cluster *c = hf_gather(context->instance, HF_PART_FACTS, HF_HERE);
	const struct hf_node *local = hf_cluster_local(c);

	snprintf(path, size, "%s",
		 local && local->lbnode ? local->lbnode->config_path : HF_DEFAULT_CONFIG);
	hf_cluster_free(c);
}

/* Loads the service files, and warns of the entries that nodes would leave out. */
static const struct hf_config *load_service_files(const struct hf_config *config)
{
	for (uint32_t i = 0; hf_config_watched_file(config, i); i++)
		hf_config_merge_file(config, i, NULL, 0);
	for (uint32_t i = 0; i < config->learned.fault_count && i < HF_CONFIG_FAULTS_MAX; i++)
		if (strcmp(config->learned.faults[i].text, config->learned.client_fault.text) != 0)
			hf_warning("left out: %s", config->learned.faults[i].text);
	HF_EACH_IN (list, config->client_files, config->client_file_count)
		if (list->allows && list->is_loaded && !list->count)
			hf_warning("%s has no entries, so it allows no client", list->file);
	return config;
}

int hf_load_node_file(const char *instance, const char *path, const struct hf_config **config,
		      struct hf_config_error *error)
{
	const int err = hf_config_load(path, config, error);
	HF_SCOPED_CLUSTER *c =
		err == -EACCES ? hf_gather(instance, HF_PART_FACTS | HF_PART_CONFIG_TEXT, HF_HERE)
			       : NULL;
	const struct hf_node *local = c ? hf_cluster_local(c) : NULL;

	if (!local || !local->lbnode || strcmp(local->lbnode->config_path, path) != 0)
		return err;
	*config = hf_node_config(local);
	if (!*config)
		return err;
	error->text[0] = '\0';
	hf_warning("%s was not checked: this user can't read it; the configuration in force is "
		   "used instead",
		   path);
	return 0;
}

const struct hf_config *hf_load_selected_config(const struct hf_context *context, bool is_offline,
						char *path, size_t size,
						struct hf_config_error *error)
{
	const struct hf_config *config = NULL;

	if (context->arg_count)
		snprintf(path, size, "%s", context->args[0]);
	else
		find_config(context, path, size);
	if (context->arg_count ? hf_config_load(path, &config, error)
			       : hf_load_node_file(context->instance, path, &config, error))
		return NULL;
	if (is_offline || (has_valid_keys(config, error->text, sizeof(error->text)) &&
			   is_valid_on_host(config, error)))
		return config;
	hf_config_free(config);
	return NULL;
}

/* Warns of VIPs and node.addresses that are not configured on this host. They are no error, because
 * the file may be installed before the addresses are set up. */
static void warn_of_missing_addresses(const struct hf_config *config)
{
	struct hf_missing_address missing[HF_MISSING_ADDRESSES_MAX];
	uint32_t count = hf_own_addresses_find_missing(config, missing);

	for (uint32_t i = 0; i < count; i++) {
		char address[HF_ADDRESS_TEXT], command[80];
		const char *consequence = hf_describe_missing_address(
			hf_prefix_format(&missing[i].address, address), missing[i].is_vip, command);

		hf_warning("%s %s; `%s`", address, consequence, command);
	}
}

static void warn_of_slotless_backends(const struct hf_config_pool *pool)
{
	bool *is_slotless = hf_find_slotless_backends(pool);

	for (uint32_t i = 0; i < pool->backend_count; i++)
		if (is_slotless[i])
			hf_warning("pool %s: %s gets no connections: its weight of %u is less than "
				   "one of %u slots; raise the weight or table_size",
				   pool->name, pool->backends[i].name, pool->backends[i].weight,
				   pool->table_size);
	free(is_slotless);
}

static void warn_of_large_pool(const struct hf_config_pool *pool)
{
	if (hf_pool_is_too_large(pool->backend_count))
		hf_warning("pool %s: %s. " HF_LARGE_POOL_REMEDY, pool->name,
			   HF_LARGE_POOL_TEXT(pool->backend_count));
}

static void warn_of_off_link_backends(const struct hf_config_pool *pool)
{
	for (uint32_t i = 0; i < pool->backend_count; i++)
		if (hf_config_backend_encapsulation(pool, &pool->backends[i]) == HF_CONFIG_DIRECT &&
		    !hf_next_hop_is_local(&pool->backends[i].address) &&
		    !hf_next_hop_is_neighbour(&pool->backends[i].address))
			hf_warning("pool %s: %s " HF_OFF_LINK ". " HF_OFF_LINK_REMEDY, pool->name,
				   pool->backends[i].name);
}

/* Whether the file that lists the pool's backends, if it has one, is valid. A missing or empty file
 * gets only a warning, because the program that writes it may not have run yet. */
static bool has_valid_members(const struct hf_config_pool *pool, struct hf_config_error *error)
{
	const char *path = pool->discover.file;
	struct hf_endpoint_list list = { NULL, 0 };
	char reason[128];
	const int err = path ? hf_member_file_read(path, &list, reason, sizeof(reason)) : 0;

	hf_endpoint_list_clear(&list);
	if (err == -EINVAL)
		snprintf(error->text, sizeof(error->text),
			 "%s: %s; pool %s keeps its last backends until you correct this", path,
			 reason, pool->name);
	else if (err && !(err == -ENODATA && pool->discover.allows_empty))
		hf_warning("pool %s: %s: %s", pool->name, path, reason);
	return err != -EINVAL;
}

static void warn_of_wide_escapes(const char *path, const struct hf_config *config)
{
	regmatch_t range = { 0, (regoff_t)config->text_length };
	regex_t pattern;

	if (regcomp(&pattern, "^[^#]*(send|expect)\"?: *\"[^\"]*\\\\x[89a-f]",
		    REG_EXTENDED | REG_ICASE | REG_NEWLINE) != 0)
		return;
	if (regexec(&pattern, config->text, 1, &range, REG_STARTEND) == 0)
		hf_warning("%s: YAML turns a check's escapes from \\x80 on into two bytes each; "
			   "for single bytes, use base64, as in `!!binary 0g==`",
			   path);
	regfree(&pattern);
}

/* Whether the files that the configuration refers to, and that nodes watch for changes, are valid:
 * lists of clients and of backends. */
static bool has_valid_files(const struct hf_config *config, struct hf_config_error *error)
{
	const char *reason = hf_config_client_file_error(load_service_files(config));

	if (reason) {
		snprintf(error->text, sizeof(error->text), "%s", reason);
		return false;
	}
	for (uint32_t i = 0; i < config->pool_count; i++)
		if (!has_valid_members(&config->pools[i], error))
			return false;
	return true;
}

int hf_command_check(const struct hf_context *context)
{
	struct hf_config_error error = { 0 };
	int status = HF_EXIT_OK;
	char path[4096];
	const struct hf_config *config =
		hf_load_selected_config(context, context->offline, path, sizeof(path), &error);

	if (config && !context->offline && !has_valid_files(config, &error)) {
		hf_config_free(config);
		config = NULL;
	}
	if (context->json)
		hf_print_json(context,
			      json_pack("{s:o, s:b, s:o}", "file", hf_json_sanitized(path), "good",
					config != NULL, "error", hf_json_sanitized(error.text)));
	else if (config && !context->all)
		hf_show_config(stdout, path, config);
	else if (config && hf_config_values_list(stdout, config) < 0)
		status = HF_EXIT_UNKNOWN;
	if (!config) {
		fprintf(stderr, "%s\n", error.text);
		return HF_EXIT_FAILED;
	}
	warn_of_wide_escapes(path, config);
	if (!context->offline && !config->node.sets_up)
		warn_of_missing_addresses(config);
	for (uint32_t i = 0; i < config->pool_count; i++) {
		warn_of_slotless_backends(&config->pools[i]);
		warn_of_large_pool(&config->pools[i]);
		if (!context->offline)
			warn_of_off_link_backends(&config->pools[i]);
	}
	hf_config_free(config);
	return status;
}

static const struct hf_column columns[] = {
	{ "what", 0 },
	{ "flows touched", HF_COL_RIGHT },
	{ "change", 0 },
};

static void show_changes(const struct hf_changes *changes)
{
	struct hf_table *t = HF_TABLE(columns);

	for (uint32_t i = 0; i < changes->count; i++) {
		const struct hf_change *c = &changes->list[i];

		hf_table_add(t, hf_cell_plain(c->category));
		if (c->are_flows_known)
			hf_table_add(t, hf_cell_text(c->flows ? HF_COLOUR_BAD : HF_COLOUR_PLAIN,
						     "%lu", (unsigned long)c->flows));
		else
			hf_table_add(t, hf_cell_plain("?"));
		hf_table_add(t, hf_cell_plain(c->text));
	}
	if (changes->count)
		hf_table_print(t, stdout);
	else
		printf("it is in force already\n");
}

static json_t *json_of_changes(const struct hf_changes *changes)
{
	json_t *list = json_array();

	HF_EACH_IN (c, changes->list, changes->count)
		json_array_append_new(list,
				      json_pack("{s:s, s:s, s:I, s:b}", "what", c->category,
						"change", c->text, "flows", (json_int_t)c->flows,
						"flows_known", c->are_flows_known));
	return list;
}

static int finish_diff(const struct hf_context *context, struct hf_changes *changes,
		       void (*show)(const struct hf_changes *changes))
{
	int status = changes->count ? HF_EXIT_DEGRADED : HF_EXIT_OK;

	if (context->json)
		hf_print_json(context, json_of_changes(changes));
	else
		show(changes);
	hf_changes_free(changes);
	return status;
}

static int compare_with_running(const struct hf_context *context, const struct hf_config *config)
{
	struct hf_cluster *c = hf_gather(context->instance, HF_DIFF_PARTS, context->node);
	const struct hf_node *n = hf_cluster_local(c);
	struct hf_changes changes = { .count = 0 };
	int status = HF_EXIT_UNKNOWN;

	HF_EACH_NODE (other, c)
		if (!other->local && !other->backends && !context->node)
			hf_warning("%s has not answered, so its flows are not counted",
				   other->name);
	if (context->node)
		n = c->count ? &c->nodes[0] : NULL;
	if (!n || !n->backends || !n->services || n->error[HOLDFAST__PROGRAM__PROGRAM_LBNODE][0])
		hf_error("lbnode does not answer, so what is in force is not known");
	else if (hf_changes_of_config(&changes, c, n, config))
		status = finish_diff(context, &changes, show_changes);
	hf_cluster_free(c);
	return status;
}

static void show_node_differences(const struct hf_changes *changes)
{
	for (uint32_t i = 0; i < changes->count; i++)
		printf("%s\n", changes->list[i].text);
	if (!changes->count)
		printf("all nodes have the same configuration, but for their own sections\n");
}

static int compare_configurations(const struct hf_context *context)
{
	int status;
	struct hf_cluster *c = hf_view_gather(context, HF_PART_CONFIG_TEXT, &status);
	struct hf_changes changes = { .count = 0 };
	const bool is_complete = hf_changes_between_nodes(&changes, c) == c->count && !status;

	if (changes.count || is_complete) {
		status = finish_diff(context, &changes, show_node_differences);
	} else {
		hf_error("not all nodes' configurations could be read, so they may differ; see "
			 "`lbctl status`");
		status = HF_EXIT_UNKNOWN;
	}
	hf_cluster_free(c);
	return status;
}

int hf_command_diff(const struct hf_context *context)
{
	struct hf_config_error error = { 0 };
	const struct hf_config *config;
	int status;

	if (!context->arg_count)
		return compare_configurations(context);
	if (hf_config_load(context->args[0], &config, &error) < 0) {
		fprintf(stderr, "%s\n", error.text);
		return HF_EXIT_USAGE;
	}
	status = compare_with_running(context, load_service_files(config));
	hf_config_free(config);
	return status;
}
