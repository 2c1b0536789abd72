// SPDX-License-Identifier: BSD-2-Clause
/* How VIPs are announced, by how many nodes, and how many backends that takes. */
#include <errno.h>
#include <net/if.h>
#include <string.h>

#include "lib/config/internal.h"

#define LEASE_DEFAULT 10000 /* ms, as all times */
#define LEASE_MIN     500
#define SYNC_DEFAULT  10000
#define HOLD_DEFAULT  500
#define DRAIN_DEFAULT 10000
#define TIME_MAX      3600000
#define PREPEND_MAX   10
#define SUFFIX	      ".conf"

static int check_bgp_times(struct hf_config_checker *c, struct hf_config_bgp *bgp)
{
	const struct written_bgp *written = &c->written->bgp;

	if (hf_config_seconds(c, written->lease_time, LEASE_DEFAULT, LEASE_MIN, TIME_MAX,
			      "bgp.lease_time", &bgp->lease_time_ms) < 0 ||
	    hf_config_seconds(c, written->sync_timeout, SYNC_DEFAULT, 0, TIME_MAX,
			      "bgp.sync_timeout", &bgp->sync_timeout_ms) < 0 ||
	    hf_config_seconds(c, written->hold_down, HOLD_DEFAULT, 0, TIME_MAX, "bgp.hold_down",
			      &bgp->hold_down_ms) < 0)
		return -EINVAL;
	return hf_config_seconds(c, written->drain_time, DRAIN_DEFAULT, 0, TIME_MAX,
				 "bgp.drain_time", &bgp->drain_time_ms);
}

static int check_drain(struct hf_config_checker *c, struct hf_config_bgp *bgp)
{
	const struct written_bgp *written = &c->written->bgp;
	uint32_t med;

	if (hf_config_number(c, written->drain_prepend, 0, 0, PREPEND_MAX, "bgp.drain_prepend",
			     &bgp->drain_prepend) < 0 ||
	    hf_config_number(c, written->drain_med, 0, 0, UINT32_MAX, "bgp.drain_med", &med) < 0)
		return -EINVAL;
	bgp->drain_med = written->drain_med ? (int64_t)med : -1;
	return 0;
}

/* Checks a path that BIRD reads in quotes. */
static int check_path(struct hf_config_checker *c, const char *written, const char *otherwise,
		      const char *key, const char **path)
{
	*path = written ? written : otherwise;
	if ((*path)[0] == '/' && !strpbrk(*path, "\"\n*?[") && strlen(*path) < 100)
		return 0;
	return hf_config_fault(c, key,
			       "\"%.80s\" is not a full path of less than 100 characters without "
			       "quotes and wildcards",
			       *path);
}

static int check_device(struct hf_config_checker *c, struct hf_config_bgp *bgp)
{
	const char *written = c->written->bgp.device;

	bgp->device = written ? written : HF_CONFIG_BGP_DEVICE;
	if (hf_config_name_is_good(bgp->device) && strlen(bgp->device) < IF_NAMESIZE)
		return 0;
	return hf_config_fault(c, "bgp.device",
			       "\"%.80s\" is not a name for a network device; use 1 to %d letters, "
			       "digits, '.', '_' or '-'",
			       bgp->device, IF_NAMESIZE - 1);
}

static int check_peers(struct hf_config_checker *c, struct hf_config_bgp *bgp)
{
	bgp->peers = c->written->bgp.peers;
	bgp->peer_count = c->written->bgp.peer_count;
	for (uint32_t i = 0; i < bgp->peer_count; i++)
		if (!hf_config_name_is_good(bgp->peers[i]))
			return hf_config_fault(
				c, hf_config_path("bgp.peers[%u]", i),
				"\"%.80s\" is not the name of a session in BIRD; `birdc "
				"show protocols` lists them",
				bgp->peers[i]);
	return 0;
}

static int check_bgp_pools(struct hf_config_checker *c)
{
	for (uint32_t i = 0; i < c->config->pool_count; i++) {
		struct hf_config_pool *pool = &c->config->pools[i];

		if (hf_config_number(
			    c, c->written->pools[i].min_backends, 1, 1, HF_CONFIG_BACKENDS_MAX,
			    hf_config_path("pools[%u].min_backends", i), &pool->min_backends) < 0)
			return -EINVAL;
	}
	return 0;
}

/* *nodes becomes 0 for all nodes. A single node is not allowed: if it died, nobody would announce
 * the VIP until the others noticed. */
static int check_vip_nodes(struct hf_config_checker *c, const char *written, uint32_t otherwise,
			   const char *path, uint32_t *nodes)
{
	*nodes = written ? 0 : otherwise;
	if (!written || strcmp(written, "all") == 0)
		return 0;
	if (hf_config_parse_number(written, nodes) && *nodes >= 2 &&
	    *nodes <= HF_CONFIG_VIP_NODES_MAX)
		return 0;
	return hf_config_fault(c, path, "%.40s is not a number of nodes; use 2 to %d, or all",
			       written, HF_CONFIG_VIP_NODES_MAX);
}

static int check_sets(struct hf_config_checker *c)
{
	uint32_t *otherwise = &c->config->bgp.vip_nodes;

	if (check_vip_nodes(c, c->written->bgp.vip_nodes, 0, "bgp.vip_nodes", otherwise) < 0)
		return -EINVAL;
	for (uint32_t i = 0; i < c->config->service_count; i++)
		if (check_vip_nodes(c, c->written->services[i].vip_nodes, *otherwise,
				    hf_config_path("services[%u].vip_nodes", i),
				    &c->config->services[i].vip_nodes) < 0)
			return -EINVAL;
	return 0;
}

int hf_config_check_bgp(struct hf_config_checker *c)
{
	const struct written_bgp *written = &c->written->bgp;
	struct hf_config_bgp *bgp = &c->config->bgp;
	size_t length;

	if (check_bgp_pools(c) < 0 || check_sets(c) < 0 || hf_config_check_steady(c) < 0)
		return -EINVAL;
	if (!written->local_as)
		return c->config->announces ? check_bgp_times(c, bgp) : 0;
	bgp->on_all_down = written->on_all_down;
	bgp->ucmp = written->ucmp != WRITTEN_FALSE;
	if (hf_config_number(c, written->local_as, 0, 1, UINT32_MAX, "bgp.local_as",
			     &bgp->local_as) < 0)
		return -EINVAL;
	if (check_bgp_times(c, bgp) < 0 || check_drain(c, bgp) < 0 || check_peers(c, bgp) < 0 ||
	    check_device(c, bgp) < 0)
		return -EINVAL;
	if (check_path(c, written->bird_socket, HF_CONFIG_BIRD_SOCKET, "bgp.bird_socket",
		       &bgp->bird_socket) < 0)
		return -EINVAL;
	if (check_path(c, written->include, HF_CONFIG_BIRD_INCLUDE, "bgp.include", &bgp->include) <
	    0)
		return -EINVAL;
	length = strlen(bgp->include);
	if (length > strlen(SUFFIX) && strcmp(bgp->include + length - strlen(SUFFIX), SUFFIX) == 0)
		return 0;
	return hf_config_fault(c, "bgp.include",
			       "\"%.80s\" does not end with " SUFFIX
			       ", and BIRD includes what does",
			       bgp->include);
}
