/* SPDX-License-Identifier: BSD-2-Clause */
/* Writes VIPs and roles into the maps of bpf/services.h. */
#ifndef HF_HAIRPIN_TABLES_H
#define HF_HAIRPIN_TABLES_H

#include "lib/backend/service_roles.h"

struct bpf_object;

/* Replaces the roles by those of the sorted `roles` whose VIPs are local, or may become so. */
void hf_hairpin_write_roles(const struct bpf_object *object, const struct hf_service_roles *roles);
void hf_hairpin_write_vip(const struct bpf_object *object, const struct hf_address *vip);
bool hf_hairpin_has_vips(const struct bpf_object *object);

#endif
