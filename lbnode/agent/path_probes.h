/* SPDX-License-Identifier: BSD-2-Clause */
/* Measures the path to each backend, by pings as large as a tunnel's packets may be
 * (routes/path_search.h). Packets that are too large for the path are not sent, and clients are
 * told what fits. Each path is measured regularly, and at once when a router reports that it is
 * narrower (routes/listener.h). */
#ifndef HF_LBNODE_PATH_PROBES_H
#define HF_LBNODE_PATH_PROBES_H

#include <stdbool.h>
#include <stdint.h>

struct hf_parts;
struct hf_path_probes;

/* Opens the sockets, which takes CAP_NET_RAW. */
int hf_path_probes_open(struct hf_parts *parts);
void hf_path_probes_close(struct hf_parts *parts);
int hf_path_probes_start(struct hf_parts *parts);
void hf_path_probes_stop(struct hf_parts *parts);

/* Whether the backend's own address has just answered. Backends that are down are pinged all the
 * time. */
bool hf_path_probes_heard(const struct hf_path_probes *probes, uint16_t backend);

#endif
