// SPDX-License-Identifier: BSD-2-Clause
/*
 * Chooses between native XDP and tc as the data plane's hook, in two steps (lib/bpf/xdp_attempt.h):
 * a precheck that disturbs no NIC, and an attempt to attach in native mode. Either step may leave
 * one of two texts in `xdp_attempt`:
 *
 * - `obstacle`: why native XDP can't be used. The node uses tc.
 * - `drawback`: a problem of native XDP that this node tolerates, because it already runs there and
 *   may need the speed.
 *
 * A reboot detaches the program, and would make the node look new. So while a drawback is
 * tolerated, the state file NATIVE_FILE lists the interfaces.
 */
#include "lbnode/network/hook_choice.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lbnode/dataplane/lro.h"
#include "lbnode/persist/state_file.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/bpf/xdp_backoff.h"
#include "lib/bpf/xdp_link.h"

#define NATIVE_FILE "native"

_Static_assert(HF_INTERFACES_MAX <= HF_XDP_INTERFACES_MAX, "an attempt covers all interfaces");

/* Whether the interface ran in native XDP before, so that a drawback is tolerated. */
static bool was_native(const char *instance, const char *interface)
{
	size_t length;
	char *text = hf_state_load(instance, NATIVE_FILE, &length);
	bool found = false;

	for (char *rest = text; rest && !found;)
		found = strcmp(strsep(&rest, "\n"), interface) == 0;
	free(text);
	return found;
}

static struct hf_xdp_request make_request(const struct hf_interfaces *ifaces)
{
	return (struct hf_xdp_request){
		.instance = ifaces->instance,
		.interfaces = (const char *const *)ifaces->names,
		.count = ifaces->nic_count,
		.redirects = ifaces->nic_count > 1,
		.tolerates = was_native,
	};
}

/* Rules out native XDP if an earlier start of lbnode has turned LRO off. That start chose tc,
 * because drivers refuse native XDP while LRO is on. LRO stays off until the next boot, so native
 * XDP would work now. But the hook must not change from one start to the next. */
static void check_lro(struct hf_interfaces *ifaces)
{
	for (uint32_t i = 0; i < ifaces->nic_count && !ifaces->xdp_attempt.obstacle[0]; i++)
		if (hf_lro_was_disabled(ifaces->instance, ifaces->names[i]) &&
		    !hf_xdp_is_owned_by(ifaces->instance, ifaces->names[i]))
			hf_xdp_attempt_abort(&ifaces->xdp_attempt, ifaces->names[i],
					     "had LRO, with which drivers refuse native XDP");
}

/* The first step: replaces HF_CONFIG_XDP_AUTO in `wanted_mode` by a hook. Attaching in native mode
 * restarts some NICs, so failed starts back off: returns -EAGAIN if it is too early for another
 * one, and otherwise 0. */
int hf_hook_choice_precheck(struct hf_interfaces *ifaces)
{
	const struct hf_xdp_request request = make_request(ifaces);

	if (ifaces->wanted_mode == HF_CONFIG_XDP_AUTO) {
		hf_xdp_attempt_precheck(&ifaces->xdp_attempt, &request);
		check_lro(ifaces);
		ifaces->wanted_mode =
			ifaces->xdp_attempt.obstacle[0] ? HF_CONFIG_XDP_TC : HF_CONFIG_XDP_NATIVE;
	}
	if (ifaces->xdp_attempt.obstacle[0])
		hf_notice("the data plane works from tc, because %s", ifaces->xdp_attempt.obstacle);
	return ifaces->wanted_mode == HF_CONFIG_XDP_NATIVE ? hf_xdp_backoff_check(&request) : 0;
}

/* The second step: tries native XDP, unless the configuration has set the hook. Returns false if a
 * driver refuses it. */
bool hf_hook_choice_try_native(struct hf_interfaces *ifaces,
			       uint32_t attach_order[HF_XDP_INTERFACES_MAX])
{
	const struct hf_xdp_request request = make_request(ifaces);

	hf_xdp_attempt_order(&request, attach_order);
	if (ifaces->wanted_mode != HF_CONFIG_XDP_NATIVE)
		return true;
	hf_xdp_backoff_begin(&request);
	return ifaces->is_hook_configured || hf_xdp_attempt_finish(&ifaces->xdp_attempt, &request);
}

/* Whether an interface that is added while lbnode runs supports the chosen hook. A drawback is
 * accepted here, since an uplink with a drawback is better than one that does not forward. */
bool hf_hook_choice_allows(struct hf_interfaces *ifaces, const char *name)
{
	const struct hf_xdp_request request = {
		.instance = ifaces->instance,
		.interfaces = &name,
		.count = 1,
		.redirects = true,
		.is_addition = true,
	};
	struct hf_xdp_attempt attempt = { .count = 0 };

	if (ifaces->is_hook_configured || ifaces->wanted_mode == HF_CONFIG_XDP_TC)
		return true;
	hf_xdp_attempt_precheck(&attempt, &request);
	if (!hf_xdp_attempt_finish(&attempt, &request)) {
		hf_warning("%s", attempt.obstacle);
		return false;
	}
	if (attempt.drawback[0])
		memcpy(ifaces->xdp_attempt.drawback, attempt.drawback, sizeof(attempt.drawback));
	return true;
}

/* Ends the backoff after a successful start, and writes NATIVE_FILE, which stays empty unless a
 * drawback is tolerated. */
void hf_hook_choice_save(const struct hf_interfaces *ifaces)
{
	char text[HF_INTERFACES_MAX * IF_NAMESIZE + 1] = "";
	size_t length = 0;

	hf_xdp_backoff_clear(ifaces->instance);
	if (ifaces->xdp_attempt.drawback[0])
		hf_warning("the data plane stays in native XDP, although %s; `xdp_mode: tc` in the "
			   "section `node` avoids that",
			   ifaces->xdp_attempt.drawback);
	for (uint32_t i = 0; i < ifaces->nic_count && ifaces->xdp_attempt.drawback[0]; i++)
		length += snprintf(text + length, sizeof(text) - length, "%s\n", ifaces->names[i]);
	hf_state_save(ifaces->instance, NATIVE_FILE, text, length);
}

void hf_hook_choice_forget(const char *instance)
{
	const char *path = HF_FORMAT(HF_STATE_DIRECTORY "/%s." NATIVE_FILE, instance);

	hf_xdp_backoff_clear(instance);
	hf_xdp_attempt_forget_refusals(instance);
	if (truncate(path, 0) < 0 && errno != ENOENT)
		hf_warning("can't empty %s: %s", path, strerror(errno));
}
