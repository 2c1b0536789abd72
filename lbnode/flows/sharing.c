// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/flows/sharing.h"

#include "lbnode/bpf/flow_table.h"
#include "lbnode/bpf/types.h"

/* A mark's `when` is a second of the clock, from 1 on, modulo WHEN_RANGE; or one of these. */
#define WHEN_SEEN	0 /* not exported yet */
#define WHEN_RANGE	60000
#define WHEN_KEPT	0xffff /* kept for others */
#define WHEN_KEPT_AGAIN 0xfffe /* kept for others, and to be exported once */
#define WHEN_LISTED	0xfffd /* by its backend; exported when a packet of its flow comes */
#define WHEN_POSTPONED	0xff00 /* plus the passes that its first export still waits for */

#define POSTPONED_PASSES 12 /* two lists */

/* Pins that are kept for others take at most this many of the 16 cells in a flow's two buckets. The
 * other cells are for flows whose packets arrive here. Otherwise, a flood on other nodes would fill
 * this node's table. In a table that is as full as planned, two thirds of the pins are kept ones,
 * seven on average. If a record finds no place here, syncd still knows it. */
#define KEPT_MOST 10

_Static_assert(HF_PIN_STATES - 1 <= HF_RECORD_STATE, "a record has room for each state of a pin");

static struct hf_flow_table table_of(const struct hf_sharing *s)
{
	return (struct hf_flow_table){ s->buckets, s->count };
}

static struct hf_mark *mark_of(const struct hf_sharing *s, uint32_t bucket, uint32_t place)
{
	return &s->marks[bucket].mark[place];
}

/* A fingerprint that almost certainly differs from that of the pin that was in the same cell
 * before. */
static uint16_t print_of(uint64_t pin)
{
	uint64_t h = (pin >> 8) * 0x9e3779b97f4a7c15ULL;

	return h >> 48 | 1;
}

static uint16_t when_now(const struct hf_sharing *s)
{
	return s->now.ms / 1000 % WHEN_RANGE + 1;
}

static uint32_t seconds_since(const struct hf_sharing *s, uint16_t when)
{
	return (when_now(s) + WHEN_RANGE - when) % WHEN_RANGE;
}

static bool is_shared(const struct hf_sharing *s, uint64_t pin)
{
	return (hf_pin_state(pin) == HF_PIN_ESTABLISHED || hf_pin_state(pin) == HF_PIN_UDP) &&
	       (hf_pin_is_firm(pin) || !s->is_crowded);
}

bool hf_sharing_keeps(const struct hf_sharing *s, uint32_t bucket, uint32_t place, uint64_t pin)
{
	const struct hf_mark *mark = mark_of(s, bucket, place);

	return mark->print == print_of(pin) && mark->when >= WHEN_KEPT_AGAIN;
}

static bool is_unexported(const struct hf_mark *mark)
{
	return mark->when == WHEN_SEEN ||
	       (mark->when >= WHEN_POSTPONED && mark->when < WHEN_LISTED);
}

/* Makes the pin silent, so that the next packet changes it. If a packet changes the pin at this
 * moment, there is nothing more to do. */
static void watch_pin(__u64 *cell, uint64_t pin)
{
	if (!hf_pin_is_silent(pin))
		hf_pin_swap(cell, pin, hf_pin_silenced(pin));
}

static bool export_pin(struct hf_sharing *s, uint64_t digest, uint64_t pin, bool is_exception,
		       struct hf_age age)
{
	const struct hf_record record = {
		.key = digest | hf_pin_state(pin) | (is_exception ? HF_RECORD_EXCEPTION : 0),
		.backend = s->output->name(s->context, hf_pin_backend(pin)),
	};

	return record.backend && s->output->export(s->context, &record, age);
}

/* A pin that is kept for others becomes this node's own as soon as a packet has come. */
static void visit_kept(struct hf_sharing *s, struct hf_mark *mark, uint64_t digest, uint64_t pin)
{
	if ((pin & HF_PIN_IDLE_MASK) < HF_PIN_IDLE_SILENT)
		mark->when = WHEN_SEEN;
	else if (mark->when == WHEN_KEPT_AGAIN && export_pin(s, digest, pin, false, HF_SILENT_AGE))
		mark->when = WHEN_KEPT;
}

