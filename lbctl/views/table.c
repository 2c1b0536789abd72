// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/views/table.h"

#include <stdarg.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/param.h>
#include <unistd.h>

#include "lbctl/memory.h"
#include "lib/base/text.h"

#define COLUMNS_MAX 16
#define GAP	    2
/* With less width than this, the last column goes on a line of its own. */
#define MIN_LAST_WIDTH 20

static bool use_colours;

void hf_colours_init(FILE *out)
{
	const char *terminal = getenv("TERM"), *no_color = getenv("NO_COLOR");

	use_colours = isatty(fileno(out)) && terminal && strcmp(terminal, "dumb") != 0 &&
		      !(no_color && no_color[0]);
}

const char *hf_colour(enum hf_colour colour)
{
	static const char *const codes[] = {
		[HF_COLOUR_PLAIN] = "\033[0m",	[HF_COLOUR_GOOD] = "\033[32m",
		[HF_COLOUR_BAD] = "\033[1;31m", [HF_COLOUR_WARN] = "\033[1;33m",
		[HF_COLOUR_FAINT] = "\033[2m",	[HF_COLOUR_BOLD] = "\033[1m",
	};

	return use_colours ? codes[colour] : "";
}

uint32_t hf_screen_width(void)
{
	struct winsize size;

	if (!isatty(STDOUT_FILENO))
		return 0;
	return ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col ? size.ws_col : 80;
}

struct hf_table {
	const struct hf_column *columns;
	uint32_t column_count;
	struct hf_cell *cells; /* row by row */
	uint32_t count;
};

struct hf_table *hf_table_new(const struct hf_column *columns, uint32_t count)
{
	struct hf_table *t = hf_allocate(1, sizeof(*t));

	t->columns = columns;
	t->column_count = count < COLUMNS_MAX ? count : COLUMNS_MAX;
	return t;
}

struct hf_cell hf_cell_text(enum hf_colour colour, const char *format, ...)
{
	struct hf_cell cell = { .colour = colour };
	va_list arguments;

	va_start(arguments, format);
	cell.text = hf_vformat_text(format, arguments);
	va_end(arguments);
	return cell;
}

void hf_table_add(struct hf_table *t, struct hf_cell cell)
{
	t->cells = hf_resize_array(t->cells, t->count + 1, sizeof(*t->cells));
	t->cells[t->count++] = cell.text ? cell : hf_cell_text(HF_COLOUR_WARN, "?");
}

void hf_table_end_row_with_error(struct hf_table *t, const char *error)
{
	while ((t->count + 1) % t->column_count)
		hf_table_add(t, HF_CELL_UNKNOWN);
	hf_table_add(t, hf_cell_text(HF_COLOUR_BAD, "%s", error));
}

static void measure_columns(const struct hf_table *t, uint32_t *widths)
{
	for (uint32_t c = 0; c < t->column_count; c++) {
		widths[c] = strlen(t->columns[c].heading);
		for (uint32_t i = c; i < t->count; i += t->column_count)
			widths[c] = MAX(widths[c], hf_text_width(t->cells[i].text));
	}
}

/* Leaves out optional columns, the last ones first, until the rest fits, by setting their width to
 * 0. The last column can be broken into lines if it is text. */
static void drop_columns_to_fit(const struct hf_table *t, uint32_t *widths, uint32_t screen)
{
	uint32_t total = 0;

	for (uint32_t c = 0; c < t->column_count; c++) {
		bool breaks = c + 1 == t->column_count && !(t->columns[c].flags & HF_COL_RIGHT);

		if (t->columns[c].flags & (screen ? HF_COL_PIPE_ONLY : HF_COL_SCREEN_ONLY))
			widths[c] = 0;
		else
			total += GAP + (breaks && widths[c] > MIN_LAST_WIDTH ? MIN_LAST_WIDTH
									     : widths[c]);
	}
	for (uint32_t c = t->column_count; c-- > 0 && screen && total - GAP > screen;) {
		if (!(t->columns[c].flags & HF_COL_OPTIONAL))
			continue;
		total -= widths[c] + GAP;
		widths[c] = 0;
	}
}

