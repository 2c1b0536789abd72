// SPDX-License-Identifier: BSD-2-Clause
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#include "lib/socket/seqpacket.h"
#include "proto/control.pb-c.h"
#include "tests/unit/unit.h"

#define KIND (&holdfast__written__descriptor)

static int pair[2];

static int send_text(size_t length)
{
	Holdfast__Written message = HOLDFAST__WRITTEN__INIT;
	int err;

	message.text = (ProtobufCBinaryData){ length, calloc(length, 1) };
	message.text.data[length - 1] = '!';
	err = hf_seqpacket_send_answer(pair[0], &message.base);
	free(message.text.data);
	return err;
}

static void answers_may_be_larger_than_a_packet(void **state)
{
	static const size_t lengths[] = { 1, HF_PACKET_MAX - 4, HF_PACKET_MAX - 3, 5000000 };

	(void)state;
	for (size_t i = 0; i < sizeof(lengths) / sizeof(lengths[0]); i++) {
		ProtobufCMessage *message;

		assert_int_equal(send_text(lengths[i]), 0);
		assert_int_equal(hf_seqpacket_receive_answer(pair[1], KIND, &message), 0);
		assert_int_equal(((Holdfast__Written *)message)->text.len, lengths[i]);
		assert_int_equal(((Holdfast__Written *)message)->text.data[lengths[i] - 1], '!');
		protobuf_c_message_free_unpacked(message, NULL);
	}
	assert_int_equal(send_text(HF_ANSWER_MAX), -EMSGSIZE);
}

static void requests_may_not(void **state)
{
	ProtobufCMessage *message;

	(void)state;
	assert_int_equal(send_text(HF_PACKET_MAX), 0);
	assert_int_equal(hf_seqpacket_receive(pair[1], KIND, &message, NULL), -EBADMSG);
}

static void only_files_in_memory_are_read(void **state)
{
	const int file = open("/dev/null", O_RDONLY | O_CLOEXEC);
	ProtobufCMessage *message;

	(void)state;
	assert_int_equal(hf_seqpacket_send_packed(pair[0], &(uint8_t){ 0 }, 1, file), 0);
	close(file);
	assert_int_equal(hf_seqpacket_receive_answer(pair[1], KIND, &message), -EBADMSG);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(answers_may_be_larger_than_a_packet),
		cmocka_unit_test(requests_may_not),
		cmocka_unit_test(only_files_in_memory_are_read),
	};

	return hf_seqpacket_pair(pair) ?: cmocka_run_group_tests(tests, NULL, NULL);
}