static void visit_own(struct hf_sharing *s, struct hf_mark *mark, uint64_t digest, __u64 *cell,
		      uint64_t pin)
{
	bool is_first = is_unexported(mark);
	bool is_exception;

	if (!is_first && seconds_since(s, mark->when) < HF_REFRESH_MS / 1000)
		return;
	is_exception = s->output->is_exception(s->context, digest, hf_pin_backend(pin));
	if (!export_pin(s, digest, pin, is_exception,
			hf_pin_is_silent(pin) ? HF_SILENT_AGE : HF_AGE(0)))
		return;
	mark->when = when_now(s);
	watch_pin(cell, pin);
	if (!is_first) {
		s->counters[HF_SHARING_RECORDS_REFRESHED]++;
		return;
	}
	s->counters[HF_SHARING_RECORDS_EXPORTED]++;
	s->counters[HF_SHARING_RECORDS_EXCEPTIONS] += is_exception;
}

void hf_sharing_visit(struct hf_sharing *s, uint32_t bucket, uint32_t place, struct hf_ms now)
{
	struct hf_mark *mark = mark_of(s, bucket, place);
	__u64 *cell = &s->buckets[bucket].pin[place];
	uint64_t pin = hf_pin_read(cell), digest;
	bool is_known;

	if (hf_pin_is_over(pin) && mark->when < WHEN_KEPT_AGAIN)
		mark->print = 0; /* the next connection from its port may get the same pin */
	if (!s->open || !is_shared(s, pin))
		return;
	s->now = now;
	digest = hf_pin_digest(pin, bucket, s->count);
	is_known = mark->print == print_of(pin);
	if (!is_known)
		*mark = (struct hf_mark){ print_of(pin), WHEN_SEEN };
	if (mark->when >= WHEN_LISTED)
		visit_kept(s, mark, digest, pin);
	else if (is_known || s->output->is_exception(s->context, digest, hf_pin_backend(pin)))
		visit_own(s, mark, digest, cell, pin);
}

void hf_sharing_unlist(struct hf_sharing *s, uint32_t bucket, uint32_t place)
{
	if (mark_of(s, bucket, place)->when == WHEN_LISTED)
		mark_of(s, bucket, place)->when = WHEN_SEEN;
}

bool hf_sharing_postpones(struct hf_sharing *s, uint32_t bucket, uint32_t place)
{
	const uint16_t print = print_of(hf_pin_read(&s->buckets[bucket].pin[place]));
	struct hf_mark *mark = mark_of(s, bucket, place);

	if (mark->print != print)
		*mark = (struct hf_mark){ print, WHEN_POSTPONED + POSTPONED_PASSES };
	if (mark->when <= WHEN_POSTPONED || mark->when >= WHEN_LISTED)
		return false;
	mark->when--;
	return true;
}

void hf_sharing_tables_changed(struct hf_sharing *s)
{
	s->urgent = true;
	s->urgent_next = 0;
}

/* Exports the pin if it is an exception that has not been exported. True: there was no room for it.
 */
static bool export_exception(struct hf_sharing *s, uint32_t bucket, uint32_t place)
{
	uint64_t pin = hf_pin_read(&s->buckets[bucket].pin[place]);
	struct hf_mark *mark = mark_of(s, bucket, place);
	uint64_t digest;

	if (!is_shared(s, pin) || (mark->print == print_of(pin) && !is_unexported(mark)))
		return false;
	digest = hf_pin_digest(pin, bucket, s->count);
	if (!s->output->is_exception(s->context, digest, hf_pin_backend(pin)))
		return false;
	*mark = (struct hf_mark){ print_of(pin), WHEN_SEEN };
	visit_own(s, mark, digest, &s->buckets[bucket].pin[place], pin);
	return mark->when == WHEN_SEEN && s->output->name(s->context, hf_pin_backend(pin));
}

