// SPDX-License-Identifier: BSD-2-Clause
#include "lib/system/instance.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define LENGTH_MAX 63

bool hf_instance_is_good(const char *name)
{
	return name[0] && strlen(name) <= LENGTH_MAX && !strpbrk(name, "./ \t\n\"\\");
}

const char *hf_instance_choose(const char *named, const char *otherwise, char why[HF_INSTANCE_WHY])
{
	const char *environment = getenv(HF_INSTANCE_VARIABLE);
	const char *from = named ? "--instance" : HF_INSTANCE_VARIABLE;
	const char *name = named ? named : environment;

	if (!name || (!named && !name[0]))
		return otherwise;
	if (hf_instance_is_good(name))
		return name;
	snprintf(why, HF_INSTANCE_WHY,
		 "%s: \"%.80s\" is not a valid name of an instance: no dots, slashes, blanks, "
		 "quotes or backslashes, and %d characters at most",
		 from, name, LENGTH_MAX);
	return NULL;
}
