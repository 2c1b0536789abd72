// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/network/hook_choice.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lbnode/dataplane/hooks.h"
#include "lbnode/dataplane/lro.h"
#include "lbnode/keep/history.h"
#include "lbnode/keep/state_file.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/bpf/xdp_backoff.h"
#include "lib/bpf/xdp_link.h"

#define NATIVE_FILE "native"

_Static_assert(HF_INTERFACES_MAX <= HF_XDP_TRIALS_MAX, "a trial has room for all interfaces");

/* Releases up to 0.3.0 wrote no such file, and used native XDP wherever a driver took it. If one
 * has run here before the last boot, the driver decides once more. */
static bool was_left_to_driver(const char *instance, const char *interface)
{
	return !hf_state_is_on_disk(instance, NATIVE_FILE) && hf_history_exists(instance) &&
	       !hf_node_hooks_is_attached(instance, interface);
}

static bool was_native(const char *instance, const char *interface)
{
	size_t length;
	char *text = hf_state_load(instance, NATIVE_FILE, &length);
	bool found = was_left_to_driver(instance, interface);

	for (char *rest = text; rest && !found;)
		found = strcmp(strsep(&rest, "\n"), interface) == 0;
	free(text);
	return found;
}

static struct hf_xdp_wish make_wish(const struct hf_interfaces *all)
{
	return (struct hf_xdp_wish){
		.instance = all->instance,
		.interfaces = (const char *const *)all->names,
		.count = all->own_count,
		.redirects = all->own_count > 1,
		.tolerates = was_native,
	};
}

/* Drivers refuse native XDP while LRO is on, and a start in tc turns LRO off until the next boot.
 * Later starts must not choose another hook because of that. */
static void look_at_lro(struct hf_interfaces *all)
{
	for (uint32_t i = 0; i < all->own_count && !all->trial.obstacle[0]; i++)
		if (hf_lro_was_disabled(all->instance, all->names[i]) &&
		    !hf_xdp_is_held(all->instance, all->names[i]))
			hf_xdp_trial_abort(&all->trial, all->names[i],
					   "had LRO, with which drivers refuse native XDP");
}

int hf_hook_choice_make(struct hf_interfaces *all)
{
	const struct hf_xdp_wish wish = make_wish(all);

	if (all->wanted == HF_CONFIG_XDP_AUTO) {
		hf_xdp_trial_foresee(&all->trial, &wish);
		look_at_lro(all);
		all->wanted = all->trial.obstacle[0] ? HF_CONFIG_XDP_TC : HF_CONFIG_XDP_NATIVE;
	}
	if (all->trial.obstacle[0])
		hf_notice("the data plane works from tc, because %s", all->trial.obstacle);
	return all->wanted == HF_CONFIG_XDP_NATIVE ? hf_xdp_backoff_check(&wish) : 0;
}

bool hf_hook_choice_confirm(struct hf_interfaces *all, uint32_t order[HF_XDP_TRIALS_MAX])
{
	const struct hf_xdp_wish wish = make_wish(all);

	hf_xdp_trial_order(&wish, order);
	if (all->wanted != HF_CONFIG_XDP_NATIVE)
		return true;
	hf_xdp_backoff_begin(&wish);
	return all->is_hook_named || hf_xdp_trial_finish(&all->trial, &wish);
}

/* An uplink with a drawback is better than one that does not forward. */
bool hf_hook_choice_suits(struct hf_interfaces *all, const char *name)
{
	const struct hf_xdp_wish wish = {
		.instance = all->instance,
		.interfaces = &name,
		.count = 1,
		.redirects = true,
		.is_addition = true,
	};
	struct hf_xdp_trial trial = { .count = 0 };

	if (all->is_hook_named || all->wanted == HF_CONFIG_XDP_TC)
		return true;
	hf_xdp_trial_foresee(&trial, &wish);
	if (!hf_xdp_trial_finish(&trial, &wish)) {
		hf_warning("%s", trial.obstacle);
		return false;
	}
	if (trial.drawback[0])
		memcpy(all->trial.drawback, trial.drawback, sizeof(trial.drawback));
	return true;
}

void hf_hook_choice_save(const struct hf_interfaces *all)
{
	char text[HF_INTERFACES_MAX * IF_NAMESIZE + 1] = "";
	size_t length = 0;

	hf_xdp_backoff_end(all->instance);
	if (all->trial.drawback[0])
		hf_warning("the data plane stays in native XDP, although %s; `xdp_mode: tc` in the "
			   "section `node` avoids that",
			   all->trial.drawback);
	for (uint32_t i = 0; i < all->own_count && all->trial.drawback[0]; i++)
		length += snprintf(text + length, sizeof(text) - length, "%s\n", all->names[i]);
	hf_state_save(all->instance, NATIVE_FILE, text, length);
}

void hf_hook_choice_forget(const char *instance)
{
	const char *path = HF_FORMAT(HF_STATE_DIRECTORY "/%s." NATIVE_FILE, instance);

	hf_xdp_backoff_end(instance);
	hf_xdp_trial_forget(instance);
	if (truncate(path, 0) < 0 && errno != ENOENT)
		hf_warning("can't empty %s: %s", path, strerror(errno));
}
