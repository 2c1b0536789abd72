/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Attaches XDP programs to interfaces by pinned links. So they outlive their daemon, and the next
 * one takes them over without losing a packet.
 */
#ifndef HF_XDP_LINK_H
#define HF_XDP_LINK_H

#include <stdbool.h>
#include <stdint.h>

#define HF_PROGRAM_BPFFS_PIN "program" /* the bpffs pin of the program that the links run */
/* The bpffs pin of an interface's XDP link is this prefix, followed by the interface's name. */
#define HF_XDP_LINK_PREFIX "link-"
/* The bpffs pins of tcx links begin with this. The next daemon finds running links by it. */
#define HF_TCX_LINK_PREFIX    HF_XDP_LINK_PREFIX "+"
#define HF_XDP_LINK_NAME_SIZE (sizeof(HF_XDP_LINK_PREFIX) + 16)

/* Convert an interface's name to the name of its link's bpffs pin, and back. bpffs does not allow
 * dots, and interface names can't have colons, so colons replace dots. hf_xdp_link_interface()
 * returns false if the bpffs pin is not a link's. */
const char *hf_xdp_link_bpffs_pin(const char *interface, char bpffs_pin[HF_XDP_LINK_NAME_SIZE]);
bool hf_xdp_link_interface(const char *bpffs_pin, char interface[16]);

/*
 * Attaches the program to the interface, or replaces the one that a previous daemon of this
 * instance has attached. The mode is native or, if asked for, generic, without a fallback to the
 * other one. Returns 0 or a negative errno, logged with its remedy.
 */
int hf_xdp_attach(const char *instance, const char *interface, int program, bool generic);

/* Logs that the interface already has an XDP program, with that program's name and how to remove
 * it. */
void hf_xdp_log_occupied(const char *interface);

/* Removes the instance's link from the interface, if it has one. */
void hf_xdp_detach(const char *instance, const char *interface);

/* Returns the descriptor of a link that is not pinned, or a negative errno. */
int hf_xdp_link_create(uint32_t ifindex, int program, bool generic);

/* Whether the interface's XDP program belongs to this instance, or to another instance. */
bool hf_xdp_is_owned_by(const char *instance, const char *interface);
bool hf_xdp_is_owned_by_other(const char *instance, const char *interface);

/* Whether one of the instance's links runs the program with this id on an interface. */
bool hf_xdp_runs_program(const char *instance, uint32_t id);

/* Whether the link, an open descriptor, is attached to the interface. */
bool hf_xdp_link_is_attached_to(int link, uint32_t ifindex);

/* Whether the interface has any XDP program. True if that can't be found out. */
bool hf_xdp_has_program(uint32_t ifindex);

bool hf_xdp_is_generic(uint32_t ifindex);

/* Replaces the program of all links of the instance that are attached to an interface. Returns
 * false if that failed for one of them. */
bool hf_xdp_update_all(const char *instance, int program);

#define HF_XDP_REASON_SIZE 160

/* Finds out why the driver refuses the program, by attaching it once more through netlink
 * (xdp_reason.c). Returns `reason`: the driver's message, or else what `err` means. The interface
 * stays without a program. */
const char *hf_xdp_refusal_reason(uint32_t ifindex, int program, int err,
				  char reason[HF_XDP_REASON_SIZE]);

#endif
