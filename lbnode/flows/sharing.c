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

void hf_sharing_init(struct hf_sharing *s, struct hf_bucket *buckets, struct hf_marks *marks,
		     uint32_t count, uint64_t *counters, const struct hf_sharing_output *output,
		     void *context)
{
	*s = (struct hf_sharing){
		.buckets = buckets,
		.marks = marks,
		.counters = counters,
		.count = count,
		.output = output,
		.context = context,
	};
}

void hf_sharing_set_open(struct hf_sharing *s, bool is_open)
{
	s->open = is_open;
}

void hf_sharing_set_crowded(struct hf_sharing *s, bool is_crowded)
{
	s->is_crowded = is_crowded;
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

/* Whether no packet has arrived since the pin was exported or, if it was not, for a step of its
 * timeout. A weak pin gets HF_PIN_IDLE_WEAK in its first sweep, although its packets have just
 * arrived. */
static bool is_silent(uint64_t pin)
{
	uint64_t idle = pin & HF_PIN_IDLE_MASK;

	return idle >= HF_PIN_IDLE_SILENT && idle != HF_PIN_IDLE_WEAK;
}

/* Makes the pin silent, so that the next packet changes it. If a packet changes the pin at this
 * moment, there is nothing more to do. */
static void watch_pin(__u64 *cell, uint64_t pin)
{
	uint64_t watched = hf_pin_watched(pin);

	watched += !is_silent(watched);
	if (watched != pin)
		hf_pin_swap(cell, pin, watched);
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
	bool is_first = mark->when == WHEN_SEEN;
	bool is_exception;

	if (!is_first && seconds_since(s, mark->when) < HF_REFRESH_MS / 1000)
		return;
	is_exception = s->output->is_exception(s->context, digest, hf_pin_backend(pin));
	if (!export_pin(s, digest, pin, is_exception, is_silent(pin) ? HF_SILENT_AGE : HF_AGE(0)))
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

	if (!is_shared(s, pin) || (mark->print == print_of(pin) && mark->when != WHEN_SEEN))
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

			if (mark->when != WHEN_LISTED)
				mark->when =
					mark->when >= WHEN_KEPT_AGAIN ? WHEN_KEPT_AGAIN : WHEN_SEEN;
		}
	}
}

static void mark_pin(struct hf_sharing *s, __u64 *cell, uint64_t pin, uint16_t when)
{
	uint64_t at = cell - &s->buckets[0].pin[0];

	*mark_of(s, at / HF_BUCKET_PINS, at % HF_BUCKET_PINS) =
		(struct hf_mark){ print_of(pin), when };
}

static uint64_t with_idle(uint64_t pin, uint64_t idle)
{
	return (pin & ~HF_PIN_IDLE_MASK) | idle;
}

/* Inserts and marks a pin. False: there is no room. */
static bool insert_pin(struct hf_sharing *s, uint64_t digest, uint64_t pin, uint16_t when)
{
	uint64_t found = 0;
	__u64 *cell;

	if (hf_flow_put(table_of(s), digest, pin) == HF_INSERTED_NOT) {
		s->counters[HF_SHARING_RECORDS_NO_ROOM]++;
		return false;
	}
	cell = hf_flow_find(table_of(s), digest, (__u64 *)&found);
	if (cell)
		mark_pin(s, cell, found, when);
	return true;
}

static bool is_marked_kept(const struct hf_sharing *s, const __u64 *cell, uint64_t pin)
{
	uint64_t at = cell - &s->buckets[0].pin[0];

	return hf_sharing_keeps(s, at / HF_BUCKET_PINS, at % HF_BUCKET_PINS, pin);
}

/* Whether the flow's packets arrive at this node. Then a record adds nothing. */
static bool is_ours(const struct hf_sharing *s, const __u64 *cell, uint64_t pin)
{
	enum hf_pin_state state = hf_pin_state(pin);

	if (is_marked_kept(s, cell, pin))
		return false;
	return state != HF_PIN_ADOPTED && state != HF_PIN_UDP_NEW &&
	       (state == HF_PIN_EMBRYONIC || !is_silent(pin));
}

