// SPDX-License-Identifier: BSD-2-Clause
/* Answers `lbctl clients`: samples the data plane's packets, and counts the busiest clients
 * (core/top_clients.h). lbctl begins a session, keeps it alive by further requests, and gets the
 * result when it ends the session. Each session has its own filter and counts, and all share one
 * sampler. Under load the sampler skips packets, and a sample's weight is the number of packets
 * that it stands for. */
#include "lbnode/control/client_sampling.h"

#include <math.h>
#include <sodium.h>
#include <stdlib.h>

#include "lbnode/control/answer.h"
#include "lbnode/control/client_filter.h"
#include "lbnode/control/core/top_clients.h"
#include "lbnode/control/scratch.h"
#include "lbnode/dataplane/sampler.h"
#include "lbnode/forwarding/forwarding.h"

/* How often the samples are read. Between two reads, the first HF_SAMPLES_EXACT packets are all
 * sampled, so up to 40,000 packets a second are counted exactly. */
#define TICK_MS		   100
#define SESSION_TIMEOUT_MS 5000 /* lbctl sends a request each second */

_Static_assert(SESSION_TIMEOUT_MS < HF_SAMPLER_TIMEOUT_MS, "no session outlasts the sampler");

struct hf_sampling_session {
	uint64_t id;
	struct hf_ms started_at, last_request_at;
	struct hf_client_filter filter;
	struct hf_top_clients top;
};

/* Adds a sample to each session whose filter it matches. The other sessions record only its weight,
 * which they need to estimate their sampling error. */
static void count_sample(void *context, const struct hf_sample *sample)
{
	const struct hf_sampling *sampling = context;
	const struct hf_service_table *services =
		hf_pools_services(hf_forwarding_pools(sampling->forwarding));
	struct hf_sampled_packet packet = { .bytes = 0 };
	const bool is_for_backend = services && hf_sample_parse(sample, services, &packet);
	const uint32_t amounts[HF_MEASURES] = {
		[HF_MEASURE_PACKETS] = 1,
		[HF_MEASURE_BYTES] = packet.bytes,
		[HF_MEASURE_CONNECTIONS] = packet.is_new_connection,
	};

	for (uint32_t i = 0; i < sampling->session_count; i++) {
		struct hf_sampling_session *session = sampling->sessions[i];

		if (is_for_backend && hf_client_filter_matches(&session->filter, sample, &packet))
			hf_top_clients_add(&session->top, &packet.client, amounts, sample->weight);
		else
			hf_top_clients_record_weight(&session->top, sample->weight);
	}
}

/* Frees a session, and moves the last one to its index. Closes the sampler if none is left. */
static void remove_session(struct hf_sampling *sampling, uint32_t index)
{
	hf_top_clients_free(&sampling->sessions[index]->top);
	free(sampling->sessions[index]);
	sampling->sessions[index] = sampling->sessions[--sampling->session_count];
	if (sampling->session_count)
		return;
	uv_timer_stop(&sampling->tick_timer);
	hf_sampler_close(sampling->sampler);
	sampling->sampler = NULL;
}

/* Removes the sessions that have timed out, and brings the counts of the others up to date. */
static void update_sessions(struct hf_sampling *sampling, struct hf_ms now)
{
	for (uint32_t i = sampling->session_count; i--;)
		if (now.ms - sampling->sessions[i]->last_request_at.ms > SESSION_TIMEOUT_MS)
			remove_session(sampling, i);
	if (sampling->sampler)
		hf_sampler_read(sampling->sampler);
}

static void on_tick(uv_timer_t *timer)
{
	update_sessions(timer->data, hf_now());
}

void hf_sampling_init(struct hf_sampling *sampling, uv_loop_t *loop,
		      const struct hf_forwarding *forwarding, struct hf_tap *tap)
{
	sampling->forwarding = forwarding;
	sampling->tap = tap;
	uv_timer_init(loop, &sampling->tick_timer);
	sampling->tick_timer.data = sampling;
}

