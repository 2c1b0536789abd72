// SPDX-License-Identifier: BSD-2-Clause
#include "lib/backend/service_report.h"

#include <endian.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/mix.h"
#include "lib/base/text.h"

#define STUCK_MIN_CONNECTIONS 3
#define STUCK_AFTER_S	      5
#define REJECTING_MIN_S	      3
#define FAILURE_WINDOW_S      16

bool hf_result_fails_step(enum hf_conn_result result, enum hf_conn_step step)
{
	if (step == HF_CONN_STEP_ACCEPT)
		return result == HF_RESULT_REFUSED || result == HF_RESULT_DROPPED;
	if (step == HF_CONN_STEP_HANDSHAKE)
		return result == HF_RESULT_UNCONFIRMED;
	return result >= HF_RESULT_IDLE && result <= HF_RESULT_WAITING;
}

void hf_step_counts_add(struct hf_step_counts *counts, const struct hf_second_stats *second,
			enum hf_conn_step step)
{
	const uint16_t *n = second->count;
	const uint32_t unanswered = n[HF_RESULT_IDLE] + n[HF_RESULT_CUT] + n[HF_RESULT_ABANDONED] +
				    n[HF_RESULT_WAITING];
	const uint32_t connected =
		n[HF_RESULT_PENDING] + n[HF_RESULT_OPENED] + unanswered + n[HF_RESULT_ANSWERED];

	counts->pending += n[step == HF_CONN_STEP_ANSWER ? HF_RESULT_PENDING : HF_RESULT_OPENING];
	if (step == HF_CONN_STEP_ACCEPT) {
		counts->failed += n[HF_RESULT_REFUSED] + n[HF_RESULT_DROPPED];
		counts->passed += n[HF_RESULT_UNCONFIRMED] + connected;
	} else if (step == HF_CONN_STEP_HANDSHAKE) {
		counts->failed += n[HF_RESULT_UNCONFIRMED];
		counts->passed += connected;
	} else {
		counts->failed += unanswered;
		counts->passed += n[HF_RESULT_ANSWERED];
	}
}

uint64_t hf_client_hash(const struct hf_address *client)
{
	uint64_t hash = 0;

	for (int i = 0; i < 4; i++)
		hash = hf_hash_mix64(hash ^ be32toh(client->word[i]));
	return hash;
}

uint64_t hf_client_bit(const struct hf_address *client)
{
	return 1ULL << hf_client_hash(client) % 64;
}

bool hf_clients_are_evidence(uint64_t failing, uint64_t all)
{
	return __builtin_popcountll(failing) > 1 || !(all & ~failing);
}

bool hf_service_wait_is_failure(const struct hf_service_report *s)
{
	return s->facts & (HF_ANSWERS_QUICKLY | HF_LOSES_CLIENTS);
}

bool hf_service_is_stuck(const struct hf_service_report *s)
{
	return s->unaccepted + s->unread >= STUCK_MIN_CONNECTIONS && s->silent_s >= STUCK_AFTER_S;
}

bool hf_service_seems_failing(const struct hf_service_report *s)
{
	for (enum hf_conn_step step = 0; step < HF_CONN_STEPS; step++) {
		struct hf_step_counts counts = { 0 };

		for (int i = 0; i < FAILURE_WINDOW_S; i++) {
			hf_step_counts_add(&counts, &s->second[i], step);
			if (counts.failed > counts.passed)
				return true;
		}
	}
	return hf_service_is_stuck(s) ||
	       (s->facts & HF_TLS_STALLS && s->silent_s < FAILURE_WINDOW_S);
}

bool hf_service_is_closed(const struct hf_service_report *s)
{
	/* A socket that lbhost has never seen may be a container's. If it has had clients, a
	 * firewall may be refusing only the nodes. */
	return s->facts & HF_NO_LISTENER &&
	       (s->facts & HF_HAD_LISTENER ||
		(s->check == HF_RESULT_REFUSED && !(s->facts & HF_HAS_OPENED)));
}

/* Whether clients keep trying, unlike a scan, and none has ever got in. */
static bool has_admitted_nobody(const struct hf_service_report *s)
{
	uint32_t seconds = 0;

	for (int i = 0; i < FAILURE_WINDOW_S; i++)
		seconds += s->second[i].count[HF_RESULT_REFUSED] ||
			   s->second[i].count[HF_RESULT_DROPPED];
	return seconds >= REJECTING_MIN_S && !(s->facts & HF_HAS_OPENED);
}

bool hf_service_fails_any_client(const struct hf_service_report *s)
{
	if (s->facts & (HF_VIP_NOT_LOCAL | HF_VIP_NOT_IN_OPTIONS | HF_QUEUE_FULL) ||
	    has_admitted_nobody(s))
		return true;
	/* The host has admitted the node, but its answer was lost. After a client has connected,
	 * lbhost also gives this result if it just can't see the service's answers. */
	if (s->check == HF_RESULT_UNCONFIRMED && !(s->facts & HF_HAS_OPENED))
		return true;
	/* A listener that lbhost has never seen may be a container's, unless a reset came. */
	return s->facts & HF_NO_LISTENER &&
	       (s->facts & HF_HAD_LISTENER || s->check == HF_RESULT_REFUSED);
}

bool hf_report_key_equal(const struct hf_report_key *a, const struct hf_report_key *b)
{
	return a->port == b->port && a->protocol == b->protocol &&
	       hf_address_equal(&a->vip, &b->vip);
}

const struct hf_service_report *hf_report_find(const struct hf_host_report *report,
					       const struct hf_report_key *key)
{
	for (uint32_t i = 0; report && i < report->count; i++)
		if (hf_report_key_equal(&report->service[i].key, key))
			return &report->service[i];
	return NULL;
}

