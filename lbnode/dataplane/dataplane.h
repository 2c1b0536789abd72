/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Loads the data plane (the BPF programs that forward packets), and reads and writes its maps. This
 * folder decides nothing about their contents. Start here; takeover.h has what a new lbnode gets
 * from the previous one.
 *
 * The directory /sys/fs/bpf/holdfast/<instance>/ has `program`, one `link-<interface>` for each
 * interface, and the maps by their names. What is pinned there forwards with or without lbnode. A
 * new lbnode loads its own program with maps of its own, and fills them. Only the flow table is
 * taken over, if it is compatible. Then lbnode replaces the old program link by link.
 *
 * Data that must change atomically, such as a pool's Maglev table, is in a "table": an inner map of
 * a BPF map of maps, which is replaced as a whole.
 *
 * Functions return 0 or a negative errno. On failure they log what happened and what to do.
 */
#ifndef HF_LBNODE_DATAPLANE_H
#define HF_LBNODE_DATAPLANE_H

#include <stdbool.h>
#include <stdint.h>

#include "lbnode/bpf/maps/deferral.h"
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

/* Other modules may use these fields, but only dataplane.c sets them, except for the rings'
 * callbacks. */
struct hf_dataplane {
	struct lb_bpf *bpf;
	struct hf_attachment attachment; /* the files in bpffs, and the links to interfaces */
	struct hf_rings rings;		 /* ring buffers with packets and messages for lbnode */
	/* Sends the fragments that lbnode has queued or made. */
	struct hf_resender resender;
	bool took_over; /* the previous lbnode's flow table and backend ids were adopted */
	/* Tables were replaced, and the old ones are still in bpffs (bpffs_tables.h). */
	bool has_new_tables;
	/* Kernel ids of this lbnode's tables, and of the previous lbnode's. */
	struct hf_table_ids tables, previous_tables;
	/* Hash maps that get a second, larger map when they are full. `more_counts` has the
	 * counters for high backend ids. */
	struct hf_growing_map member_states, server_ids, fragments, more_counts;
	/* Maps that are mapped into memory: */
	struct hf_bucket *flows; /* the flow table */
	/* When each flow was last sent to other nodes; one element per bucket of the flow table. */
	struct hf_bucket_export_state *export_states;
	uint64_t *sharing_counters; /* lbnode's own counters (HF_SHARING_COUNTERS) */
	uint32_t buckets;	    /* number of buckets in the flow table */
	/* The previous lbnode's flow table, if it has another size. Open until this lbnode's
	 * program is attached. */
	struct hf_old_table old_table;
	/* Tracepoint programs that count what devices did not send. */
	struct bpf_link *loss_links[3];
	/* Pointers to the program's global variables, which bpf/maps/maps.h describes: */
	uint8_t *pool_modes;
	struct hf_pin_ranges *pin_ranges;
	struct hf_deferral *deferral;
	struct hf_unreconciled_backends *unreconciled_backends;
	struct hf_returning_backends *returning_backends;
	uint32_t *ever_visible_services, *client_tags;
	bool *has_filter, *has_failed_over, *do_tables_differ;
	uint8_t *wanted_reports;
	/* Copied from struct hf_dataplane_settings. */
	uint8_t secret[16];
	/* The values last set, to detect changes. */
	uint32_t node_count, unreachable_nodes;
};

struct hf_dataplane_settings {
	const char *instance;
	/* Key of the flow hash; the same on all nodes. */
	uint64_t flow_key[2];
	uint64_t limit_key[2]; /* random key for the rate limiters' hash */
	uint8_t secret[16];    /* marks frames that the kernel is to send (bpf/hot/by_kernel.h) */
	uint32_t buckets;      /* number of buckets in the flow table */
	uint32_t backends;     /* number of configured backends; more may come later */
	/* Load the program for the tc hook instead of XDP. */
	bool is_in_tc;
};

/*
 * Loads the program. If the previous lbnode's flow table can be taken over, calls adopt(context,
 * id, entry) for each backend to which that table may refer. Nothing is attached or pinned in bpffs
 * yet.
 */
int hf_dataplane_open(struct hf_dataplane **dataplane, const struct hf_dataplane_settings *settings,
		      hf_adopt_backend_callback adopt, void *context);

/* Frees the data plane; accepts NULL. The attached program stays, and keeps forwarding
 * (hf_attachment_close()). */
void hf_dataplane_close(struct hf_dataplane *dataplane);

