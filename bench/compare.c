// SPDX-License-Identifier: BSD-2-Clause
#include "bench/compare.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "bench/cases.h"

#define PARTS 2

/* What a process is asked for: a round of one of these. */
#define ASK_PROGRAM  'p'
#define ASK_BASELINE 'b'

struct build {
	const char *bench;
	int socket;
	pid_t process;
};

struct question {
	const struct build *to;
	char what;
};

static void die(const char *bench, const char *why)
{
	fprintf(stderr, "bench: %s: %s\n", bench, why);
	exit(1);
}

static struct build start(const char *bench, const char *name)
{
	struct build b = { .bench = bench };
	int ends[2];

	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends))
		die(bench, strerror(errno));
	b.process = fork();
	if (b.process == 0) {
		dup2(ends[1], STDIN_FILENO);
		dup2(ends[1], STDOUT_FILENO);
		if (bench_is_random)
			execl(bench, bench, "--random", "--serve", name, NULL);
		else
			execl(bench, bench, "--serve", name, NULL);
		die(bench, strerror(errno));
	}
	close(ends[1]);
	b.socket = ends[0];
	return b;
}

/* Whether it has ended without an error. */
static bool stop(const struct build *b)
{
	int status;

	close(b->socket);
	return waitpid(b->process, &status, 0) == b->process && status == 0;
}

bool serves_case(const char *bench, const char *name)
{
	const struct build b = start(bench, name);

	return stop(&b);
}

static double ask(void *question)
{
	const struct question *q = question;
	double ns = 0;

	if (write(q->to->socket, &q->what, 1) != 1 ||
	    read(q->to->socket, &ns, sizeof(ns)) != sizeof(ns))
		die(q->to->bench, "it runs no rounds for others: build its bench/ from this one's");
	return ns;
}

void serve_rounds(const char *name, const struct floor_bpf *floor)
{
	struct bench b;
	char what;

	if (!bench_find(name) || !bench_open(&b, bench_find(name), floor))
		exit(1);
	while (read(STDIN_FILENO, &what, 1) == 1) {
		double ns = what == ASK_PROGRAM ? bench_run(&b) : run_wrapped(&b.baseline);

		if (write(STDOUT_FILENO, &ns, sizeof(ns)) != sizeof(ns))
			break;
	}
	bench_close(&b);
}

/* A part of the rounds, each by processes of its own: which of the machine's pages a process gets
 * for its tables makes a difference, too. */
static void compare_part(struct contender contenders[3], const char *bench, const char *name,
			 size_t part)
{
	const struct build this = start("/proc/self/exe", name), other = start(bench, name);
	struct question questions[] = { { &other, ASK_BASELINE },
					{ &other, ASK_PROGRAM },
					{ &this, ASK_PROGRAM } };

	for (int i = 0; i < 3; i++) {
		contenders[i].run = ask;
		contenders[i].context = &questions[i];
	}
	take_turns(contenders, 3, part, PARTS);
	stop(&this);
	stop(&other);
}

struct comparison compare_builds(const char *bench, const char *name)
{
	static struct contender contenders[3];

	for (size_t part = 0; part < PARTS; part++)
		compare_part(contenders, bench, name, part);
	return (struct comparison){
		.this = cost_above(&contenders[2], &contenders[0]).middle,
		.other = cost_above(&contenders[1], &contenders[0]).middle,
		.ratio = ratio_above(&contenders[2], &contenders[1], &contenders[0]),
	};
}