bool hf_sharing_find_exceptions(struct hf_sharing *s, struct hf_ms now)
{
	s->now = now;
	if (!s->open)
		return true;
	for (; s->urgent && s->urgent_next < s->count; s->urgent_next++)
		for (uint32_t place = 0; place < HF_BUCKET_PINS; place++)
			if (export_exception(s, s->urgent_next, place))
				return false;
	s->urgent = false;
	return true;
}

/* The shard of the lowest digest that has this home bucket. */
static uint32_t shard_of_bucket(const struct hf_sharing *s, uint32_t bucket)
{
	return hf_shard(hf_first_of_bucket(bucket, s->count) << 32);
}

/* Both buckets and shards are in the order of their digests. An away bucket is in the same page. */
void hf_sharing_again(struct hf_sharing *s, const struct hf_shard_set *shards)
{
	for (uint32_t bucket = 0; bucket < s->count; bucket++) {
		uint32_t page_end = bucket | (HF_PAGE_BUCKETS - 1);
		uint32_t first = shard_of_bucket(s, bucket & ~(HF_PAGE_BUCKETS - 1));
		uint32_t last = hf_shard((hf_first_of_bucket(page_end + 1, s->count) - 1) << 32);

		while (first <= last && !hf_shard_in(shards, first))
			first++;
		if (first > last) {
			bucket = page_end;
			continue;
		}
		for (uint32_t i = 0; i < HF_BUCKET_PINS; i++) {
			struct hf_mark *mark = mark_of(s, bucket, i);

			if (mark->when != WHEN_LISTED && !is_unexported(mark))
				mark->when =
					mark->when >= WHEN_KEPT_AGAIN ? WHEN_KEPT_AGAIN : WHEN_SEEN;
		}
	}
}

static struct hf_mark *mark_at(const struct hf_sharing *s, const __u64 *cell)
{
	uint64_t at = cell - &s->buckets[0].pin[0];

	return mark_of(s, at / HF_BUCKET_PINS, at % HF_BUCKET_PINS);
}

/* The one place that reads a pin's origin from its state, idle count and mark. */
static enum hf_held_pin classify_pin(const struct hf_sharing *s, const __u64 *cell, uint64_t pin)
{
	const enum hf_pin_state state = hf_pin_state(pin);
	const struct hf_mark *mark = mark_at(s, cell);

	if (state == HF_PIN_ADOPTED || state == HF_PIN_UDP_NEW)
		return HF_HELD_GUESS;
	if (hf_pin_is_over(pin))
		return HF_HELD_OVER;
	if (state == HF_PIN_EMBRYONIC || (pin & HF_PIN_IDLE_MASK) == HF_PIN_IDLE_NEW)
		return HF_HELD_NEW;
	if (mark->print == print_of(pin) && mark->when >= WHEN_LISTED && pin & HF_PIN_IDLE_MASK)
		return mark->when == WHEN_LISTED ? HF_HELD_LISTED : HF_HELD_RECORD;
	return hf_pin_is_silent(pin) ? HF_HELD_SILENT : HF_HELD_ACTIVE;
}

/* How the pin of each offer begins, if it is taken. */
static const struct {
	uint8_t idle;
	uint16_t when;
} offered[HF_OFFER_KINDS] = {
	[HF_OFFER_GUESS] = { HF_PIN_IDLE_SILENT, WHEN_SEEN },
	[HF_OFFER_RECORD] = { HF_PIN_IDLE_SILENT, WHEN_KEPT },
	[HF_OFFER_ANSWER] = { 0, WHEN_SEEN },
	[HF_OFFER_CORRECTION] = { 0, WHEN_SEEN },
	[HF_OFFER_CLAIM] = { 0, WHEN_SEEN },
	[HF_OFFER_EXCEPTION] = { HF_PIN_IDLE_SILENT, WHEN_LISTED },
	[HF_OFFER_FOR_RECORD] = { HF_PIN_IDLE_SILENT, WHEN_SEEN },
	[HF_OFFER_AT_CHOICE] = { HF_PIN_IDLE_SILENT, WHEN_SEEN },
};

static uint64_t with_idle(uint64_t pin, uint64_t idle)
{
	return (pin & ~HF_PIN_IDLE_MASK) | idle;
}

