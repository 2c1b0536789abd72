/* SPDX-License-Identifier: BSD-2-Clause */
/* The parser of keepalived.conf. */
#ifndef HF_LBCTL_IMPORT_KEEPALIVED_H
#define HF_LBCTL_IMPORT_KEEPALIVED_H

#include "lbctl/import/model.h"

/* Parses `text`, the contents of the file `name`. `id` is that of `keepalived -i`, or NULL. */
void hf_import_keepalived(struct hf_import *import, const char *name, const char *text,
			  const char *id);

#endif
