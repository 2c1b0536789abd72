// SPDX-License-Identifier: BSD-2-Clause
/* The messages of gRPC's health protocol, and the causes for responses that fail a check. */
#include "lbnode/health/core/grpc.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lib/base/format.h"
#include "proto/grpc_health.pb-c.h"

#define FRAME_HEADER 5 /* bytes */

enum serving_status { UNKNOWN, SERVING, NOT_SERVING, SERVICE_UNKNOWN };

_Static_assert(HF_CONFIG_GRPC_SERVICE_MAX < 1 << 14, "the length must fit a varint of two bytes");

size_t hf_grpc_encode_request(const char *service, uint8_t out[HF_GRPC_REQUEST_MAX])
{
	Holdfast__GrpcHealthRequest request = HOLDFAST__GRPC_HEALTH_REQUEST__INIT;
	size_t size;

	request.service = (char *)service;
	size = holdfast__grpc_health_request__pack(&request, out + FRAME_HEADER);
	memcpy(out, (uint8_t[FRAME_HEADER]){ 0, 0, 0, size >> 8, size & 0xff }, FRAME_HEADER);
	return FRAME_HEADER + size;
}

/* If the line begins with `prefix`, copies the rest of it without the blanks around it. */
static void copy_value(char *out, size_t size, const char *prefix, const char *line, size_t length)
{
	size_t at = strlen(prefix);

	if (length < at || strncasecmp(line, prefix, at) != 0)
		return;
	while (at < length && isspace((unsigned char)line[at]))
		at++;
	while (at < length && isspace((unsigned char)line[length - 1]))
		length--;
	*(char *)mempcpy(out, line + at, MIN(length - at, size - 1)) = '\0';
}

bool hf_grpc_add_header(struct hf_grpc_response *r, const char *line, size_t length)
{
	r->header_length += length;
	copy_value(r->status_line, sizeof(r->status_line), "HTTP/", line, length);
	copy_value(r->content_type, sizeof(r->content_type), "content-type:", line, length);
	copy_value(r->grpc_status, sizeof(r->grpc_status), "grpc-status:", line, length);
	copy_value(r->grpc_message, sizeof(r->grpc_message), "grpc-message:", line, length);
	return r->header_length <= HF_GRPC_HEADER_MAX;
}

bool hf_grpc_add_body(struct hf_grpc_response *r, const void *bytes, size_t length)
{
	if (r->body_length + length <= sizeof(r->body))
		memcpy(r->body + r->body_length, bytes, length);
	r->body_length += length;
	return r->body_length <= sizeof(r->body);
}

/* Reads the status from the body. Returns NULL, or what is wrong with the body. */
static const char *decode_body(const struct hf_grpc_response *r, uint32_t *status)
{
	const uint8_t *b = r->body;
	Holdfast__GrpcHealthResponse *message;

	if (!r->body_length)
		return "it has no message";
	if (b[0] == 1)
		return "its message is compressed, which the check has not offered";
	if (r->body_length < FRAME_HEADER || b[0] || b[1] || b[2] ||
	    (size_t)(b[3] << 8 | b[4]) != r->body_length - FRAME_HEADER)
		return "its body is not exactly one message";
	message = holdfast__grpc_health_response__unpack(NULL, r->body_length - FRAME_HEADER,
							 b + FRAME_HEADER);
	if (!message)
		return "its message is malformed";
	*status = message->status;
	holdfast__grpc_health_response__free_unpacked(message, NULL);
	return NULL;
}

/* Decodes %XX. Invalid sequences stay as they are, as gRPC requires, and so does %00. `out` has
 * room for all of `text`. */
static void percent_decode(char *out, const char *text)
{
	for (; *text; text++) {
		const bool is_escape = text[0] == '%' && isxdigit((unsigned char)text[1]) &&
				       isxdigit((unsigned char)text[2]);
		const long byte = is_escape ? strtol((char[]){ text[1], text[2], 0 }, NULL, 16) : 0;

		*out++ = (char)(byte ?: *text);
		text += byte ? 2 : 0;
	}
	*out = '\0';
}

