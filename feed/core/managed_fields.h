/* SPDX-License-Identifier: BSD-2-Clause */
/* Removes managedFields from the text of Kubernetes' objects. Whoever may write an object can put
 * any JSON there, including what the parser refuses: a NUL in a key, huge numbers, or deep nesting.
 * No I/O. */
#ifndef HF_FEED_CORE_MANAGED_FIELDS_H
#define HF_FEED_CORE_MANAGED_FIELDS_H

#include <stddef.h>

/* Overwrites the contents of each "managedFields" array in the JSON text with blanks. */
void hf_managed_fields_blank(char *text, size_t length);

#endif
