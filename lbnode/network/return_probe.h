/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Sends return probes: test packets that go through a backend's tunnel, and that lbhost, the agent
 * on the backend, sends back (lib/packet/returns.h). Each carries a secret, by which the sender
 * recognizes it.
 *
 * Over GUE, a probe has a privileged source port, which a firewall may block. So a second, spare
 * probe may follow, from the unprivileged ports that the tunnels of clients' packets use.
 */
#ifndef HF_LBNODE_RETURN_PROBE_H
#define HF_LBNODE_RETURN_PROBE_H

#include "lbnode/network/core/probe_frame.h"

struct hf_resender;

/* This bit is set in the secret of a spare probe. Callers must leave it clear in their own
 * secrets. */
#define HF_SPARE_PROBE 0x80000000U

/*
 * Sends a probe. Over GUE, also sends a spare probe, unless *has_returned says that the previous
 * regular probe has come back.
 *
 * This function clears *has_returned. The caller sets it when a probe comes back without
 * HF_SPARE_PROBE.
 */
void hf_return_probe_send(const struct hf_resender *sender,
			  const struct hf_return_probe_params *probe, bool *has_returned);

#endif
