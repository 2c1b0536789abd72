/* SPDX-License-Identifier: BSD-2-Clause */
/* An arena allocator for the parts of a reply to lbctl. Its memory is valid until the next command
 * calls hf_scratch_clear(). Replies are paginated, so the arena does not run out. */
#ifndef HF_LBNODE_SCRATCH_H
#define HF_LBNODE_SCRATCH_H

#include <protobuf-c/protobuf-c.h>

#include "lib/net/address.h"

/* Appends the pointer `item` to the repeated protobuf field `field` of the message `to`, and
 * returns `item`. Nothing but this macro may fill that field. */
#define HF_APPEND(to, field, item)                                    \
	((to)->field = hf_scratch_grow((to)->field, (to)->n_##field), \
	 (to)->field[(to)->n_##field++] = (item))
/* Allocates and initializes a protobuf message. `type` is the message's name in snake case, such as
 * `service_state`. */
#define HF_NEW(type) hf_scratch_message(&holdfast__##type##__descriptor)
/* Formats an address or a prefix into the arena, with one of the functions of lib/net/address.h. */
#define HF_TEXT_BY(format, value) ((char *)format(value, hf_scratch(HF_ADDRESS_TEXT)))

void hf_scratch_clear(void);
/* Allocates `size` bytes, which are not zeroed. Aborts if the arena is full. */
void *hf_scratch(size_t size);
char *hf_scratch_copy(const char *text);
void *hf_scratch_message(const ProtobufCMessageDescriptor *type);
/* Returns an array with the same `count` pointers as `list`, and space for one more. */
void *hf_scratch_grow(void *list, size_t count);

#endif
