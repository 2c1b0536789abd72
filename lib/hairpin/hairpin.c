// SPDX-License-Identifier: BSD-2-Clause
#include "lib/hairpin/hairpin.h"

#include <bpf/bpf.h>
#include <bpf/libbpf.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/cleanup.h"
#include "lib/base/step.h"
#include "lib/base/time.h"
#include "lib/bpf/bpffs.h"
#include "lib/bpf/cgroup.h"
#include "lib/hairpin/hooks.h"
#include "lib/hairpin/tables.h"
#include "lib/kernel/next_hop.h"

#define RESTORE_INTERVAL_MS 1000
/* However often the network changes, following it takes at most one part in so many of the time. */
#define PAUSE_PER_WORK 20

static const char *const pinned_maps[] = {
	"hairpin_vips",	 "hairpin_roles",  "hairpin_filter",	"hairpin_lease",
	"hairpin_conns", "hairpin_recent", HF_HAIRPIN_UNDO_MAP,
};

#define PINNED_MAPS (sizeof(pinned_maps) / sizeof(pinned_maps[0]))

struct hf_hairpin {
	struct hf_hairpin_hooks hooks;
	struct hf_service_roles *roles; /* NULL: the maps have those of the previous daemon */
	bool have_roles_changed, has_network_changed;
	struct hf_ms update_at, restore_at;
};

void hf_hairpin_reuse_maps(const char *instance, struct bpf_object *object)
{
	for (size_t i = 0; i < PINNED_MAPS; i++) {
		struct bpf_map *map = bpf_object__find_map_by_name(object, pinned_maps[i]);
		HF_AUTO_CLOSE int pinned =
			hf_bpffs_open_map(instance, pinned_maps[i], bpf_map__value_size(map));

		if (pinned >= 0)
			bpf_map__reuse_fd(map, pinned);
	}
}

static void pin_maps_if_missing(const struct hf_hairpin_hooks *hooks)
{
	HF_AUTO_CLOSE int pinned = hf_bpffs_open(hooks->instance, pinned_maps[PINNED_MAPS - 1]);
	int err = pinned < 0 ? hf_bpffs_make_dir(hooks->instance) : -EEXIST;

	for (size_t i = 0; i < PINNED_MAPS && !err; i++)
		err = hf_bpffs_pin(hooks->instance, pinned_maps[i],
				   bpf_object__find_map_fd_by_name(hooks->object, pinned_maps[i]));
}

struct hf_hairpin *hf_hairpin_new(const char *instance, struct bpf_object *object,
				  enum hf_tc_handle handle)
{
	struct hf_hairpin *h = calloc(1, sizeof(*h));

	if (!h)
		return NULL;
	h->hooks.instance = instance;
	h->hooks.object = object;
	h->hooks.handle = handle;
	h->has_network_changed = true;
	bpf_map_update_elem(bpf_object__find_map_fd_by_name(object, "hairpin_netns"),
			    &(uint32_t){ 0 }, &(uint64_t){ hf_netns_cookie() }, BPF_ANY);
	return h;
}

void hf_hairpin_delete(struct hf_hairpin *h)
{
	if (h)
		free(h->roles);
	free(h);
}

bool hf_hairpin_set_roles(struct hf_hairpin *h, struct hf_service_roles *roles)
{
	const struct hf_hairpin_lease lease = { hf_now().ms / 1000, roles->lifetime_s };

	bpf_map_update_elem(bpf_object__find_map_fd_by_name(h->hooks.object, "hairpin_lease"),
			    &(uint32_t){ 0 }, &lease, BPF_ANY);
	hf_service_roles_sort(roles);
	h->have_roles_changed |=
		!h->roles || h->roles->count != roles->count ||
		memcmp(h->roles->entry, roles->entry, roles->count * sizeof(roles->entry[0])) != 0;
	free(h->roles);
	h->roles = roles;
	return h->have_roles_changed;
}

bool hf_hairpin_is_own_client(const struct hf_hairpin *h, const struct hf_address *client)
{
	struct hf_route route;

	if (hf_route_find(NULL, client, &route))
		return false;
	for (uint32_t i = 0; i < h->hooks.count; i++)
		if (h->hooks.hook[i].kind == HF_HOOK_FROM_CONTAINER &&
		    h->hooks.hook[i].ifindex == route.ifindex)
			return true;
	return route.is_local;
}

void hf_hairpin_add_vip(struct hf_hairpin *h, const struct hf_address *vip)
{
	hf_hairpin_write_vip(h->hooks.object, vip);
}

void hf_hairpin_on_network_change(struct hf_hairpin *h)
{
	h->has_network_changed = true;
}

static void apply_changes(struct hf_hairpin *h, struct hf_nic_names nics)
{
	HF_TIMED_STEP("updating the path of this host's own connections");
	const struct hf_ms began = hf_now();

	if (h->roles)
		hf_hairpin_write_roles(h->hooks.object, h->roles);
	h->have_roles_changed = false;
	h->has_network_changed = false;
	if (hf_hairpin_has_vips(h->hooks.object)) {
		pin_maps_if_missing(&h->hooks);
		h->has_network_changed = !hf_hairpin_hooks_update(&h->hooks, nics);
	}
	h->update_at = HF_MS(began.ms + (hf_now().ms - began.ms) * PAUSE_PER_WORK);
}

bool hf_hairpin_tick(struct hf_hairpin *h, struct hf_nic_names nics)
{
	const struct hf_ms now = hf_now();

	if (h->have_roles_changed || (h->has_network_changed && now.ms >= h->update_at.ms))
		apply_changes(h, nics);
	if (h->hooks.count && now.ms >= h->restore_at.ms) {
		h->restore_at = HF_MS(now.ms + RESTORE_INTERVAL_MS);
		pin_maps_if_missing(&h->hooks);
		hf_hairpin_hooks_restore(&h->hooks);
	}
	return h->hooks.count;
}
