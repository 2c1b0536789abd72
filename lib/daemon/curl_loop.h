/* SPDX-License-Identifier: BSD-2-Clause */
/* Runs libcurl's multi interface on a libuv loop, which provides its timers and watches its
 * sockets. */
#ifndef HF_CURL_LOOP_H
#define HF_CURL_LOOP_H

#include <curl/curl.h>
#include <stdbool.h>
#include <uv.h>

struct hf_curl_loop;

/* Called for each transfer that has ended, with its result. The handle is still in the multi
 * handle; the callee removes it, now or later. */
typedef void (*hf_curl_done)(CURL *easy, CURLcode result);

/* Returns NULL if there is no memory. The caller frees it with hf_curl_loop_free(), when no
 * transfer is left; the loop must run once more. */
struct hf_curl_loop *hf_curl_loop_new(uv_loop_t *loop, hf_curl_done done);
void hf_curl_loop_free(struct hf_curl_loop *curl);

/* Begins a transfer by HTTP or HTTPS, on a connection of its own and without a proxy. Returns 0 or
 * -ENOMEM. */
int hf_curl_loop_add(struct hf_curl_loop *curl, CURL *easy);
/* Ends a transfer, whether it is done or not. */
void hf_curl_loop_remove(struct hf_curl_loop *curl, CURL *easy);

/* Collects one header field of an HTTP response. Must be zeroed before use. */
struct hf_curl_field {
	char value[64];	    /* the first value, without blanks around it; "": none, or too long */
	unsigned int count; /* how often the field occurs */
	bool is_complete;   /* the header has ended, and only trailers can follow */
};

/* Call it from CURLOPT_HEADERFUNCTION for each line. Interim answers (1xx) don't count. */
void hf_curl_field_read(struct hf_curl_field *field, const char *name, const char *line,
			size_t length);

#endif
