/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Attaches the backend's programs to its interfaces, where they outlive the agent. If one interface
 * can't run native XDP, tc decapsulates on all of them. Functions return 0 or a negative errno,
 * logged with its remedy.
 */
#ifndef HF_LBHOST_HOOKS_H
#define HF_LBHOST_HOOKS_H

#include <net/if.h>

#include "lbhost/dataplane/dataplane.h"
#include "lib/bpf/tc_filter.h"
#include "lib/bpf/xdp_attempt.h"

struct host_bpf;

/* Returns the interfaces that would get a native XDP program. */
struct hf_xdp_request hf_hooks_xdp_request(const struct hf_host_settings *settings);

/* Returns the reason why lbhost must work from tc alone, or NULL if it need not. This resets no
 * NIC. The caller closes `attempt`. */
const char *hf_hooks_tc_reason(const struct hf_host_settings *settings,
			       struct hf_xdp_attempt *attempt);

/* Finishes the attempt to attach native XDP, just before the real attachment. Returns -ERESTART,
 * not logged, if a driver refuses. */
int hf_hooks_probe_drivers(const struct hf_host_settings *settings, const struct host_bpf *bpf,
			   struct hf_xdp_attempt *attempt);

/* Replaces the programs of a previous agent, and detaches them from other interfaces. */
int hf_hooks_attach(const struct hf_host_settings *settings, struct host_bpf *bpf);

/* Attaches programs again whose links are gone, or whose interface is a new one. */
int hf_hooks_restore_links(const struct hf_host_settings *settings, const struct host_bpf *bpf);
/* Attaches the tc programs again if they are gone, or if other programs have got in front of
 * them. */
void hf_hooks_restore_filters(const struct hf_host_settings *settings, const struct host_bpf *bpf);

/* Detaches an instance's programs, whoever attached them, and removes its bpffs pins. */
int hf_hooks_detach(const char *instance);

/* Parses the name of the bpffs pin that each interface has. Returns false for other bpffs pins. */
bool hf_hooks_parse_bpffs_pin(const char *bpffs_pin, char interface[IF_NAMESIZE], bool *is_in_tc);

/* Returns the position of the interface's two tc programs in their chains; if they differ, the
 * worse one. */
enum hf_tc_position hf_hooks_find_filters(const char *instance, const char *interface);

#endif
