/* SPDX-License-Identifier: BSD-2-Clause */
/* Loops that declare `item`, a pointer to each entry in turn. The list must not move meanwhile. */
#ifndef HF_LBCTL_EACH_H
#define HF_LBCTL_EACH_H

#define HF_EACH_IN(item, array, count) \
	for (__typeof__(*(array)) *(item) = (array); (item) && (item) < (array) + (count); (item)++)

#define HF_EACH_NODE(node, cluster) HF_EACH_IN (node, (cluster)->nodes, (cluster)->count)

/* For a repeated field of submessages or strings. A message that is NULL has none. */
#define HF_EACH(item, message, field)                                                       \
	for (const __typeof__(**(message)->field) *(item),                                  \
		     *const *item##_at = (message) ? (void *)(message)->field : NULL;       \
	     item##_at && item##_at != (void *)((message)->field + (message)->n_##field) && \
	     ((item) = *item##_at);                                                         \
	     item##_at++)

#endif
