/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The parts of a running agent: pointers through which they find each other. A part changes
 * another's state only by that one's functions, unless its header says otherwise. agent.c starts
 * the parts in the order of a table, and stops them in reverse.
 *
 * The functions in that table get all parts. open() and close() are called before and after the
 * event loop, start() and stop() within it. open() and start() return 0 or a negative errno,
 * logged. close() and stop() also work if the part has failed to start.
 *
 * A new part should not include this file, but take only what it needs, as passive.h does.
 */
#ifndef HF_LBNODE_PARTS_H
#define HF_LBNODE_PARTS_H

#include <stdbool.h>
#include <uv.h>

struct hf_config;
struct hf_key_ring;

struct hf_parts {
	const char *instance, *config_path;
	const struct hf_config *config; /* in force; only a reload replaces it, */
	struct hf_key_ring *keys;	/* and fills these again */
	uv_loop_t *loop;
	bool is_running; /* the loop is open */

	/* Of other folders: */
	struct hf_netlink *netlink;
	struct hf_backends *backends;
	struct hf_dataplane *dataplane;
	struct hf_forwarding *forwarding;
	struct hf_checking *checking;
	struct hf_health *health;
	struct hf_sync_client *sync;
	struct hf_lease_client *lease;
	struct hf_reload *reload;
	struct hf_changes *changes;
	struct hf_control *control;

	/* Of this folder: */
	struct hf_interfaces *interfaces;
	struct hf_upkeep *upkeep;
	struct hf_readiness *readiness;
	struct hf_ahead *ahead;
	struct hf_planner *planner;
	struct hf_presences *presences;
	struct hf_steadying *steadying;
	struct hf_own_backend *own_backend;
	struct hf_flows *flows;
	struct hf_settling *settling;
	struct hf_notice_turn *notice_turn;
	struct hf_passive *passive;
	struct hf_past_rates *past;
	struct hf_path_probes *path_probes;
	struct hf_uplink_probes *uplink_probes;
	struct hf_vip_probes *vip_probes;
	struct hf_probe_tunnel *tunnel; /* NULL: no check goes through one */
	struct hf_metrics_server *metrics;
};

/* The table's functions for parts that do not know this struct. Each gives its part what it needs.
 */
int hf_parts_begin_grace(struct hf_parts *parts);
void hf_parts_end_grace(struct hf_parts *parts);
int hf_parts_earn_grace(struct hf_parts *parts);

int hf_parts_open_interfaces(struct hf_parts *parts);
int hf_parts_attach_interfaces(struct hf_parts *parts);
void hf_parts_close_interfaces(struct hf_parts *parts);

int hf_parts_open_steadying(struct hf_parts *parts);
int hf_parts_start_steadying(struct hf_parts *parts);
void hf_parts_stop_steadying(struct hf_parts *parts);
void hf_parts_close_steadying(struct hf_parts *parts);

int hf_parts_open_uplink_probes(struct hf_parts *parts);
int hf_parts_start_uplink_probes(struct hf_parts *parts);
void hf_parts_stop_uplink_probes(struct hf_parts *parts);
void hf_parts_close_uplink_probes(struct hf_parts *parts);

int hf_parts_open_passive(struct hf_parts *parts);
int hf_parts_start_passive(struct hf_parts *parts);
void hf_parts_stop_passive(struct hf_parts *parts);
void hf_parts_close_passive(struct hf_parts *parts);

int hf_parts_open_notice_turn(struct hf_parts *parts);

#endif
