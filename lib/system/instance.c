// SPDX-License-Identifier: BSD-2-Clause
#include "lib/system/instance.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define LENGTH_MAX 63

bool hf_instance_name_is_valid(const char *name)
{
	return name[0] && strlen(name) <= LENGTH_MAX && !strpbrk(name, "./ \t\n\"\\");
}

const char *hf_instance_choose(const char *option, const char *fallback,
			       char error[HF_INSTANCE_ERROR_SIZE])
{
	const char *environment = getenv(HF_INSTANCE_VARIABLE);
	const char *from = option ? "--instance" : HF_INSTANCE_VARIABLE;
	const char *name = option ? option : environment;

	if (!name || (!option && !name[0]))
		return fallback;
	if (hf_instance_name_is_valid(name))
		return name;
	snprintf(error, HF_INSTANCE_ERROR_SIZE,
		 "%s: \"%.80s\" is not a valid name of an instance: no dots, slashes, blanks, "
		 "quotes or backslashes, and %d characters at most",
		 from, name, LENGTH_MAX);
	return NULL;
}
