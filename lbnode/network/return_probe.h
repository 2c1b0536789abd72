/* SPDX-License-Identifier: BSD-2-Clause */
/* Sends probes to a backend's lbhost (lib/packet/returns.h). */
#ifndef HF_LBNODE_RETURN_PROBE_H
#define HF_LBNODE_RETURN_PROBE_H

#include "lbnode/homes/core/hosts.h"

struct hf_resender;

/* Added to the secret of a spare probe. Callers leave this bit free. */
#define HF_SPARE_PROBE 0x80000000U

/*
 * By GUE, a probe comes from a privileged port, which a firewall may not admit. So unless the last
 * one has come back, a spare one follows, from the ports that clients' packets use.
 *
 * This clears *is_back. The caller sets it when the probe returns without HF_SPARE_PROBE.
 */
void hf_return_probe_send(const struct hf_resender *sender,
			  const struct hf_return_probe_params *probe, bool *has_returned);

#endif