/* Finds the record's backend. False: it is unknown here, or no pin can be made of the record. */
static bool read_record(struct hf_sharing *s, const struct hf_record *record, uint16_t *backend,
			enum hf_pin_state *state)
{
	*backend = s->output->backend(s->context, record->backend);
	*state = record->key & HF_RECORD_STATE;
	if (*backend == HF_NO_BACKEND)
		s->counters[HF_SHARING_RECORDS_STRANGE]++;
	return *backend && (*state == HF_PIN_ESTABLISHED || *state == HF_PIN_UDP);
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

void hf_sharing_keep(struct hf_sharing *s, const struct hf_record *record)
{
	uint64_t digest = hf_record_digest(record), pin = 0, next;
	enum hf_pin_state state;
	uint16_t backend;
	__u64 *cell;

	if (!read_record(s, record, &backend, &state))
		return;
	next = with_idle(hf_pin(digest, backend, state), HF_PIN_IDLE_SILENT);
	cell = hf_flow_find(table_of(s), digest, (__u64 *)&pin);
	if (!cell && !has_room_for_others(s, digest)) {
		s->counters[HF_SHARING_RECORDS_NO_ROOM]++;
		return;
	}
	if (!cell) {
		s->counters[HF_SHARING_RECORDS_KEPT] += insert_pin(s, digest, next, WHEN_KEPT);
		return;
	}
	next |= pin & HF_PIN_AWAY;
	if (is_ours(s, cell, pin) || hf_pin_is_over(pin))
		return;
	/* The pin is this node's own, if silent, and has the same backend: it stays. */
	if (hf_pin_backend(pin) == backend && hf_pin_state(pin) == state &&
	    !is_marked_kept(s, cell, pin))
		return;
	if (hf_pin_swap(cell, pin, next))
		mark_pin(s, cell, next, WHEN_KEPT);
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
	mark_pin(s, cell, pin, when_now(s));
	watch_pin(cell, pin);
	s->counters[HF_SHARING_RECORDS_EXPORTED]++;
}

uint64_t hf_sharing_pin_of(const struct hf_sharing *s, uint64_t digest)
{
	uint64_t pin = 0;

	return hf_flow_find(table_of(s), digest, (__u64 *)&pin) ? pin : 0;
}

void hf_sharing_asked(struct hf_sharing *s, uint32_t count)
{
	s->counters[HF_SHARING_FLOWS_ASKED] += count;
}

void hf_sharing_told(struct hf_sharing *s, const struct hf_record *record, bool guessed)
{
	uint64_t digest = hf_record_digest(record), pin = 0, next;
	enum hf_pin_state state;
	uint16_t backend;
	__u64 *cell;

	s->counters[HF_SHARING_FLOWS_TOLD]++;
	if (!read_record(s, record, &backend, &state))
		return;
	next = with_idle(hf_pin(digest, backend, state), 0);
	cell = hf_flow_find(table_of(s), digest, (__u64 *)&pin);
	if (!cell) {
		insert_pin(s, digest, next, WHEN_SEEN);
		return;
	}
	next |= pin & HF_PIN_AWAY;
	if (guessed && hf_pin_backend(pin) == backend)
		return;
	if ((guessed || !is_ours(s, cell, pin)) && hf_pin_swap(cell, pin, next))
		mark_pin(s, cell, next, WHEN_SEEN);
}

/* Takes a claim about a flow whose packets arrive at another node, which has asked the backend. The
 * pin is kept like a record, and exported once. It becomes this node's own when packets of the flow
 * arrive here. */
static void keep_claimed(struct hf_sharing *s, uint64_t digest, uint64_t pin)
{
	bool exception = s->output->is_exception(s->context, digest, hf_pin_backend(pin));
	bool told = s->open && export_pin(s, digest, pin, exception, HF_AGE(0));

	insert_pin(s, digest, with_idle(pin, HF_PIN_IDLE_SILENT),
		   told ? WHEN_KEPT : WHEN_KEPT_AGAIN);
}

/* Takes a claim about a flow that has a pin. False: the pin is known to be right, or the connection
 * is over. */
static bool check_claim(struct hf_sharing *s, uint64_t digest, uint16_t backend, __u64 *cell,
			uint64_t pin)
{
	uint64_t next = with_idle(hf_pin(digest, backend, HF_PIN_ESTABLISHED), 0);
	uint64_t at = cell - &s->buckets[0].pin[0];
	bool is_guess = hf_pin_state(pin) == HF_PIN_ADOPTED;

	if (!is_guess && (hf_pin_state(pin) != HF_PIN_ESTABLISHED || !is_marked_kept(s, cell, pin)))
		return false;
	next |= pin & HF_PIN_AWAY;
	/* A packet has changed the pin at this moment: the node asks again. */
	if (!hf_pin_swap(cell, pin, next))
		return true;
	mark_pin(s, cell, next, WHEN_SEEN);
	s->counters[HF_SHARING_FLOWS_CLAIMED]++;
	hf_sharing_visit(s, at / HF_BUCKET_PINS, at % HF_BUCKET_PINS, s->now);
	return true;
}

void hf_sharing_claimed(struct hf_sharing *s, uint64_t digest, uint16_t backend, struct hf_ms now)
{
	uint64_t pin = 0;
	__u64 *cell;

	s->now = now;
	digest &= HF_DIGEST_MASK;
	cell = hf_flow_find(table_of(s), digest, (__u64 *)&pin);
	if (cell && hf_pin_state(pin) == HF_PIN_ESTABLISHED && hf_pin_backend(pin) == backend) {
		if (!hf_pin_is_firm(pin))
			hf_pin_swap(cell, pin, with_idle(pin, 0));
		return;
	}
	if (backend == HF_NO_BACKEND || (cell && !check_claim(s, digest, backend, cell, pin))) {
		s->counters[HF_SHARING_CLAIMS_REFUSED]++;
		return;
	}
	if (cell)
		return;
	s->counters[HF_SHARING_FLOWS_CLAIMED]++;
	keep_claimed(s, digest, hf_pin(digest, backend, HF_PIN_ESTABLISHED));
}

void hf_sharing_guess(struct hf_sharing *s, uint64_t digest, uint16_t backend,
		      enum hf_pin_state state)
{
	uint64_t pin = 0;

