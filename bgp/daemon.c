// SPDX-License-Identifier: BSD-2-Clause
/* Runs lbbgp: start, loop, reload, hand-over and stop. The core makes the decisions
 * (core/announce.h, core/driver.h), and this carries them out.
 *
 * lbbgp first creates its device, which needs CAP_NET_ADMIN, and then becomes a user without any
 * capabilities. */
#include "bgp/daemon_state.h"

#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include "bgp/core/cover.h"
#include "bgp/core/include.h"
#include "bgp/core/sent.h"
#include "bgp/device.h"
#include "bgp/files.h"
#include "lib/daemon/fixed_keys.h"
#include "lib/daemon/handle.h"
#include "lib/kernel/interface_up.h"
#include "lib/base/log.h"
#include "lib/daemon/user.h"
#include "lib/base/step.h"

static int load_config(const char *path, const struct hf_config **config)
{
	int err = hf_config_load_or_log(path, config);

	if (err || (*config)->bgp.local_as)
		return err;
	hf_error("%s: there is no `bgp` section, so lbbgp has nothing to do; add one with local_as",
		 path);
	hf_config_free(*config);
	*config = NULL;
	return -EINVAL;
}

/* Updates BIRD's announcements to match the states of the VIPs. */
static void update_announcements(struct hf_bgp *b, struct hf_ms now)
{
	uint32_t count;
	char *text = hf_include_generate(b->config, &b->announcer, &count);

	if (!text) {
		hf_error("out of memory: announcements stay as they are for now");
		return;
	}
	/* After a restart with VIPs to announce, leave the device's carrier alone until we know
	 * which routes BIRD has loaded. */
	if (!count || b->driver.apply.in_force) {
		b->carrier =
			hf_carrier_is_allowed(&b->announcer, &b->driver.poll.exports, b->carrier);
		hf_device_set_carrier(b->device, b->carrier);
	}
	hf_apply_set_wanted(&b->driver.apply, text, now);
	free(text);
}

/* Whether the VIP's state is one that an operator or `vip_nodes` has asked for. */
static bool is_as_intended(const struct hf_vip *vip)
{
	return !vip->is_last_resort && !vip->is_less_preferred &&
	       (vip->state == HF_VIP_ANNOUNCED || vip->reason == HF_VIP_REASON_NODE_DRAINED ||
		vip->reason == HF_VIP_REASON_VIP_DRAINED || vip->reason == HF_VIP_REASON_ELSEWHERE);
}

static void log_vip(const struct hf_vip *vip, uint32_t others)
{
	const enum hf_log_level level =
		is_as_intended(vip) && !vip->is_fault_logged ? HF_LOG_INFO : HF_LOG_NOTICE;
	char text[HF_ADDRESS_TEXT], more[32] = "";

	hf_vips_format(&vip->facts.prefix, text);
	if (others)
		snprintf(more, sizeof(more), " and %u more", others);
	if (vip->is_last_resort)
		hf_warning("announcing %s%s as a last resort: %s, but no other node takes over",
			   text, more, hf_vip_reason_text(vip->reason));
	else if (vip->is_less_preferred)
		hf_warning("announcing %s%s as less preferred: %s", text, more,
			   hf_vip_reason_text(vip->reason));
	else if (vip->state == HF_VIP_ANNOUNCED)
		hf_log(level, "announcing %s%s", text, more);
	else if (vip->state == HF_VIP_DRAINING && vip->reason == HF_VIP_REASON_NO_LEASE)
		hf_warning("announcing %s%s as a last resort: %s", text, more,
			   hf_vip_reason_text(vip->reason));
	else if (vip->state == HF_VIP_DRAINING)
		hf_log(level, "draining %s%s: %s", text, more, hf_vip_reason_text(vip->reason));
	else if (vip->state == HF_VIP_HELD)
		hf_warning("holding %s%s back: %s", text, more, hf_vip_reason_text(vip->reason));
	else if (vip->reason >= HF_VIP_REASON_NODE_DRAINED)
		hf_log(level, "withdrawing %s%s: %s", text, more, hf_vip_reason_text(vip->reason));
	else
		hf_warning("withdrawing %s%s: %s", text, more, hf_vip_reason_text(vip->reason));
}

static void mark_as_logged(struct hf_vip *vip)
{
	vip->has_changed = false;
	if (vip->state != HF_VIP_HELD || vip->reason == HF_VIP_REASON_DAMPED)
		vip->is_fault_logged = !is_as_intended(vip);
}

