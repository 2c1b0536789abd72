/* SPDX-License-Identifier: BSD-2-Clause */
/* The conversion of keepalived's checkers to a pool's health check. */
#ifndef HF_LBCTL_IMPORT_HEALTH_H
#define HF_LBCTL_IMPORT_HEALTH_H

#include "lbctl/import/model.h"

/* Chooses the check of a pool, and fills in its times. */
void hf_import_choose_check(struct hf_import *import, struct hf_virtual_server *server);

#endif
