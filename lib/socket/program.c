// SPDX-License-Identifier: BSD-2-Clause
#include "lib/socket/program.h"

#include <stdio.h>

#include "proto/bgp.pb-c.h"
#include "proto/control.pb-c.h"

static const struct hf_program programs[] = {
	[HOLDFAST__PROGRAM__PROGRAM_SYNCD] = { "syncd", HF_SYNCD_DIRECTORY, "sock",
					       &holdfast__to_sync__descriptor,
					       &holdfast__from_sync__descriptor },
	[HOLDFAST__PROGRAM__PROGRAM_LBNODE] = { "lbnode", HF_RUN_DIRECTORY, "control",
						&holdfast__to_node__descriptor,
						&holdfast__from_node__descriptor },
	[HOLDFAST__PROGRAM__PROGRAM_LBBGP] = { "lbbgp", HF_BGP_DIRECTORY, "control",
					       &holdfast__to_bgp__descriptor,
					       &holdfast__from_bgp__descriptor },
};

const struct hf_program *hf_program_find(uint32_t program)
{
	if (program >= sizeof(programs) / sizeof(programs[0]) || !programs[program].name)
		return NULL;
	return &programs[program];
}

const char *hf_program_socket_path(const struct hf_program *program, const char *instance,
				   char path[HF_SOCKET_PATH_SIZE])
{
	snprintf(path, HF_SOCKET_PATH_SIZE, "%s/%s.%s", program->directory, instance,
		 program->suffix);
	return path;
}
