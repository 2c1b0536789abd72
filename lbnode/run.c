// SPDX-License-Identifier: BSD-2-Clause
/* Runs the lbnode daemon, or removes its data plane and all that it has set up in the kernel
 * (`lbnode --detach`). */
#include "lbnode/run.h"

#include <errno.h>
#include <unistd.h>

#include "lbnode/announce/l2_announcer.h"
#include "lbnode/announce/lease_client.h"
#include "lbnode/announce/start_grace.h"
#include "lbnode/config/rollback_file.h"
#include "lbnode/dataplane/attachment.h"
#include "lbnode/dataplane/probe_tunnel.h"
#include "lbnode/migration/migration.h"
#include "lbnode/network/hook_choice.h"
#include "lbnode/network/interfaces.h"
#include "lbnode/network/kernel/detours.h"
#include "lbnode/network/kernel_reconcile.h"
#include "lbnode/own_backend/own_backend.h"
#include "lbnode/persist/saved_config.h"
#include "lbnode/steps.h"
#include "lib/base/log.h"
#include "lib/bpf/bpf_log.h"
#include "lib/bpf/bpffs.h"
#include "lib/bpf/cls_bpf.h"
#include "lib/config/file_access.h"
#include "lib/daemon/preflight.h"
#include "lib/hairpin/hairpin.h"
#include "lib/daemon/user.h"
#include "lib/nic/other_nics.h"

/* Whether the NIC drivers accept native XDP shows only at the end of the start. If one refuses,
 * hf_steps_run() returns -ERESTART with the reason in `xdp_obstacle`. The whole start is then
 * repeated, and that reason makes it use the tc hook. */
int hf_lbnode_run(const char *config_path, const char *instance)
{
	char xdp_obstacle[HF_NIC_TEXT_SIZE] = "", load_path[PATH_MAX];
	int err = hf_migration_check_version(instance);

	if (err)
		return err;
	/* Without CAP_CHOWN, only a member can give a file to the group. */
	hf_user_join_group(hf_config_group());
	hf_config_file_protect(config_path);
	/* Undo a configuration change that was never confirmed. Sets `load_path` to the file to
	 * load. */
	hf_rollback_file_restore_at_start(instance, config_path, load_path);
	err = hf_steps_run(config_path, load_path, instance, xdp_obstacle);
	return err == -ERESTART ? hf_steps_run(config_path, load_path, instance, xdp_obstacle)
				: err;
}

/* Fails while an lbnode of the instance runs, since that holds the lock. */
int hf_lbnode_detach(const char *instance)
{
	int lock = hf_preflight_lock(HF_RUN_DIRECTORY, "lbnode", instance), err;
	/* Whether the link to a backend on this node itself was in use. Only the attached data
	 * plane shows that, so check before it is removed. */
	const bool had_node_link = hf_interfaces_had_node_link(instance);
	const struct hf_config *config;

	if (lock < 0)
		return lock;
	hf_bpf_log_open();
	/* Stop attracting traffic first, both by BGP and by ARP or ND. */
	hf_lease_withdraw_all(instance);
	config = hf_saved_config_load(instance);
	hf_l2_announcer_release_all(config);
	hf_start_grace_clear_mark(instance);
	hf_hook_choice_forget(instance);
	hf_other_nics_restore_arp(instance);
	hf_detours_remove();
	hf_config_free(config);
	hf_hairpin_remove(instance, HF_TC_HANDLE_NODE_HAIRPIN);
	err = hf_attachment_remove(instance);
	if (!err) {
		hf_reconcile_set_local_routes(instance, NULL);
		hf_own_backend_tear_down(instance, had_node_link);
		hf_probe_tunnel_detach_all(instance);
		hf_clsact_remove_added();
	}
	close(lock);
	if (err == -ENOENT)
		hf_error("there is no data plane of instance %s; `ls " HF_BPFFS_ROOT "`", instance);
	else if (!err)
		hf_notice("instance %s: detached; packets are not forwarded any more", instance);
	return err;
}
