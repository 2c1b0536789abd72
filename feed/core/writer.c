// SPDX-License-Identifier: BSD-2-Clause
#include "feed/core/writer.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "feed/core/allocate.h"
#include "feed/core/unserved.h"
#include "lib/base/mix.h"

#define LEASE_SECONDS	5
#define RENEW_MS	2000
#define RETRY_MS	500
#define IDLE		HF_MS(250)
#define REQUEST_TIMEOUT HF_MS(5000)
/* Repeat warnings every 30 min, since the server deletes Events after an hour. */
#define WARN_AGAIN_MS 1800000
/* Allocations per write of the Lease, which must stay small: all nodes watch it. */
#define PROMISES_MAX 64
#define EVENTS_MAX   4096
#define CONFLICT     409
#define NOT_FOUND    404
#define SERVER_ERROR 500

#define NOW(w)	    format_now(w, (char[HF_FORMAT_SIZE]){ "" })
#define PROMISED(s) format_promise(s, (char[HF_FORMAT_SIZE]){ "" })

static const char *format_now(const struct hf_writer *w, char *text)
{
	int64_t ms = w->view->settings->wall_clock();
	time_t seconds = ms / 1000;
	struct tm parts;
	char date[32];

	strftime(date, sizeof(date), "%Y-%m-%dT%H:%M:%S", gmtime_r(&seconds, &parts));
	return hf_format(text, "%s.%03d000Z", date, (int)(ms % 1000));
}

static const char *format_promise(const struct hf_k8s_service *s, char *text)
{
	const struct hf_address *v4 = &s->promised[0].address, *v6 = &s->promised[1].address;

	return hf_format(text, "%s%s%s", v4->family ? HF_ADDRESS_STR(v4) : "",
			 v4->family && v6->family ? "," : "", v6->family ? HF_ADDRESS_STR(v6) : "");
}

/* Builds the request, and takes ownership of `body`. Without memory the body is empty, and the
 * server refuses it. */
static void set_request(struct hf_writer *w, struct hf_feed_request *q, const char *method,
			json_t *body)
{
	free(w->body);
	w->body = json_dumps(body, JSON_COMPACT);
	json_decref(body);
	w->source.length = 0;
	*q = (struct hf_feed_request){ .path = w->path,
				       .method = method,
				       .body = w->body ? w->body : "",
				       .timeout = REQUEST_TIMEOUT };
}

static json_t *new_event(const struct hf_writer *w, const struct hf_k8s_service *s)
{
	return json_pack("{s{ss+} s{ss ss ss ss ss} s{ss} ss ss si}", "metadata", "generateName",
			 s->name, ".", "involvedObject", "apiVersion", "v1", "kind", "Service",
			 "namespace", s->name_space, "name", s->name, "uid", s->object.uid,
			 "source", "component", "holdfast-feed", "firstTimestamp", NOW(w),
			 "lastTimestamp", NOW(w), "count", 1);
}

/* Queues the event, and takes ownership of it. */
static void queue_event(struct hf_writer *w, json_t *event, const char *type, const char *reason,
			const char *text)
{
	char message[HF_FORMAT_SIZE];

	hf_format(message, "%s", text);
	hf_text_sanitize(message);
	json_object_update_new(
		event, json_pack("{ss ss ss}", "type", type, "reason", reason, "message", message));
	if (json_array_size(w->events) < EVENTS_MAX)
		json_array_append(w->events, event);
	json_decref(event);
}

static void build_event_request(struct hf_writer *w, struct hf_feed_request *q)
{
	json_t *event = json_incref(json_array_get(w->events, 0));
	const char *name_space = "";

	json_unpack(event, "{s{ss}}", "involvedObject", "namespace", &name_space);
	hf_format(w->path, "/api/v1/namespaces/%s/events", name_space);
	w->writes = HF_WRITES_EVENT;
	set_request(w, q, "POST", event);
}

/* Returns the pending address allocations as JSON for the Lease's annotation, keyed by each
 * Service's resourceVersion. The caller frees the text. NULL: no memory. */
