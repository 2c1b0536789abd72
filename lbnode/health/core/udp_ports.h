/* SPDX-License-Identifier: BSD-2-Clause */
/* What is known of the UDP ports of a removed backend that fails its check. A server that shuts
 * down gracefully may close its check's port first, and go on serving its flows. */
#ifndef HF_LBNODE_HEALTH_UDP_PORTS_H
#define HF_LBNODE_HEALTH_UDP_PORTS_H

/* If the ports of a pool's services differ, the lowest value applies. */
enum hf_udp_ports {
	HF_UDP_PORTS_AWAITED, /* the backend's lbhost has not reported yet */
	HF_UDP_PORTS_OPEN,
	HF_UDP_PORTS_UNKNOWN, /* the backend has no lbhost that can see its sockets */
	HF_UDP_PORTS_CLOSED,  /* no socket is bound, or the failed check has tested that port */
};

#endif
