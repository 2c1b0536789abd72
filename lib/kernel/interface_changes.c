// SPDX-License-Identifier: BSD-2-Clause
#include "lib/kernel/interface_changes.h"

#include <net/if.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/base/format.h"
#include "lib/daemon/preflight.h"

#define MARKER_PATH(instance, setting, ifindex) \
	HF_FORMAT(HF_RUN_DIRECTORY "/%s.%s-%u", instance, setting, ifindex)

void hf_interface_change_record(const char *instance, const char *setting, uint32_t ifindex)
{
	mknod(MARKER_PATH(instance, setting, ifindex), S_IFREG | 0600, 0);
}

bool hf_interface_change_is_recorded(const char *instance, const char *setting, uint32_t ifindex)
{
	return access(MARKER_PATH(instance, setting, ifindex), F_OK) == 0;
}

bool hf_interface_change_forget(const char *instance, const char *setting, uint32_t ifindex)
{
	return unlink(MARKER_PATH(instance, setting, ifindex)) == 0;
}

void hf_interface_changes_undo(const char *instance, const char *setting,
			       void (*undo)(const char *interface))
{
	struct if_nameindex *all = if_nameindex();

	if (!all)
		return;
	for (const struct if_nameindex *i = all; i->if_index; i++)
		if (hf_interface_change_forget(instance, setting, i->if_index))
			undo(i->if_name);
	if_freenameindex(all);
}
