/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Takes the VIPs over from a running keepalived. Both servers take these steps, and wait for each
 * other in between:
 *
 *  1. The node starts, in shadow mode (lib/system/shadow_mode.h), until the checks have passed, and
 *     the VIPs answer through the tunnels.
 *  2. It learns the connections of IPVS, and begins to forward. From now on it does not matter
 *     which server has a VIP.
 *  3. keepalived is stopped, and nodes take the VIPs, which must still answer.
 *  4. keepalived is disabled.
 *
 * If a step fails or is interrupted, keepalived runs again, and the host is no node.
 */
#ifndef HF_LBCTL_TAKEOVER_H
#define HF_LBCTL_TAKEOVER_H

#include "lbctl/command.h"
#include "lib/system/shadow_mode.h"

/* The background process of `lbctl invite` writes this file if the second server refuses to replace
 * its keepalived. `lbctl replace` then prints the reasons in it, and gives up. */
#define HF_OBJECTIONS_FILE HF_RUN_DIRECTORY "/replace.objections"

#define HF_FORCE_ADVICE "if you can do without them, run `lbctl replace` again with --force"

/* Like hf_host_set_up(), but the node starts in shadow mode (lib/system/shadow_mode.h), in which
 * keepalived keeps the traffic. `offer`, the summary of keepalived.conf for the second server, is
 * stored in that mode's marker file. */
bool hf_takeover_prepare(const struct hf_context *context, const char *config, const char *keys,
			 const char *offer);

/* Moves the VIPs from keepalived to the nodes, and disables keepalived. First waits up to `seconds`
 * for the other server to join. Returns false if a step fails. */
bool hf_takeover_finish(const struct hf_context *context, uint32_t seconds);

/* Undoes hf_takeover_prepare(), and puts keepalived back in charge. Always returns false, for the
 * caller to pass on. */
bool hf_takeover_abort(const struct hf_context *context);

#endif