/* Logs one line for all VIPs that have changed in the same way. */
static void log_state_changes(struct hf_announcer *a)
{
	for (uint32_t i = 0; i < a->count; i++) {
		struct hf_vip *vip = &a->vips[i];
		uint32_t others = 0;

		if (!vip->has_changed)
			continue;
		for (uint32_t k = i + 1; k < a->count; k++) {
			struct hf_vip *other = &a->vips[k];

			if (!other->has_changed || other->state != vip->state ||
			    other->reason != vip->reason ||
			    other->is_last_resort != vip->is_last_resort ||
			    other->is_fault_logged != vip->is_fault_logged)
				continue;
			mark_as_logged(other);
			others++;
		}
		if (vip->state != HF_VIP_HELD || vip->reason == HF_VIP_REASON_DAMPED)
			log_vip(vip, others);
		mark_as_logged(vip);
	}
}

static void on_driver_timer(uv_timer_t *timer)
{
	HF_TIMED_STEP("updating BIRD's configuration");

	hf_bgp_tick(timer->data);
}

void hf_bgp_tick(struct hf_bgp *b)
{
	struct hf_ms now = hf_now(), next, driver_next;

	if (!hf_device_has_name(b->device, b->config->bgp.device)) {
		hf_error("somebody has removed the device %s, and the routes with it: lbbgp ends, "
			 "and systemd restarts it",
			 b->config->bgp.device);
		b->err = -ENODEV;
		uv_stop(&b->loop);
		return;
	}
	hf_announcer_extend_deadlines(&b->announcer, b->next_tick, now);
	hf_driver_extend_deadlines(&b->driver, b->next_tick, now);
	hf_sent_update(&b->announcer, &b->driver.poll, now);
	hf_cover_update(&b->announcer, &b->speakers);
	next = hf_announcer_tick(&b->announcer, now);
	log_state_changes(&b->announcer);
	update_announcements(b, now);
	driver_next = hf_driver_tick(&b->driver, now);
	next = b->next_tick = driver_next.ms < next.ms ? driver_next : next;
	uv_update_time(&b->loop);
	uv_timer_start(&b->timer, on_driver_timer, next.ms > now.ms ? next.ms - now.ms : 0, 0);
}

/* Adopts the VIPs in the previous lbbgp's include file. BIRD still announces them, because the TUN
 * device that their routes lead to has survived the restart. */
static void take_over(struct hf_bgp *b)
{
	char *text = hf_file_read(b->config->bgp.include);
	struct hf_ms saved = hf_lease_end_load(b->options.instance);
	struct hf_prefix vip;
	bool draining;

	if (saved.ms < b->announcer.lease_until.ms)
		b->announcer.lease_until = saved;
	for (const char *rest = text; rest && hf_include_next_route(&rest, &vip, &draining);)
		hf_announcer_adopt(&b->announcer, &vip, draining, hf_now());
	free(text);
	b->carrier = true;
	hf_info("took over %s with %u VIPs", b->config->bgp.device, b->announcer.count);
}

static const struct hf_fixed_key fixed_keys[] = {
	HF_FIXED_VALUE("metrics", metrics),
	HF_FIXED_TEXT("bgp.device", bgp.device),
	HF_FIXED_TEXT("bgp.include", bgp.include),
	HF_FIXED_TEXT("bgp.bird_socket", bgp.bird_socket),
	{ .name = NULL },
};

static int reload_config(void *context, bool is_dry_run)
{
	struct hf_bgp *b = context;
	const char *path = b->options.config_path;
	const struct hf_config *next = NULL;
	bool is_good = load_config(path, &next) == 0 &&
		       hf_config_may_reload(path, fixed_keys, b->config, next);

	if (!is_good || is_dry_run) {
		hf_config_free(next);
		return is_good ? 0 : -EINVAL;
	}
	b->driver.apply.include = next->bgp.include;
	b->driver.poll.config = &next->bgp;
	hf_config_free(b->config);
	b->config = next;
	hf_announcer_set_rules(&b->announcer, &next->bgp, hf_now());
	hf_info("reloaded");
	return 0;
}

const char *hf_bgp_reload(struct hf_bgp *b, bool is_dry_run)
{
	return hf_run_reload(reload_config, b, is_dry_run, b->reload_error);
}

static void on_reload(void *context)
{
	hf_bgp_reload(context, false);
	hf_bgp_tick(context);
}

static void stop_loop(void *context)
{
	uv_stop(&((struct hf_bgp *)context)->loop);
}

