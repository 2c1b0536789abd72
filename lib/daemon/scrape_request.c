// SPDX-License-Identifier: BSD-2-Clause
#include "lib/daemon/scrape_request.h"

#include <string.h>
#include <sys/param.h>

static int on_url(http_parser *parser, const char *bytes, size_t length)
{
	struct hf_scrape_request *r = parser->data;
	const size_t accepted = MIN(length, sizeof(r->url) - r->url_length);

	memcpy(r->url + r->url_length, bytes, accepted);
	r->url_length += accepted;
	return 0;
}

/* Marks the request as complete, and returns an error to stop the parser: neither a body nor
 * another request is to be read. */
static int on_headers_complete(http_parser *parser)
{
	struct hf_scrape_request *r = parser->data;

	r->is_complete = true;
	return -1;
}

static bool is_for_metrics(const struct hf_scrape_request *r)
{
	static const char path[] = "/metrics";
	struct http_parser_url url;

	http_parser_url_init(&url);
	return http_parser_parse_url(r->url, r->url_length, false, &url) == 0 &&
	       url.field_data[UF_PATH].len == strlen(path) &&
	       memcmp(r->url + url.field_data[UF_PATH].off, path, strlen(path)) == 0;
}

enum hf_scrape_verdict hf_scrape_request_read(struct hf_scrape_request *r, const char *bytes,
					      size_t length)
{
	static const http_parser_settings callbacks = { .on_url = on_url,
							.on_headers_complete =
								on_headers_complete };
	const size_t accepted = MIN(length, HF_SCRAPE_HEADER_MAX - r->length);

	if (!r->length)
		http_parser_init(&r->parser, HTTP_REQUEST);
	r->parser.data = r;
	r->length += accepted;
	if (accepted) /* the parser would treat 0 bytes as the end of the connection */
		http_parser_execute(&r->parser, &callbacks, bytes, accepted);
	if (!r->is_complete)
		return r->parser.http_errno || r->length == HF_SCRAPE_HEADER_MAX
			       ? HF_SCRAPE_INVALID
			       : HF_SCRAPE_INCOMPLETE;
	r->wants_no_body = r->parser.method == HTTP_HEAD;
	if (r->parser.method != HTTP_GET && r->parser.method != HTTP_HEAD)
		return HF_SCRAPE_WRONG_METHOD;
	return is_for_metrics(r) ? HF_SCRAPE_WANTS_METRICS : HF_SCRAPE_WRONG_PATH;
}
