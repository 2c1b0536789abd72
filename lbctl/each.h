/* SPDX-License-Identifier: BSD-2-Clause */
/* Loop macros that declare `item` as a pointer to each entry. The array must not move in the
 * loop. */
#ifndef HF_LBCTL_EACH_H
#define HF_LBCTL_EACH_H

#define HF_EACH_IN(item, array, count) \
	for (__typeof__(*(array)) *(item) = (array); (item) && (item) < (array) + (count); (item)++)

#define HF_EACH_NODE(node, cluster) HF_EACH_IN (node, (cluster)->nodes, (cluster)->count)

/* Loops over a repeated protobuf field of submessages or strings. `message` may be NULL. */
#define HF_EACH(item, message, field)                                                       \
	for (const __typeof__(**(message)->field) *(item),                                  \
		     *const *item##_at = (message) ? (void *)(message)->field : NULL;       \
	     item##_at && item##_at != (void *)((message)->field + (message)->n_##field) && \
	     ((item) = *item##_at);                                                         \
	     item##_at++)

#endif
