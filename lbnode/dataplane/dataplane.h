/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder loads the BPF programs, attaches them, and reads and writes their maps. It decides
 * nothing about their contents. Start here; takeover.h has what a new lbnode gets from the former
 * one.
 *
 * The program, its maps and its links, in the kernel and in bpffs.
 *
 * The directory /sys/fs/bpf/holdfast/<instance>/ has `program`, one `link-<interface>` for each
 * interface, and the maps by their names. What is pinned forwards with or without lbnode. A new
 * lbnode loads its own program with maps of its own, and fills them. Only the flow table is taken
 * over, if `layout` says that it means the same. Then lbnode replaces the old program link by link,
 * so that no packet meets a half-filled table.
 *
 * Functions return 0 or a negative errno, and have then logged what happened and what to do.
 */
#ifndef HF_LBNODE_DATAPLANE_H
#define HF_LBNODE_DATAPLANE_H

#include <stdbool.h>
#include <stdint.h>

#include "lbnode/bpf/maps/pin.h"
#include "lbnode/bpf/maps/pin_ranges.h"
#include "lbnode/bpf/maps/types.h"
#include "lbnode/dataplane/attachment.h"
#include "lbnode/dataplane/old_table.h"
#include "lbnode/dataplane/outer_map.h"
#include "lbnode/dataplane/resend.h"
#include "lbnode/dataplane/rings.h"
#include "lbnode/dataplane/takeover.h"
#include "lib/bpf/growing_map.h"
#include "lib/config/config.h"

/* Others may use its fields, but only dataplane.c sets them, except for the rings' callbacks. */
struct hf_dataplane {
	struct lb_bpf *bpf;
	struct hf_attachment attachment; /* its pins in bpffs and its links to interfaces */
	struct hf_rings rings;		 /* with fragments that must wait, questions and claims */
	struct hf_resender resender;
	bool took_over;	     /* a former lbnode's pins, and so the ids of its backends */
	bool has_new_tables; /* so former ones are still pinned (bpffs_tables.h) */
	struct hf_table_ids tables, previous_tables; /* this lbnode's, and the former lbnode's */
	struct hf_growing_map member_states, server_ids, fragments, more_counts;
	/* Mapped: */
	struct hf_bucket *flows;		      /* the flow table */
	struct hf_bucket_export_state *export_states; /* lbnode's marks, one for each bucket, */
	uint64_t *counters;			      /* and its counters (HF_SHARING_COUNTERS) */
	uint32_t buckets;			      /* of the flow table */
	struct hf_old_table old_table;		      /* until this lbnode's program is in force */
	struct bpf_link *loss_links[3];		      /* count what devices did not send */
	/* The program's own arrays (bpf/maps/maps.h): */
	uint8_t *pool_modes;
	struct hf_pin_ranges *pin_ranges;
	struct hf_unlisted_backends *unlisted_backends;
	struct hf_returning_backends *returning_backends;
	uint32_t *ever_visible_services;
	bool *has_filter, *has_failed_over, *do_tables_differ;
	uint8_t secret[16];
	uint32_t node_count, unreachable_nodes;
};

struct hf_dataplane_settings {
	const char *instance;
	uint64_t flow_key[2];
	uint64_t limit_key[2]; /* random */
	uint8_t secret[16];    /* of frames that the kernel is to send (bpf/hot/by_kernel.h) */
	uint32_t buckets;      /* of the flow table */
	uint32_t backends;     /* in the configuration; more may come later */
	bool is_in_tc;
	bool drops_other_ports; /* of VIPs */
};

/*
 * Loads the program. If a former lbnode's flow table can be taken over, calls adopt(context, id,
 * entry) for each backend that its pins may name. Nothing is attached or pinned yet.
 */
int hf_dataplane_open(struct hf_dataplane **dataplane, const struct hf_dataplane_settings *settings,
		      hf_adopt_backend_callback adopt, void *context);

/* Closes it. The program in force stays, and keeps forwarding (hf_attachment_close()). NULL is
 * fine. */
void hf_dataplane_close(struct hf_dataplane *dataplane);

/* To be called once this lbnode's program is on all interfaces, and the former lbnode's on none. If
 * the former flow table has another size, copies the pins made there since hf_dataplane_open(). */
void hf_dataplane_end_takeover(struct hf_dataplane *dataplane);

/* Opens the program for this kernel, without loading it. Returns NULL and sets errno on failure. */
struct lb_bpf *hf_dataplane_prepare(const uint64_t flow_key[2], uint32_t buckets, bool is_in_tc);

/* Sums over all CPUs since this lbnode started: of a counter (bpf/maps/counters.h), and what was
 * sent to a backend, or for a service, by their ids. */
uint64_t hf_dataplane_read_counter(const struct hf_dataplane *dataplane, uint32_t counter);
struct hf_traffic hf_dataplane_backend_traffic(const struct hf_dataplane *dataplane, uint16_t id);
struct hf_traffic hf_dataplane_service_traffic(const struct hf_dataplane *dataplane, uint16_t id);

/* The same for TCP connections, by backend. */
struct hf_conn_counters hf_dataplane_backend_connections(const struct hf_dataplane *dataplane,
							 uint16_t id);
/* And by service. */
struct hf_conn_counters hf_dataplane_service_connections(const struct hf_dataplane *dataplane,
							 uint16_t id);

/* Copies at most `max` flows that the CPUs have just seen. Returns their number. */
uint32_t hf_dataplane_read_flow_cache(const struct hf_dataplane *dataplane,
				      struct hf_cached_flow *flows, uint32_t max);

