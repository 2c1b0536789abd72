/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Copies top-level sections out of a configuration file's text, with their comments and layout. The
 * YAML parser finds where each section begins, and the comments just above belong to it. Sections
 * are written without the file's indentation, so those of different files can be concatenated.
 */
#ifndef HF_SECTIONS_H
#define HF_SECTIONS_H

#include <stddef.h>
#include <stdio.h>

enum hf_sections {
	HF_SECTIONS_CLUSTER = 1 << 0,
	HF_SECTIONS_NODE = 1 << 1,
	HF_SECTIONS_HOST = 1 << 2, /* bgp, metrics and tables, which may differ between hosts */
	/* All other sections, even misspelt ones; all nodes share them. */
	HF_SECTIONS_SHARED = 1 << 3,
	HF_SECTIONS_OWN = HF_SECTIONS_CLUSTER | HF_SECTIONS_NODE | HF_SECTIONS_HOST,
	/* Only a flag in the result of hf_sections_write(): the text's top-level keys are indented,
	 * or in braces. */
	HF_SECTIONS_INDENTED = 1 << 4,
	/* Only a flag in `kinds`: write the comment of base_comment.h, if the text has one, before
	 * the sections. It is never copied as a part of a section. */
	HF_SECTIONS_BASE = 1 << 5,
};

/* The largest configuration that `lbctl apply` and `lbctl join` send, in bytes. One with 65,535
 * backends needs some 5 MB. */
#define HF_SECTIONS_MAX (8 << 20)

/* Returns the kind of the section with this top-level key. */
unsigned int hf_sections_kind_of(const char *name);

/* Writes the text's sections of the kinds in `kinds`, a mask of enum hf_sections that may be 0.
 * Returns the mask of all kinds that the text has. */
unsigned int hf_sections_write(FILE *out, const char *text, size_t length, unsigned int kinds);

#endif
