// SPDX-License-Identifier: BSD-2-Clause
/* Disables large receive offload (LRO) on an interface's NICs, since its merged packets can't be
 * forwarded. Each change is recorded, so that it can be undone. */
#include "lbnode/dataplane/lro.h"

#include <linux/ethtool.h>

#include "lib/base/log.h"
#include "lib/kernel/interface_changes.h"
#include "lib/nic/ethtool.h"
#include "lib/nic/nic.h"

/* Returns whether the setting was changed. */
static bool set_lro(const char *nic, bool on)
{
	struct ethtool_value flags = { .cmd = ETHTOOL_GFLAGS };

	if (!hf_ethtool_ioctl(nic, &flags) || !!(flags.data & ETH_FLAG_LRO) == on)
		return false;
	flags = (struct ethtool_value){ ETHTOOL_SFLAGS, flags.data ^ ETH_FLAG_LRO };
	if (hf_ethtool_ioctl(nic, &flags))
		return true;
	hf_warning("can't change LRO on interface %s; try `ethtool -K %s lro %s`", nic, nic,
		   on ? "on" : "off");
	return false;
}

static void disable_on_nic(void *instance, const char *nic)
{
	if (!set_lro(nic, false))
		return;
	hf_interface_change_record(instance, "lro", if_nametoindex(nic));
	hf_notice("LRO is now off on interface %s, because its packets can't be forwarded", nic);
}

void hf_lro_disable(const char *instance, const char *interface)
{
	hf_nic_for_each(interface, disable_on_nic, (void *)instance);
}

static bool was_disabled_by_us(const char *instance, const char *nic)
{
	return hf_interface_change_is_recorded(instance, "lro", if_nametoindex(nic));
}

static void disable_again_on_nic(void *instance, const char *nic)
{
	if (was_disabled_by_us(instance, nic))
		disable_on_nic(instance, nic);
}

void hf_lro_disable_again(const char *instance, const char *interface)
{
	hf_nic_for_each(interface, disable_again_on_nic, (void *)instance);
}

struct disabled_search {
	const char *instance;
	bool is_found;
};

static void check_nic(void *context, const char *nic)
{
	struct disabled_search *search = context;

	search->is_found |= was_disabled_by_us(search->instance, nic);
}

bool hf_lro_was_disabled(const char *instance, const char *interface)
{
	struct disabled_search search = { instance, false };

	hf_nic_for_each(interface, check_nic, &search);
	return search.is_found;
}

static void enable_on_nic(const char *nic)
{
	set_lro(nic, true);
}

void hf_lro_restore(const char *instance)
{
	hf_interface_changes_undo(instance, "lro", enable_on_nic);
}
