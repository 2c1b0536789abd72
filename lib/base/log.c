// SPDX-License-Identifier: BSD-2-Clause
#include "lib/base/log.h"

#include <pthread.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "lib/base/text.h"
#include "lib/base/time.h"

#define HISTORY_LINES 512
#define LINE_SIZE     1024

static struct {
	const char *program;
	enum hf_log_level level;
	bool journal;
	bool times;
} log_config = { "holdfast", HF_LOG_NOTICE, false, false };

/* Protects the history, since threads of libraries log, too. */
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct hf_log_line history[HISTORY_LINES];
static uint64_t last, started;
static _Thread_local char thread_error[HF_LOG_TEXT];

/* Whether standard error goes to systemd's journal. JOURNAL_STREAM is inherited even if the output
 * was redirected, so its device and inode must be compared (systemd.exec(5)). */
static bool is_stderr_journal(void)
{
	const char *stream = getenv("JOURNAL_STREAM");
	uintmax_t device, inode;
	struct stat file;

	return stream && sscanf(stream, "%ju:%ju", &device, &inode) == 2 &&
	       fstat(STDERR_FILENO, &file) == 0 && file.st_dev == device && file.st_ino == inode;
}

void hf_log_open(const char *program, enum hf_log_level level)
{
	log_config.program = program;
	log_config.level = level;
	started = hf_wall_clock();
	log_config.journal = is_stderr_journal();
	log_config.times = getenv("HF_LOG_TIMES") != NULL;
}

static void add_to_history(enum hf_log_level level, bool is_change, const char *text)
{
	struct hf_log_line *line;

	pthread_mutex_lock(&lock);
	line = &history[++last % HISTORY_LINES];
	line->number = last;
	line->at_ms = hf_wall_clock();
	line->level = level;
	line->is_change = is_change;
	snprintf(line->text, sizeof(line->text), "%.*s", HF_LOG_TEXT - 1, text);
	pthread_mutex_unlock(&lock);
}

uint64_t hf_log_start_time(void)
{
	return started;
}

uint64_t hf_log_last_number(void)
{
	return last;
}

const struct hf_log_line *hf_log_next_line(uint64_t after)
{
	if (last > HISTORY_LINES && after < last - HISTORY_LINES)
		after = last - HISTORY_LINES;
	return after < last ? &history[(after + 1) % HISTORY_LINES] : NULL;
}

const char *hf_log_error_since(uint64_t after)
{
	const struct hf_log_line *line;

	while ((line = hf_log_next_line(after))) {
		if (line->level <= HF_LOG_ERROR)
			return line->text;
		after = line->number;
	}
	return "";
}

char *hf_log_thread_error(void)
{
	return thread_error;
}

/* The present time in UTC, as the journal would have recorded it: "2026-12-01T12:00:01.250Z ". */
static const char *time_text(char text[32])
{
	uint64_t now = hf_wall_clock();
	time_t seconds = now / 1000;
	struct tm tm;
	size_t used;

	text[0] = '\0';
	if (!log_config.times || !gmtime_r(&seconds, &tm))
		return text;
	used = strftime(text, 32, "%Y-%m-%dT%H:%M:%S", &tm);
	snprintf(text + used, 32 - used, ".%03uZ ", (unsigned int)(now % 1000));
	return text;
}

static void write_line(enum hf_log_level level, bool is_change, char *line)
{
	const char *prefix = level == HF_LOG_ERROR     ? "error: "
			     : level == HF_LOG_WARNING ? "warning: "
						       : "";
	char when[32];

	/* The line may contain untrusted text, which must not add lines or send control characters
	 * to a terminal. */
	hf_text_sanitize(line);
	if (level < HF_LOG_DEBUG)
		add_to_history(level, is_change, line);
	if (level <= HF_LOG_ERROR)
		snprintf(thread_error, sizeof(thread_error), "%.*s", HF_LOG_TEXT - 1, line);
	if (log_config.journal)
		fprintf(stderr, "<%d>%s%s\n", level, prefix, line);
	else
		fprintf(stderr, "%s%s: %s%s\n", time_text(when), log_config.program, prefix, line);
}

void hf_log(enum hf_log_level level, const char *format, ...)
{
	char line[LINE_SIZE];
	va_list arguments;

	if (level > log_config.level)
		return;
	va_start(arguments, format);
	vsnprintf(line, sizeof(line), format, arguments);
	va_end(arguments);
	write_line(level, false, line);
}

void hf_log_change(enum hf_log_level level, const char *text, const char *author,
		   const char *reason)
{
	char line[LINE_SIZE];

	if (level > log_config.level)
		return;
	snprintf(line, sizeof(line), "%s, by %s%s%s", text, author[0] ? author : "an operator",
		 reason[0] ? ": " : "", reason);
	write_line(level, true, line);
}
