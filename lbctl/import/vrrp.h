/* SPDX-License-Identifier: BSD-2-Clause */
/* keepalived's VRRP without virtual servers: each instance or sync group becomes a pool with one
 * active server, and its track scripts a check that each server runs for itself. */
#ifndef HF_LBCTL_IMPORT_VRRP_H
#define HF_LBCTL_IMPORT_VRRP_H

#include "lbctl/import/lexer.h"
#include "lbctl/import/model.h"

#define HF_VRRP_SERVERS_MAX 16
#define HF_VRRP_DELAY_MS    3000 /* the default failover delay, in VRRP and in Holdfast */

/* A list of keywords, separated by blanks. */
#define HF_VRRP_NOTIFY                                                                \
	"notify notify_master notify_backup notify_fault notify_stop notify_deleted " \
	"notify_master_rx_lower_pri"

struct hf_vrrp_vip {
	struct hf_location place;
	struct hf_address address;
	const char *interface; /* NULL if the file names none, or the VIP is on its subnet */
	struct hf_vrrp_vip *next;
};

struct hf_vrrp_script {
	const struct hf_statement *use, *definition;
	const char *command;
	uint32_t interval_ms, timeout_ms, fall, rise;
	long weight;
	struct hf_vrrp_script *next;
};

/* All scripts and processes that a group tracks, as one command of the shell. */
struct hf_vrrp_check {
	const char *command;		/* NULL: the group tracks nothing */
	struct hf_vrrp_script *scripts; /* in the order of the file */
	uint32_t interval_ms, timeout_ms, fall, rise;
	uint32_t added_fall; /* failures added to `fall` to match the delay of VRRP's failover */
	/* A script has no weight: a server that fails drops the VIPs, even if none takes over. */
	bool fails_closed;
	uint32_t weight; /* by how much a failure lowers the priority; 0 if it fails closed */
};

/* Addresses that move together. */
struct hf_vrrp_group {
	struct hf_location place;
	char name[64]; /* name of its pool */
	struct hf_vrrp_vip *vips;
	struct hf_address servers[HF_VRRP_SERVERS_MAX]; /* the preferred one first */
	uint32_t server_count;
	/* How many of the last `servers` are example addresses, which the operator must replace. */
	uint32_t placeholder_count;
	bool is_nopreempt;
	bool is_master;	   /* state MASTER */
	uint32_t priority; /* this server's priority */
	uint32_t failover_delay_ms;
	struct hf_vrrp_check check;
	struct hf_vrrp_group *next;
};

/* Reads the instances of a file without virtual servers into import->groups. */
void hf_import_vrrp(struct hf_import *import, const struct hf_statement *root);

/* Adds the scripts or processes of a block such as track_script to the check (vrrp_checks.c). */
void hf_import_add_tracked(struct hf_import *import, const struct hf_statement *root,
			   const struct hf_statement *block, struct hf_vrrp_check *check);

/* Joins the group's scripts into one command. Call it when the whole group is read. */
void hf_import_join_scripts(struct hf_import *import, struct hf_vrrp_group *group);

#endif
