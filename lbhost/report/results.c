// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/report/results.h"

#include <netinet/in.h>
#include <string.h>
#include <sys/param.h>

#include "lbhost/vips.h"

/* A handshake may take this long, since a lost SYN is repeated after a second. */
#define OPENING_MS 1500
/* A SYN that is neither repeated nor followed by an ACK within this time may be forged. */
#define FLOOD_MS  2500
#define WAITED_MS 200 /* a client that leaves sooner has not waited for an answer */
/* A request is overdue after this time, or twice the service's highest latency if that is more. */
#define WAITING_MS 11000
#define SLOWEST_MS 600000 /* how long a slow answer is remembered */
#define SAMPLE_MS  20000  /* a connection is observed for this long at most */
#define CHECK_MS   60000  /* how long a health check's result is reported */
#define CLOSED_MS  10000  /* how long a closed port is signalled; nodes then go on asking */
#define REFUSAL_MS 3000	  /* how long a refused datagram counts */
#define QUEUED_MS  3000
/* A reply after a TLS handshake is late after this time; many clients give up at 1 s. */
#define STALLED_MS 900

#define TLS_HANDSHAKE 22   /* the TLS record type (RFC 8446 section 5.1) */
#define TLS_REPLY     2000 /* bytes after a TLS handshake that can't be just session tickets */

#define SET_SIZE 8 /* the service table is set-associative, with this many entries in a set */

static uint32_t first_index(const struct hf_report_key *key)
{
	const uint32_t *word = key->vip.word;
	const uint32_t sum = ntohl(word[0] ^ word[1] ^ word[2] ^ word[3]) * 65599 + key->port;

	return (sum * 2654435761U >> 16) % (HF_RESULTS_SERVICES / SET_SIZE) * SET_SIZE;
}

int hf_results_find(const struct hf_report_key keys[HF_RESULTS_SERVICES],
		    const struct hf_report_key *key)
{
	for (uint32_t i = first_index(key), end = i + SET_SIZE; i < end; i++)
		if (hf_report_key_equal(&keys[i], key))
			return (int)i;
	return -1;
}

static bool is_better_victim(const struct hf_service_history *a, const struct hf_service_history *b)
{
	const bool a_serves = a->is_watched || a->report.facts & HF_HAS_OPENED;
	const bool b_serves = b->is_watched || b->report.facts & HF_HAS_OPENED;

	return a_serves != b_serves ? b_serves : a->sent_at.ms < b->sent_at.ms;
}

struct hf_service_history *hf_results_get(struct hf_results *r, const struct hf_report_key *key,
					  struct hf_ms now)
{
	const int found = hf_results_find(r->key, key);
	uint32_t victim = first_index(key);

	if (found >= 0)
		return &r->service[found];
	for (uint32_t i = victim, end = i + SET_SIZE; i < end; i++)
		if (is_better_victim(&r->service[i], &r->service[victim]))
			victim = i;
	r->key[victim] = *key;
	r->service[victim] = (struct hf_service_history){
		.report.key = *key, .newest_s = now.ms / 1000, .sent_at = now, .untroubled_at = now
	};
	return &r->service[victim];
}

/* Returns the milliseconds since `time`, a 32-bit timestamp from the data plane. That clock may be
 * a tick ahead of `now`, so negative ages become 0. */
static int64_t age_of(uint32_t time, struct hf_ms now)
{
	return MAX((int32_t)((uint32_t)now.ms - time), 0);
}

static enum hf_conn_result classify_handshake(const struct hf_conn_sample *w,
					      bool has_unseen_answers, struct hf_ms now)
{
	if (w->is_closed && !w->is_accepted)
		return HF_RESULT_REFUSED;
	if (age_of(w->syn_at, now) < OPENING_MS)
		return HF_RESULT_OPENING;
	/* The client has reset the connection after the SYN-ACK, as port scanners do. That says
	 * nothing about the service. */
	if (w->client_closed_at && w->is_accepted)
		return HF_RESULT_NONE;
	return w->is_accepted || has_unseen_answers ? HF_RESULT_UNCONFIRMED : HF_RESULT_DROPPED;
}

/* Whether the client had given up before the answer came. A FIN within WAITED_MS of the request
 * does not count: such a client only closes its sending side, and still waits. */
static bool is_answer_too_late(const struct hf_conn_sample *w)
{
	return w->request_at && w->client_closed_at &&
	       (int32_t)(w->client_closed_at - w->request_at) >= WAITED_MS &&
	       (int32_t)(w->answered_at - w->client_closed_at) > 0;
}

