/* SPDX-License-Identifier: BSD-2-Clause */
/* Options of all simulations that run one seed after the other: --seeds, --nodes, --minutes, and
 * --draw, which chooses seeds and nodes at random. */
#ifndef HF_TESTS_SEEDS_H
#define HF_TESTS_SEEDS_H

#include <argp.h>
#include <stdint.h>

struct sim_seeds {
	unsigned long first, last;
	uint32_t nodes;
	double minutes; /* virtual, of each seed */
};

/* A whole parser, or a child of another one. Its input is a struct sim_seeds with the defaults. */
extern const struct argp sim_seeds_parser;

/* Parses a command line by sim_seeds_parser, except that `--draw COUNT` draws COUNT seeds. That is
 * for simulations in which each seed decides its own number of nodes. */
void sim_parse_seeds_or_count(struct sim_seeds *seeds, int argc, char **argv);

#endif