/* Call this once this lbnode's program is on all interfaces, and the previous lbnode's on none. If
 * the previous flow table has another size, copies the entries made there since
 * hf_dataplane_open(). */
void hf_dataplane_end_takeover(struct hf_dataplane *dataplane);

/* Opens the BPF object and adapts it to this kernel, without loading it. Returns NULL and sets
 * errno on failure. */
struct lb_bpf *hf_dataplane_prepare(const uint64_t flow_key[2], uint32_t buckets, bool is_in_tc);

/* The next three functions return sums over all CPUs since this lbnode started: of a counter
 * (bpf/maps/counters.h), of the traffic to a backend, and of the traffic for a service. */
uint64_t hf_dataplane_read_counter(const struct hf_dataplane *dataplane, uint32_t counter);
struct hf_traffic hf_dataplane_backend_traffic(const struct hf_dataplane *dataplane, uint16_t id);
struct hf_traffic hf_dataplane_service_traffic(const struct hf_dataplane *dataplane, uint16_t id);

/* Returns a backend's counters of TCP connections, summed over all CPUs. */
struct hf_conn_counters hf_dataplane_backend_connections(const struct hf_dataplane *dataplane,
							 uint16_t id);
/* Returns how many packets have been denied under this service id. */
uint64_t hf_dataplane_service_denials(const struct hf_dataplane *dataplane, uint16_t id);
/* Returns a service's counters of TCP connections, summed over all CPUs. */
struct hf_conn_counters hf_dataplane_service_connections(const struct hf_dataplane *dataplane,
							 uint16_t id);

/* Read the same for `count` backends from the id `first` on, which is cheaper than one by one.
 * `count` is 1 to HF_COUNTER_BATCH. */
#define HF_COUNTER_BATCH 128
void hf_dataplane_read_traffic(const struct hf_dataplane *dataplane, uint16_t first, uint32_t count,
			       struct hf_traffic *sums);
void hf_dataplane_read_connections(const struct hf_dataplane *dataplane, uint16_t first,
				   uint32_t count, struct hf_conn_counters *sums);

/* Copies at most `max` entries of the CPUs' caches of recent flows, and returns their number. */
uint32_t hf_dataplane_read_flow_cache(const struct hf_dataplane *dataplane,
				      struct hf_cached_flow *flows, uint32_t max);

/* Writes the pins that CPUs have deferred. */
void hf_dataplane_flush_pins(struct hf_dataplane *dataplane);

/* Invalidates each CPU's cache of forwarding decisions (bpf/maps/flow_cache.h). Also shows the data
 * plane that lbnode is alive, and removes replaced tables from bpffs. Call this after each
 * iteration of lbnode's event loop. */
void hf_dataplane_advance_epoch(struct hf_dataplane *dataplane);

int hf_dataplane_set_backend(struct hf_dataplane *dataplane, uint16_t id,
			     const struct hf_backend *backend);
/* Sets a backend's state in one pool. This is needed only for a backend with `has_per_pool_state`,
 * whose state differs between its pools. */
int hf_dataplane_set_member_state(struct hf_dataplane *dataplane, uint16_t pool, uint16_t backend,
				  uint32_t member_state);
/* Removes the per-pool states for which is_stale() returns true. */
void hf_dataplane_prune_member_states(struct hf_dataplane *dataplane,
				      bool (*is_stale)(void *context, uint16_t pool,
						       uint16_t backend),
				      void *context);
/* Sets the formats of a pool's QUIC connection IDs; with NULL, the data plane does not read the
 * IDs. */
int hf_dataplane_set_quic_formats(struct hf_dataplane *dataplane, uint16_t pool,
				  const struct hf_quic_formats *formats);
/* Sets the format of the pool's cookies, which identify a backend in TCP timestamps. If
 * format->bits is 0, cookies are not read. */
int hf_dataplane_set_cookie_format(struct hf_dataplane *dataplane, uint16_t pool,
				   const struct hf_cookie_format *format);
/* Gives the data plane the time of day, which TCP cookies contain. Call this every few minutes. */
void hf_dataplane_update_time(struct hf_dataplane *dataplane);
/* Maps a server ID, from a QUIC connection ID or a cookie, to the id *backend. NULL removes the
 * mapping. */
int hf_dataplane_set_server_id(void *dataplane, const struct hf_server_id *id,
			       const __u32 *backend);
int hf_dataplane_set_nexthop(struct hf_dataplane *dataplane, uint32_t id,
			     const struct hf_nexthop *nexthop);

