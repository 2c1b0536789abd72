/* SPDX-License-Identifier: BSD-2-Clause */
/* Formats an override (a drain, weight or other state set by an operator) for messages. The macros'
 * results are valid until the end of the enclosing block. No I/O. */
#ifndef HF_LBCTL_CLIENT_OVERRIDE_TEXT_H
#define HF_LBCTL_CLIENT_OVERRIDE_TEXT_H

#include "proto/control.pb-c.h"

#define HF_OVERRIDE_TEXT 400

/* Returns "drain", "disable", "weight 10" or "hold deploy". */
const char *hf_override_kind(const Holdfast__OverrideState *o, char text[HF_OVERRIDE_TEXT]);
#define HF_OVERRIDE_KIND(o) hf_override_kind(o, (char[HF_OVERRIDE_TEXT]){ "" })

/* Returns a text such as "weight 10 by alice: slow disk". */
const char *hf_override_describe(const Holdfast__OverrideState *o, char text[HF_OVERRIDE_TEXT]);
#define HF_OVERRIDE_DESCRIBED(o) hf_override_describe(o, (char[HF_OVERRIDE_TEXT]){ "" })

/* Returns the lbctl command that ends the override. */
const char *hf_override_remedy(const Holdfast__OverrideState *o, char text[HF_OVERRIDE_TEXT]);
#define HF_OVERRIDE_REMEDY(o) hf_override_remedy(o, (char[HF_OVERRIDE_TEXT]){ "" })

#endif
