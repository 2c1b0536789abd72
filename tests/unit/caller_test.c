// SPDX-License-Identifier: BSD-2-Clause
/* Who may say what to a program: every message of each, by its descriptor, so that one of a later
 * version is refused until somebody has thought about it. */
#include <errno.h>
#include <grp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/socket/caller.h"
#include "lib/socket/program.h"
#include "proto/bgp.pb-c.h"
#include "proto/control.pb-c.h"
#include "proto/node.pb-c.h"
#include "tests/unit/unit.h"

/* Who may say this to the program at least; nobody, if it is no message. */
static enum hf_caller needed(uint32_t program, const uint8_t *bytes, size_t length)
{
	const struct hf_program *to = hf_program_find(program);
	ProtobufCMessage *message =
		to ? protobuf_c_message_unpack(to->request_type, NULL, length, bytes) : NULL;
	enum hf_caller caller = HF_CALLER_OPERATOR + 1;

	if (!message)
		return caller;
	caller = hf_caller_required_for(message);
	protobuf_c_message_free_unpacked(message, NULL);
	return caller;
}

static bool has_word(const char *words, const char *name)
{
	char word[64];

	snprintf(word, sizeof(word), " %s ", name);
	return strstr(words, word) != NULL;
}

/* `questions` change nothing; `commands` do, and may come from other nodes; all else is this node's
 * own affair. */
static void check_all(uint32_t program, const char *questions, const char *commands)
{
	const ProtobufCMessageDescriptor *messages = hf_program_find(program)->request_type;

	for (unsigned int i = 0; i < messages->n_fields; i++) {
		const ProtobufCFieldDescriptor *f = &messages->fields[i];
		/* The message whose only field, of the body, is empty. */
		const uint32_t tag = f->id << 3 | 2;
		const uint8_t message[] = { (tag & 0x7f) | 0x80, tag >> 7, 0 };
		enum hf_caller expected = has_word(questions, f->name)	? HF_CALLER_READER
					  : has_word(commands, f->name) ? HF_CALLER_SYNCD
									: HF_CALLER_OPERATOR;

		if (needed(program, message, sizeof(message)) != expected)
			fail_msg("%s %s", messages->name, f->name);
	}
}

static void only_questions_change_nothing(void **state)
{
	(void)state;
	check_all(HOLDFAST__PROGRAM__PROGRAM_SYNCD, " status log ", " reload trial forget ");
	check_all(HOLDFAST__PROGRAM__PROGRAM_LBNODE,
		  " state overrides backends facts services log explain past history ",
		  " drain undrain override reload trial stage confirm rollback spread trace probe "
		  "clients written ");
	check_all(HOLDFAST__PROGRAM__PROGRAM_LBBGP, " ask log ", " drain reload trial ");
}

static bool call_asks(uint32_t program, const uint8_t *inner, size_t length)
{
	Holdfast__ToSync message = HOLDFAST__TO_SYNC__INIT;
	Holdfast__CallAsk call = HOLDFAST__CALL_ASK__INIT;
	uint8_t bytes[512];

	call.program = program;
	call.message.data = (uint8_t *)inner;
	call.message.len = length;
	message.body_case = HOLDFAST__TO_SYNC__BODY_CALL;
	message.call = &call;
	return needed(HOLDFAST__PROGRAM__PROGRAM_SYNCD, bytes,
		      holdfast__to_sync__pack(&message, bytes)) == HF_CALLER_READER;
}

/* Through another node, too. */
static void a_call_is_what_it_asks(void **state)
{
	const uint8_t drain[] = { 1 << 3 | 2, 0 }, node_state[] = { 3 << 3 | 2, 0 };
	const uint8_t status[] = { 4 << 3 | 2, 0 }, call[] = { 7 << 3 | 2, 0 };

	(void)state;
	assert_true(call_asks(HOLDFAST__PROGRAM__PROGRAM_LBNODE, node_state, sizeof(node_state)));
	assert_false(call_asks(HOLDFAST__PROGRAM__PROGRAM_LBNODE, drain, sizeof(drain)));
	assert_true(call_asks(HOLDFAST__PROGRAM__PROGRAM_SYNCD, status, sizeof(status)));
	assert_false(call_asks(HOLDFAST__PROGRAM__PROGRAM_SYNCD, call, sizeof(call)));
	assert_false(call_asks(HOLDFAST__PROGRAM__PROGRAM_NONE, status, sizeof(status)));
	assert_false(call_asks(77, status, sizeof(status)));
}

static void readers_get_only_a_masked_configuration(void **state)
{
	const uint8_t real[] = { 0x82, 1, 0 }, masked[] = { 0x82, 1, 2, 3 << 3, 1 };

	(void)state;
	assert_true(call_asks(HOLDFAST__PROGRAM__PROGRAM_LBNODE, masked, sizeof(masked)));
	assert_false(call_asks(HOLDFAST__PROGRAM__PROGRAM_LBNODE, real, sizeof(real)));
}

static void what_is_no_message_asks_nothing(void **state)
{
	const uint8_t broken[] = { 0x22, 0x7f };

	(void)state;
	for (uint32_t program = 0; program < 5; program++) {
		assert_int_not_equal(needed(program, broken, sizeof(broken)), HF_CALLER_READER);
		assert_int_not_equal(needed(program, broken, 0), HF_CALLER_READER);
	}
}

/* The group of the files that this process makes; and a filter of system calls, as syncd's unit has
 * one. */
struct group *getgrnam(const char *name)
{
	static struct group group;

	(void)name;
	group.gr_gid = getgid();
	return &group;
}

int chown(const char *path, uid_t user, gid_t group)
{
	(void)path;
	(void)user;
	(void)group;
	errno = EPERM;
	return -1;
}

static void only_the_group_can_connect(void **state)
{
	char path[] = "/tmp/hf-caller-XXXXXX";
	struct stat about;

	(void)state;
	close(mkstemp(path));
	assert_int_equal(hf_caller_set_socket_access(path), 0);
	assert_int_equal(stat(path, &about), 0);
	unlink(path);
	assert_int_equal(about.st_mode & 07777, 0660);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_the_group_can_connect),
		cmocka_unit_test(only_questions_change_nothing),
		cmocka_unit_test(a_call_is_what_it_asks),
		cmocka_unit_test(readers_get_only_a_masked_configuration),
		cmocka_unit_test(what_is_no_message_asks_nothing),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
