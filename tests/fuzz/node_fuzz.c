// SPDX-License-Identifier: BSD-2-Clause
/* Any bytes as packets at syncd's Unix socket: length (2), and so many bytes, over and over. */
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "syncd/node_input.h"
#include "tests/sim/sim.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

static void must(bool condition)
{
	if (!condition)
		abort();
}

/* As syncd/node_socket.c has it for lbnode. */
static void take(struct hf_sync *sync, const Holdfast__ToSync *m, struct hf_us now)
{
	uint64_t digests[HF_SYNC_LOOKUP_MAX];
	char program[HF_NODE_PROGRAM_TEXT];
	int count;

	switch (m->body_case) {
	case HOLDFAST__TO_SYNC__BODY_HELLO:
		hf_node_read_program(m->hello, program);
		must(memchr(program, 0, sizeof(program)));
		break;
	case HOLDFAST__TO_SYNC__BODY_EXPORT:
		hf_node_apply_export(sync, m->export, now);
		break;
	case HOLDFAST__TO_SYNC__BODY_POST:
		hf_node_apply_publish(sync, m->post, now);
		break;
	case HOLDFAST__TO_SYNC__BODY_ASK:
		count = hf_node_read_lookup(m->ask, digests);
		must(count && count <= HF_SYNC_LOOKUP_MAX);
		if (count > 0)
			hf_sync_lookup(sync, digests, count, m->ask->ticket, now);
		break;
	default:
		break;
	}
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	struct sim *sim = sim_new(1, 2);
	struct sim_node *node = &sim->nodes[0];

	must(sodium_init() >= 0);
	sim_start(sim, 0);
	sim_start(sim, 1);
	sim_run(sim, HF_MILLISECONDS(500));
	while (length > 2) {
		size_t part = bytes[0] | bytes[1] << 8;
		Holdfast__ToSync *message;

		if (part > length - 2)
			part = length - 2;
		message = holdfast__to_sync__unpack(NULL, part, bytes + 2);
		if (message)
			take(node->sync, message, sim_local(node, sim->now));
		holdfast__to_sync__free_unpacked(message, NULL);
		sim_schedule(node);
		bytes += 2 + part;
		length -= 2 + part;
	}
	sim_run_for(sim, HF_MILLISECONDS(200));
	must(!sim->broken[0]);
	sim_delete(sim);
	return 0;
}
