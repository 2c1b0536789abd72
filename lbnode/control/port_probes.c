// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/control/port_probes.h"

#include <errno.h>
#include <netinet/in.h>

#include "lbnode/health/runner.h"
#include "lbnode/passive/passive.h"
#include "lbnode/reach/vip_probes.h"

#define TIMEOUT_MS 900	 /* before the next round */
#define TUNNEL_MS  60000 /* how long the probe tunnel stays after the last probe */

void hf_port_probes_send(struct hf_port_probes *probes, uint64_t member_key,
			 const struct hf_pool_member *member, const struct hf_report_key *key)
{
	const uint32_t index = probes->next % HF_PORT_PROBES_MAX;
	const struct hf_probe_destination target = { .address = key->vip,
						     .port = key->port,
						     .protocol = key->protocol };

	if (probes->probe[index].deadline.ms)
		return;
	if (!probes->tunnel_until.ms)
		hf_probe_paths_acquire_tunnel(&probes->check_runner->paths);
	probes->tunnel_until.ms = hf_now().ms + TUNNEL_MS;
	probes->next++;
	probes->probe[index] = (struct hf_port_probe){
		hf_test_connection_open(probes->check_runner,
					HF_MANUAL_CONNECTIONS_MAX + HF_AUTOMATIC_CONNECTIONS_MAX +
						index,
					member, &target, true),
		member_key,
		*key,
		HF_MS(hf_now().ms + TIMEOUT_MS),
	};
}

static void poll_probe(struct hf_port_probes *probes, struct hf_port_probe *probe)
{
	static const enum hf_port_answer answers[] = { [HF_CONNECT_NO_ANSWER] = HF_PORT_IS_SILENT,
						       [HF_CONNECT_REFUSED] = HF_PORT_REFUSES,
						       [HF_CONNECT_ANSWERED] = HF_PORT_ACCEPTS };
	enum hf_port_answer answer = answers[hf_test_connection_poll(&probe->connection)];

	if (answer == HF_PORT_IS_SILENT && hf_now().ms < probe->deadline.ms)
		return;
	/* The kernel has found no neighbour, or a router no path. */
	if (probe->connection.error == EHOSTUNREACH)
		answer = HF_PORT_IS_SILENT;
	hf_test_connection_close(&probe->connection);
	probe->deadline.ms = 0;
	if (answer && probe->key.protocol == IPPROTO_TCP)
		hf_passive_on_port_probe(probes->passive, probe->member_key, &probe->key, answer);
	if (answer == HF_PORT_ACCEPTS && probe->key.protocol == IPPROTO_TCP &&
	    !probe->connection.is_local)
		hf_check_runner_on_backend_answer(probes->check_runner);
}

void hf_port_probes_tick(struct hf_port_probes *probes)
{
	if (!probes->tunnel_until.ms)
		return;
	for (uint32_t i = 0; i < HF_PORT_PROBES_MAX; i++)
		if (probes->probe[i].deadline.ms)
			poll_probe(probes, &probes->probe[i]);
	if (hf_now().ms < probes->tunnel_until.ms)
		return;
	probes->tunnel_until.ms = 0;
	hf_probe_paths_release_tunnel(&probes->check_runner->paths);
}
