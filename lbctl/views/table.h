/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Prints tables. A view has an array of columns, and adds the cells of each row from left to right.
 * The table arranges the cells to fit the screen.
 */
#ifndef HF_LBCTL_TABLE_H
#define HF_LBCTL_TABLE_H

#include <stdint.h>
#include <stdio.h>

enum hf_colour {
	HF_COLOUR_PLAIN,
	HF_COLOUR_GOOD,
	HF_COLOUR_BAD,
	HF_COLOUR_WARN,
	HF_COLOUR_FAINT,
	HF_COLOUR_BOLD
};

/* Enables colours if `out` is a terminal that supports them, and NO_COLOR (no-color.org) is not
 * set. */
void hf_colours_init(FILE *out);
/* Returns the escape sequence of a colour, or "" if colours are disabled. HF_COLOUR_PLAIN resets
 * it. */
const char *hf_colour(enum hf_colour colour);

/* Returns the width of the terminal. 0: standard output is no terminal, so lines have no limit. */
uint32_t hf_screen_width(void);
/* Returns how many bytes of the text fit into `max_width` columns, up to a space if possible. */
size_t hf_line_length(const char *text, size_t max_width);

/* A cell of a table. The table frees the text. A NULL text means unknown, and is printed as "?". */
struct hf_cell {
	char *text;
	enum hf_colour colour;
};

#define HF_CELL_UNKNOWN ((struct hf_cell){ NULL, HF_COLOUR_WARN })

struct hf_cell hf_cell_text(enum hf_colour colour, const char *format, ...)
	__attribute__((format(printf, 2, 3)));

enum {
	HF_COL_RIGHT = 1 << 0,	    /* aligned to the right, for numbers */
	HF_COL_OPTIONAL = 1 << 1,   /* left out if the terminal is too narrow */
	HF_COL_PIPE_ONLY = 1 << 2,  /* shown only if the output is not a terminal */
	HF_COL_SCREEN_ONLY = 1 << 3 /* shown only on a terminal */
};

struct hf_column {
	const char *heading;
	unsigned int flags; /* the column flags above */
};

struct hf_table;

/* Creates a table of at most 16 columns, which must outlive it. */
struct hf_table *hf_table_new(const struct hf_column *columns, uint32_t count);
#define HF_TABLE(columns) hf_table_new(columns, sizeof(columns) / sizeof((columns)[0]))

/* Adds the next cell. After the last column, a new row begins. */
void hf_table_add(struct hf_table *table, struct hf_cell cell);
/* Fills the rest of the row with unknown cells, and puts `error` in the last one. */
void hf_table_end_row_with_error(struct hf_table *table, const char *error);
/* Prints and frees the table. The last column is broken into several lines if it does not fit. */
void hf_table_print(struct hf_table *table, FILE *out);
void hf_table_free(struct hf_table *table);

#define HF_NUMBER_TEXT 24
/* Writes a number such as "950", "12.3k" or "456M" to `text`, and returns it. */
const char *hf_number_text(double number, char text[HF_NUMBER_TEXT]);

#endif
