/* SPDX-License-Identifier: BSD-2-Clause */
/* Sends return probes: test packets that go through a backend's tunnel, and that lbhost, the agent
 * on the backend, sends back (lib/packet/returns.h). */
#ifndef HF_LBNODE_RETURN_PROBE_H
#define HF_LBNODE_RETURN_PROBE_H

#include "lbnode/homes/core/hosts.h"

struct hf_resender;

/* Set in the secret of a spare probe. Callers must leave this bit clear. */
#define HF_SPARE_PROBE 0x80000000U

/*
 * Sends a probe. Over GUE, a probe has a privileged source port, which a firewall may block. So
 * unless the last probe has returned, a spare one follows, from the ports that clients' packets
 * use.
 *
 * This function clears *has_returned. The caller sets it when the probe returns without
 * HF_SPARE_PROBE.
 */
void hf_return_probe_send(const struct hf_resender *sender,
			  const struct hf_return_probe_params *probe, bool *has_returned);

#endif
