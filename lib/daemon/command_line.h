/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder has what each daemon needs: its command line, rights, signals, child processes and
 * metrics server. Start here.
 *
 * The command line of a daemon: options that all daemons have, and a table of the program's own.
 * Each main() is one call of hf_daemon_main().
 *
 * All functions here return 0 or a negative errno, and have logged why. The exit status is 0 if
 * that is 0, 2 for -EINVAL (a wrong configuration) and for wrong options, and 1 for all else.
 */
#ifndef HF_COMMAND_LINE_H
#define HF_COMMAND_LINE_H

#include <argp.h>
#include <stdbool.h>

#include "lib/config/config.h"

/* The values of the options that all daemons have. */
struct hf_daemon_options {
	const char *config_path;
	const char *instance;
	const char *user; /* the user to switch to when started as root */
};

/* A command-line option that only one daemon has. The callbacks' `settings` is the pointer that the
 * daemon passed to hf_daemon_main(). */
struct hf_program_option {
	const char *name;
	char letter;	      /* the option's short form; 0: it has none */
	const char *argument; /* the argument's name in --help; NULL: it takes none */
	const char *help;
	const char **text; /* where the argument is stored as it is; may be NULL */
	bool *flag;	   /* becomes true if the option is given; may be NULL */
	/* Stores the argument. A wrong one ends the program by argp_error(). May be NULL. */
	void (*parse)(void *settings, const char *argument, struct argp_state *state);
	/* Runs instead of the daemon. NULL: the option configures the daemon. */
	int (*action)(void *settings, const struct hf_daemon_options *options);
	bool must_finish; /* SIGTERM, SIGINT and SIGHUP don't interrupt `action` */
};

/* Stores an option in the settings. A wrong argument ends the program by argp_error(). */
void hf_program_option_store(const struct hf_program_option *option, void *settings,
			     const char *argument, struct argp_state *state);

struct hf_daemon_program {
	const char *name;
	const char *about;	  /* --help, before the options: what the program does */
	const char *epilog;	  /* --help, after the options; "": nothing */
	const char *arguments;	  /* --help: the arguments besides options; NULL: it takes none */
	const char *instance;	  /* the default of --instance */
	const char *instance_doc; /* for --help: what --instance means for this program */
	const char *user;	  /* the default of --user; NULL: it has no such option */
	const char *debug;	  /* --help: what is logged only with --debug */
	/* The program's own options, up to an entry without a name. May be NULL. */
	const struct hf_program_option *options;
	/* Stores an argument that belongs to no option. NULL: there must be none. */
	void (*parse_argument)(void *settings, const char *argument, struct argp_state *state);
	/* Called before the daemon runs. If an option is missing, it ends the program by
	 * argp_error(). May be NULL. */
	void (*check_options)(void *settings, struct argp_state *state);
	/* Implements --check, after the file was loaded without errors. Prints the settings as this
	 * program uses them, or returns -EINVAL if they don't suit it. NULL: the program has no
	 * configuration file. */
	int (*check)(const char *path, const struct hf_config *config);
	/* Runs the daemon until it is stopped. */
	int (*run)(void *settings, const struct hf_daemon_options *options);
};

/* Reads the command line, and does what it says. Returns the exit status. */
int hf_daemon_main(const struct hf_daemon_program *program, void *settings, int argc, char **argv);

#endif
