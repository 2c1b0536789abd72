/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * States that daemons report, and their names in messages and --json. The names never change, and
 * programs must only write and compare them through these functions.
 */
#ifndef HF_PROTO_STATE_H
#define HF_PROTO_STATE_H

#include <stdint.h>

/* The state of a backend (lbnode/health/core/backend_status.h). */
enum hf_usable_state {
	HF_USABLE_UP,
	HF_USABLE_STARTING, /* up, but in slow start, at a reduced weight */
	/* Fails its health checks. It gets new flows only if the pool fails open or is in panic
	 * mode. */
	HF_USABLE_DOWN,
	HF_USABLE_DRAINED,  /* drained by an operator, or by the pool's member file */
	HF_USABLE_DISABLED, /* disabled by an operator */
	/* The backend is new, or back from a drain, and has not passed a check since. */
	HF_USABLE_PENDING,
	HF_USABLE_REMOVED, /* removed from its pool's list; the backend keeps its flows */
};

enum hf_pool_state { HF_POOL_NORMAL, HF_POOL_PANIC, HF_POOL_FAIL_OPEN };

enum hf_vip_state { HF_VIP_WITHDRAWN, HF_VIP_HELD, HF_VIP_ANNOUNCED, HF_VIP_DRAINING };

/* The state of a node, as others see it. */
enum hf_member_state { HF_MEMBER_ALIVE, HF_MEMBER_SUSPECT, HF_MEMBER_DEAD, HF_MEMBER_LEFT };

/* What happened to a packet. */
enum hf_packet_fate {
	HF_PACKET_FORWARDED,
	HF_PACKET_PASSED,   /* passed to the kernel's network stack */
	HF_PACKET_ANSWERED, /* the node has replied itself, as to a ping */
	HF_PACKET_HELD, /* a fragment that is queued until its datagram's first fragment arrives */
	HF_PACKET_CONSUMED, /* the packet was for the node itself */
	HF_PACKET_DROPPED,
};

/* BIRD's name for the state of a BGP session that is up. */
#define HF_BGP_ESTABLISHED "Established"

static inline const char *hf_usable_state_name(enum hf_usable_state state)
{
	static const char *const names[] = { "up",	 "starting", "down",   "drained",
					     "disabled", "pending",  "removed" };

	return names[state];
}

static inline const char *hf_pool_state_name(enum hf_pool_state state)
{
	static const char *const names[] = { "normal", "panic", "fail-open" };

	return names[state];
}

static inline const char *hf_vip_state_name(enum hf_vip_state state)
{
	static const char *const names[] = { "withdrawn", "held", "announced", "draining" };

	return names[state];
}

static inline const char *hf_member_state_name(enum hf_member_state state)
{
	static const char *const names[] = { "alive", "suspect", "dead", "left" };

	return names[state];
}

static inline const char *hf_packet_fate_name(enum hf_packet_fate fate)
{
	static const char *const names[] = { "forwarded", "passed", "answered",
					     "held",	  "taken",  "dropped" };

	return names[fate];
}

/* Returns the name of an XDP program's return code. */
static inline const char *hf_xdp_action_name(uint32_t action)
{
	static const char *const names[] = { "aborted", "drop", "pass", "tx", "redirect" };

	return action < sizeof(names) / sizeof(names[0]) ? names[action] : "?";
}

#endif