static char *write_promises(const struct hf_writer *w)
{
	const struct hf_objects *services = &w->view->table[HF_SERVICES];
	json_t *all = w->inherited ? json_incref(w->inherited) : json_object();
	char *text;
	int err = 0;

	for (uint32_t i = 0; !w->inherited && i < services->count; i++) {
		const struct hf_k8s_service *s = services->record[i];

		if (s->has_promise)
			err |= json_object_set_new(all, s->object.version,
						   json_string(PROMISED(s)));
	}
	text = err ? NULL : json_dumps(all, JSON_COMPACT);
	json_decref(all);
	return text;
}

static void build_lease_request(struct hf_writer *w, struct hf_feed_request *q)
{
	const struct hf_controller_settings *settings = w->view->settings;
	const char *version = w->version[0] ? w->version : NULL;
	char *promises = write_promises(w);

	hf_format(w->path, "%s%s%s", w->view->table[HF_K8S_LEASES].watch.path, version ? "/" : "",
		  version ? settings->lease : "");
	w->writes = w->is_resigning ? HF_WRITES_RELEASE : HF_WRITES_LEASE;
	set_request(w, q, version ? "PATCH" : "POST",
		    json_pack("{s{ss ss* s{ss}} s{ss si ss ss*}}", "metadata", "name",
			      settings->lease, "resourceVersion", version, "annotations",
			      HF_PROMISES, promises, "spec", "holderIdentity",
			      w->is_resigning ? "" : settings->identity, "leaseDurationSeconds",
			      LEASE_SECONDS, "renewTime", NOW(w), "acquireTime",
			      w->is_leader ? NULL : NOW(w)));
	free(promises);
}

static void build_status_request(struct hf_writer *w, struct hf_feed_request *q,
				 struct hf_k8s_service *s, struct hf_ms now)
{
	json_t *ingress = json_array();

	for (int i = 0; i < 2; i++) {
		const struct hf_address *address = &s->promised[i ^ s->is_ipv6_first].address;

		if (address->family)
			json_array_append_new(ingress,
					      json_pack("{ss ss}", "ip", HF_ADDRESS_STR(address),
							"ipMode", "VIP"));
	}
	/* Retries the status write with exponential backoff, until the watch delivers a new version
	 * of the Service. */
	s->write_at.ms = now.ms + (REQUEST_TIMEOUT.ms << s->failures) / 2;
	s->failures += s->failures < 6;
	json_decref(w->event);
	w->event = new_event(w, s);
	format_promise(s, w->addresses);
	hf_format(w->path, "/api/v1/namespaces/%s/services/%s/status", s->name_space, s->name);
	w->writes = HF_WRITES_STATUS;
	set_request(w, q, "PATCH",
		    json_pack("{s{ss} s{s{so}}}", "metadata", "resourceVersion", s->object.version,
			      "status", "loadBalancer", "ingress", ingress));
}

/* Returns whether to try to acquire the Lease now. A Lease that is free, or that this host held
 * before a restart, is taken without waiting for it to expire. */
static bool may_lead(struct hf_writer *w, struct hf_ms now)
{
	const struct hf_objects *leases = &w->view->table[HF_K8S_LEASES];
	const struct hf_k8s_lease *e = hf_objects_find(leases, w->view->settings->lease);
	const char *identity = w->view->settings->identity;

	if (!leases->is_synced || w->is_resigning)
		return false;
	if (e && strcmp(e->object.version, w->version) != 0) {
		size_t compared = w->inherited ? sizeof(e->holder) : strcspn(identity, "_") + 1;
		bool is_free = !e->holder[0] || strncmp(e->holder, identity, compared) == 0;

		w->expires.ms = now.ms + (is_free ? 0 : LEASE_SECONDS * 1000);
		json_decref(w->inherited);
		w->inherited = json_loads(e->promises, 0, NULL);
	}
	if (!w->inherited)
		w->inherited = json_object();
	snprintf(w->version, sizeof(w->version), "%s", e ? e->object.version : "");
	return now.ms >= w->expires.ms && now.ms >= w->lease_at.ms;
}

