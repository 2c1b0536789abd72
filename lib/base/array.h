/* SPDX-License-Identifier: BSD-2-Clause */
/* Arrays that grow. malloc(3) knows their capacity, so their owners only keep a count. */
#ifndef HF_ARRAY_H
#define HF_ARRAY_H

#include <malloc.h>
#include <stdint.h>
#include <stdlib.h>

/* Like reallocarray(3), but never shrinks, and allocates in powers of two. So appending takes
 * amortised constant time. Returns NULL, with the array unchanged, only if there is no memory. */
static inline void *hf_array_grow(void *array, size_t count, size_t size)
{
	size_t bytes, capacity;

	if (__builtin_mul_overflow(count, size, &bytes) || bytes > SIZE_MAX / 4)
		return NULL;
	capacity = bytes <= 32 ? 32 : 2ULL << (63 - __builtin_clzll(bytes - 1));
	return capacity <= malloc_usable_size(array) ? array : realloc(array, capacity);
}

/* Makes room for `count` elements in `array`, a pointer that is NULL or from malloc(3), and that
 * may change. New elements are not zeroed. Returns false if there is no memory. */
#define HF_ARRAY_RESERVE(array, count)                                                    \
	({                                                                                \
		void *grown_ = hf_array_grow(array, count, sizeof(__typeof__(*(array)))); \
		if (grown_)                                                               \
			(array) = grown_;                                                 \
		grown_ != NULL;                                                           \
	})

#endif
