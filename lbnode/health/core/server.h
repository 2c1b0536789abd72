/* SPDX-License-Identifier: BSD-2-Clause */
/* What a node knows of a backend's server without a check: from its lbhost, or from probes of its
 * services' ports (passive/core/ports.h). A pool without a check goes by this alone. */
#ifndef HF_LBNODE_HEALTH_SERVER_H
#define HF_LBNODE_HEALTH_SERVER_H

enum hf_server_state {
	HF_SERVER_UNKNOWN, /* there is no evidence, and none is expected */
	HF_SERVER_AWAITED,
	HF_SERVER_ANSWERS,
	HF_SERVER_LACKS_PROXY, /* a Kubernetes worker answers, but its kube-proxy has stopped */
	HF_SERVER_CLOSED,      /* the ports of all services of the pool are closed */
	HF_SERVER_SILENT,
};

enum hf_port_state {
	HF_PORT_AWAITED, /* the next reports or probes will decide */
	HF_PORT_OPEN,
	HF_PORT_UNKNOWN,
	HF_PORT_CLOSED,
};

struct hf_server_view {
	enum hf_server_state state;
	enum hf_port_state udp_ports; /* the lowest state among the pool's UDP services */
};

#endif
