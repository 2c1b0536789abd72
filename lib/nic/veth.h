/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A veth accepts any native XDP program. But it drops what that program sends, unless its peer has
 * GRO or a native program, too. The peer of a container's veth is out of reach, so this reads what
 * the container's own end shows.
 */
#ifndef HF_NIC_VETH_H
#define HF_NIC_VETH_H

#include "lib/nic/drivers.h"

/* Fills `nic->veth`, after the NIC's other fields. `features` are those of xdp_features.h. */
void hf_veth_read(struct hf_nic *nic, uint64_t features);

#endif
