// SPDX-License-Identifier: BSD-2-Clause
#include "tests/packet/beside.h"

#include <arpa/inet.h>

#include "lbnode/plan/core/cluster.h"
#include "tests/unit/unit.h"

#define SELF  0x100000001
#define OTHER 0x100000002

void put_beside(struct harness *h, const char *self, const char *other)
{
	static const struct hf_cluster nothing;
	static uint16_t now[HF_SHARDS];
	static struct hf_cluster table;
	struct hf_cluster_report news = {
		.self = SELF,
		.epoch = 77,
		.node = { { .id = SELF, .address = { .family = 4 }, .ready = true },
			  { .id = OTHER, .address = { .family = 4 }, .ready = true } },
		.node_count = 2,
		.replicas = 1,
		.owners = now,
	};

	for (uint32_t i = 0; i < HF_SHARDS; i++)
		now[i] = 1;
	inet_pton(AF_INET, self, news.node[0].address.word);
	inet_pton(AF_INET, other, news.node[1].address.word);
	assert_int_equal(hf_cluster_build(&table, &news, &nothing), 0);
	table.hop_key_count = 1;
	harness_set_cluster(h, &table);
}