/* Makes each CPU decide again about flows that it has just seen (bpf/maps/flow_cache.h). To be
 * called after each turn of lbnode's loop, whatever was done in it. */
void hf_dataplane_advance_epoch(struct hf_dataplane *dataplane);

int hf_dataplane_set_backend(struct hf_dataplane *dataplane, uint16_t id,
			     const struct hf_backend *backend);
/* Sets the state of a backend that `is_divided` in a pool. hf_dataplane_prune_member_states()
 * removes the states for which no_more() returns true. */
int hf_dataplane_set_member_state(struct hf_dataplane *dataplane, uint16_t pool, uint16_t backend,
				  enum hf_pool_member_state member_state);
void hf_dataplane_prune_member_states(struct hf_dataplane *dataplane,
				      bool (*is_stale)(void *context, uint16_t pool,
						       uint16_t backend),
				      void *context);
/* Sets how the connection IDs of a pool are read; NULL: not at all. hf_dataplane_set_server_id()
 * sets which backend a name in them means; NULL: none. */
int hf_dataplane_set_quic_formats(struct hf_dataplane *dataplane, uint16_t pool,
				  const struct hf_quic_formats *formats);
/* Sets how the pool's cookies are read. If format->bits is 0, they are not. */
int hf_dataplane_set_cookie_format(struct hf_dataplane *dataplane, uint16_t pool,
				   const struct hf_cookie_format *format);
/* Tells the data plane the time of day, which cookies contain. Call it every few minutes. */
void hf_dataplane_update_time(struct hf_dataplane *dataplane);
int hf_dataplane_set_server_id(void *dataplane, const struct hf_server_id *id,
			       const __u32 *backend);
int hf_dataplane_set_nexthop(struct hf_dataplane *dataplane, uint32_t id,
			     const struct hf_nexthop *nexthop);

/* Changes a next hop so that the kernel sends its frames, on the device with that ifindex
 * (bpf/hot/by_kernel.h). */
void hf_dataplane_send_by_kernel(const struct hf_dataplane *dataplane, uint32_t id,
				 uint32_t ifindex, struct hf_nexthop *nexthop);

/* Lets packets that arrive on this member of a bond leave by the bond. */
int hf_dataplane_add_bond_member(struct hf_dataplane *dataplane, uint32_t ifindex, uint32_t bond);

/* Sets this node's MAC addresses; 0 ends the list. Frames for other addresses are left to the
 * kernel. */
void hf_dataplane_set_macs(struct hf_dataplane *dataplane, const uint64_t macs[HF_MACS_MAX]);

/* Lets next hops leave by the device. */
int hf_dataplane_add_device(struct hf_dataplane *dataplane, uint32_t ifindex);

/* Puts tables (kernel_table.h) in force, each in one step, or removes them. The keys are pools'
 * ids. On return, no packet uses a former table any more. Each call waits in the kernel
 * (outer_map.h), so pass all tables at once. */
int hf_dataplane_set_pools(struct hf_dataplane *dataplane, struct hf_outer_entry *entries,
			   uint32_t count);
int hf_dataplane_set_summaries(struct hf_dataplane *dataplane, bool are_small,
			       struct hf_outer_entry *entries, uint32_t count);
/* `which`: HF_SERVICES_ACTIVE or HF_SERVICES_PREVIOUS. `table` -1: there is none any more. */
int hf_dataplane_set_services(struct hf_dataplane *dataplane, uint32_t table_key, int table);
/* The lists of clients. `table` -1: there are none any more. */
int hf_dataplane_set_filters(struct hf_dataplane *dataplane, int table);
/* Sets a service's traffic to 0, before another one gets its id. */
int hf_dataplane_clear_service(struct hf_dataplane *dataplane, uint16_t id);

/* Puts the cluster's table in force, as above. */
int hf_dataplane_set_cluster(struct hf_dataplane *dataplane, const struct hf_cluster *cluster);

/* Whether the datagram's first fragment has arrived. */
bool hf_dataplane_has_datagram(struct hf_dataplane *dataplane, uint64_t datagram_key);
/* Gives a held fragment back to the data plane, as if it had just arrived. It is forwarded, or
 * counted and dropped, but not held again. */
void hf_dataplane_reinject(struct hf_dataplane *dataplane, const struct hf_held_packet *fragment);

/* Notes the time if the number of living nodes has changed. */
void hf_dataplane_set_node_count(struct hf_dataplane *dataplane, uint32_t count);
/* Takes the result of hf_hosts_was_visible() for the backend. */
void hf_dataplane_set_ever_visible(struct hf_dataplane *dataplane, uint16_t backend, uint32_t bits);
/* Notes the time if more nodes than before have no next hop. */
void hf_dataplane_set_unreachable_nodes(struct hf_dataplane *dataplane, uint32_t count);
/* Sets whether some node may run a release that never sends a packet back to its origin. */
void hf_dataplane_set_older_peers(struct hf_dataplane *dataplane, bool has_older_peers);

/* Sets the ifindexes of the interface on which this machine's lbhost takes tunnels, 0 if it is not
 * a backend, of HF_NODE_LINK and of HF_HOST_LINK. */
void hf_dataplane_set_own_backend(struct hf_dataplane *dataplane, uint32_t interface,
				  uint32_t node_link, uint32_t host_link);

/* The length of the longest packet that was too big since the last call; 0: none was. *sender
 * becomes `too_big_sender` of bpf/maps/maps.h. */
uint32_t hf_dataplane_pop_longest_too_big(struct hf_dataplane *dataplane, uint32_t *sender);

#endif