/* State for writing or reading a report. Each code_*() function does both, so the wire format is
 * defined in one place. Numbers are in network order, and texts are padded with zeros. */
struct report_coder {
	/* The bytes to read. NULL: the coder writes to `out` instead, and changes no field. */
	const uint8_t *in;
	uint8_t *out;
	size_t at;
	bool is_invalid;
};

#define FORMAT	  2
#define HEAD_SIZE (4 * 2 + IF_NAMESIZE)
#define SERVICE_SIZE                                                 \
	(HF_REPORT_KEY_SIZE + 8 * 2 + 2 * 17 + HF_REPORT_UNIT_SIZE + \
	 HF_REPORT_SECONDS * (HF_RESULTS * 2 + 4 * 8))

_Static_assert(HEAD_SIZE + HF_REPORT_SERVICES_MAX * SERVICE_SIZE <= HF_REPORT_SIZE_MAX, "it fits");

static void code_bytes(struct report_coder *c, void *field, size_t size)
{
	if (c->in)
		memcpy(field, c->in + c->at, size);
	else if (c->out)
		memcpy(c->out + c->at, field, size);
	c->at += size;
}

static void code_number(struct report_coder *c, uint16_t *field)
{
	uint8_t bytes[] = { *field >> 8, *field & 0xff };

	code_bytes(c, bytes, sizeof(bytes));
	if (c->in)
		*field = bytes[0] << 8 | bytes[1];
}

static void code_clients(struct report_coder *c, uint64_t *field)
{
	uint64_t bytes = htobe64(*field);

	code_bytes(c, &bytes, sizeof(bytes));
	if (c->in)
		*field = be64toh(bytes);
}

static void code_text(struct report_coder *c, char *field, size_t size)
{
	code_bytes(c, field, size);
	if (!c->in)
		return;
	field[size - 1] = '\0';
	hf_text_sanitize(field);
}

static void code_address(struct report_coder *c, struct hf_address *field)
{
	uint8_t family = field->family;

	code_bytes(c, &family, 1);
	code_bytes(c, field->word, sizeof(field->word));
	if (c->in)
		field->family = family;
	c->is_invalid |= family && family != 4 && family != 6;
}

static void code_key(struct report_coder *c, struct hf_report_key *key)
{
	uint8_t protocol = key->protocol;

	code_address(c, &key->vip);
	code_bytes(c, &protocol, 1);
	code_number(c, &key->port);
	if (c->in)
		key->protocol = protocol;
	c->is_invalid |= !key->vip.family;
}

static void code_service(struct report_coder *c, struct hf_service_report *s)
{
	uint16_t *const numbers[] = { &s->facts,  &s->check,	 &s->own_port, &s->unaccepted,
				      &s->unread, &s->half_open, &s->silent_s, &s->failing_s };

	code_key(c, &s->key);
	for (size_t i = 0; i < sizeof(numbers) / sizeof(numbers[0]); i++)
		code_number(c, numbers[i]);
	code_address(c, &s->other_listen_address);
	code_address(c, &s->client);
	code_text(c, s->unit, sizeof(s->unit));
	for (struct hf_second_stats *second = s->second; second < s->second + HF_REPORT_SECONDS;
	     second++) {
		code_number(c, &second->syn_retries);
		for (enum hf_conn_result r = HF_RESULT_OPENING; r < HF_RESULTS; r++)
			code_number(c, &second->count[r]);
		code_clients(c, &second->unconnected);
		code_clients(c, &second->connected);
		code_clients(c, &second->unanswered);
		code_clients(c, &second->served);
	}
	c->is_invalid |= s->check >= HF_RESULTS;
}

static void code_head(struct report_coder *c, struct hf_host_report *report)
{
	uint16_t format = FORMAT;

	code_number(c, &format);
	code_number(c, &report->count);
	code_number(c, &report->gets_other_vips);
	code_number(c, &report->fault.code);
	code_text(c, report->fault.interface, sizeof(report->fault.interface));
	c->is_invalid |= format != FORMAT || report->count > HF_REPORT_SERVICES_MAX;
}

void hf_report_key_write(uint8_t out[HF_REPORT_KEY_SIZE], const struct hf_report_key *key)
{
	code_key(&(struct report_coder){ .out = out }, (struct hf_report_key *)key);
}

bool hf_report_key_read(const uint8_t in[HF_REPORT_KEY_SIZE], struct hf_report_key *key)
{
	struct report_coder c = { .in = in };

	*key = (struct hf_report_key){ .port = 0 };
	code_key(&c, key);
	return !c.is_invalid;
}

size_t hf_report_write(uint8_t out[HF_REPORT_SIZE_MAX], const struct hf_host_report *report)
{
	struct report_coder c = { .out = out };

	code_head(&c, (struct hf_host_report *)report);
	for (uint32_t i = 0; i < report->count; i++)
		code_service(&c, (struct hf_service_report *)&report->service[i]);
	return c.at;
}

int hf_report_read(const uint8_t *in, size_t length, struct hf_host_report **report)
{
	struct report_coder c = { .in = in };
	struct hf_host_report head = { .count = 0 }, *whole;

	if (length < HEAD_SIZE)
		return -EAGAIN;
	code_head(&c, &head);
	if (c.is_invalid)
		return -EPROTO;
	if (length < c.at + (size_t)head.count * SERVICE_SIZE)
		return -EAGAIN;
	whole = calloc(1, sizeof(*whole) + head.count * sizeof(whole->service[0]));
	if (!whole)
		return -ENOMEM;
	*whole = head;
	for (uint32_t i = 0; i < head.count; i++)
		code_service(&c, &whole->service[i]);
	if (c.is_invalid)
		free(whole);
	else
		*report = whole;
	return c.is_invalid ? -EPROTO : 0;
}
