// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/announce/feed_report.h"

#include <string.h>
#include <sys/stat.h>

#include "lbnode/announce/core/l2_election.h"
#include "lbnode/announce/core/obstacles.h"
#include "lib/base/log.h"
#include "lib/base/replace_file.h"
#include "lib/daemon/preflight.h"
#include "lib/discovery/node_report.h"

/* A directory of its own, so that the feed's container needs no access to the sockets. */
#define DIRECTORY HF_RUN_DIRECTORY "/feed"

static const char *get_service_state(const struct hf_feed_facts *facts,
				     const struct hf_config_service *s, bool is_unannounced)
{
	const struct hf_l2_addr *hop = hf_l2_election_find(facts->steady, &s->vips.address);

	if (hop && hf_l2_addr_has_conflict(hop))
		return HF_REPORTED_CONFLICT;
	if (hf_obstacle_is_down(&facts->plan->pools[s->pool]))
		return HF_REPORTED_DOWN;
	return is_unannounced ? HF_REPORTED_UNANNOUNCED : HF_REPORTED_SERVED;
}

static void print_report(FILE *out, const void *context)
{
	const struct hf_feed_facts *facts = context;
	const struct hf_config *c = facts->plan->config;
	const bool is_unannounced[] = { hf_obstacle_is_unannounced(c, facts->speakers, 4),
					hf_obstacle_is_unannounced(c, facts->speakers, 6) };

	for (uint32_t i = 0; i < c->service_count; i++) {
		const struct hf_config_service *s = &c->services[i];

		fprintf(out, "%s %s\n", HF_NODE_REPORT_KEY(&s->vips.address, s->protocol, s->port),
			get_service_state(facts, s, is_unannounced[s->vips.address.family == 6]));
	}
}

void hf_feed_report_tick(struct hf_feed_report *r, const struct hf_feed_facts *facts)
{
	const struct hf_new_file file = { .mode = 0644, .is_generated = true, .is_volatile = true };
	char path[HF_FORMAT_SIZE];
	int err;

	if (!facts->plan->config->is_for_kubernetes || hf_now().ms < r->due.ms)
		return;
	r->due.ms = hf_now().ms + HF_NODE_REPORT_EVERY_MS;
	if (mkdir(DIRECTORY, 0755) == 0)
		chmod(DIRECTORY, 0755); /* whatever the umask is */
	hf_format(path, DIRECTORY "/%s.report", facts->instance);
	err = hf_replace_file_printed(path, file, print_report, facts);
	if (err && err != r->error)
		hf_warning("can't write %s: %s; Services get no Events about workers and routers; "
			   "`df " DIRECTORY "`",
			   path, strerror(-err));
	r->error = err;
}