/* Returns the name of a grpc-status, or the text itself if it has none. */
static const char *call_status_name(const char *text)
{
	static const char *const names[] = {
		"OK",
		"CANCELLED",
		"UNKNOWN",
		"INVALID_ARGUMENT",
		"DEADLINE_EXCEEDED",
		"NOT_FOUND (the server does not know the service)",
		"ALREADY_EXISTS",
		"PERMISSION_DENIED",
		"RESOURCE_EXHAUSTED",
		"FAILED_PRECONDITION",
		"ABORTED",
		"OUT_OF_RANGE",
		"UNIMPLEMENTED (the server has no health service)",
		"INTERNAL",
		"UNAVAILABLE",
		"DATA_LOSS",
		"UNAUTHENTICATED",
	};
	char *end;
	const unsigned long code = strtoul(text, &end, 10);

	return !*end && code < sizeof(names) / sizeof(names[0]) ? names[code] : text;
}

static struct hf_cause failed_call_cause(const struct hf_grpc_response *r)
{
	char message[sizeof(r->grpc_message)];

	percent_decode(message, r->grpc_message);
	return hf_cause_make(HF_CAUSE_GRPC_CALL,
			     HF_FORMAT(" %s%s%s", call_status_name(r->grpc_status),
				       message[0] ? ": " : "", message));
}

static struct hf_cause serving_status_cause(uint32_t status)
{
	static const char *const names[] = {
		[UNKNOWN] = "UNKNOWN",
		[SERVING] = "SERVING",
		[NOT_SERVING] = "NOT_SERVING",
		[SERVICE_UNKNOWN] = "SERVICE_UNKNOWN",
	};

	return hf_cause_make(HF_CAUSE_STATUS,
			     status <= SERVICE_UNKNOWN
				     ? HF_FORMAT(" %s", names[status])
				     : HF_FORMAT(" %u, which is not SERVING", status));
}

/* Writes why the response is not that of a gRPC server, and returns `out`; or returns NULL. */
static const char *find_protocol_error(const struct hf_grpc_response *r, char out[HF_FORMAT_SIZE])
{
	const char *line = r->status_line;

	if (line[0] != '2')
		return hf_format(out, "the server speaks HTTP/%.3s, not HTTP/2", line);
	if (strncmp(line, "2 200", 5) != 0)
		return hf_format(out, "it has the HTTP status%s", line + 1);
	if (strncasecmp(r->content_type, HF_GRPC_CONTENT_TYPE, strlen(HF_GRPC_CONTENT_TYPE)) != 0)
		return hf_format(out, "its content-type is %s",
				 r->content_type[0] ? r->content_type : "missing");
	if (r->header_length > HF_GRPC_HEADER_MAX || r->body_length > HF_GRPC_BODY_MAX)
		return hf_format(out, "it is too long");
	return NULL;
}

static bool evaluate_response(const struct hf_grpc_response *r, const struct hf_cause *error,
			      struct hf_cause *cause)
{
	char text[HF_FORMAT_SIZE];
	const char *fault = r->status_line[0] ? find_protocol_error(r, text) : NULL;
	uint32_t status;

	if (r->grpc_status[0] && strcmp(r->grpc_status, "0") != 0) {
		*cause = failed_call_cause(r);
		return false;
	}
	/* grpc-status ends a response, so an error after it does not count. A message counts
	 * without it, since libcurl 7.88 drops the trailers that follow a GOAWAY. */
	if (!fault && (!r->status_line[0] || (!r->grpc_status[0] && (error || !r->body_length)))) {
		*cause = error ? *error
			       : hf_cause_make(HF_CAUSE_NOT_GRPC, ": it has no grpc-status");
		return false;
	}
	fault = fault ?: decode_body(r, &status);
	*cause = fault ? hf_cause_make(HF_CAUSE_NOT_GRPC, HF_FORMAT(": %s", fault))
		       : serving_status_cause(status);
	return !fault && status == SERVING;
}

bool hf_grpc_evaluate(const struct hf_grpc_response *r, const struct hf_cause *error,
		      struct hf_cause *cause)
{
	const bool passed = evaluate_response(r, error, cause);

	/* The text quotes the server, and may have been cut inside a character. */
	hf_text_sanitize(cause->text);
	return passed;
}
