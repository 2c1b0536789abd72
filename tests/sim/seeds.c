// SPDX-License-Identifier: BSD-2-Clause
#include "tests/sim/seeds.h"

#include <err.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/random.h>

#include "tests/sim/sim.h"

static const struct argp_option options[] = {
	{ "seeds", 's', "A-B", 0, "Seeds to run, one or a range", 0 },
	{ "nodes", 'n', "N", 0, "Nodes of the cluster", 0 },
	{ "minutes", 'm', "VIRTUAL", 0, "Virtual minutes a seed", 0 },
	{ "draw", 'r', "A-B", 0,
	  "Draw a size N of A to B nodes and B/N seeds at random, and print the command that "
	  "repeats the run",
	  0 },
	{ 0 },
};

/* Reads "A-B", or "A" for "A-A". False: it is neither, or B is less than A. */
static bool read_range(const char *text, unsigned long *first, unsigned long *last)
{
	char *end;

	*first = *last = strtoul(text, &end, 10);
	if (*end == '-')
		*last = strtoul(end + 1, &end, 10);
	return !*end && end != text && *first <= *last;
}

/* Prints the command line, with the result of the draw in place of the option that is being
 * parsed. The option is one word, or two if its argument is a word of its own. */
static void print_command(const struct argp_state *state, const char *argument)
{
	const struct sim_seeds *s = state->input;
	const int option = state->next - (argument == state->argv[state->next - 1] ? 2 : 1);

	printf("to repeat this run:");
	for (int i = 0; i < option; i++)
		printf(" %s", state->argv[i]);
	printf(" --nodes %u --seeds %lu-%lu", s->nodes, s->first, s->last);
	for (int i = state->next; i < state->argc; i++)
		printf(" %s", state->argv[i]);
	printf("\n");
	fflush(stdout); /* the run may crash */
}

/* A small cluster gets more seeds, so that all draws take about the same time. */
static void draw_run(struct argp_state *state, const char *argument)
{
	struct sim_seeds *s = state->input;
	unsigned long least, most;
	uint32_t drawn[2];

	if (!read_range(argument, &least, &most) || least < 1 || most > SIM_NODES_MAX)
		argp_error(state, "--draw takes A-B of 1 to %d nodes, not \"%s\"", SIM_NODES_MAX,
			   argument);
	if (getrandom(drawn, sizeof(drawn), 0) < 0)
		argp_failure(state, 2, errno, "cannot get random numbers");
	s->nodes = least + drawn[0] % (most - least + 1);
	s->first = drawn[1];
	s->last = s->first + most / s->nodes - 1;
	print_command(state, argument);
}

static error_t take_option(int key, char *argument, struct argp_state *state)
{
	struct sim_seeds *s = state->input;
	char *end;

	switch (key) {
	case 's':
		if (!read_range(argument, &s->first, &s->last))
			argp_error(state, "--seeds takes a number or A-B, not \"%s\"", argument);
		return 0;
	case 'n':
		s->nodes = strtoul(argument, &end, 10);
		if (*end || s->nodes < 1 || s->nodes > SIM_NODES_MAX)
			argp_error(state, "--nodes takes 1 to %d, not \"%s\"", SIM_NODES_MAX,
				   argument);
		return 0;
	case 'm':
		s->minutes = strtod(argument, &end);
		if (*end || s->minutes <= 0)
			argp_error(state, "--minutes takes a number, not \"%s\"", argument);
		return 0;
	case 'r':
		draw_run(state, argument);
		return 0;
	default:
		return ARGP_ERR_UNKNOWN;
	}
}

const struct argp sim_seeds_parser = { .options = options, .parser = take_option };

void sim_parse_seeds_or_count(struct sim_seeds *seeds, int argc, char **argv)
{
	uint32_t first;

	if (argc != 3 || strcmp(argv[1], "--draw") != 0) {
		argp_parse(&sim_seeds_parser, argc, argv, 0, NULL, seeds);
		return;
	}
	if (getrandom(&first, sizeof(first), 0) < 0)
		err(2, "cannot get random numbers");
	seeds->first = first;
	seeds->last = seeds->first + MAX(atoi(argv[2]), 1) - 1;
	printf("to repeat this run: %s --seeds %lu-%lu\n", argv[0], seeds->first, seeds->last);
	fflush(stdout); /* the run may crash */
}
