// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/config/comparison.h"

#include <stdlib.h>
#include <string.h>

#include "lbctl/config/file.h"
#include "lbctl/memory.h"
#include "lib/base/log.h"
#include "lib/config/sections.h"

static const struct hf_config *parse_for_node(const struct hf_node *n, void *bytes, size_t length)
{
	struct hf_config text = { .text = bytes, .text_length = length };
	const struct hf_config *config = NULL;

	snprintf(text.node.name, sizeof(text.node.name), "%s", n->name);
	return hf_config_reparse(&text, &config) == 0 ? config : NULL;
}

const struct hf_config *hf_node_config(const struct hf_node *n)
{
	return n->written && n->written->text.len
		       ? parse_for_node(n, n->written->text.data, n->written->text.len)
		       : NULL;
}

/* Like hf_node_config(). But if the node's text is masked, and `file` has the same shared values,
 * takes those from `file`, so that masks don't count as changes. */
static const struct hf_config *unmask_config(const struct hf_node *n, const struct hf_config *file)
{
	const Holdfast__SharedDigest *real = n->written ? n->written->unmasked : NULL;
	HF_SCOPED char *own = NULL;
	HF_SCOPED char *text = NULL;

	if (!real ||
	    !hf_shared_digest_equal((struct hf_shared_digest){ real->unordered, real->ordered },
				    hf_text_digest_make(file->text, file->text_length).shared))
		return hf_node_config(n);
	own = hf_pick_sections(n->written->text.data, n->written->text.len, HF_SECTIONS_OWN);
	text = hf_join_sections(own, (struct hf_base_comment){ .lineage = 0 }, file->text,
				file->text_length);
	return parse_for_node(n, text, strlen(text));
}

static void load_service_files(const struct hf_config *config)
{
	for (uint32_t i = 0; config && hf_config_watched_file(config, i); i++)
		hf_config_merge_file(config, i, NULL, 0);
}

static void find_runs(struct hf_comparison *c, const Holdfast__Backends *all)
{
	for (size_t i = 0; all && i < all->n_backends; i++) {
		if (!i || strcmp(all->backends[i]->pool, all->backends[i - 1]->pool) != 0) {
			c->runs = hf_resize_array(c->runs, c->run_count + 1, sizeof(*c->runs));
			c->runs[c->run_count++] = (struct hf_backend_run){ &all->backends[i], 0 };
		}
		c->runs[c->run_count - 1].count++;
	}
}

bool hf_comparison_init(struct hf_comparison *c, struct hf_changes *changes,
			const struct hf_cluster *cluster, const struct hf_node *node,
			const struct hf_config *next)
{
	int err = 0;

	*c = (struct hf_comparison){ changes, cluster, node, .old = unmask_config(node, next) };
	find_runs(c, node->backends);
	if (hf_config_watched_file(next, 0))
		err = hf_config_reparse(next, &c->copy);
	c->next = c->copy ?: next;
	load_service_files(c->old);
	load_service_files(c->copy);
	if (!err && c->old)
		err = hf_config_edit_init(&c->edit, c->old, c->next);
	if (err)
		hf_error("can't compare the configurations: %s", strerror(-err));
	return !err;
}

void hf_comparison_destroy(struct hf_comparison *c)
{
	hf_config_edit_free(&c->edit);
	hf_config_free(c->old);
	hf_config_free(c->copy);
	free(c->runs);
}

struct usage {
	uint64_t flows, clients;
};

static struct usage sum_usage(const struct hf_comparison *c, const char *pool, const char *backend)
{
	struct usage sum = { 0 };

	HF_EACH_NODE (n, c->cluster)
		HF_EACH (b, n->backends, backends) {
			if (strcmp(b->pool, pool) != 0 ||
			    (backend && strcmp(b->name, backend) != 0))
				continue;
			sum.flows += b->pins;
			sum.clients += b->clients;
		}
	return sum;
}

uint64_t hf_count_flows(const struct hf_comparison *c, const char *pool, const char *backend)
{
	const bool is_complete =
		!c->cluster->only_node[0] && hf_cluster_all_answered(c->cluster, HF_PART_BACKENDS);
	const uint64_t flows = sum_usage(c, pool, backend).flows;

	return flows || is_complete ? flows : HF_FLOWS_UNKNOWN;
}

uint64_t hf_count_clients(const struct hf_comparison *c, const char *pool, const char *backend)
{
	return sum_usage(c, pool, backend).clients;
}

const struct hf_config_pool *hf_pool_by_name(const struct hf_config *config, const char *name)
{
	for (uint32_t p = 0; config && p < config->pool_count; p++)
		if (strcmp(config->pools[p].name, name) == 0)
			return &config->pools[p];
	return NULL;
}

const struct hf_config_pool *hf_pool_of_service(const struct hf_config *config,
						const struct hf_config_service *service)
{
	for (uint32_t i = 0; config && i < config->service_count; i++)
		if (hf_config_is_same_service(&config->services[i], service))
			return &config->pools[config->services[i].pool];
	return NULL;
}

const struct hf_config_pool *hf_next_pool(const struct hf_comparison *c, const char *name)
{
	const struct hf_config_pool *old = hf_pool_by_name(c->old, name);

	return old ? hf_config_edit_successor(&c->edit, old) : hf_pool_by_name(c->next, name);
}
