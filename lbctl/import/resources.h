/* SPDX-License-Identifier: BSD-2-Clause */
/* Reads Kubernetes' resources from YAML or JSON, as people and `kubectl get` write them. No I/O. */
#ifndef HF_LBCTL_IMPORT_RESOURCES_H
#define HF_LBCTL_IMPORT_RESOURCES_H

#include <jansson.h>

#include "lbctl/import/diagnostics.h"

#define HF_RESOURCE_LINE "\nline" /* each object gets this key, with the line where it begins */

/* Returns a new array of all documents, with the items of Lists in their place. All scalars are
 * strings. Invalid text is reported as refused. */
json_t *hf_resources_read(struct hf_import *import, const char *file, const char *text);

#endif
