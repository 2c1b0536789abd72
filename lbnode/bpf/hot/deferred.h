/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Forwards datagrams without reading their pins, and updates these later (maps/deferral.h).
 *
 * A CPU flushes its queue when that is full, and before it reads the flow table for a datagram. So
 * a flow's later packets on that CPU find its pin. lbnode flushes all queues on each tick, and
 * before it changes a table.
 */
#ifndef HF_LBNODE_BPF_DEFERRED_H
#define HF_LBNODE_BPF_DEFERRED_H

#include "lbnode/bpf/hot/decide.h"

/* Does what hf_apply_decision() would have done for the datagram. Not static, so that the verifier
 * checks it only once. */
__attribute__((noinline)) int hf_apply_queued_pin(__u64 flow_hash, __u32 ids)
{
	const struct hf_packet p = { .protocol = IPPROTO_UDP };
	struct hf_flow f = { .packet = &p, .flow_hash = flow_hash, .backend_id = ids };
	__u64 pin, *cell = hf_flow_find(hf_get_flow_table(), flow_hash, &pin);

	if (cell) {
		hf_refresh_pin(&f, cell, pin);
		return 0;
	}
	hf_create_pin(&f);
	hf_count_new_flow(f.backend_id, ids >> 16);
	return 0;
}

/* Returns the pin in the flow's preferred cell, which may be another flow's. */
HF_INLINE __u64 hf_preferred_pin(__u64 flow_hash)
{
	struct hf_bucket *bucket =
		hf_flow_bucket(hf_get_flow_table(), hf_primary_bucket(flow_hash, bucket_count));

	return bucket ? hf_pin_read(hf_cell_at(bucket, flow_hash >> 8)) : 0;
}

/* Clears the entry if its pin needs no change, as most don't. If the flow is probably new, starts
 * to fetch its other bucket. */
HF_INLINE void hf_screen_queued_pin(volatile struct hf_queued_pin *entry)
{
	const __u64 flow_hash = entry->flow_hash, pin = hf_preferred_pin(flow_hash);
	const __u64 tag = hf_pin_tag(hf_pin(flow_hash, 0, HF_PIN_NONE));

	if (hf_pin_tag(pin) == tag && hf_pin_state(pin) == HF_PIN_UDP &&
	    hf_pin_after_packet(pin, 0) == pin && entry->ids)
		entry->flow_hash = entry->ids = 0;
	else
		hf_bucket_prefetch(
			hf_get_flow_table(),
			hf_alternate_bucket(hf_primary_bucket(flow_hash, bucket_count), tag));
}

/* Applies and clears the queue's entries. Returns false if another CPU is doing that. Not static,
 * so that the verifier checks it only once. */
__attribute__((noinline)) int hf_flush_pin_queue(struct hf_pin_queue *queue)
{
	if (!queue || __sync_lock_test_and_set(&queue->is_locked, true))
		return false;
	/* BPF has no prefetch instruction, but these reads overlap, since nothing depends on them.
	 */
	HF_UNROLL
	for (int i = 0; i < HF_PIN_QUEUE_SIZE; i++)
		hf_preferred_pin(queue->entry[i].flow_hash);
	for (int i = 0; i < HF_PIN_QUEUE_SIZE; i++)
		hf_screen_queued_pin(&queue->entry[i]);
	for (int i = 0; i < HF_PIN_QUEUE_SIZE; i++) {
		volatile struct hf_queued_pin *entry = &queue->entry[i];
		const __u64 flow_hash = entry->flow_hash, ids = entry->ids;

		if (!flow_hash || !ids)
			continue;
		entry->flow_hash = entry->ids = 0;
		hf_apply_queued_pin(flow_hash, ids);
	}
	__sync_lock_test_and_set(&queue->is_locked, false);
	return true;
}

#define HF_CPUS_MAX 8192 /* the most that Linux supports */

/* A callback of bpf_loop(), which ends the loop after the last CPU. */
static long hf_flush_pins_of_cpu(__u32 cpu, void *context __attribute__((unused)))
{
	struct hf_pin_queue *queue = bpf_map_lookup_percpu_elem(&pin_queues, &(__u32){ 0 }, cpu);

	if (queue && queue->count)
		hf_flush_pin_queue(queue);
	return !queue;
}