/* Changes *nexthop so that the data plane passes its frames to the kernel, which sends them on the
 * device `ifindex`. This is for frames that XDP can't redirect (bpf/hot/by_kernel.h). */
void hf_dataplane_send_by_kernel(const struct hf_dataplane *dataplane, uint32_t id,
				 uint32_t ifindex, struct hf_nexthop *nexthop);

/* Lets packets that arrive on this member of a bond leave by the bond. */
int hf_dataplane_add_bond_member(struct hf_dataplane *dataplane, uint32_t ifindex, uint32_t bond);

/* Sets this node's MAC addresses; 0 ends the list. Frames for other addresses are left to the
 * kernel. */
void hf_dataplane_set_macs(struct hf_dataplane *dataplane, const uint64_t macs[HF_MACS_MAX]);

/* Adds the device to those to which the data plane can redirect frames. */
int hf_dataplane_add_device(struct hf_dataplane *dataplane, uint32_t ifindex);

/* Installs or removes Maglev tables (kernel_table.h), each atomically. The keys are pool ids. On
 * return, no packet uses a replaced table any more. Each call waits for an RCU grace period
 * (outer_map.h), so pass all tables at once. */
int hf_dataplane_set_pools(struct hf_dataplane *dataplane, struct hf_outer_entry *entries,
			   uint32_t count);
/* Like hf_dataplane_set_pools(), for summaries: compact copies of Maglev tables. They come in two
 * sizes, each with a map of its own. */
int hf_dataplane_set_summaries(struct hf_dataplane *dataplane, bool are_small,
			       struct hf_outer_entry *entries, uint32_t count);
/* Installs a service table, or removes it if `table` is -1. `table_key` is HF_SERVICES_ACTIVE or
 * HF_SERVICES_PREVIOUS. */
int hf_dataplane_set_services(struct hf_dataplane *dataplane, uint32_t table_key, int table);
/* Installs the table of `allow` and `deny` lists, or removes it if `table` is -1. */
int hf_dataplane_set_filters(struct hf_dataplane *dataplane, int table);
/* Resets a service's counters, before another service gets its id. */
int hf_dataplane_clear_service(struct hf_dataplane *dataplane, uint16_t id);

/* Installs the table of the cluster's nodes. Waits for an RCU grace period. */
int hf_dataplane_set_cluster(struct hf_dataplane *dataplane, const struct hf_cluster *cluster);

/* Whether the datagram's first fragment has been forwarded, so that the others can follow it. */
bool hf_dataplane_has_datagram(struct hf_dataplane *dataplane, uint64_t datagram_key);
/* Gives a queued fragment back to the data plane, as if it had just arrived. It is forwarded, or
 * counted and dropped, but not queued again. */
void hf_dataplane_reinject(struct hf_dataplane *dataplane, const struct hf_held_packet *fragment);

/* Sets the number of live nodes. If that has changed, the data plane distrusts its searches for
 * unknown flows for a while. */
void hf_dataplane_set_node_count(struct hf_dataplane *dataplane, uint32_t count);
/* Sets the bitmap of the services whose sockets the backend's agent, lbhost, has ever seen
 * (hf_agent_ever_visible_services()). */
void hf_dataplane_set_ever_visible(struct hf_dataplane *dataplane, uint16_t backend, uint32_t bits);
/* Sets the number of nodes without a next hop. A rise has the same effect as a change in the number
 * of live nodes. */
void hf_dataplane_set_unreachable_nodes(struct hf_dataplane *dataplane, uint32_t count);
/* Sets the variable `may_peer_lack_lbnode` (bpf/maps/maps.h). */
void hf_dataplane_set_may_peer_lack_lbnode(struct hf_dataplane *dataplane,
					   bool may_peer_lack_lbnode);

/* For a node that is also a backend: sets the ifindex of the interface on which its lbhost receives
 * tunnel packets (0: it is no backend), and those of HF_NODE_LINK and HF_HOST_LINK, the two ends of
 * the node's veth pair. */
void hf_dataplane_set_own_backend(struct hf_dataplane *dataplane, uint32_t interface,
				  uint32_t node_link, uint32_t host_link);

/* Returns and resets the length of the longest packet that was too big for its tunnel, or 0 if none
 * was. *sender gets a hash of the last such packet's source address, or 0 if that packet was
 * fragmented. */
uint32_t hf_dataplane_pop_longest_too_big(struct hf_dataplane *dataplane, uint32_t *sender);

#endif
