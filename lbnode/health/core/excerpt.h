/* SPDX-License-Identifier: BSD-2-Clause */
/* Reduces the output of a health check's command to one line. Long output loses its middle, because
 * some programs print the error first, and others last. No I/O. */
#ifndef HF_LBNODE_HEALTH_EXCERPT_H
#define HF_LBNODE_HEALTH_EXCERPT_H

#include <stdbool.h>
#include <stddef.h>

/* How many bytes are retained from the start (HEAD) and from the end (TAIL) of the output. */
#define HF_EXCERPT_HEAD 48
#define HF_EXCERPT_TAIL 96
#define HF_EXCERPT_GAP	" ... "
/* The size of a buffer for the formatted line, including its NUL. */
#define HF_EXCERPT_TEXT (HF_EXCERPT_HEAD + HF_EXCERPT_TAIL + sizeof(HF_EXCERPT_GAP))

/* The start and the end of the output so far. Initialise it with zeros. */
struct hf_excerpt {
	char head[HF_EXCERPT_HEAD];
	char tail[HF_EXCERPT_TAIL]; /* ring buffer */
	size_t length;		    /* length of the whole line, including the dropped middle */
	bool needs_space;	    /* a space is due before the next word */
};

/* Appends output. Each run of whitespace becomes one space. */
void hf_excerpt_add(struct hf_excerpt *excerpt, const char *bytes, size_t length);

/* Writes the excerpt as a line that is safe to print, and returns `text`. */
const char *hf_excerpt_format(const struct hf_excerpt *excerpt, char text[HF_EXCERPT_TEXT]);

#endif
