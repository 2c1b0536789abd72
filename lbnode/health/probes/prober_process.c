// SPDX-License-Identifier: BSD-2-Clause
/* The lbnode side of the prober process, an unprivileged child that parses backends' untrusted
 * answers (prober_process.h). Starts that process, sends it exchanges with
 * their sockets, and receives their results. A probe that fails with a NULL cause is **lost**: it
 * does not count against the backend. */
#include "lbnode/health/probes/prober_process.h"

#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "lbnode/health/core/grpc.h"
#include "lbnode/health/probes/probe_ops.h"
#include "lib/base/format.h"
#include "lib/config/check_type.h"
#include "lib/daemon/child.h"
#include "proto/probe.pb-c.h"

#define RESTART_INTERVAL_MS 1000 /* minimum time between two starts of the process */
#define URL_SIZE	    2048

static void on_child_message(void *context, const ProtobufCMessage *message)
{
	struct hf_prober *p = context;
	const Holdfast__ExchangeResult *result = (const Holdfast__ExchangeResult *)message;
	struct hf_remote_exchange *e = hf_hash_find(&p->exchanges, &result->id);
	struct hf_cause cause = hf_cause_make(HF_CAUSE_OTHER, result->text);

	if (!e) /* it was cancelled meanwhile */
		return;
	if (result->is_expired) {
		snprintf(e->progress.output, sizeof(e->progress.output), "%s", result->text);
		hf_text_sanitize(e->progress.output);
		e->progress.is_delayed = false;
		return;
	}
	hf_hash_remove(&p->exchanges, e);
	/* The process reads untrusted answers, so its numbers are validated. */
	if (result->cause_code < HF_CAUSE_CODES)
		cause.code = result->cause_code;
	if (result->has_weight && result->weight <= HF_REPORTED_WEIGHT_MAX)
		e->probe->weight = (struct hf_reported_weight){ true, result->weight };
	hf_probe_complete(e->probe, result->passed, result->text[0] ? &cause : NULL);
}

/* Completes all probes of the dead process as lost. */
static void on_prober_ended(void *context)
{
	struct hf_prober *p = context;
	struct hf_remote_exchange *e;

	p->child = NULL;
	for (uint32_t cursor = 0; (e = hf_hash_next(&p->exchanges, &cursor));) {
		hf_hash_remove(&p->exchanges, e);
		hf_probe_complete(e->probe, false, NULL);
	}
}

/* Starts the process if it is not running and RESTART_INTERVAL_MS has passed. Returns whether it is
 * running. */
static bool ensure_child_running(struct hf_prober *p)
{
	static const struct hf_child_callbacks callbacks = { HF_PROBER_NAME,
							     &holdfast__exchange_result__descriptor,
							     on_child_message, on_prober_ended };

	if (!p->child && hf_now().ms >= p->child_started_at.ms + RESTART_INTERVAL_MS) {
		p->child_started_at = hf_now();
		p->child = hf_child_start(p->loop, "/proc/self/exe", &callbacks, p);
	}
	return p->child;
}

/* Without a configured host, the URL has the VIP of a tunnelled probe, or else the address. */
static void format_url(char url[URL_SIZE], const struct hf_probe_target *t)
{
	const struct hf_check_traits traits = hf_check_traits_of(t->check);
	const char *host = t->check->host ?: HF_ENDPOINT_STR(t->vip ?: &t->address, t->port);
	/* A host has a port if a colon follows any IPv6 bracket. */
	const char *port = strchr(strrchr(host, ']') ?: host, ':') ? "" : HF_FORMAT(":%u", t->port);

	snprintf(url, URL_SIZE, "%s://%s%s%s", traits.uses_tls ? "https" : "http", host, port,
		 traits.method == HF_METHOD_GRPC ? HF_GRPC_HEALTH_PATH : t->check->path ?: "/");
}

static void fill_request(Holdfast__ExchangeRequest *request, const struct hf_probe_target *t)
{
	const struct hf_config_check *check = t->check;

	request->method = hf_check_traits_of(check).method;
	request->uses_tls = hf_check_traits_of(check).uses_tls;
	request->timeout_ms = t->timeout_ms;
	request->linger_ms = MIN(check->timeout_ms, check->interval_ms);
	request->body = (char *)check->body;
	request->send = (ProtobufCBinaryData){ check->send_length, (uint8_t *)check->send };
	request->expect = (ProtobufCBinaryData){ check->expect_length, (uint8_t *)check->expect };
	request->service = (char *)check->service;
	request->record = check->record;
	request->status_min = check->status_min;
	request->status_max = check->status_max;
	request->reads_weight = check->reads_weight;
	request->chain = t->certificate.chain;
	request->key = t->certificate.key;
	request->target_key = t->key;
	request->pool_index = t->pool_index;
	request->is_urgent = t->is_urgent;
}

struct hf_remote_exchange *hf_remote_exchange_new(struct hf_prober *p, struct hf_probe *probe,
						  const struct hf_probe_target *target,
						  uint16_t query_id)
{
	Holdfast__ExchangeRequest request = HOLDFAST__EXCHANGE_REQUEST__INIT;
	struct hf_remote_exchange *e;
	char url[URL_SIZE];

	format_url(url, target);
	fill_request(&request, target);
	request.id = ++p->last_id;
	request.url = url;
	request.query_id = query_id;
	e = malloc(sizeof(*e) + holdfast__exchange_request__get_packed_size(&request));
	if (!e)
		return NULL;
	*e = (struct hf_remote_exchange){ request.id, probe, .progress.is_delayed = true };
	e->request_length = holdfast__exchange_request__pack(&request, e->request);
	return e;
}

bool hf_remote_exchange_start(struct hf_prober *p, struct hf_remote_exchange *e, int socket)
{
	return ensure_child_running(p) &&
	       hf_child_send_packed(p->child, e->request, e->request_length, socket) == 0 &&
	       hf_hash_add(&p->exchanges, HF_U64_KEYS, e);
}

void hf_remote_exchange_delete(struct hf_prober *p, struct hf_remote_exchange *e)
{
	Holdfast__ExchangeRequest request = HOLDFAST__EXCHANGE_REQUEST__INIT;

	if (hf_hash_find(&p->exchanges, e)) {
		request.id = e->id;
		request.cancels = true;
		/* If this is lost, the process ends the exchange a while after its expiry. */
		hf_child_send(p->child, &request.base, -1);
		hf_hash_remove(&p->exchanges, e);
	}
	free(e);
}
