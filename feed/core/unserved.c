// SPDX-License-Identifier: BSD-2-Clause
#include "feed/core/unserved.h"

#include <string.h>

#include "feed/core/allocate.h"

static bool has_families_for(const struct hf_ranges *ranges, const char *pool,
			     const struct hf_k8s_service *s)
{
	bool has[2] = { !s->assigned[0].address.family, !s->assigned[1].address.family };

	for (const struct hf_range *r = ranges->range; r < ranges->range + ranges->count; r++)
		has[r->addresses.first.family == 6] |= strcmp(r->pool, pool) == 0;
	return has[0] && has[1];
}

/* Returns the name of a pool from which the Service could get its addresses, or NULL. */
static const char *suggest_pool(const struct hf_ranges *ranges, const struct hf_k8s_service *s)
{
	const struct hf_range *best = NULL;

	for (const struct hf_range *r = ranges->range; r < ranges->range + ranges->count; r++)
		if ((!best || (r->name_spaces && !best->name_spaces)) && !r->is_reserved &&
		    hf_range_admits(r, s->name_space) && has_families_for(ranges, r->pool, s))
			best = r;
	return best ? best->pool : NULL;
}

static const char *explain_dead_address(const struct hf_ranges *ranges,
					const struct hf_k8s_service *s, int f, char *text)
{
	const char *pool = s->requested[f].family ? NULL : suggest_pool(ranges, s);
	const char *remedy = pool ? HF_FORMAT("get a new one by `kubectl annotate -n %s service/%s "
					      "--overwrite holdfast/address-pool=%s`",
					      s->name_space, s->name, pool)
				  : "let the Service request an address of a pool";

	return hf_format(text, "its address %s is not in any address pool; add it again, or %s",
			 HF_ADDRESS_STR(&s->assigned[f].address), remedy);
}

const char *hf_unserved_explain(const struct hf_view *v, const struct hf_k8s_service *s,
				char text[HF_FORMAT_SIZE])
{
	const struct hf_ranges *ranges = &v->settings->ranges;

	for (int f = 0; f < 2; f++)
		if (s->assigned[f].address.family &&
		    !hf_ranges_contain(ranges, "", &s->assigned[f].address))
			return explain_dead_address(ranges, s, f, text);
	return s->unserved ?: s->obstacle;
}

static bool has_address(const struct hf_k8s_service *s)
{
	return s->assigned[0].address.family || s->assigned[1].address.family;
}

static void name_unserved(struct hf_allocation *a, const struct hf_k8s_service *s,
			  struct hf_unserved_service *to)
{
	char text[HF_FORMAT_SIZE];
	const char *reason = has_address(s) ? hf_unserved_explain(a->view, s, text)
					    : hf_allocation_explain(a, s);

	snprintf(to->name_space, sizeof(to->name_space), "%s", s->name_space);
	snprintf(to->name, sizeof(to->name), "%s", s->name);
	snprintf(to->reason, sizeof(to->reason), "%.*s", (int)sizeof(to->reason) - 1, reason);
	hf_text_sanitize(to->reason); /* the reason may quote an untrusted annotation */
}

void hf_unserved_list(struct hf_view *v, struct hf_feed_status *status)
{
	struct hf_allocation allocation;

	hf_allocation_init(&allocation, v);
	for (uint32_t i = v->table[HF_SERVICES].count; i--;) {
		const struct hf_k8s_service *s = v->table[HF_SERVICES].record[i];

		if (!s->is_ours || s->is_deleted || (has_address(s) && !s->unserved))
			continue;
		if (status->unserved++ < HF_FEED_STATUS_LISTED_MAX)
			name_unserved(&allocation, s, &status->listed[status->listed_count++]);
	}
}
