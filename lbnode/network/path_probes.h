/* SPDX-License-Identifier: BSD-2-Clause */
/* Path MTU discovery: measures the path to each backend, by pings as large as a tunnel's packets
 * may be (network/core/pmtu_search.h). The data plane uses the result: it drops a packet that is
 * too large for its path, and tells the client the size that fits. Each path is measured regularly,
 * and at once when a router reports a smaller MTU (network/kernel/icmp_listener.h). */
#ifndef HF_LBNODE_PATH_PROBES_H
#define HF_LBNODE_PATH_PROBES_H

#include <stdbool.h>
#include <stdint.h>
#include <uv.h>

struct hf_path_probes;

struct hf_path_probes_deps {
	uv_loop_t *loop;
	struct hf_forwarding *forwarding;
	const struct hf_backends *backends;
	/* Gives access to the flow table, to find the backend of a flow. */
	const struct hf_sharing *sharing;
};

/* Opens the raw sockets, which needs CAP_NET_RAW. Returns NULL if out of memory. */
struct hf_path_probes *hf_path_probes_new(void);
void hf_path_probes_delete(struct hf_path_probes *probes);
int hf_path_probes_start(struct hf_path_probes *probes, const struct hf_path_probes_deps *deps);
void hf_path_probes_stop(struct hf_path_probes *probes);

/* Whether the backend's own address has recently answered a ping. Backends that are down are pinged
 * continuously. */
bool hf_path_probes_has_replied(const struct hf_path_probes *probes, uint16_t backend);

#endif
