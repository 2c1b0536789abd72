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

/* Returns a request for native XDP on the configured interfaces. With --generic it has no
 * interfaces. */
struct hf_xdp_request hf_hooks_xdp_request(const struct hf_host_settings *settings);

/* Returns the reason why lbhost must decapsulate in tc rather than XDP, or NULL if it need not.
 * Runs only checks that can't reset a NIC. The caller closes `attempt`. */
const char *hf_hooks_tc_reason(const struct hf_host_settings *settings,
			       struct hf_xdp_attempt *attempt);

/* Tests whether the NICs' drivers accept native XDP. Call it just before hf_hooks_attach(). Returns
 * -ERESTART, not logged, if a driver refuses. */
int hf_hooks_probe_drivers(const struct hf_host_settings *settings, const struct host_bpf *bpf,
			   struct hf_xdp_attempt *attempt);

/* Attaches the programs to the configured interfaces, replacing those of a previous lbhost, and
 * detaches those from all other interfaces. */
int hf_hooks_attach(const struct hf_host_settings *settings, struct host_bpf *bpf);

/* Attaches the programs again to each interface that has lost its BPF link, or was deleted and
 * recreated. */
int hf_hooks_restore_links(const struct hf_host_settings *settings, const struct host_bpf *bpf);
/* Attaches the tc programs again if they are gone, or if other programs have got in front of
 * them. */
void hf_hooks_restore_filters(const struct hf_host_settings *settings, const struct host_bpf *bpf);

/* Detaches an instance's programs, whoever attached them, and removes its bpffs pins. */
int hf_hooks_detach(const char *instance);

/* Each interface with lbhost's programs has a file in bpffs. Parses such a file's name into the
 * interface and its hook (tc or XDP). Returns false for other names. */
bool hf_hooks_parse_bpffs_pin(const char *bpffs_pin, char interface[IF_NAMESIZE], bool *is_in_tc);

/* Returns whether lbhost's ingress and egress tc programs on the interface are missing, behind
 * other programs, or first. If the two differ, returns the worse position. */
enum hf_tc_position hf_hooks_find_filters(const char *instance, const char *interface);

#endif
