/* SPDX-License-Identifier: BSD-2-Clause */
/* A queue with lanes that take turns, so a long one can't delay the others by more than one item
 * each. */
#ifndef HF_LBNODE_HEALTH_FAIR_QUEUE_H
#define HF_LBNODE_HEALTH_FAIR_QUEUE_H

#include <stdbool.h>
#include <sys/queue.h>

struct hf_fair_queue_item {
	struct hf_fair_queue_lane *lane; /* NULL: the item is not queued */
	TAILQ_ENTRY(hf_fair_queue_item) link;
};

/* A zeroed lane is empty. */
struct hf_fair_queue_lane {
	TAILQ_HEAD(, hf_fair_queue_item) items;
	TAILQ_ENTRY(hf_fair_queue_lane) link;
};

/* The lanes that have items, in the order of their turns. */
TAILQ_HEAD(hf_fair_queue, hf_fair_queue_lane);

/* Adds the item at the end of its lane, or with `is_urgent` at the front. */
void hf_fair_queue_push(struct hf_fair_queue *queue, struct hf_fair_queue_lane *lane,
			struct hf_fair_queue_item *item, bool is_urgent);
/* Removes and returns the next item. There must be one. */
struct hf_fair_queue_item *hf_fair_queue_pop(struct hf_fair_queue *queue);
/* Does nothing if the item is not queued. */
void hf_fair_queue_remove(struct hf_fair_queue *queue, struct hf_fair_queue_item *item);

#endif