static void inherit_promises(struct hf_writer *w)
{
	const struct hf_objects *services = &w->view->table[HF_SERVICES];

	for (uint32_t i = 0; i < services->count; i++) {
		struct hf_k8s_service *s = services->record[i];
		const char *text =
			json_string_value(json_object_get(w->inherited, s->object.version));
		struct hf_address pair[2] = { 0 };

		s->has_promise = text && hf_pair_parse(text, pair);
		s->promised[0].address = pair[0];
		s->promised[1].address = pair[1];
		s->write_at = s->warn_at = HF_MS(0);
	}
	json_decref(w->inherited);
	w->inherited = NULL;
}

/* `reason` is what is wrong with the Service's allocation, or "". An Event is repeated only when
 * the Service's warnings change, or the server is about to forget it. */
static void warn_about(struct hf_writer *w, struct hf_k8s_service *s, const char *reason,
		       struct hf_ms now)
{
	char text[HF_FORMAT_SIZE];
	const char *unserved = hf_unserved_explain(w->view, s, text) ?: "";
	const uint64_t warning = hf_text_hash(reason) ^ hf_text_hash(unserved);

	if (warning == s->warning && now.ms < s->warn_at.ms)
		return;
	s->warning = warning;
	s->warn_at.ms = now.ms + WARN_AGAIN_MS;
	if (*reason)
		queue_event(w, new_event(w, s), "Warning", "AllocationFailed", reason);
	if (*unserved)
		queue_event(w, new_event(w, s), "Warning", "NotServed", unserved);
}

/* Allocates addresses to Services that need them, and queues warnings for the others. Returns true
 * if there are new allocations, which must go into the Lease first. */
static bool review_services(struct hf_writer *w, struct hf_ms now)
{
	const struct hf_objects *services = &w->view->table[HF_SERVICES];
	struct hf_allocation a;
	uint32_t promises = 0;

	hf_allocation_init(&a, w->view);
	for (uint32_t i = 0; i < services->count && promises < PROMISES_MAX; i++) {
		struct hf_k8s_service *s = services->record[i];

		if (!s->is_ours || s->has_promise)
			continue;
		hf_allocate(&a, s);
		if (s->has_promise)
			promises++;
		else
			warn_about(w, s, a.reason, now);
	}
	w->reviewed = promises ? 0 : hf_view_changes(w->view);
	return promises;
}

/* Returns the Service whose status write has been due longest, or NULL. New allocations thus come
 * before retries. */
static struct hf_k8s_service *find_due(const struct hf_writer *w, struct hf_ms now)
{
	const struct hf_objects *services = &w->view->table[HF_SERVICES];
	struct hf_k8s_service *due = NULL;

	for (uint32_t i = 0; i < services->count; i++) {
		struct hf_k8s_service *s = services->record[i];

		if (s->has_promise && s->write_at.ms <= now.ms &&
		    (!due || s->write_at.ms < due->write_at.ms))
			due = s;
	}
	return due;
}

static void build_writer_request(struct hf_feed_source *source, struct hf_feed_request *q,
				 struct hf_ms now)
{
	struct hf_writer *w = (struct hf_writer *)source;
	uint64_t changes = hf_view_changes(w->view);
	struct hf_k8s_service *due;

	*q = (struct hf_feed_request){ .timeout = IDLE };
	if (now.ms < w->retry_at.ms && !w->is_resigning)
		return;
	if (w->is_leader ? w->is_resigning || now.ms >= w->lease_at.ms : may_lead(w, now)) {
		build_lease_request(w, q);
		return;
	}
	if (!w->is_leader || !changes)
		return;
	if (w->inherited)
		inherit_promises(w);
	due = find_due(w, now);
	if ((!due || due->write_at.ms) && changes != w->reviewed && review_services(w, now))
		build_lease_request(w, q);
	else if (due)
		build_status_request(w, q, due, now);
	else if (json_array_size(w->events) && now.ms >= w->event_at.ms)
		build_event_request(w, q);
}

static bool on_writer_data(struct hf_feed_source *source, long status, const char *bytes,
			   size_t length)
{
	(void)status;
	return hf_feed_append_body(source, bytes, length);
}

