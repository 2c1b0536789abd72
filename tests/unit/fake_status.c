// SPDX-License-Identifier: BSD-2-Clause
#include "tests/unit/fake_status.h"

#include <string.h>

struct fake_node a, b, a_later, b_later;
struct hf_node nodes[2], later[2];
struct hf_cluster cluster;

static void set_node(struct hf_node *n, struct fake_node *fake, int number)
{
	static const char *const names[] = { "a", "b" };

	fake_node_init(fake, number);
	*n = (struct hf_node){ .id = fake->syncd.self, .port = 6090, .liveness = HF_NODE_ALIVE };
	snprintf(n->name, sizeof(n->name), "%s", names[number]);
	n->local = number == 0;
	n->syncd = &fake->syncd;
	n->lbnode = &fake->lbnode;
	n->lbbgp = &fake->lbbgp;
	n->services = &fake->services;
	n->backends = &fake->backends;
}

void reset(void)
{
	set_node(&nodes[0], &a, 0);
	set_node(&nodes[1], &b, 1);
	cluster = (struct hf_cluster){
		.name = "fake", .local_name = "a", .nodes = nodes, .count = 2
	};
}

void reset_later(void)
{
	set_node(&later[0], &a_later, 0);
	set_node(&later[1], &b_later, 1);
	a_later.lbnode.up_ms = b_later.lbnode.up_ms = a.lbnode.up_ms + 500;
	nodes[0].second_sample = &later[0];
	nodes[1].second_sample = &later[1];
}

void must_tell(const char *name, const char *words)
{
	struct hf_problems problems;
	char names[64];

	hf_problems_find(&problems, &cluster);
	for (uint32_t i = 0; problems.count != 1 && i < problems.count; i++)
		fprintf(stderr, "%s\n", problems.list[i].text);
	if (problems.count != 1 || !strstr(problems.list[0].text, words))
		fail_msg("not just \"%s\"", words);
	assert_string_equal(hf_problem_format_nodes(&problems.list[0], names, sizeof(names)), name);
	assert_true(strlen(problems.list[0].remedy) > 0);
	hf_problems_free(&problems);
	reset();
}

void must_tell_nothing(void)
{
	struct hf_problems problems;

	hf_problems_find(&problems, &cluster);
	for (uint32_t i = 0; i < problems.count; i++)
		fprintf(stderr, "%s\n", problems.list[i].text);
	assert_int_equal(problems.count, 0);
	hf_problems_free(&problems);
	reset();
}
