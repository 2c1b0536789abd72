/* SPDX-License-Identifier: BSD-2-Clause */
/* Measures the path to each backend, by pings as large as a tunnel's packets may be
 * (network/core/pmtu_search.h). Packets that are too large for the path are not sent, and clients
 * are told what fits. Each path is measured regularly, and at once when a router reports that it is
 * narrower (network/kernel/icmp_listener.h). */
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
	const struct hf_sharing *sharing; /* to find the backend of a flow */
};

/* Opens the sockets, which takes CAP_NET_RAW. NULL: out of memory. */
struct hf_path_probes *hf_path_probes_new(void);
void hf_path_probes_delete(struct hf_path_probes *probes);
int hf_path_probes_start(struct hf_path_probes *probes, const struct hf_path_probes_deps *deps);
void hf_path_probes_stop(struct hf_path_probes *probes);

/* Whether the backend's own address has just answered. Backends that are down are pinged all the
 * time. */
bool hf_path_probes_has_replied(const struct hf_path_probes *probes, uint16_t backend);

#endif
