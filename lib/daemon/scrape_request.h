/* SPDX-License-Identifier: BSD-2-Clause */
/* Reads an HTTP request for metrics, in pieces of any size. No I/O. */
#ifndef HF_SCRAPE_REQUEST_H
#define HF_SCRAPE_REQUEST_H

#include <http_parser.h>
#include <stdbool.h>

#define HF_SCRAPE_HEADER_MAX 32768

enum hf_scrape_verdict {
	HF_SCRAPE_INCOMPLETE,
	HF_SCRAPE_INVALID, /* not HTTP, or too long */
	HF_SCRAPE_WRONG_METHOD,
	HF_SCRAPE_WRONG_PATH,
	HF_SCRAPE_WANTS_METRICS,
};

/* State of the parser. Must be zeroed before use. */
struct hf_scrape_request {
	http_parser parser;
	size_t length, url_length;
	char url[320]; /* the URL's beginning, long enough for a host name and the path */
	bool is_complete;
	bool wants_no_body;
};

/* Parses the next bytes. Call it only while the verdict is HF_SCRAPE_INCOMPLETE. */
enum hf_scrape_verdict hf_scrape_request_read(struct hf_scrape_request *request, const char *bytes,
					      size_t length);

#endif