HF_INLINE struct hf_pin_queue *hf_own_pin_queue(void)
{
	return bpf_map_lookup_elem(&pin_queues, &(__u32){ 0 });
}

/* Flushes this CPU's queue, and makes it start again. */
HF_INLINE void hf_flush_own_pins(void)
{
	struct hf_pin_queue *queue = deferral.is_on ? hf_own_pin_queue() : NULL;

	if (queue && queue->count && hf_flush_pin_queue(queue))
		queue->count = 0;
}

/* In a cache entry, this takes the place of the pin after one datagram has been queued. No cell
 * matches it, so the next datagram gets to hf_try_queue_again(). */
#define HF_PIN_QUEUED_ONCE (~0ULL)

/* A shortcut for hf_decide(): returns true if it has stored in `cached` the backend that the
 * datagram gets whether or not its flow has a pin. */
HF_INLINE bool hf_try_choice_shortcut(struct hf_cached_flow *cached, const struct hf_flow *f,
				      const struct hf_packet *p)
{
	const struct hf_service *service = f->service;
	const struct hf_backend *backend;
	__u16 id;

	/* A trace shows what each packet did to its pin. */
	if (!HF_LIKELY(hf_can_defer_pins(service) && !tracing.is_on &&
		       !do_tables_differ[service->pool & (HF_MAX_POOLS - 1)] &&
		       !deferral.mark[hf_pin_range(f->flow_hash)]))
		return false;
	id = hf_settled_home(service, hf_slot_hash(f->flow_hash));
	if (!HF_LIKELY(hf_should_continue(hf_validate_new_flow(f->table, p)) &&
		       (backend = hf_cache_set_backend(cached, id)) && backend->nexthop &&
		       hf_find_member_state(service, backend, id) == HF_IN_POOL_ACTIVE &&
		       hf_penalty_share(service, p->destination_port, id) == HF_NO_PENALTY))
		return false;
	cached->service = service->id;
	cached->return_ttl = 0;
	cached->slot_state = HF_SLOT_HAS_NO_HOME;
	cached->bucket = 0;
	cached->pin = HF_PIN_QUEUED_ONCE;
	return true;
}

/* Queues the pin of the flow in `cached`. Returns false if the queue is full. */
HF_INLINE bool hf_queue_pin(struct hf_cached_flow *cached)
{
	struct hf_pin_queue *queue = hf_own_pin_queue();
	__u64 at;

	if (!queue)
		return false;
	at = queue->count;
	HF_OPAQUE(at);
	if (!HF_LIKELY(at < HF_PIN_QUEUE_SIZE))
		return false;
	queue->entry[at] = (struct hf_queued_pin){ cached->flow_hash,
						   cached->service << 16 | cached->backend };
	queue->count = at + 1;
	if (at == HF_PIN_QUEUE_SIZE - 1)
		hf_flush_own_pins();
	return true;
}

/* A flow's second datagram gets it shared (hf_share_young_flow()), so it must be queued, too. Only
 * then does the cached decision hold for the rest of its epoch. */
HF_INLINE bool hf_try_queue_again(struct hf_cached_flow *cached)
{
	if (cached->pin != HF_PIN_QUEUED_ONCE || cached->epoch != *(volatile __u32 *)&epoch ||
	    !hf_queue_pin(cached))
		return false;
	cached->bucket = HF_NO_BUCKET;
	return true;
}

/* Returns true if the packet goes to cached->backend, and its pin is deferred. Otherwise the caller
 * must call hf_decide(). */
HF_INLINE bool hf_try_deferred_pin(struct hf_cached_flow *cached, const struct hf_flow *f,
				   const struct hf_packet *p)
{
	bool is_deferred;

	if (p->protocol != IPPROTO_UDP || !deferral.is_on)
		return false;
	is_deferred = hf_try_choice_shortcut(cached, f, p) && hf_queue_pin(cached);
	if (!is_deferred)
		hf_flush_own_pins();
	return is_deferred;
}

#endif
