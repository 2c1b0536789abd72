// SPDX-License-Identifier: BSD-2-Clause
/* Any bytes as a file of clients: one line of error, or a list in the order that a search needs. */
#include <stdlib.h>
#include <string.h>

#include "lib/config/config.h"

#define CONFIG                                                                                 \
	"cluster: {insecure: true}\n"                                                          \
	"services: [{address: 203.0.113.1, port: 1, protocol: tcp, pool: p, deny_file: /x}]\n" \
	"pools: [{name: p, backends: [{name: b, address: 192.0.2.1}]}]\n"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

static void must(bool condition)
{
	if (!condition)
		abort();
}

static void check_order(const struct hf_client_list *list)
{
	for (uint32_t i = 0; i < list->count; i++) {
		const struct hf_address *address = &list->entry[i].prefix.address;
		const struct hf_prefix *before;

		must((address->family == 4) == (i < list->ipv4_count));
		if (i == 0 || i == list->ipv4_count)
			continue;
		before = &list->entry[i - 1].prefix;
		must(memcmp(before->address.word, address->word, sizeof(address->word)) < 0);
		must(!hf_prefix_contains(before, address));
	}
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	static char text[] = CONFIG;
	const struct hf_config from = { .text = text, .text_length = sizeof(text) - 1 };
	const struct hf_config *config;

	must(hf_config_reparse(&from, &config) == 0);
	if (hf_config_merge_file(config, 0, length ? (const char *)bytes : "", length) == 0)
		check_order(&config->client_files[0]);
	else
		must(!strchr(hf_config_client_file_error(config), '\n'));
	hf_config_free(config);
	return 0;
}
