/* SPDX-License-Identifier: BSD-2-Clause */
/* Memory allocation. lbctl exits if there is no memory left. The caller frees the results. */
#ifndef HF_LBCTL_MEMORY_H
#define HF_LBCTL_MEMORY_H

#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>

/* Marks a pointer that is freed when its block ends. It must be initialised. */
#define HF_SCOPED __attribute__((cleanup(hf_free_indirect)))
static inline void hf_free_indirect(void *pointer)
{
	free(*(void **)pointer);
}

/* Returns the result of another allocator, or exits if it is NULL. */
void *hf_exit_if_null(void *memory);

/* Returns zeroed memory, like calloc(3). */
void *hf_allocate(size_t count, size_t size);

/* Grows an array (NULL or from malloc(3)) to hold `count` entries. New entries are not zeroed. */
void *hf_resize_array(void *list, size_t count, size_t size);

/* A no-op callback for tdestroy(3), for trees whose entries belong to an array. */
void hf_free_nothing(void *entry);

/* Returns a newly allocated, formatted string, sanitized for terminals and JSON
 * (lib/base/text.h). */
char *hf_vformat_text(const char *format, va_list arguments) __attribute__((format(printf, 1, 0)));

/* Appends formatted, sanitized text to *text, which is NULL or from malloc(3). */
void hf_append_text(char **text, const char *format, ...) __attribute__((format(printf, 2, 3)));

#endif
