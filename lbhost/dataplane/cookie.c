// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/dataplane/cookie.h"

#include <bpf/bpf.h>
#include <errno.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>

#include "lbhost/vips.h"
#include "lib/base/cleanup.h"
#include "lib/base/log.h"
#include "lib/base/time.h"
#include "lib/bpf/bpffs.h"
#include "lib/cluster/keys.h"
#include "lib/kernel/ipv4_setting.h"
#include "lib/packet/cookie.h"

bool hf_cookie_parse(const char *text, struct hf_cookie_settings *settings)
{
	char rest;

	return sscanf(text, "%u/%u%c", &settings->id, &settings->bits, &rest) == 2 &&
	       settings->bits >= HF_COOKIE_BITS_MIN && settings->bits <= HF_COOKIE_BITS_MAX &&
	       settings->id < 1U << settings->bits;
}

int hf_read_tcp_timestamps(void)
{
	return hf_sysctl_read("/proc/sys/net/ipv4/tcp_timestamps", -1);
}

int32_t hf_cookie_lag(const struct hf_host_cookie *cookie)
{
	return hf_wall_clock_offset() - (cookie->constant - cookie->mark);
}

bool hf_cookie_find(const char *instance, struct hf_host_cookie *cookie)
{
	HF_AUTO_CLOSE int map = hf_bpffs_open_map(instance, HF_COOKIE_BPFFS_PIN, sizeof(*cookie));

	return map >= 0 && bpf_map_lookup_elem(map, &(uint32_t){ 0 }, cookie) == 0 && cookie->bits;
}

int hf_cookie_store(const char *instance, const struct hf_host_cookie *cookie)
{
	struct hf_host_cookie stored;
	HF_AUTO_CLOSE int map = -1;
	int err;

	if (!cookie->bits || hf_cookie_find(instance, &stored))
		return 0;
	map = bpf_map_create(BPF_MAP_TYPE_ARRAY, HF_COOKIE_BPFFS_PIN, sizeof(uint32_t),
			     sizeof(*cookie), 1, NULL);
	err = map < 0 ? map : bpf_map_update_elem(map, &(uint32_t){ 0 }, cookie, BPF_ANY);
	if (err)
		hf_error("the kernel can't keep the cookie: %s", strerror(-err));
	return err ? err : hf_bpffs_pin(instance, HF_COOKIE_BPFFS_PIN, map);
}

static int read_settings(const struct hf_cookie_settings *settings, struct hf_host_cookie *cookie)
{
	char reason[512];
	int err = hf_key_read(settings->key_file, (uint8_t *)cookie->key, sizeof(cookie->key),
			      reason, sizeof(reason));

	if (err) {
		hf_error("--cookie-key: %s", reason);
		return err;
	}
	cookie->bits = settings->bits;
	cookie->mark = hf_cookie_id_offset(settings->id, settings->bits);
	cookie->constant = cookie->mark + hf_wall_clock_offset();
	return 0;
}

static bool is_same(const struct hf_host_cookie *a, const struct hf_host_cookie *b)
{
	return a->bits == b->bits && a->mark == b->mark &&
	       sodium_memcmp(a->key, b->key, sizeof(a->key)) == 0;
}

/* Checks whether timestamp cookies can be switched on. Connections that are already open with
 * tcp_timestamps=2 would suddenly get a cookie added to their timestamps, and stall. Returns
 * -EINVAL if there are any. */
static int check_first_use(void)
{
	struct hf_address client;

	if (hf_read_tcp_timestamps() != 2) {
		hf_notice("connections have cookies from `sysctl -w net.ipv4.tcp_timestamps=2` on");
		return 0;
	}
	if (!hf_vips_find_client(NULL, &client))
		return 0;
	hf_error("connections are open that began with tcp_timestamps=2, and would stall: `sysctl "
		 "-w net.ipv4.tcp_timestamps=1`, start again when they have ended, and then set it "
		 "to 2");
	/* systemd does not restart lbhost after -EINVAL, which is right here: an operator has to
	 * act. */
	return -EINVAL;
}

int hf_cookie_open(const char *instance, const struct hf_cookie_settings *settings,
		   struct hf_host_cookie *cookie)
{
	struct hf_host_cookie requested = { .bits = 0 };
	int err = settings->bits ? read_settings(settings, &requested) : 0;

	if (err)
		return err;
	if (!hf_cookie_find(instance, cookie)) {
		*cookie = requested;
		return requested.bits ? check_first_use() : 0;
	}
	if (!requested.bits) {
		hf_warning("connections here have cookies, and go on to have them: drain this "
			   "backend, then `lbhost --detach`, and start again");
		return 0;
	}
	if (is_same(&requested, cookie))
		return 0;
	hf_error("connections here have cookies with id %u/%u or another key, and would stall: "
		 "drain this backend, then `lbhost --detach`, and start again",
		 cookie->mark >> (32 - cookie->bits), cookie->bits);
	return -EBUSY;
}
