/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Finds out whether interfaces take native XDP as they are. Only the driver knows, so it is given a
 * program that passes everything. Many drivers reset the card for a first program, and again when
 * the last one goes. So this one stays until the real one replaces it.
 */
#ifndef HF_XDP_TRIAL_H
#define HF_XDP_TRIAL_H

#include <net/if.h>
#include <stdbool.h>
#include <stdint.h>

#include "lib/card.h"

#define HF_XDP_TRIALS_MAX 64

/* All zero at first. */
struct hf_xdp_trial {
	struct {
		char interface[IF_NAMESIZE];
		int link;
	} taken[HF_XDP_TRIALS_MAX];
	uint32_t count;
	char obstacle[HF_CARD_TEXT]; /* why native XDP can't be used; "": it can */
};

/* Tries one more interface. One that does not exist is no obstacle. After an obstacle, all
 * interfaces are as they were, and no more are tried. */
void hf_xdp_trial_add(struct hf_xdp_trial *trial, const char *instance, const char *interface);

/* Tries several. Cards that restart for it come last, since another interface may make that
 * unnecessary. */
void hf_xdp_trial_add_all(struct hf_xdp_trial *trial, const char *instance,
			  const char *const *interfaces, uint32_t count);

/* Pins the links for hf_xdp_attach() to take over, and closes them. */
void hf_xdp_trial_keep(struct hf_xdp_trial *trial, const char *instance);

/* Detaches the programs that were not kept. */
void hf_xdp_trial_close(struct hf_xdp_trial *trial);

#endif