static void put_cell(FILE *out, const char *text, enum hf_colour colour, uint32_t width, bool right)
{
	int padding = (int)width - (int)hf_text_width(text);

	fprintf(out, "%*s%s%s%s", right && padding > 0 ? padding : 0, "", hf_colour(colour), text,
		colour == HF_COLOUR_PLAIN ? "" : hf_colour(HF_COLOUR_PLAIN));
	if (!right && padding > 0)
		fprintf(out, "%*s", padding, "");
}

size_t hf_line_length(const char *text, size_t max_width)
{
	const size_t max_length = hf_text_fitting_length(text, max_width);
	size_t end = max_length;

	if (!text[max_length])
		return max_length;
	while (end && text[end] != ' ')
		end--;
	return end ? end : max_length;
}

static void put_last_cell(FILE *out, const struct hf_cell *cell, uint32_t indent, uint32_t screen)
{
	const char *text = cell->text;
	size_t max_width = screen - indent, part;

	if (!screen || indent + hf_text_width(text) <= screen) {
		put_cell(out, text, cell->colour, 0, false);
		return;
	}
	if (indent + MIN_LAST_WIDTH > screen) {
		indent = 4;
		max_width = screen > 2 * indent ? screen - indent : MIN_LAST_WIDTH;
		fprintf(out, "\n%*s", (int)indent, "");
	}
	for (;; text += part) {
		while (*text == ' ')
			text++;
		part = hf_line_length(text, max_width);
		fprintf(out, "%s%.*s%s", hf_colour(cell->colour), (int)part, text,
			hf_colour(HF_COLOUR_PLAIN));
		if (!text[part])
			return;
		fprintf(out, "\n%*s", (int)indent, "");
	}
}

static void put_row(FILE *out, const struct hf_table *t, const struct hf_cell *cells,
		    const uint32_t *widths, uint32_t screen)
{
	uint32_t indent = 0;

	for (uint32_t c = 0; c < t->column_count; c++) {
		if ((t->columns[c].flags &
		     (HF_COL_OPTIONAL | HF_COL_PIPE_ONLY | HF_COL_SCREEN_ONLY)) &&
		    !widths[c])
			continue;
		if (c + 1 == t->column_count && !cells[c].text[0])
			break;
		if (c)
			fprintf(out, "%*s", GAP, "");
		indent += c ? GAP : 0;
		if (c + 1 == t->column_count && !(t->columns[c].flags & HF_COL_RIGHT))
			put_last_cell(out, &cells[c], indent, screen);
		else
			put_cell(out, cells[c].text, cells[c].colour, widths[c],
				 (t->columns[c].flags & HF_COL_RIGHT));
		indent += widths[c];
	}
	fputc('\n', out);
}

void hf_table_print(struct hf_table *t, FILE *out)
{
	struct hf_cell headings[COLUMNS_MAX];
	uint32_t widths[COLUMNS_MAX], screen = hf_screen_width();

	measure_columns(t, widths);
	drop_columns_to_fit(t, widths, screen);
	for (uint32_t c = 0; c < t->column_count; c++)
		headings[c] = (struct hf_cell){ (char *)t->columns[c].heading, HF_COLOUR_FAINT };
	put_row(out, t, headings, widths, 0);
	for (uint32_t i = 0; i + t->column_count <= t->count; i += t->column_count)
		put_row(out, t, &t->cells[i], widths, screen);
	hf_table_free(t);
}

void hf_table_free(struct hf_table *t)
{
	for (uint32_t i = 0; i < t->count; i++)
		free(t->cells[i].text);
	free(t->cells);
	free(t);
}

const char *hf_number_text(double number, char text[HF_NUMBER_TEXT])
{
	static const char units[] = " kMGTP";
	size_t unit = 0;

	while (number >= 9999.5 && unit + 2 < sizeof(units)) {
		number /= 1000;
		unit++;
	}
	if (!unit)
		snprintf(text, HF_NUMBER_TEXT, "%.0f", number);
	else
		snprintf(text, HF_NUMBER_TEXT, number < 99.95 ? "%.1f%c" : "%.0f%c", number,
			 units[unit]);
	return text;
}