static enum hf_conn_result classify_answer(const struct hf_conn_sample *w, struct hf_ms slowest,
					   struct hf_ms now)
{
	const int64_t quiet_ms = age_of(w->request_at ? w->request_at : w->syn_at, now);

	if (w->answered_at)
		return is_answer_too_late(w) ? HF_RESULT_ABANDONED : HF_RESULT_ANSWERED;
	if (!w->is_accepted ||
	    (w->client_closed_at && quiet_ms - age_of(w->client_closed_at, now) < WAITED_MS))
		return HF_RESULT_OPENED;
	if (w->client_closed_at)
		return w->request_at ? HF_RESULT_ABANDONED : HF_RESULT_IDLE;
	if (w->is_closed)
		return w->request_at ? HF_RESULT_CUT : HF_RESULT_IDLE;
	if (quiet_ms >= MAX(WAITING_MS, 2 * slowest.ms))
		return w->request_at ? HF_RESULT_WAITING : HF_RESULT_IDLE;
	return age_of(w->syn_at, now) < SAMPLE_MS ? HF_RESULT_PENDING : HF_RESULT_OPENED;
}

static bool has_waited_for_reply(const struct hf_conn_sample *w, struct hf_ms now)
{
	if (!w->second_request_at || (w->is_closed && !w->client_closed_at))
		return false;
	return age_of(w->second_request_at, now) -
		       (w->client_closed_at ? age_of(w->client_closed_at, now) : 0) >=
	       STALLED_MS;
}

static bool awaits_tls_reply(const struct hf_conn_sample *w, struct hf_ms now)
{
	return w->first_byte == TLS_HANDSHAKE && w->reply_bytes < TLS_REPLY &&
	       !w->client_closed_at && !w->is_closed &&
	       age_of(w->second_request_at ? w->second_request_at : w->answered_at, now) <
		       STALLED_MS;
}

/* Whether a sampled connection's result is final, so that its entry in the sample table can be
 * freed. A client that retransmits its SYN keeps the entry for longer. Otherwise each SYN would
 * count as a new connection. */
static bool is_sample_complete(const struct hf_conn_sample *w, enum hf_conn_result result,
			       struct hf_ms now)
{
	const bool is_real_client = w->is_confirmed || w->is_syn_repeated;

	if (w->answered_at)
		return !awaits_tls_reply(w, now);
	return (w->is_closed && result != HF_RESULT_OPENING) || result == HF_RESULT_OPENED ||
	       age_of(w->syn_at, now) >= (is_real_client ? SAMPLE_MS : FLOOD_MS);
}

static void store_check_result(struct hf_service_history *s, enum hf_conn_result result,
			       struct hf_ms started_at)
{
	if (result == HF_RESULT_OPENING || result == HF_RESULT_PENDING ||
	    started_at.ms < s->checked_at.ms)
		return;
	s->report.check = result;
	s->checked_at = started_at;
}

static void change_count(uint16_t *count, int delta)
{
	if (delta < 0 ? *count > 0 : *count < UINT16_MAX)
		*count += delta;
}

static void count_result(struct hf_service_history *s, const struct hf_counted *c, int delta)
{
	const int64_t ago = s->newest_s - c->second;

	if (c->result == HF_RESULT_NONE || ago < 0 || ago >= HF_REPORT_SECONDS)
		return;
	change_count(&s->report.second[ago].count[c->result], delta);
	if (c->is_syn_repeated &&
	    (c->result == HF_RESULT_DROPPED || c->result == HF_RESULT_UNCONFIRMED))
		change_count(&s->report.second[ago].syn_retries, delta);
}

static void store_latency(struct hf_service_history *s, int64_t latency_ms, struct hf_ms now)
{
	s->sent_at = now;
	if (latency_ms < s->slowest.ms && now.ms - s->slowest_at.ms < SLOWEST_MS)
		return;
	s->slowest.ms = latency_ms;
	s->slowest_at = now;
}

static void update_history(struct hf_service_history *s, const struct hf_conn_sample *w,
			   enum hf_conn_result result, struct hf_ms now)
{
	if (result == HF_RESULT_DROPPED && (!w->is_health_check || !s->report.client.family))
		s->report.client = hf_address_of_key(&w->client);
	if (w->is_confirmed)
		s->has_unseen_answers = !w->is_accepted;
	if (w->is_accepted && now.ms - age_of(w->syn_at, now) > s->listened_at.ms + OPENING_MS)
		s->report.facts &= ~HF_HAD_LISTENER;
	if (!w->is_health_check && w->is_confirmed)
		s->report.facts |= HF_HAS_OPENED | (w->answered_at ? HF_HAS_ANSWERED : 0);
}

