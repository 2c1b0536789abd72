// SPDX-License-Identifier: BSD-2-Clause
/* Any bytes as a member file: members that a table can be made of, and that are read again as they
 * were written, or one line of error. */
#include <stdlib.h>
#include <string.h>

#include "lbnode/discovery/core/members.h"
#include "lib/cluster/maglev.h"

#define SLOTS 7

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

static void must(bool condition)
{
	if (!condition)
		abort();
}

static void check_list(const struct hf_endpoint_list *list)
{
	must(list->count);
	for (uint32_t i = 0; i < list->count; i++) {
		const struct hf_endpoint *m = &list->member[i];

		must(m->name[0] && strlen(m->name) <= HF_CONFIG_NAME_MAX);
		must(m->weight >= 1 && m->weight <= HF_MAGLEV_WEIGHT_MAX);
		must(hf_address_is_routable(&m->address));
		must(!i || !hf_address_equal(&m->address, &list->member[i - 1].address));
	}
}

static void read_again(const struct hf_endpoint_list *list)
{
	char *text = hf_endpoint_list_format(list), why[128];
	struct hf_endpoint_list again = { NULL, 0 };

	must(text && hf_endpoint_list_parse(text, &again, why, sizeof(why)) == 0);
	must(hf_endpoint_list_equal(list, &again));
	hf_endpoint_list_clear(&again);
	free(text);
}

/* As members of a pool that lists one backend, and whose table is small. */
static void join_pool(const struct hf_endpoint_list *list)
{
	struct hf_config_backend listed = { .name = "web1", .weight = 1 };
	struct hf_config_pool pool = {
		.name = "web", .backends = &listed, .backend_count = 1, .table_size = SLOTS
	};
	const struct hf_config config = { .pools = &pool, .pool_count = 1 };
	struct hf_all_members *members;
	uint32_t left_out;

	hf_address_parse("192.0.2.1", &listed.address);
	members = hf_all_members_new(&config, list, &left_out);
	must(members && members->pools[0].count >= 1 && members->pools[0].count <= SLOTS);
	must(members->pools[0].count + left_out <= list->count + 1);
	hf_all_members_delete(members);
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	char *text = strndup((const char *)bytes, length), why[128] = "";
	struct hf_endpoint_list list = { NULL, 0 };

	if (hf_endpoint_list_parse(text, &list, why, sizeof(why)) == 0) {
		check_list(&list);
		read_again(&list);
		join_pool(&list);
	} else {
		must(!list.count && !strchr(why, '\n'));
	}
	hf_endpoint_list_clear(&list);
	free(text);
	return 0;
}
