// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/dataplane/lro.h"

#include <linux/ethtool.h>

#include "lib/base/log.h"
#include "lib/cards/ethtool.h"
#include "lib/cards/nic.h"
#include "lib/kernel/interface_changes.h"

/* Returns whether it has changed. */
static bool set_lro(const char *card, bool on)
{
	struct ethtool_value flags = { .cmd = ETHTOOL_GFLAGS };

	if (!hf_ethtool_ioctl(card, &flags) || !!(flags.data & ETH_FLAG_LRO) == on)
		return false;
	flags = (struct ethtool_value){ ETHTOOL_SFLAGS, flags.data ^ ETH_FLAG_LRO };
	if (hf_ethtool_ioctl(card, &flags))
		return true;
	hf_warning("can't change LRO on interface %s; try `ethtool -K %s lro %s`", card, card,
		   on ? "on" : "off");
	return false;
}

static void disable_on_nic(void *instance, const char *card)
{
	if (!set_lro(card, false))
		return;
	hf_interface_change_record(instance, "lro", if_nametoindex(card));
	hf_notice("LRO is now off on interface %s, because its packets can't be forwarded", card);
}

void hf_lro_disable(const char *instance, const char *interface)
{
	hf_card_each(interface, disable_on_nic, (void *)instance);
}

static bool was_disabled_by_us(const char *instance, const char *card)
{
	return hf_interface_change_is_recorded(instance, "lro", if_nametoindex(card));
}

static void disable_again_on_nic(void *instance, const char *card)
{
	if (was_disabled_by_us(instance, card))
		disable_on_nic(instance, card);
}

void hf_lro_disable_again(const char *instance, const char *interface)
{
	hf_card_each(interface, disable_again_on_nic, (void *)instance);
}

struct disabled_search {
	const char *instance;
	bool is_found;
};

static void check_nic(void *context, const char *card)
{
	struct disabled_search *search = context;

	search->is_found |= was_disabled_by_us(search->instance, card);
}

bool hf_lro_was_disabled(const char *instance, const char *interface)
{
	struct disabled_search search = { instance, false };

	hf_card_each(interface, check_nic, &search);
	return search.is_found;
}

static void enable_on_nic(const char *card)
{
	set_lro(card, true);
}

void hf_lro_restore(const char *instance)
{
	hf_interface_changes_undo(instance, "lro", enable_on_nic);
}
