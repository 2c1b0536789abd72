// SPDX-License-Identifier: BSD-2-Clause
/* Lets a new lbnode replace the previous one's BPF program without a gap. The new program and its
 * maps are first staged: pinned in bpffs beside the old ones. Once all interfaces run the new
 * program, a commit replaces the old bpffs pins. Closing without a commit rolls back. `instance` is
 * the name of this lbnode's directory in bpffs. */
#include "lbnode/dataplane/attachment.h"

#include <bpf/libbpf.h>
#include <errno.h>
#include <net/if.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "lbnode/dataplane/hooks.h"
#include "lbnode/dataplane/lro.h"
#include "lbnode/dataplane/takeover.h"
#include "lib/base/log.h"
#include "lib/bpf/bpffs.h"
#include "lib/bpf/xdp_link.h"
#include "lib/packet/siphash.h"
#include "lb.skel.h"

int hf_attachment_open(struct hf_attachment *a, const char *instance)
{
	snprintf(a->instance, sizeof(a->instance), "%s", instance);
	a->previous_fd = hf_bpffs_open(instance, HF_PROGRAM_BPFFS_PIN);
	if (a->previous_fd >= 0 || a->previous_fd == -ENOENT)
		return 0;
	hf_error("can't open the program of the previous lbnode: %s", strerror(-a->previous_fd));
	return a->previous_fd;
}

/* Tells should_unpin() what to remove. The attachments to `interfaces` stay. */
struct unpin_filter {
	const char *instance;
	char *const *interfaces;
	uint32_t interface_count;
	bool removes_all; /* remove the maps and the program, too */
};

/* Whether to remove this file from bpffs. If it belongs to an interface that is no longer wanted,
 * also detaches that interface's tc filters. */
static bool should_unpin(void *context, const char *bpffs_pin)
{
	const struct unpin_filter *filter = context;
	char interface[16];

	if (!hf_node_hooks_parse_bpffs_pin(bpffs_pin, interface))
		return filter->removes_all;
	for (uint32_t i = 0; i < filter->interface_count; i++)
		if (strcmp(interface, filter->interfaces[i]) == 0)
			return false;
	hf_node_hooks_detach_filters(filter->instance, interface);
	return true;
}

int hf_attachment_stage(struct hf_attachment *a)
{
	struct bpf_map *map;
	int err = 0;

	bpf_object__for_each_map (map, a->bpf->obj) {
		if (!err && !bpf_map__is_internal(map))
			err = hf_bpffs_stage(a->instance, bpf_map__name(map), bpf_map__fd(map));
	}
	if (!err)
		err = hf_bpffs_stage(a->instance, HF_PROGRAM_BPFFS_PIN,
				     bpf_program__fd(a->bpf->progs.holdfast));
	return err;
}

int hf_attachment_commit(struct hf_attachment *a, char *const *interfaces, uint32_t count)
{
	struct unpin_filter filter = { a->instance, interfaces, count, false };
	int err = hf_bpffs_unpin(a->instance, should_unpin, &filter);

	if (!err && !hf_node_hooks_switch_to(a->instance, bpf_program__fd(a->bpf->progs.holdfast)))
		err = -EIO;
	if (!err)
		err = hf_bpffs_commit(a->instance, HF_PROGRAM_BPFFS_PIN);
	a->is_committed |= !err;
	return err;
}

int hf_attachment_remove(const char *instance)
{
	char path[HF_BPFFS_PATH_SIZE];
	int err;

	if (access(hf_bpffs_path(instance, NULL, path), F_OK) < 0)
		return -errno;
	err = hf_bpffs_unpin(instance, should_unpin,
			     &(struct unpin_filter){ .instance = instance, .removes_all = true });
	if (!err)
		hf_bpffs_remove_dir(instance);
	hf_lro_restore(instance);
	return err;
}

/* Gives interfaces the previous lbnode's program back. If there was none, detaches from them, and
 * removes all bpffs pins. */
static void roll_back(struct hf_attachment *a)
{
	if (a->previous_fd < 0) {
		hf_attachment_remove(a->instance);
		return;
	}
	if (hf_node_hooks_switch_to(a->instance, a->previous_fd))
		hf_warning("the data plane of the previous lbnode keeps forwarding as it was");
	else
		hf_error("not every interface could be given back to the previous lbnode: "
			 "see "
			 "`ip link`, and start again");
	hf_bpffs_rollback(a->instance);
}

void hf_attachment_close(struct hf_attachment *a)
{
	/* `bpf` is NULL if no program was loaded, and `previous_fd` is -ENOENT if there was no
	 * previous lbnode. */
	if (a->bpf && !a->is_committed)
		roll_back(a);
	else if (!a->bpf && a->previous_fd == -ENOENT)
		hf_bpffs_remove_dir(a->instance);
	if (a->previous_fd >= 0)
		close(a->previous_fd);
}