static void add_client(struct hf_service_history *s, const struct hf_conn_sample *w,
		       const struct hf_counted *c)
{
	const struct hf_address client = hf_address_of_key(&w->client);
	const int64_t ago = s->newest_s - c->second;

	if (ago < 0 || ago >= HF_REPORT_SECONDS)
		return;
	if (w->is_confirmed)
		s->report.second[ago].connected |= hf_client_bit(&client);
	if (c->result == HF_RESULT_ANSWERED)
		s->report.second[0].served |= hf_client_bit(&client);
	else if (hf_result_fails_step(c->result, HF_CONN_STEP_ANSWER))
		s->report.second[ago].unanswered |= hf_client_bit(&client);
	else if (!w->is_confirmed && c->result > HF_RESULT_OPENING)
		s->report.second[ago].unconnected |= hf_client_bit(&client);
}

/* Updates the service's baseline with a connection's result. Servers close the connections of
 * unwanted clients on purpose, so a close without an answer marks a client as lost only if it was
 * served before. */
static void learn_from_result(struct hf_results *r, struct hf_service_history *s,
			      const struct hf_conn_sample *w, enum hf_conn_result result,
			      struct hf_ms now)
{
	const struct hf_address client = hf_address_of_key(&w->client);
	const uint64_t hash = hf_client_hash(&client) + w->port;
	uint16_t *known = &r->known_clients[hash % HF_KNOWN_CLIENTS];
	const uint16_t tag = hash >> 48 | 1;

	if (result == HF_RESULT_ANSWERED) {
		const int64_t latency_ms = MAX(
			(int32_t)(w->answered_at - (w->request_at ? w->request_at : w->syn_at)), 0);

		*known = tag;
		/* The accept queue moves, even if new clients keep it from shrinking. */
		s->queued_since = now;
		store_latency(s, latency_ms, now);
		hf_baseline_add_answer(&s->baseline, hf_client_bit(&client), latency_ms, now);
	} else if (result == HF_RESULT_CUT && *known != tag) {
		hf_baseline_add_failure(&s->baseline, 0);
	} else if (result >= HF_RESULT_CUT) {
		hf_baseline_add_failure(&s->baseline, hf_client_bit(&client));
	}
}

static void process_sample(struct hf_results *r, struct hf_sample_table *samples, uint32_t i,
			   struct hf_ms now)
{
	const struct hf_conn_sample w = samples->cell[i];
	const struct hf_report_key key = { hf_address_of_key(&w.vip), ntohs(w.port), IPPROTO_TCP };
	const struct hf_ms started_at = HF_MS(now.ms - age_of(w.syn_at, now));
	struct hf_service_history *s = hf_results_get(r, &key, now);
	enum hf_conn_result result = w.is_confirmed
					     ? classify_answer(&w, s->slowest, now)
					     : classify_handshake(&w, s->has_unseen_answers, now);
	struct hf_counted counted;

	if (hf_result_fails_step(result, HF_CONN_STEP_ACCEPT) && started_at.ms < s->repaired_at.ms)
		result = HF_RESULT_NONE;
	update_history(s, &w, result, now);
	counted = (struct hf_counted){ result, w.is_syn_repeated,
				       (result == HF_RESULT_ABANDONED
						? now.ms - age_of(w.client_closed_at, now)
						: started_at.ms) /
					       1000 };
	if (w.is_health_check) {
		store_check_result(s, result, started_at);
	} else {
		count_result(s, &r->counted[i], -1);
		count_result(s, &counted, 1);
	}
	if (!w.is_health_check && result != r->counted[i].result) {
		add_client(s, &w, &counted);
		learn_from_result(r, s, &w, result, now);
	}
	r->counted[i] = counted;
	if (!is_sample_complete(&w, result, now))
		return;
	if (!w.is_health_check && w.first_byte == TLS_HANDSHAKE && w.second_request_at)
		hf_baseline_add_tls_reply(&s->baseline, MIN(w.reply_bytes, TLS_REPLY),
					  has_waited_for_reply(&w, now), now);
	r->counted[i].result = HF_RESULT_NONE;
	__atomic_store_n(&samples->tag[i], 0, __ATOMIC_RELEASE);
}

