/* SPDX-License-Identifier: BSD-2-Clause */
/* Sends the probes of backends' ports that passive/core/ports.h asks for. A TCP probe resets its
 * connection instead of completing the handshake. So the server's program never sees it, and can't
 * block the node for it, as MySQL and OpenSSH would. */
#ifndef HF_LBNODE_CONTROL_PORT_PROBES_H
#define HF_LBNODE_CONTROL_PORT_PROBES_H

#include "lbnode/control/test_connection.h"
#include "lib/backend/service_report.h"
#include "lib/base/time.h"

#define HF_PORT_PROBES_MAX 512

struct hf_port_probe {
	struct hf_test_connection connection;
	uint64_t member_key;
	struct hf_report_key key;
	struct hf_ms deadline; /* 0: this entry is free */
};

/* Set the first two fields, and zero the others. */
struct hf_port_probes {
	struct hf_check_runner *check_runner;
	struct hf_passive *passive;
	struct hf_ms tunnel_until; /* 0: the probe tunnel is not acquired */
	uint32_t next;
	struct hf_port_probe probe[HF_PORT_PROBES_MAX];
};

/* Does nothing if too many probes are running. */
void hf_port_probes_send(struct hf_port_probes *probes, uint64_t member_key,
			 const struct hf_pool_member *member, const struct hf_report_key *key);
/* Passes results on. Call it 20 times a second: after 200 ms, the kernel completes a handshake. */
void hf_port_probes_tick(struct hf_port_probes *probes);

#endif
