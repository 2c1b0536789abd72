// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/migration/core/overrides.h"

#include <string.h>

int hf_migration_move_override(struct hf_health *health, const struct hf_kv_store *store,
			       const struct hf_override *next, struct hf_ms now)
{
	struct hf_override former = { .kv_kind = HF_KV_OVERRIDE };
	struct hf_override_parts parts;
	int err;

	memcpy(former.target, next->target, sizeof(former.target));
	hf_override_read_parts(store, &former, &parts);
	former = parts.decision;
	if (!former.action || former.action == HF_OVERRIDE_DISABLE || next->hold[0] ||
	    (next->action != former.action && next->action != HF_OVERRIDE_DISABLE))
		return 0;
	err = hf_health_set_override(health, &former, now);
	former.action = HF_OVERRIDE_DISABLE;
	return err ?: hf_health_end_override(health, &former, now);
}