static void advance_seconds(struct hf_service_history *s, struct hf_ms now)
{
	const size_t delta = MIN(now.ms / 1000 - s->newest_s, HF_REPORT_SECONDS);
	struct hf_second_stats *second = s->report.second;

	memmove(second + delta, second, (HF_REPORT_SECONDS - delta) * sizeof(*second));
	memset(second, 0, delta * sizeof(*second));
	s->newest_s = now.ms / 1000;
	s->report.facts =
		(s->report.facts & ~HF_BASELINE_FACTS) | hf_baseline_facts(&s->baseline, now);
	s->report.silent_s = MIN((now.ms - s->sent_at.ms) / 1000, UINT16_MAX);
	if (!hf_service_seems_failing(&s->report))
		s->untroubled_at = now;
	s->report.failing_s = MIN((now.ms - s->untroubled_at.ms) / 1000, UINT16_MAX);
	if (now.ms - s->checked_at.ms > CHECK_MS)
		s->report.check = HF_RESULT_NONE;
}

void hf_results_update(struct hf_results *r, struct hf_sample_table *samples, struct hf_ms now)
{
	for (uint32_t i = 0; i < HF_RESULTS_SERVICES; i++)
		if (r->key[i].vip.family)
			advance_seconds(&r->service[i], now);
	for (uint32_t i = 0; i < HF_SAMPLE_CELLS; i++)
		if (__atomic_load_n(&samples->tag[i], __ATOMIC_ACQUIRE))
			process_sample(r, samples, i, now);
}

/* When an obstacle such as a missing listener disappears, the refused and dropped connections are
 * forgotten. Otherwise they would be blamed on another cause. */
void hf_results_set_obstacles(struct hf_service_history *s, uint16_t checked, uint16_t found,
			      struct hf_ms now)
{
	const bool is_repaired = s->report.facts & checked & ~found;

	s->report.facts = (s->report.facts & ~checked) | found;
	if (!is_repaired)
		return;
	s->repaired_at = s->checked_at = now;
	s->report.check = HF_RESULT_NONE;
	for (int i = 0; i < HF_REPORT_SECONDS; i++) {
		struct hf_second_stats *second = &s->report.second[i];

		second->count[HF_RESULT_REFUSED] = second->count[HF_RESULT_DROPPED] = 0;
	}
}

/* Returns how long a service may leave its queues unread before that is reported. A service with
 * one worker reads nothing while it handles a request, so the limit grows with its latency. */
static int64_t longest_job_ms(const struct hf_service_history *s)
{
	const int64_t slowest = s->report.facts & HF_HAS_ANSWERED ? 2 * s->slowest.ms : WAITING_MS;

	return MAX(MIN(slowest, WAITING_MS), QUEUED_MS + 2 * (int64_t)s->baseline.usual_ms);
}

void hf_results_set_connections(struct hf_service_history *s, uint32_t unread,
				const uint64_t served[HF_SENT_SECONDS], struct hf_ms now)
{
	for (int i = 0; i < HF_SENT_SECONDS; i++) {
		s->report.second[i].served |= served[i];
		if (served[i])
			s->sent_at = now;
	}
	s->report.unread =
		now.ms - s->sent_at.ms >= longest_job_ms(s) ? MIN(unread, UINT16_MAX) : 0;
}

void hf_results_set_listener(struct hf_service_history *s, bool is_listening, uint32_t queued,
			     struct hf_ms now)
{
	if (!is_listening && !(s->report.facts & HF_NO_LISTENER))
		s->closed_at = now;
	hf_results_set_obstacles(s, HF_NO_LISTENER, is_listening ? 0 : HF_NO_LISTENER, now);
	if (is_listening) {
		s->is_translated = false;
		s->report.facts |= HF_HAD_LISTENER;
		s->listened_at = now;
	}
	if (!s->queued || queued < s->queued)
		s->queued_since = now;
	s->queued = queued;
	s->report.unaccepted =
		now.ms - s->queued_since.ms >= longest_job_ms(s) ? MIN(queued, UINT16_MAX) : 0;
}

void hf_results_set_datagrams(struct hf_service_history *s, bool is_translated, bool has_refused,
			      struct hf_ms now)
{
	if (!(s->report.facts & HF_NO_LISTENER))
		return;
	s->is_translated |= is_translated;
	if (s->is_translated) {
		s->report.facts = (s->report.facts & ~HF_HAD_LISTENER) | HF_HAS_OPENED;
		s->report.check = HF_RESULT_NONE;
	} else if (has_refused) {
		s->closed_at = hf_service_is_closed(&s->report) ? s->closed_at : now;
		store_check_result(s, HF_RESULT_REFUSED, now);
	} else if (now.ms - s->checked_at.ms > REFUSAL_MS) {
		s->report.check = HF_RESULT_NONE;
	}
}

bool hf_results_has_just_closed(const struct hf_service_history *s, struct hf_ms now)
{
	return s->is_watched && hf_service_is_closed(&s->report) &&
	       now.ms - s->closed_at.ms < CLOSED_MS;
}
