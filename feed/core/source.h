/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The interface that the two sources share: Kubernetes (watch.c) and Consul (consul.c). A source
 * builds the next request, parses the response, and decides when to send another request. Its
 * caller does the I/O, and passes in times, bytes and random numbers.
 *
 *     next_request() --> on_data() for each part of the body --> on_end() --> wait --> ...
 */
#ifndef HF_FEED_CORE_SOURCE_H
#define HF_FEED_CORE_SOURCE_H

#include <jansson.h>

#include "feed/core/members_file.h"
#include "lib/base/time.h"

#define HF_FEED_PARAMETERS_MAX 11
#define HF_FEED_TOO_MANY       "it reports more than 65535 members; split the service"

#define HF_HTTP_TOO_MANY_REQUESTS 429

/* A request. Its texts are not URL-encoded. They belong to the source, and are valid until
 * the next call. */
struct hf_feed_request {
	const char *path;	   /* NULL: no request now; ask again after `timeout` */
	const char *method, *body; /* POST or PATCH, with JSON; NULL: GET */
	struct {
		const char *name, *value;
	} parameter[HF_FEED_PARAMETERS_MAX];
	uint32_t parameter_count;
	struct hf_ms timeout; /* time limit for the whole response */
};

/* How a response ended. */
struct hf_feed_response {
	long status;	       /* HTTP status; 0: there was none */
	const char *error;     /* why the response is incomplete; NULL: it is complete */
	const char *index;     /* the header X-Consul-Index; NULL or "": there was none */
	bool is_filtered;      /* X-Consul-Results-Filtered-By-ACLs: results were left out */
	int64_t retry_after_s; /* the header Retry-After; 0: there was none */
};

struct hf_feed_source;

struct hf_feed_ops {
	void (*next_request)(struct hf_feed_source *source, struct hf_feed_request *request,
			     struct hf_ms now);
	/* Handles a part of the body of a response with this status. Returns false if the rest is
	 * not wanted. */
	bool (*on_data)(struct hf_feed_source *source, long status, const char *bytes,
			size_t length);
	/* Handles the end of a response. `random` is a random number. Returns when to send the next
	 * request. */
	struct hf_ms (*on_end)(struct hf_feed_source *source,
			       const struct hf_feed_response *response, struct hf_ms now,
			       uint32_t random);
	void (*free)(struct hf_feed_source *source);
};

/* The first member of each source's own struct. */
struct hf_feed_source {
	const struct hf_feed_ops *ops;
	char *text;  /* the member file according to the last good report; NULL: there was none */
	bool is_new; /* `text` has changed; to be cleared when it is written */
	uint32_t members, drained; /* counts in `text`; `members` includes the drained ones */
	uint32_t left_out;	   /* members whose addresses are not valid for a backend */
	char error[200];	   /* why there is no good report now; "": no error */
	char abort_reason[150];	   /* why the rest of the response is discarded; "": it is not */
	uint32_t failures;	   /* failures since the last success, for the back-off */
	bool is_urgent;		   /* the back-off is capped at 2 s */
	bool must_cancel;	   /* the request in progress must be cancelled, without on_end() */
	char *body;		   /* what was received, but not parsed yet */
	size_t length;
};

/* Adds a query parameter. A request can have HF_FEED_PARAMETERS_MAX of them. */
void hf_feed_add_parameter(struct hf_feed_request *request, const char *name, const char *value);

/* Appends bytes to the body. Returns false if there are too many, or there is no memory. */
bool hf_feed_append_body(struct hf_feed_source *source, const char *bytes, size_t length);

/* Parses JSON. Returns NULL if it is invalid. */
json_t *hf_feed_parse(const char *bytes, size_t length);

/* Records why the rest of the response is discarded. */
__attribute__((format(printf, 2, 3))) void hf_feed_abort(struct hf_feed_source *source,
							 const char *format, ...);

/* Normalizes a reported member list, and makes it the source's text. If the list is empty, or has
 * more members than a configuration can have backends, the source's error is set, and the last good
 * report stays. */
void hf_feed_set_members(struct hf_feed_source *source, struct hf_feed_list *list);

/* Sets the source's error: why it does not report. */
void hf_feed_fail(struct hf_feed_source *source, const char *reason);
/* Sets the source's error from a failed response. The body may have the server's explanation. */
void hf_feed_fail_response(struct hf_feed_source *source, const struct hf_feed_response *response);
bool hf_feed_response_is_ok(const struct hf_feed_response *response);

/* Returns when to retry after something that may fail again. The delay is random, and its upper
 * bound doubles each time, from 0.5 to 32 s, so that feeds don't all come back at once. */
struct hf_ms hf_feed_back_off(struct hf_feed_source *source, struct hf_ms now, uint32_t random);

/* Returns when the server allows the next request, but in five minutes at the latest. */
struct hf_ms hf_feed_retry_at(const struct hf_feed_response *response, struct hf_ms now);

/* Frees the parts that all sources have. */
void hf_feed_source_clear(struct hf_feed_source *source);

#endif