static uint32_t count_kept(const struct hf_sharing *s, uint32_t bucket)
{
	uint32_t kept = 0;

	for (uint32_t i = 0; i < HF_BUCKET_PINS; i++)
		kept += hf_sharing_keeps(s, bucket, i, hf_pin_read(&s->buckets[bucket].pin[i]));
	return kept;
}

static bool has_room_for_others(const struct hf_sharing *s, uint64_t digest)
{
	uint32_t home = hf_home_bucket(digest, s->count);
	uint64_t tag = hf_pin_tag(hf_pin(digest, 0, HF_PIN_NONE));

	return count_kept(s, home) + count_kept(s, hf_away_bucket(home, tag)) < KEPT_MOST;
}

/* Writes the offer in place of `pin` or, if `cell` is NULL, inserts it. False: there is no room, or
 * a packet has changed the pin at this moment. */
static bool take_offer(struct hf_sharing *s, const struct hf_offer *o, __u64 *cell, __u64 pin)
{
	const uint64_t next =
		with_idle(hf_pin(o->digest, o->backend, o->state), offered[o->kind].idle);

	if (cell && !hf_pin_swap(cell, pin, next | (pin & HF_PIN_AWAY)))
		return false;
	if (!cell && (o->kind != HF_OFFER_RECORD || has_room_for_others(s, o->digest)) &&
	    hf_flow_put(table_of(s), o->digest, next) != HF_INSERTED_NOT)
		cell = hf_flow_find(table_of(s), o->digest, &pin);
	if (cell)
		*mark_at(s, cell) = (struct hf_mark){ print_of(next), offered[o->kind].when };
	else
		s->counters[HF_SHARING_RECORDS_NO_ROOM] += o->kind != HF_OFFER_GUESS;
	return cell;
}

bool hf_sharing_offer(struct hf_sharing *s, const struct hf_offer *o)
{
	__u64 pin = 0, *cell = hf_flow_find(table_of(s), o->digest, &pin);
	const enum hf_held_pin held = cell ? classify_pin(s, cell, pin) : HF_HELD_NONE;
	const enum hf_ruling ruling =
		hf_arbitrate(held, o->kind, hf_pin_backend(pin) == o->backend, o->rival);

	if (ruling == HF_TAKE)
		return take_offer(s, o, cell, pin);
	if (!cell)
		return false;
	if (ruling == HF_REMOVE)
		hf_pin_swap(cell, pin, 0);
	/* The idle count of a half-open connection tells whether it gets an answer. */
	else if (ruling == HF_RENEW && hf_pin_state(pin) != HF_PIN_EMBRYONIC)
		hf_pin_swap(cell, pin, with_idle(pin, offered[o->kind].idle));
	else if (ruling == HF_WATCH && hf_pin_state(pin) != HF_PIN_EMBRYONIC)
		watch_pin(cell, pin);
	return false;
}

static bool offer_record(struct hf_sharing *s, enum hf_offer_kind kind, const struct hf_record *r)
{
	const struct hf_offer o = { .kind = kind,
				    .digest = hf_record_digest(r),
				    .backend = s->output->backend(s->context, r->backend),
				    .state = r->key & HF_RECORD_STATE };

	s->counters[HF_SHARING_RECORDS_STRANGE] += o.backend == HF_NO_BACKEND;
	return o.backend && (o.state == HF_PIN_ESTABLISHED || o.state == HF_PIN_UDP) &&
	       hf_sharing_offer(s, &o);
}

void hf_sharing_keep(struct hf_sharing *s, const struct hf_record *record)
{
	const bool is_new = !hf_sharing_pin_of(s, hf_record_digest(record));

	s->counters[HF_SHARING_RECORDS_KEPT] += offer_record(s, HF_OFFER_RECORD, record) && is_new;
}

bool hf_sharing_learn(struct hf_sharing *s, uint64_t digest, uint16_t backend,
		      enum hf_pin_state state)
{
	const struct hf_record record = {
		.key = (digest & HF_DIGEST_MASK) | state | HF_RECORD_EXCEPTION,
		.backend = s->output->name(s->context, backend),
	};

