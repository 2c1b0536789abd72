// SPDX-License-Identifier: BSD-2-Clause
/* Responses to gRPC checks that a correct server does not send. check_grpc_test.c has the others.
 */
#include "lbnode/health/core/grpc.h"

#include <string.h>

#include "tests/unit/unit.h"

#define HEADER	 "HTTP/2 200 \r\ncontent-type: application/grpc+proto\r\n\r\n"
#define OK	 HEADER "grpc-status: 0\r\n"
#define SERVING	 "\0\0\0\0\2\x08\1"
#define NOT_GRPC "the answer is not valid gRPC: "
#define FAILED	 "the gRPC call failed with "

#define MUST_GIVE(header, body, text) \
	assert_string_equal(evaluate(header, body, sizeof(body) - 1, NULL), text)

static const char *evaluate(const char *header, const char *body, size_t length,
			    const struct hf_cause *error)
{
	static struct hf_cause cause;
	struct hf_grpc_response response = { .body_length = 0 };

	for (const char *end; (end = strchr(header, '\n')); header = end + 1)
		hf_grpc_add_header(&response, header, end + 1 - header);
	for (size_t i = 0; i < length; i++)
		hf_grpc_add_body(&response, body + i, 1);
	return hf_grpc_evaluate(&response, error, &cause) ? "passed" : cause.text;
}

static void requests_have_the_name_in_field_1(void **state)
{
	uint8_t out[HF_GRPC_REQUEST_MAX];
	char name[129] = "";

	(void)state;
	assert_int_equal(hf_grpc_encode_request(NULL, out), 5);
	assert_memory_equal(out, "\0\0\0\0\0", 5);
	memset(name, 'x', 127);
	assert_int_equal(hf_grpc_encode_request(name, out), 134);
	assert_memory_equal(out, "\0\0\0\0\x81\n\x7fx", 8);
	name[127] = 'x';
	assert_int_equal(hf_grpc_encode_request(name, out), 136);
	assert_memory_equal(out, "\0\0\0\0\x83\n\x80\1x", 9);
}

static void unknown_fields_are_skipped_and_the_last_status_counts(void **state)
{
	(void)state;
	MUST_GIVE(OK, "\0\0\0\0\x17\x10\x81\1\x19zzzzzzzz\x22\2\x08\2\x2dzzzz\x08\1", "passed");
	MUST_GIVE(OK, "\0\0\0\0\4\x08\1\x08\2", "status NOT_SERVING");
	MUST_GIVE(OK, "\0\0\0\0\2\x08\x09", "status 9, which is not SERVING");
}

static void malformed_bodies_fail(void **state)
{
	static const char endless[HF_GRPC_BODY_MAX + 2] = SERVING;

	(void)state;
	MUST_GIVE(OK, "", NOT_GRPC "it has no message");
	MUST_GIVE(OK, "\1\0\0\0\2\x08\1",
		  NOT_GRPC "its message is compressed, which the check has not offered");
	MUST_GIVE(OK, "\0\0", NOT_GRPC "its body is not exactly one message");
	MUST_GIVE(OK, "\0\1\0\0\2\x08\1", NOT_GRPC "its body is not exactly one message");
	MUST_GIVE(OK, SERVING SERVING, NOT_GRPC "its body is not exactly one message");
	MUST_GIVE(OK, "\0\0\0\0\2\x08\x81", NOT_GRPC "its message is malformed");
	MUST_GIVE(OK, "\0\0\0\0\4\x08\1\x12\1", NOT_GRPC "its message is malformed");
	MUST_GIVE(OK, "\0\0\0\0\4\x08\1\0\0", NOT_GRPC "its message is malformed");
	MUST_GIVE(OK, endless, NOT_GRPC "it is too long");
}

static void serving_needs_a_successful_call(void **state)
{
	(void)state;
	MUST_GIVE(HEADER, "", NOT_GRPC "it has no grpc-status");
	MUST_GIVE(HEADER, SERVING, "passed"); /* libcurl has lost the trailers */
	MUST_GIVE(HEADER "grpc-status: 13\r\n", SERVING, FAILED "INTERNAL");
	MUST_GIVE(HEADER "grpc-status: 12\r\n", "",
		  FAILED "UNIMPLEMENTED (the server has no health service)");
	MUST_GIVE(HEADER "grpc-status: 17\r\n", SERVING, FAILED "17");
	MUST_GIVE("HTTP/2 503 \r\n", "", NOT_GRPC "it has the HTTP status 503");
	MUST_GIVE("HTTP/2 200 \r\ncontent-type: text/html\r\n", "<p>",
		  NOT_GRPC "its content-type is text/html");
	MUST_GIVE("HTTP/1.1 200 OK\r\n", SERVING,
		  NOT_GRPC "the server speaks HTTP/1.1, not HTTP/2");
}

static void a_message_is_decoded_and_safe_to_print(void **state)
{
	(void)state;
	MUST_GIVE(HEADER "grpc-message: %E2%82%ac %s %1b%ff %00 %4\r\ngrpc-status: 14\r\n", "",
		  FAILED "UNAVAILABLE: € %s ?? %00 %4");
}

static void an_error_counts_only_before_the_end_of_the_response(void **state)
{
	const struct hf_cause reset = hf_cause_make(HF_CAUSE_OTHER, "reset");

	(void)state;
	assert_string_equal(evaluate("", "", 0, &reset), "reset");
	assert_string_equal(evaluate(HEADER, SERVING, 7, &reset), "reset");
	assert_string_equal(evaluate(OK, SERVING, 7, &reset), "passed");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(requests_have_the_name_in_field_1),
		cmocka_unit_test(unknown_fields_are_skipped_and_the_last_status_counts),
		cmocka_unit_test(malformed_bodies_fail),
		cmocka_unit_test(serving_needs_a_successful_call),
		cmocka_unit_test(a_message_is_decoded_and_safe_to_print),
		cmocka_unit_test(an_error_counts_only_before_the_end_of_the_response),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