	if (hf_flow_find(table_of(s), digest, (__u64 *)&pin))
		return;
	s->counters[HF_SHARING_FLOWS_GUESSED]++;
	hf_flow_put(table_of(s), digest, hf_pin(digest, backend, state));
}

/* Undoes the ageing of a pin. It stays weak or firm. */
static void renew_listed(__u64 *cell, uint64_t pin)
{
	const uint64_t idle = pin & HF_PIN_IDLE_MASK;
	const uint64_t least = idle > HF_PIN_IDLE_WEAK ? HF_PIN_IDLE_WEAK + 1 : HF_PIN_IDLE_SILENT;

	if (idle > least && idle != HF_PIN_IDLE_WEAK && hf_pin_state(pin) != HF_PIN_EMBRYONIC)
		hf_pin_swap(cell, pin, with_idle(pin, least));
}

/* Whether a pin of a connection that is at home can go. The newest ones are being watched. */
static bool is_spare(const struct hf_sharing *s, const __u64 *cell, uint64_t pin, uint16_t home)
{
	if (hf_pin_backend(pin) != home)
		return hf_pin_is_over(pin) || !is_ours(s, cell, pin);
	return hf_pin_state(pin) != HF_PIN_EMBRYONIC && (pin & HF_PIN_IDLE_MASK) != HF_PIN_IDLE_NEW;
}

static uint16_t when_of(const struct hf_sharing *s, const __u64 *cell)
{
	uint64_t at = cell - &s->buckets[0].pin[0];

	return mark_of(s, at / HF_BUCKET_PINS, at % HF_BUCKET_PINS)->when;
}

/* Whether a connection that needs a pin gets a new one in place of `pin`. */
static bool yields_to_list(const struct hf_sharing *s, const __u64 *cell, uint64_t pin,
			   uint16_t backend)
{
	if (hf_pin_backend(pin) != backend)
		return hf_pin_is_over(pin) || is_silent(pin) || !is_ours(s, cell, pin);
	return !hf_pin_is_firm(pin) || hf_pin_is_over(pin) || when_of(s, cell) >= WHEN_LISTED;
}

uint16_t hf_sharing_listed(struct hf_sharing *s, uint64_t digest, uint16_t backend,
			   enum hf_listed listed)
{
	const uint16_t when = listed == HF_LISTED_NEEDS_PIN ? WHEN_LISTED : WHEN_SEEN;
	const enum hf_pin_state state =
		listed == HF_LISTED_ELSEWHERE ? HF_PIN_ADOPTED : HF_PIN_ESTABLISHED;
	uint64_t pin = 0, next = with_idle(hf_pin(digest, backend, state), HF_PIN_IDLE_SILENT);
	__u64 *cell = hf_flow_find(table_of(s), digest, (__u64 *)&pin);

	if (!cell) {
		if (listed < HF_LISTED_ELSEWHERE || s->is_crowded ||
		    !insert_pin(s, digest, next, when))
			return HF_NO_BACKEND;
		s->counters[HF_SHARING_FLOWS_LISTED]++;
		return backend;
	}
	if (listed == HF_LISTED_AT_HOME && is_spare(s, cell, pin, backend)) {
		hf_pin_swap(cell, pin, 0);
	} else if (listed >= HF_LISTED_NEEDS_PIN && yields_to_list(s, cell, pin, backend)) {
		if (!hf_pin_swap(cell, pin, next | (pin & HF_PIN_AWAY)))
			return HF_NO_BACKEND;
		mark_pin(s, cell, next, when);
	} else if (hf_pin_backend(pin) == backend) {
		renew_listed(cell, pin);
	} else if (listed >= HF_LISTED_NEEDS_PIN) {
		/* The port was used again. Packets will show whether this pin is current. */
		hf_pin_swap(cell, pin,
			    with_idle(pin, hf_pin_is_firm(pin) ? HF_PIN_IDLE_SILENT
							       : HF_PIN_IDLE_WEAK + 1));
	}
	return hf_pin_backend(hf_pin_read(cell));
}
