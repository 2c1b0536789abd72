// SPDX-License-Identifier: BSD-2-Clause
/* Sends a return probe: a test packet through a backend's tunnel, which lbhost, the agent on the
 * backend, sends back. Over GUE, the probe has a privileged source port, which a firewall may
 * block. So if the previous probe did not return, a spare probe from an unprivileged port follows.
 * A bit in its secret tells the two apart. */
#include "lbnode/network/return_probe.h"

#include "lbnode/bpf/hot/outer.h"
#include "lbnode/dataplane/dataplane.h"

void hf_return_probe_send(const struct hf_resender *sender,
			  const struct hf_return_probe_params *probe, bool *has_returned)
{
	const uint8_t encapsulation = probe->backend->encapsulation;
	struct hf_return_probe_params spare = *probe;
	uint8_t frame[HF_PROBE_FRAME_MAX];

	spare.secret |= HF_SPARE_PROBE;
	spare.is_unprivileged = true;
	hf_resender_send(sender, probe->nexthop, frame, hf_probe_frame_write(frame, probe));
	/* The second test is true for GUE. Other tunnels have no ports. */
	if (!*has_returned && encapsulation == hf_as_gue(encapsulation))
		hf_resender_send(sender, probe->nexthop, frame,
				 hf_probe_frame_write(frame, &spare));
	*has_returned = false;
}
