// SPDX-License-Identifier: BSD-2-Clause
/* Exchanges with TLS or HTTP/2 can need more CPU time than the process has. So they wait in a
 * queue, in which pools take turns, and only a few start in each iteration of the loop. Those that
 * run are then served promptly. One that has waited for too long is lost. */
#include "lbnode/health/probes/exchange.h"

#include <fcntl.h>
#include <unistd.h>

#include "lib/base/lateness.h"
#include "lib/config/check_type.h"
#include "lib/daemon/child.h"
#include "lib/daemon/handle.h"

#define STARTS_PER_ITERATION 4
#define TICK_MS		     20
/* How often an exchange can wait for this process: to start, twice in TLS, and for the answer. */
#define EXCHANGE_STEPS 4
/* lbnode may have extended a probe's deadline, so an expired exchange still runs for this long. */
#define EXPIRED_MS (2 * HF_DEADLINE_EXTENSION_MAX_MS)

static struct hf_hash_table exchanges;
static struct hf_fair_queue queue;
static struct hf_fair_queue_lane lanes[HF_CONFIG_POOLS_MAX];
static uv_idle_t starter;
static uv_timer_t ticker;
static struct hf_ms next_tick;

void hf_exchanges_init(void)
{
	TAILQ_INIT(&queue);
	uv_idle_init(uv_default_loop(), &starter);
	uv_timer_init(uv_default_loop(), &ticker);
}

bool hf_exchange_init_poll(struct hf_exchange *e)
{
	e->poll.data = uv_poll_init(uv_default_loop(), &e->poll, e->socket) == 0 ? e : NULL;
	return e->poll.data;
}

bool hf_exchange_start_transfer(struct hf_exchange *e, hf_transfer_done_fn on_done)
{
	const int socket = e->poll.data ? fcntl(e->socket, F_DUPFD_CLOEXEC, 0) : e->socket;

	if (!e->poll.data)
		e->socket = -1;
	e->transfer = (struct hf_transfer){ on_done, e, .socket = socket };
	return socket >= 0 && hf_transfer_start(&e->transfer, e->request);
}

void hf_exchange_end(struct hf_exchange *e)
{
	if (e->poll.data)
		uv_close((uv_handle_t *)&e->poll, hf_handle_free_data);
	hf_transfer_close(&e->transfer);
	if (e->socket >= 0)
		close(e->socket);
	hf_fair_queue_remove(&queue, &e->item);
	hf_hash_remove(&exchanges, e);
	holdfast__exchange_request__free_unpacked(e->request, NULL);
	free(e->answer);
	if (!e->poll.data)
		free(e);
}

void hf_exchange_cancel(uint64_t id)
{
	struct hf_exchange *e = hf_hash_find(&exchanges, &id);

	if (e)
		hf_exchange_end(e);
}

void hf_exchange_report(struct hf_exchange *e, bool passed, const struct hf_cause *cause)
{
	Holdfast__ExchangeResult result = HOLDFAST__EXCHANGE_RESULT__INIT;

	e->state = HF_EXCHANGE_REPORTED;
	e->deadline.ms = hf_now().ms + e->request->linger_ms;
	result.id = e->id;
	result.passed = passed;
	result.text = (char *)(cause ? cause->text : "");
	result.cause_code = cause ? cause->code : HF_CAUSE_OTHER;
	result.has_weight = e->weight.is_known;
	result.weight = e->weight.value;
	hf_child_send_to_parent(&result.base);
}

void hf_exchange_complete(struct hf_exchange *e, bool passed, const struct hf_cause *cause)
{
	hf_exchange_report(e, passed, cause);
	hf_exchange_end(e);
}

static void start_exchange(struct hf_exchange *e)
{
	e->state = HF_EXCHANGE_RUNNING;
	e->deadline.ms = hf_now().ms + e->request->timeout_ms;
	if (e->socket < 0 || !e->ops->start(e))
		hf_exchange_complete(e, false, NULL);
}

static void start_queued(uv_idle_t *idle)
{
	for (int i = 0; i < STARTS_PER_ITERATION && !TAILQ_EMPTY(&queue); i++)
		start_exchange(
			HF_CONTAINER_OF(hf_fair_queue_pop(&queue), struct hf_exchange, item));
	if (TAILQ_EMPTY(&queue))
		uv_idle_stop(idle);
}

/* Lets lbnode time the probe out, and sends it what the server has answered so far. */
static void expire_exchange(struct hf_exchange *e, struct hf_ms now)
{
	Holdfast__ExchangeResult result = HOLDFAST__EXCHANGE_RESULT__INIT;
	char text[HF_EXCERPT_TEXT] = "";

	e->state = HF_EXCHANGE_EXPIRED;
	e->deadline.ms = now.ms + EXPIRED_MS;
	if (e->ops->quote_answer)
		e->ops->quote_answer(e, text);
	result.id = e->id;
	result.is_expired = true;
	result.text = text;
	hf_child_send_to_parent(&result.base);
}

/* Adding up all lags instead would let a busy process wait for ever for a server that hangs. */
static void extend_deadline(struct hf_exchange *e, int64_t lag_ms)
{
	if (e->state != HF_EXCHANGE_RUNNING || lag_ms <= e->longest_lag_ms)
		return;
	e->deadline.ms += EXCHANGE_STEPS * (lag_ms - e->longest_lag_ms);
	e->longest_lag_ms = lag_ms;
}

static void on_exchange_tick(uv_timer_t *timer)
{
	const struct hf_ms now = hf_now(), due = next_tick;
	struct hf_exchange *e;

	next_tick.ms = now.ms + TICK_MS;
	if (!ck_hs_count(&exchanges.set))
		uv_timer_stop(timer);
	for (uint32_t cursor = 0; (e = hf_hash_next(&exchanges, &cursor));) {
		if (hf_timer_is_late(due, now))
			extend_deadline(e, now.ms - due.ms);
		if (now.ms < e->deadline.ms)
			continue;
		if (e->state == HF_EXCHANGE_QUEUED)
			hf_exchange_complete(e, false, NULL);
		else if (e->state == HF_EXCHANGE_RUNNING)
			expire_exchange(e, now);
		else
			hf_exchange_end(e);
	}
}

void hf_exchange_add(const struct hf_exchange_ops *ops, Holdfast__ExchangeRequest *request,
		     int socket)
{
	struct hf_exchange *e = calloc(1, ops->size);

	if (e)
		*e = (struct hf_exchange){ request->id, ops, request, .socket = socket };
	if (!e || !hf_hash_add(&exchanges, HF_U64_KEYS, e))
		abort();
	if (!uv_is_active((uv_handle_t *)&ticker)) {
		next_tick.ms = hf_now().ms + TICK_MS;
		uv_timer_start(&ticker, on_exchange_tick, TICK_MS, TICK_MS);
	}
	if (!request->uses_tls && request->method != HF_METHOD_GRPC) {
		start_exchange(e);
		return;
	}
	e->deadline.ms = hf_now().ms + request->linger_ms / 2;
	hf_fair_queue_push(&queue, &lanes[request->pool_index], &e->item, request->is_urgent);
	uv_idle_start(&starter, start_queued);
}
