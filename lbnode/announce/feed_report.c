// SPDX-License-Identifier: BSD-2-Clause
/* Periodically writes a file with one line for each service: served, down, unannounced (no node
 * announces its address family by BGP), or in conflict (another host uses its VIP). holdfast-feed,
 * the Kubernetes controller, turns the lines into Kubernetes Events. */
#include "lbnode/announce/feed_report.h"

#include <string.h>
#include <sys/stat.h>

#include "lbnode/announce/core/l2_election.h"
#include "lbnode/announce/core/obstacles.h"
#include "lib/base/log.h"
#include "lib/base/replace_file.h"
#include "lib/daemon/preflight.h"
#include "lib/discovery/node_report.h"

/* The report has a directory of its own, so that the container of holdfast-feed can read it without
 * access to the daemons' sockets. */
#define REPORT_DIRECTORY HF_RUN_DIRECTORY "/feed"

static const char *get_service_state(const struct hf_feed_inputs *inputs,
				     const struct hf_config_service *s, bool is_unannounced)
{
	const struct hf_l2_addr *addr = hf_l2_election_find(inputs->election, &s->vips.address);

	if (addr && hf_l2_addr_has_conflict(addr))
		return HF_REPORTED_CONFLICT;
	if (hf_obstacle_is_pool_down(&inputs->plan->pools[s->pool]))
		return HF_REPORTED_DOWN;
	return is_unannounced ? HF_REPORTED_UNANNOUNCED : HF_REPORTED_SERVED;
}

static void print_report(FILE *out, const void *context)
{
	const struct hf_feed_inputs *inputs = context;
	const struct hf_config *c = inputs->plan->config;
	/* Index 0 is for IPv4, and index 1 for IPv6. */
	const bool is_unannounced[] = { hf_obstacle_is_unannounced(c, inputs->speakers, 4),
					hf_obstacle_is_unannounced(c, inputs->speakers, 6) };

	for (uint32_t i = 0; i < c->service_count; i++) {
		const struct hf_config_service *s = &c->services[i];

		fprintf(out, "%s %s\n", HF_NODE_REPORT_KEY(&s->vips.address, s->protocol, s->port),
			get_service_state(inputs, s, is_unannounced[s->vips.address.family == 6]));
	}
}

void hf_feed_report_tick(struct hf_feed_report *r, const struct hf_feed_inputs *inputs)
{
	const struct hf_new_file file = { .mode = 0644, .is_generated = true, .is_volatile = true };
	char path[HF_FORMAT_SIZE];
	int err;

	if (!inputs->plan->config->is_for_kubernetes || hf_now().ms < r->next_write.ms)
		return;
	r->next_write.ms = hf_now().ms + HF_NODE_REPORT_EVERY_MS;
	if (mkdir(REPORT_DIRECTORY, 0755) == 0)
		chmod(REPORT_DIRECTORY, 0755); /* regardless of the umask */
	hf_format(path, REPORT_DIRECTORY "/%s.report", inputs->instance);
	err = hf_replace_file_printed(path, file, print_report, inputs);
	if (err && err != r->logged_error)
		hf_warning("can't write %s: %s; Services get no Events about workers and routers; "
			   "`df " REPORT_DIRECTORY "`",
			   path, strerror(-err));
	r->logged_error = err;
}
