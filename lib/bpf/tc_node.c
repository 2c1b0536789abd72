// SPDX-License-Identifier: BSD-2-Clause
#include "lib/bpf/tc_node.h"

#include <bpf/bpf.h>
#include <errno.h>
#include <glob.h>
#include <unistd.h>

#include "lib/bpf/bpffs.h"

const struct hf_tc_filter hf_tc_node_filter = { "holdfast", "the data plane", HF_TC_HANDLE_NODE,
						false };

int hf_tc_node_open_program(uint32_t id)
{
	int found = -ENOENT;
	glob_t bpffs_pins;

	if (glob(HF_BPFFS_ROOT "/*/" HF_TC_NODE_BPFFS_PREFIX "*", GLOB_NOSORT, NULL, &bpffs_pins) !=
	    0)
		return found;
	for (size_t i = 0; i < bpffs_pins.gl_pathc && found < 0; i++) {
		const int program = bpf_obj_get(bpffs_pins.gl_pathv[i]);

		if (program < 0)
			continue;
		if (hf_bpf_program_id(program) == id)
			found = program;
		else
			close(program);
	}
	globfree(&bpffs_pins);
	return found;
}
