/* SPDX-License-Identifier: BSD-2-Clause */
/* /etc/default/lbhost, from which systemd reads lbhost's options. It is a shell-like file, in which
 * lbhost changes only the line LBHOST_OPTIONS="...". */
#ifndef HF_OPTIONS_FILE_H
#define HF_OPTIONS_FILE_H

#include <stddef.h>
#include <stdio.h>

#define HF_LBHOST_OPTIONS_FILE "/etc/default/lbhost"
#define HF_LBHOST_OPTIONS_SIZE 8192

/* Reads the options; "" if there are none, or no file. */
void hf_lbhost_options_read(const char *path, char options[HF_LBHOST_OPTIONS_SIZE]);

/* Returns the argument of --instance (or -i) in `options`, or NULL if there is no such option.
 * Splits `options` in place, and the result points into it. */
const char *hf_lbhost_options_instance(char options[HF_LBHOST_OPTIONS_SIZE]);

/* Replaces the options, and nothing else in the file. Creates the file if there is none.
 * Returns 0 or a negative errno, logged. */
int hf_lbhost_options_write(const char *path, const char *options);

/* Prints a line for each of the old options that the new options lack. */
void hf_lbhost_options_print_removed(FILE *out, const char *old_options, const char *options);

#endif
