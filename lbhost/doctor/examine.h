/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder is `lbhost --doctor`. Start here; examination.h has what its checks share.
 *
 * Checks everything that a backend needs to answer clients.
 */
#ifndef HF_LBHOST_DOCTOR_EXAMINE_H
#define HF_LBHOST_DOCTOR_EXAMINE_H

#include <stdio.h>

#include "lib/backend/host_fault.h"
#include "lib/net/address.h"

/* Prints the result of each check, with a remedy for each fault. What the instance has attached
 * determines the checks. `client` is the source address of test connections; with family 0 one is
 * chosen automatically. Returns 0 if nothing is bad, else -EIO. */
int hf_host_examine(FILE *out, const char *instance, const struct hf_address *client);

/* Runs only the checks of the interfaces, which send no packets. Returns the first fault. */
struct hf_host_fault hf_host_find_fault(const char *instance);

#endif
