/* SPDX-License-Identifier: BSD-2-Clause */
/* lbctl probe: reports what happened to the probe packets for one service. */
#ifndef HF_LBCTL_PROBE_H
#define HF_LBCTL_PROBE_H

#include <jansson.h>

#include "lbctl/command.h"
#include "lbctl/client/cluster.h"
#include "lbctl/message.h"

/* Build the lists "routers" and "backends" of a service's JSON report (docs/operation/outages.md).
 * `answers` has an entry for each node of the cluster, which is NULL if the node has not answered.
 * No I/O (probe_report.c). */
json_t *hf_probe_list_routers(const struct hf_cluster *cluster, Holdfast__Probed *const *answers);
void hf_probe_add_backends(json_t *backends, const struct hf_cluster *cluster,
			   Holdfast__Probed *const *answers);
/* Adds the conclusion to a probe report: where packets end ("ends"), "text" and "remedy". Returns
 * the exit status. */
int hf_probe_conclude(json_t *report);

/* Probes one TCP port of a VIP. Returns the report, without a conclusion (probe.c). */
json_t *hf_probe_port(const struct hf_context *context, const struct hf_cluster *cluster,
		      const struct hf_address *vip, uint16_t port);

/* Prints a report (probe_view.c). */
void hf_probe_show(const json_t *report);

/* Returns the integer value of an object's member, or 0. */
static inline int hf_probe_json_int(const json_t *object, const char *key)
{
	return (int)json_integer_value(json_object_get(object, key));
}

#endif
