/* SPDX-License-Identifier: BSD-2-Clause */
/* Frees the parts of lbbgp's core. lbbgp itself keeps them until it exits. */
#ifndef HF_TESTS_BGP_FREE_H
#define HF_TESTS_BGP_FREE_H

#include <stdlib.h>

#include "bgp/core/driver.h"
#include "bgp/core/sets.h"

static inline void hf_announcer_free(struct hf_announcer *a)
{
	free(a->vips);
	a->vips = NULL;
	a->count = 0;
}

static inline void hf_driver_free(struct hf_driver *driver)
{
	free(driver->apply.wanted);
	free(driver->apply.applying);
	free(driver->apply.in_force);
	hf_exports_free(&driver->look.exports);
}

static inline void hf_vip_sets_free(struct hf_vip_sets *sets)
{
	free(sets->set);
	sets->set = NULL;
	sets->count = 0;
}

#endif
