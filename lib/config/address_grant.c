// SPDX-License-Identifier: BSD-2-Clause
#include "lib/config/address_grant.h"

#include <inttypes.h>
#include <sys/stat.h>

#include "lib/base/array.h"
#include "lib/base/cleanup.h"
#include "lib/base/format.h"
#include "lib/base/mix.h"
#include "lib/base/replace_file.h"
#include "lib/system/instance.h"

#define DIRECTORY HF_STATE_DIRECTORY "/grants"

/* The name is a hash of the path as it is written: the file's writer could redirect a link. */
static const char *path_of_grant(const char *service_file, char path[HF_FORMAT_SIZE])
{
	uint64_t hash = 0;

	for (const char *c = service_file; *c; c++)
		hash = hf_hash_mix64(hash + (uint8_t)*c);
	return hf_format(path, DIRECTORY "/%016" PRIx64, hash);
}

bool hf_address_grant_read(const char *service_file, struct hf_address_grant *grant)
{
	char path[HF_FORMAT_SIZE], word[2 * HF_ADDRESS_TEXT];
	HF_AUTO_FCLOSE FILE *file = fopen(path_of_grant(service_file, path), "re");

	*grant = (struct hf_address_grant){ .count = 0 };
	while (file && fscanf(file, "%99s", word) == 1 &&
	       HF_ARRAY_RESERVE(grant->ranges, grant->count + 1))
		grant->count += hf_address_range_parse(word, &grant->ranges[grant->count]);
	return file;
}

static void print_grant(FILE *out, const void *context)
{
	const struct hf_address_grant *grant = context;

	for (uint32_t i = 0; i < grant->count; i++)
		fprintf(out, "%s-%s\n", HF_ADDRESS_STR(&grant->ranges[i].first),
			HF_ADDRESS_STR(&grant->ranges[i].last));
}

int hf_address_grant_write(const char *service_file, const struct hf_address_grant *grant)
{
	char path[HF_FORMAT_SIZE];

	mkdir(HF_STATE_DIRECTORY, 0755);
	mkdir(DIRECTORY, 0755);
	return hf_replace_file_printed(path_of_grant(service_file, path),
				       (struct hf_new_file){ .mode = 0644, .is_generated = true },
				       print_grant, grant);
}
