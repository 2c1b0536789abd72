/* SPDX-License-Identifier: BSD-2-Clause */
/* lbctl overrides: the table of operators' overrides, which `lbctl status` shows, too. */
#ifndef HF_LBCTL_VIEWS_OVERRIDES_H
#define HF_LBCTL_VIEWS_OVERRIDES_H

#include <stdio.h>

#include "proto/control.pb-c.h"

void hf_overrides_show(FILE *out, const Holdfast__Overrides *overrides);

#endif