static void run_loop(struct hf_bgp *b)
{
	uv_loop_init(&b->loop);
	uv_timer_init(&b->loop, &b->timer);
	b->timer.data = b;
	b->signals = (struct hf_signals){ .reload = on_reload, .stop = stop_loop, .context = b };
	hf_signals_start(&b->signals, &b->loop);
	hf_server_start(b->server, &b->loop);
	hf_bgp_watch_routes(b);
	hf_metrics_start(&b->metrics, &b->loop, &b->config->metrics, HF_METRICS_LBBGP,
			 hf_bgp_metrics, b);
	hf_preflight_unblock_signals();
	hf_info("node %s, AS %u: BIRD at %s includes %s", b->config->node.name,
		b->config->bgp.local_as, b->config->bgp.bird_socket, b->config->bgp.include);
	hf_notify_ready();
	hf_bgp_tick(b);
	uv_run(&b->loop, UV_RUN_DEFAULT);

	hf_server_close(b->server);
	hf_loop_close_all(&b->loop);
}

/* Takes over the device of a previous lbbgp, or makes a new one. */
static int get_device(struct hf_bgp *b)
{
	const char *name = b->config->bgp.device;
	int stored = hf_device_from_fd_store(name);

	if (b->device >= 0 && !hf_device_has_name(b->device, name)) {
		hf_warning("the former lbbgp had another device than %s: its VIPs are withdrawn, "
			   "and announced again",
			   name);
		close(b->device);
		b->device = -1;
	}
	if (b->device < 0)
		b->device = stored;
	if (b->device >= 0) {
		hf_interface_set_up(name);
		take_over(b);
	} else {
		b->device = hf_device_open(name);
		if (b->device < 0)
			return b->device;
	}
	hf_device_to_fd_store(b->device);
	return 0;
}

static int open_all(struct hf_bgp *b, const struct hf_bgp_settings *settings)
{
	static const struct hf_server_callbacks calls = { .on_message = hf_bgp_handle_request };
	const struct passwd *user = NULL;
	int err;

	if (geteuid() == 0) {
		user = hf_user_find(b->options.user, settings->group);
		if (!user)
			return -EPERM;
	}
	err = hf_user_make_directory(user, HF_RUN_DIRECTORY, HF_BGP_DIRECTORY);
	if (!err)
		err = hf_user_make_directory(user, HF_BGP_STATE_PARENT, HF_BGP_STATE_DIRECTORY);
	if (!err && settings->replace)
		err = hf_device_request_hand_over(b->options.instance, &b->device);
	if (err)
		return err;
	b->lock = hf_user_lock(user, HF_BGP_DIRECTORY, "lbbgp", b->options.instance);
	if (b->lock < 0)
		return b->lock;
	hf_announcer_init(&b->announcer, &b->config->bgp, hf_now());
	hf_vip_sets_init(&b->sets, hf_now());
	err = get_device(b);
	if (!err)
		err = hf_user_become(user);
	if (err)
		return err;
	hf_drains_load(b->options.instance, &b->announcer, hf_now());
	return hf_server_open(&b->server, HOLDFAST__PROGRAM__PROGRAM_LBBGP, b->options.instance,
			      &calls, b);
}

int hf_bgp_run(const struct hf_daemon_options *options, const struct hf_bgp_settings *settings)
{
	static struct hf_bgp the_daemon; /* lasts until the process exits */
	struct hf_bgp *b = &the_daemon;
	int err;

	b->options = *options;
	b->lock = b->device = b->inotify_fd = -1;
	b->next_tick.ms = HF_NEVER;
	err = load_config(options->config_path, &b->config);
	if (err)
		return err;
	hf_driver_init(&b->driver, b->config->bgp.include, &hf_bgp_driver_output, b);
	b->driver.poll.config = &b->config->bgp;
	err = open_all(b, settings);
	if (!err) {
		run_loop(b);
		err = b->err;
	}
	hf_preflight_unblock_signals();
	if (!err && b->handed_over)
		hf_info("handed over to a new lbbgp");
	else if (!err)
		hf_notice("stopped; the VIPs are withdrawn, unless somebody still holds the device "
			  "%s",
			  b->config->bgp.device);
	hf_vip_sets_free(&b->sets);
	hf_announcer_free(&b->announcer);
	hf_driver_free(&b->driver);
	/* -EINVAL is reserved for an invalid configuration. */
	return err == -EINVAL ? -EIO : err;
}
