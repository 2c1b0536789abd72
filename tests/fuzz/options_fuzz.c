// SPDX-License-Identifier: BSD-2-Clause
/* Any bytes as TCP's options: what is read of timestamps (cookies) and of MPTCP lies within them,
 * and is in an option of that kind. */
#include <stdlib.h>
#include <string.h>

#include "lib/packet/cookie.h"
#include "lib/packet/mptcp.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

static void must(bool condition)
{
	if (!condition)
		abort();
}

/* Where the first option of a kind begins, by RFC 9293; `length`: there is none. */
static size_t find_plainly(const uint8_t *bytes, size_t length, uint8_t kind)
{
	size_t at = 0;

	while (at < length && bytes[at] != kind) {
		if (bytes[at] == 0)
			return length;
		if (bytes[at] == 1) {
			at++;
			continue;
		}
		if (at + 1 == length || bytes[at + 1] < 2)
			return length;
		at += bytes[at + 1];
	}
	return at < length ? at : length;
}

static void check_timestamps(const struct hf_tcp_options *options, size_t length)
{
	size_t option = find_plainly(options->byte, length, HF_TCP_OPTION_TIMESTAMPS);
	uint32_t value, echo, at = hf_read_timestamp(options, HF_TSVAL_OFFSET, &value);

	must(hf_read_timestamp(options, HF_TSECR_OFFSET, &echo) == (at ? at + 4 : 0));
	if (!at)
		return;
	must(at == option + HF_TSVAL_OFFSET && option + HF_TIMESTAMPS_BYTES <= HF_TCP_OPTIONS_MAX);
	must(value >> 24 == options->byte[at] && (echo & 0xff) == options->byte[at + 7]);
}

static void check_mptcp(const struct hf_tcp_options *options, size_t length, bool is_syn)
{
	size_t option = find_plainly(options->byte, length, HF_TCP_OPTION_MPTCP);
	uint32_t token = 0;
	enum hf_mptcp says = hf_mptcp_read(options, is_syn, &token);

	must(says == HF_MPTCP_NOTHING || option < length);
	must(says != HF_MPTCP_JOINS || is_syn);
	must(says != HF_MPTCP_HAS_KEYS || !is_syn);
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	struct hf_tcp_options options = { 0 };

	if (length > HF_TCP_OPTIONS_MAX)
		length = HF_TCP_OPTIONS_MAX;
	memcpy(options.byte, bytes, length);
	check_timestamps(&options, length);
	check_mptcp(&options, length, true);
	check_mptcp(&options, length, false);
	return 0;
}
