/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Attaches the backend's programs to its interfaces, where they outlive the agent. If one of
 * them can't run native XDP, tc takes the tunnels on all. Functions return 0 or a
 * negative errno, logged with its remedy.
 */
#ifndef HF_LBHOST_HOOKS_H
#define HF_LBHOST_HOOKS_H

#include <net/if.h>

#include "lbhost/dataplane/dataplane.h"
#include "lib/bpf/tc_filter.h"
#include "lib/bpf/xdp_attempt.h"

struct host_bpf;

/* The interfaces that would get a native XDP program. */
struct hf_xdp_request hf_hooks_xdp_request(const struct hf_host_settings *settings);

/* Why the programs must be those for tc alone, or NULL. It disturbs no card. The caller closes the
 * trial. */
const char *hf_hooks_tc_reason(const struct hf_host_settings *settings,
			       struct hf_xdp_attempt *attempt);

/* Finishes the trial, just before attaching. -ERESTART, not logged: a driver refuses. */
int hf_hooks_probe_drivers(const struct hf_host_settings *settings, const struct host_bpf *bpf,
			   struct hf_xdp_attempt *attempt);

/* Replaces the programs of a former agent, and detaches them from other interfaces. */
int hf_hooks_attach(const struct hf_host_settings *settings, struct host_bpf *bpf);

/* Attaches programs again whose links are gone, or whose interface is a new one. */
int hf_hooks_restore_links(const struct hf_host_settings *settings, const struct host_bpf *bpf);
/* The same for tc's programs, which others may also have got in front of. */
void hf_hooks_restore_filters(const struct hf_host_settings *settings, const struct host_bpf *bpf);

/* Detaches an instance's programs, whoever attached them, and removes its pins. */
int hf_hooks_detach(const char *instance);

/* Each interface has one pin. Returns false for other pins. */
bool hf_hooks_parse_bpffs_pin(const char *bpffs_pin, char interface[IF_NAMESIZE], bool *is_in_tc);

/* The worse place of the interface's two tc programs. */
enum hf_tc_position hf_hooks_find_filters(const char *instance, const char *interface);

#endif
