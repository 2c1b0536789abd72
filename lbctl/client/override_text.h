/* SPDX-License-Identifier: BSD-2-Clause */
/* Describes an override in messages. The macros' results end with the enclosing block. No I/O. */
#ifndef HF_LBCTL_CLIENT_OVERRIDE_TEXT_H
#define HF_LBCTL_CLIENT_OVERRIDE_TEXT_H

#include "proto/control.pb-c.h"

#define HF_OVERRIDE_TEXT 400

/* "drain", "disable", "weight 10" or "hold deploy". */
const char *hf_override_kind(const Holdfast__OverrideState *o, char text[HF_OVERRIDE_TEXT]);
#define HF_OVERRIDE_KIND(o) hf_override_kind(o, (char[HF_OVERRIDE_TEXT]){ "" })

/* Such as "weight 10 by alice: slow disk". */
const char *hf_override_describe(const Holdfast__OverrideState *o, char text[HF_OVERRIDE_TEXT]);
#define HF_OVERRIDE_DESCRIBED(o) hf_override_describe(o, (char[HF_OVERRIDE_TEXT]){ "" })

/* The command that ends it. */
const char *hf_override_remedy(const Holdfast__OverrideState *o, char text[HF_OVERRIDE_TEXT]);
#define HF_OVERRIDE_REMEDY(o) hf_override_remedy(o, (char[HF_OVERRIDE_TEXT]){ "" })

#endif
