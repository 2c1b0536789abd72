/* SPDX-License-Identifier: BSD-2-Clause */
/* The text of the section `node` in a new node's configuration. */
#ifndef HF_LBCTL_SETUP_NODE_SECTION_H
#define HF_LBCTL_SETUP_NODE_SECTION_H

/* The section `node` of a new node. More keys may follow. */
#define HF_NODE_SECTION "node:\n    set_up: true\n"

/* A line for the section `node` while keepalived still runs. Attaching native XDP may take the link
 * down, which would make VRRP fail over. */
#define HF_NODE_BESIDE_KEEPALIVED "    xdp_mode: tc\n"

#endif
