// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/views/subject_gather.h"

#include <stdio.h>
#include <string.h>

#include "lbctl/client/gather.h"
#include "lbctl/client/names.h"
#include "lbctl/memory.h"
#include "lib/base/format.h"

#define POOL_PARTS (HF_PART_SERVICES | HF_PART_BACKENDS)

/* A selection, with storage for its names. */
struct pool_selection {
	struct hf_selection selection;
	char names[HF_SELECTION_POOLS_MAX][HF_SUBJECT_NAME_SIZE];
};

/* Returns false if the selection is full. */
static bool select_pool(struct pool_selection *p, const char *pool)
{
	struct hf_selection *s = &p->selection;

	for (uint32_t i = 0; i < s->pool_count; i++)
		if (strcmp(s->pools[i], pool) == 0)
			return true;
	if (s->pool_count == HF_SELECTION_POOLS_MAX)
		return false;
	snprintf(p->names[s->pool_count], sizeof(p->names[0]), "%s", pool);
	s->pools[s->pool_count] = p->names[s->pool_count];
	s->pool_count++;
	return true;
}

/* Selects the subjects' pools, or all if those are too many. Returns whether there is a subject. */
static bool select_pools(struct pool_selection *p, const struct hf_cluster *c,
			 enum hf_subject_kind kind, const char *name)
{
	uint32_t count;
	HF_SCOPED struct hf_subject *subjects = hf_subjects_find(c, kind, name, &count);

	HF_EACH_IN (s, subjects, count)
		if (!select_pool(p, s->backend ? s->backend->pool : s->service->pool)) {
			p->selection.pool_count = 0;
			break;
		}
	return count;
}

struct hf_cluster *hf_subjects_gather(const struct hf_context *context, unsigned int parts,
				      enum hf_subject_kind kind, const char *name,
				      bool needs_whole_pools)
{
	const struct hf_backend_name parsed = hf_backend_name_parse(name);
	const struct hf_selection by_name = { .backend = parsed.address.family
								 ? HF_ADDRESS_STR(&parsed.address)
								 : parsed.backend };
	const bool is_backend = kind == HF_SUBJECT_BACKEND;
	struct pool_selection pools = { .selection.pool_count = 0 };
	struct hf_cluster *c;

	if (!is_backend && kind != HF_SUBJECT_SERVICE)
		return hf_gather(context->instance, parts, context->node);
	c = hf_gather(context->instance, parts & ~POOL_PARTS, context->node);
	hf_gather_more(context->instance, c, is_backend ? HF_PART_BACKENDS : HF_PART_SERVICES,
		       &by_name);
	if (!select_pools(&pools, c, kind, name))
		return c;
	HF_EACH_NODE (n, c)
		hf_node_free_parts(n, needs_whole_pools ? HF_PART_BACKENDS : 0);
	hf_gather_more(context->instance, c, POOL_PARTS, &pools.selection);
	return c;
}
