/* SPDX-License-Identifier: BSD-2-Clause */
/* A group of VRRP as the import models it: its addresses, its servers and its check. */
#ifndef HF_LBCTL_IMPORT_VRRP_GROUP_H
#define HF_LBCTL_IMPORT_VRRP_GROUP_H

#include "lbctl/import/diagnostics.h"

#define HF_VRRP_SERVERS_MAX 16
#define HF_VRRP_DELAY_MS    3000 /* the default failover delay, in VRRP and in Holdfast */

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

#endif