	hf_sharing_keep(s, &record);
	return !s->open || s->output->export(s->context, &record, HF_SILENT_AGE);
}

/* Exports the pin as an exception, since only exceptions don't wait until a batch is full. */
void hf_sharing_publish(struct hf_sharing *s, uint64_t digest, struct hf_ms now)
{
	uint64_t pin = 0;
	__u64 *cell = hf_flow_find(table_of(s), digest, (__u64 *)&pin);

	s->now = now;
	if (!s->open || !cell || !export_pin(s, digest & HF_DIGEST_MASK, pin, true, HF_AGE(0)))
		return;
	*mark_at(s, cell) = (struct hf_mark){ print_of(pin), when_now(s) };
	watch_pin(cell, pin);
	s->counters[HF_SHARING_RECORDS_EXPORTED]++;
}

void hf_sharing_note_young(struct hf_sharing *s, uint64_t digest, struct hf_ms now)
{
	if (s->young_in - s->young_out == HF_YOUNG_MOST)
		return;
	s->young[s->young_in % HF_YOUNG_MOST].digest = digest;
	s->young[s->young_in++ % HF_YOUNG_MOST].due.ms = now.ms + HF_YOUNG_MS;
}

void hf_sharing_publish_young(struct hf_sharing *s, struct hf_ms now)
{
	while (s->young_out != s->young_in &&
	       s->young[s->young_out % HF_YOUNG_MOST].due.ms <= now.ms) {
		const uint64_t digest = s->young[s->young_out++ % HF_YOUNG_MOST].digest;

		if (is_shared(s, hf_sharing_pin_of(s, digest)))
			hf_sharing_publish(s, digest, now);
	}
}

uint64_t hf_sharing_pin_of(const struct hf_sharing *s, uint64_t digest)
{
	uint64_t pin = 0;

	return hf_flow_find(table_of(s), digest, (__u64 *)&pin) ? pin : 0;
}

void hf_sharing_told(struct hf_sharing *s, const struct hf_record *record, bool guessed)
{
	s->counters[HF_SHARING_FLOWS_TOLD]++;
	offer_record(s, guessed ? HF_OFFER_CORRECTION : HF_OFFER_ANSWER, record);
}

void hf_sharing_guess(struct hf_sharing *s, uint64_t digest, uint16_t backend,
		      enum hf_pin_state state)
{
	const struct hf_offer o = { HF_OFFER_GUESS, digest, backend, state, HF_RIVAL_UNKNOWN };

	s->counters[HF_SHARING_FLOWS_GUESSED] += hf_sharing_offer(s, &o);
}

/* A flow without a pin is another node's, for which this one has asked the backend. Its pin is kept
 * like a record, and exported once. */
void hf_sharing_claimed(struct hf_sharing *s, uint64_t digest, uint16_t backend, struct hf_ms now)
{
	const bool is_here = hf_sharing_pin_of(s, digest);
	const struct hf_offer o = { is_here ? HF_OFFER_CLAIM : HF_OFFER_RECORD, digest, backend,
				    HF_PIN_ESTABLISHED, HF_RIVAL_UNKNOWN };
	const bool is_taken = backend && hf_sharing_offer(s, &o);
	__u64 pin = 0, *cell = hf_flow_find(table_of(s), digest, &pin);

	s->now = now;
	digest &= HF_DIGEST_MASK;
	s->counters[HF_SHARING_FLOWS_CLAIMED] += is_taken;
	s->counters[HF_SHARING_CLAIMS_REFUSED] +=
		!cell || hf_pin_backend(pin) != backend || hf_pin_state(pin) != o.state;
	if (!is_taken || !cell)
		return;
	if (is_here && s->open)
		visit_own(s, mark_at(s, cell), digest, cell, pin);
	else if (!is_here &&
		 !(s->open &&
		   export_pin(s, digest, pin, s->output->is_exception(s->context, digest, backend),
			      HF_AGE(0))))
		mark_at(s, cell)->when = WHEN_KEPT_AGAIN;
}