/* Handles the result of a write of the Lease. Any failure ends this controller's leadership, so
 * that it never writes a status for an allocation that the Lease may lack. */
static void end_lease(struct hf_writer *w, bool is_written, struct hf_ms now)
{
	json_t *lease = is_written ? hf_feed_parse(w->source.body, w->source.length) : NULL;
	const char *version = "";
	bool was_leader = w->is_leader;

	json_unpack(lease, "{s{ss}}", "metadata", "resourceVersion", &version);
	snprintf(w->version, sizeof(w->version), "%s", version);
	json_decref(lease);
	snprintf(w->lease_error, sizeof(w->lease_error), "%s", w->source.error);
	w->lease_changes = w->view->table[HF_K8S_LEASES].changes;
	w->is_leader = w->version[0] && w->writes != HF_WRITES_RELEASE;
	w->lease_at.ms = now.ms + (w->is_leader ? RENEW_MS : RETRY_MS);
	if (w->is_leader && !was_leader) {
		struct hf_objects *services = &w->view->table[HF_SERVICES];

		hf_watch_relist(&services->watch);
		services->watch.source.must_cancel = true;
		services->is_synced = false;
	}
	if (!w->is_leader && !w->inherited)
		w->inherited = json_object();
	w->reviewed = 0; /* forces a new pass over the Services, to repeat warnings that are due */
}

/* If the server is busy or away, the Event is sent again later, after the others. */
static void end_event(struct hf_writer *w, long status, struct hf_ms now)
{
	if (!status || status == HF_HTTP_TOO_MANY_REQUESTS || status >= SERVER_ERROR) {
		json_array_append(w->events, json_array_get(w->events, 0));
		w->event_at.ms = now.ms + RENEW_MS;
	}
	json_array_remove(w->events, 0);
}

static struct hf_ms on_writer_end(struct hf_feed_source *source,
				  const struct hf_feed_response *response, struct hf_ms now,
				  uint32_t random)
{
	struct hf_writer *w = (struct hf_writer *)source;
	bool is_written = response->status / 100 == 2 && !response->error;

	(void)random;
	w->retry_at = hf_feed_retry_at(response, now);
	source->error[0] = '\0';
	if (!is_written && response->status != CONFLICT &&
	    (response->status != NOT_FOUND || w->writes == HF_WRITES_LEASE))
		hf_feed_fail_response(source, response);
	if (w->writes == HF_WRITES_LEASE || w->writes == HF_WRITES_RELEASE)
		end_lease(w, is_written, now);
	else if (w->writes == HF_WRITES_EVENT)
		end_event(w, response->status, now);
	else if (w->writes == HF_WRITES_STATUS && is_written && !w->addresses[0])
		queue_event(w, json_incref(w->event), "Normal", "IPReleased",
			    "released its address, which another Service needs");
	else if (w->writes == HF_WRITES_STATUS && is_written)
		queue_event(w, json_incref(w->event), "Normal", "IPAllocated",
			    HF_FORMAT("assigned %s", w->addresses));
	else if (w->writes == HF_WRITES_STATUS && source->error[0])
		queue_event(
			w, json_incref(w->event), "Warning", "AllocationFailed",
			HF_FORMAT("can't write the status to the API server: %s", source->error));
	return now;
}

const char *hf_writer_lease_error(const struct hf_writer *w)
{
	if (!w->lease_error[0] || w->lease_changes != w->view->table[HF_K8S_LEASES].changes)
		return NULL;
	return w->lease_error;
}

static void free_writer(struct hf_feed_source *source)
{
	struct hf_writer *w = (struct hf_writer *)source;

	hf_feed_source_clear(source);
	json_decref(w->inherited);
	json_decref(w->events);
	json_decref(w->event);
	free(w->body);
}

void hf_writer_init(struct hf_writer *w, struct hf_view *view)
{
	static const struct hf_feed_ops ops = { build_writer_request, on_writer_data, on_writer_end,
						free_writer };

	w->source.ops = &ops;
	w->view = view;
	w->events = json_array();
}
