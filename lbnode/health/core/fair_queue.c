// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/health/core/fair_queue.h"

#include <stddef.h>

void hf_fair_queue_push(struct hf_fair_queue *queue, struct hf_fair_queue_lane *lane,
			struct hf_fair_queue_item *item, bool is_urgent)
{
	if (TAILQ_EMPTY(&lane->items)) {
		TAILQ_INIT(&lane->items);
		TAILQ_INSERT_TAIL(queue, lane, link);
	}
	item->lane = lane;
	if (is_urgent)
		TAILQ_INSERT_HEAD(&lane->items, item, link);
	else
		TAILQ_INSERT_TAIL(&lane->items, item, link);
}

void hf_fair_queue_remove(struct hf_fair_queue *queue, struct hf_fair_queue_item *item)
{
	if (!item->lane)
		return;
	TAILQ_REMOVE(&item->lane->items, item, link);
	if (TAILQ_EMPTY(&item->lane->items))
		TAILQ_REMOVE(queue, item->lane, link);
	item->lane = NULL;
}

struct hf_fair_queue_item *hf_fair_queue_pop(struct hf_fair_queue *queue)
{
	struct hf_fair_queue_lane *lane = TAILQ_FIRST(queue);
	struct hf_fair_queue_item *item = TAILQ_FIRST(&lane->items);

	TAILQ_REMOVE(queue, lane, link);
	TAILQ_INSERT_TAIL(queue, lane, link);
	hf_fair_queue_remove(queue, item);
	return item;
}
