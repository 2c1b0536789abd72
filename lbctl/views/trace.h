/* SPDX-License-Identifier: BSD-2-Clause */
/* lbctl trace. trace.c queries the nodes, and trace_view.c prints the packets. */
#ifndef HF_LBCTL_TRACE_H
#define HF_LBCTL_TRACE_H

#include <jansson.h>

#include "lbctl/client/cluster.h"
#include "lbctl/command.h"

/* Returns a line about the packet: where it came from, and what the node did with it. The caller
 * frees it. */
char *hf_trace_line(const struct hf_cluster *cluster, const struct hf_node *node,
		    const Holdfast__TracedPacket *packet);
/* Returns a new object. */
json_t *hf_json_of_traced(const struct hf_cluster *cluster, const struct hf_node *node,
			  const Holdfast__TracedPacket *packet);

/* Prepares a packet trace on all nodes, for an HTTP event stream (web/event_stream.c). Returns a
 * handle for the hf_trace_feed_*() functions. The context must outlive it. */
void *hf_trace_feed_open(const struct hf_context *context);
/* Prints the packets since the last call, each as an object on a line. If a node can't trace,
 * prints the reason once. */
void hf_trace_feed_print(void *feed);
void hf_trace_feed_close(void *feed);

/* Traces for one second, and prints the packets that the nodes drop. Returns an exit status. */
int hf_drops_print(const struct hf_context *context);

/* Writes the header of a pcapng file for Wireshark (pcapng.c). */
void hf_pcapng_write_header(FILE *out);
/* Adds an interface. The first one is number 0. */
void hf_pcapng_add_interface(FILE *out, const char *name);
/* Adds the packet's Ethernet frame, as far as the node has captured it. */
void hf_pcapng_add_packet(FILE *out, uint32_t interface, const Holdfast__TracedPacket *packet,
			  const char *comment);

#endif
