/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Extracts sections from a configuration file's text, as they are written. The parser reports where
 * each begins, and the comments just above belong to it. All are written in the first column, so
 * sections of different files can follow each other.
 */
#ifndef HF_SECTIONS_H
#define HF_SECTIONS_H

#include <stddef.h>
#include <stdio.h>

enum hf_sections {
	HF_SECTIONS_CLUSTER = 1 << 0,
	HF_SECTIONS_NODE = 1 << 1,
	HF_SECTIONS_HOST = 1 << 2,   /* bgp, metrics, tables: they may depend on the host */
	HF_SECTIONS_SHARED = 1 << 3, /* all others, also misspelt ones */
	HF_SECTIONS_OWN = HF_SECTIONS_CLUSTER | HF_SECTIONS_NODE | HF_SECTIONS_HOST,
	/* Not a kind: the text's sections are indented, or in braces. */
	HF_SECTIONS_INDENTED = 1 << 4,
};

/* The maximum size that `lbctl apply` and `lbctl join` send: 65,535 backends need some 5 MB. */
#define HF_SECTIONS_MAX (8 << 20)

/* Returns the kind of the section with this top-level key. */
unsigned int hf_sections_kind_of(const char *name);

/* Writes the sections of these kinds, which may be none. Returns the kinds that the text has. */
unsigned int hf_sections_write(FILE *out, const char *text, size_t length, unsigned int kinds);

#endif
