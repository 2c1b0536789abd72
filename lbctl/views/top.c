// SPDX-License-Identifier: BSD-2-Clause
/* lbctl top: shows the output of `lbctl status` on the whole screen, and updates it each second. */
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <termios.h>
#include <time.h>
#include <unistd.h>

#include "lbctl/views/status.h"
#include "lbctl/views/table.h"
#include "lib/base/log.h"

#define REFRESH_MS 1000

/* Escape sequences of ECMA-48 and xterm. */
#define SCREEN_BEGIN \
	"\033[?1049h\033[?25l\033[?7l" /* alternate screen, no cursor, long lines are cut */
#define SCREEN_END  "\033[?7h\033[?25h\033[?1049l"
#define CURSOR_HOME "\033[H"
#define LINE_END    "\033[K\r\n"
#define CLEAR_REST  "\033[J"

static int count_lines(void)
{
	struct winsize size;

	return ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_row ? size.ws_row : 24;
}

/* Prints as many lines of the text as fit the screen. */
static void draw(char *text)
{
	int lines = count_lines() - 1;
	char *line, *rest = text;

	fputs(CURSOR_HOME, stdout);
	while (lines-- > 0 && (line = strsep(&rest, "\n")))
		printf("%s" LINE_END, line);
	fputs(CLEAR_REST, stdout);
	fflush(stdout);
}

static void refresh(const struct hf_context *context)
{
	time_t now = time(NULL);
	struct hf_status s;
	char *text = NULL, when[32];
	struct tm tm;
	size_t size;
	FILE *out = open_memstream(&text, &size);

	if (!out)
		return;
	hf_status_collect(&s, context);
	localtime_r(&now, &tm);
	strftime(when, sizeof(when), "%H:%M:%S", &tm);
	fprintf(out, "%s%s, asked at %s; q: quit%s\n", hf_colour(HF_COLOUR_FAINT), when,
		s.cluster->local_name, hf_colour(HF_COLOUR_PLAIN));
	hf_status_show(out, &s, false);
	hf_status_free(&s);
	fclose(out);
	draw(text);
	free(text);
}

/* Waits for a key, for REFRESH_MS at most. Returns whether the user quits. */
static bool has_quit(void)
{
	struct pollfd keys = { .fd = STDIN_FILENO, .events = POLLIN };
	char key = 0;

	if (poll(&keys, 1, REFRESH_MS) <= 0)
		return false;
	return read(STDIN_FILENO, &key, 1) != 1 || key == 'q' || key == 'Q' || key == 3;
}

int hf_command_top(const struct hf_context *context)
{
	struct termios before, raw;

	if (!isatty(STDOUT_FILENO) || tcgetattr(STDIN_FILENO, &before) < 0) {
		hf_error("this needs a terminal; `lbctl status` prints the same");
		return HF_EXIT_USAGE;
	}
	raw = before;
	/* Read Ctrl-C as a key, so that the screen is restored on exit. */
	raw.c_lflag &= ~(ICANON | ECHO | ISIG);
	tcsetattr(STDIN_FILENO, TCSANOW, &raw);
	fputs(SCREEN_BEGIN, stdout);
	do
		refresh(context);
	while (!has_quit());
	fputs(SCREEN_END, stdout);
	fflush(stdout);
	tcsetattr(STDIN_FILENO, TCSANOW, &before);
	return HF_EXIT_OK;
}