void hf_sampling_stop(struct hf_sampling *sampling)
{
	while (sampling->session_count)
		remove_session(sampling, 0);
	uv_close((uv_handle_t *)&sampling->tick_timer, NULL);
}

/* Returns an error message, or "" on success. */
static const char *begin_session(struct hf_sampling *sampling, const Holdfast__ClientsAsk *request)
{
	struct hf_sampling_session *session;

	if (sampling->session_count == HF_SAMPLING_SESSIONS_MAX)
		return "too many `lbctl clients` are running; try again in a few seconds";
	session = calloc(1, sizeof(*session));
	if (!session)
		return "out of memory";
	if (!sampling->sampler) {
		if (hf_sampler_open(&sampling->sampler, sampling->tap, count_sample, sampling)) {
			free(session);
			return "the kernel refuses to sample packets; `lbctl events` says why";
		}
		uv_timer_start(&sampling->tick_timer, on_tick, TICK_MS, TICK_MS);
	}
	session->id = request->session;
	/* Read the clock again, since loading the sampler's BPF program may have taken a while. */
	session->started_at = session->last_request_at = hf_now();
	randombytes_buf(&session->top.index.seed, sizeof(session->top.index.seed));
	hf_client_filter_init(&session->filter, sampling->forwarding, request);
	sampling->sessions[sampling->session_count++] = session;
	return "";
}

/* Converts a client's counts to protobuf, in the reply's scratch memory. */
static Holdfast__ClientLoad *encode_client_load(struct hf_top_client *client)
{
	Holdfast__ClientLoad *load = HF_NEW(client_load);

	load->address.data = (uint8_t *)client->address.word;
	load->address.len = client->address.family ? hf_address_length(client->address.family) : 0;
	for (int m = 0; m < HF_MEASURES; m++) {
		Holdfast__Tally *tally = HF_APPEND(load, tallies, HF_NEW(tally));

		tally->count = client->tally[m].count;
		tally->missed = client->tally[m].missed;
		tally->deviation = (uint64_t)ceil(sqrt(client->tally[m].variance));
	}
	return load;
}

/* Fills in the session's result: the totals, the busiest clients, and an upper bound for each
 * client that is not listed. */
static void fill_clients(const struct hf_sampling_session *session, Holdfast__Clients *body)
{
	struct hf_top_report *report = hf_scratch(sizeof(*report));

	hf_top_clients_report(&session->top, report);
	body->duration_ms = session->last_request_at.ms - session->started_at.ms;
	body->total = encode_client_load(&report->total);
	body->unlisted = encode_client_load(&report->unlisted);
	for (uint32_t i = 0; i < report->count; i++)
		HF_APPEND(body, clients, encode_client_load(&report->clients[i]));
}

/* Keeps a session alive, or ends it and fills in its result. Returns an error message, or "" on
 * success. */
static const char *continue_session(struct hf_sampling *sampling,
				    const Holdfast__ClientsAsk *request, struct hf_ms now,
				    Holdfast__Clients *body)
{
	for (uint32_t i = 0; i < sampling->session_count; i++) {
		if (sampling->sessions[i]->id != request->session)
			continue;
		sampling->sessions[i]->last_request_at = now;
		if (request->end) {
			fill_clients(sampling->sessions[i], body);
			remove_session(sampling, i);
		}
		return "";
	}
	return "lbnode has restarted or stalled while it counted; try again";
}

bool hf_sampling_answer(struct hf_sampling *sampling, const Holdfast__ClientsAsk *request,
			struct hf_connection *to)
{
	Holdfast__Clients body = HOLDFAST__CLIENTS__INIT;
	const struct hf_ms now = hf_now();

	update_sessions(sampling, now);
	body.error = (char *)(request->begin ? begin_session(sampling, request)
					     : continue_session(sampling, request, now, &body));
	return hf_connection_send(to, HF_ANSWER(CLIENTS, clients, &body)) == 0;
}
