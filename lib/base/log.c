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

#define KEPT 512 /* lines */

static struct {
	const char *program;
	enum hf_log_level level;
	bool journal;
	bool times;
} log_to = { "holdfast", HF_LOG_NOTICE, false, false };

/* For the lines that are kept: threads of libraries log, too. */
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct hf_log_line kept[KEPT];
static uint64_t last, started;
static _Thread_local char own_error[HF_LOG_TEXT];

/* A process whose output is redirected still inherits the variable (systemd.exec(5)). */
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
	log_to.program = program;
	log_to.level = level;
	started = hf_wall_clock();
	log_to.journal = is_stderr_journal();
	log_to.times = getenv("HF_LOG_TIMES") != NULL;
}

static void keep_line(enum hf_log_level level, const char *text)
{
	struct hf_log_line *line;

	pthread_mutex_lock(&lock);
	line = &kept[++last % KEPT];
	line->number = last;
	line->at_ms = hf_wall_clock();
	line->level = level;
	snprintf(line->text, sizeof(line->text), "%.*s", HF_LOG_TEXT - 1, text);
	pthread_mutex_unlock(&lock);
}

uint64_t hf_log_started(void)
{
	return started;
}

uint64_t hf_log_last(void)
{
	return last;
}

const struct hf_log_line *hf_log_next(uint64_t after)
{
	if (last > KEPT && after < last - KEPT)
		after = last - KEPT;
	return after < last ? &kept[(after + 1) % KEPT] : NULL;
}

const char *hf_log_error_since(uint64_t after)
{
	const struct hf_log_line *line;

	while ((line = hf_log_next(after))) {
		if (line->level <= HF_LOG_ERROR)
			return line->text;
		after = line->number;
	}
	return "";
}

char *hf_log_own_error(void)
{
	return own_error;
}

/* The present time in UTC, as the journal would have noted it: "2026-12-01T12:00:01.250Z ". */
static const char *time_text(char text[32])
{
	uint64_t now = hf_wall_clock();
	time_t seconds = now / 1000;
	struct tm tm;
	size_t used;

	text[0] = '\0';
	if (!log_to.times || !gmtime_r(&seconds, &tm))
		return text;
	used = strftime(text, 32, "%Y-%m-%dT%H:%M:%S", &tm);
	snprintf(text + used, 32 - used, ".%03uZ ", (unsigned int)(now % 1000));
	return text;
}

void hf_log(enum hf_log_level level, const char *format, ...)
{
	const char *word = level == HF_LOG_ERROR     ? "error: "
			   : level == HF_LOG_WARNING ? "warning: "
						     : "";
	char line[1024], when[32];
	va_list arguments;

	if (level > log_to.level)
		return;
	va_start(arguments, format);
	vsnprintf(line, sizeof(line), format, arguments);
	va_end(arguments);
	/* It may contain untrusted text, which must not add lines or send control characters to a
	 * terminal. */
	hf_text_calm(line);
	if (level < HF_LOG_DEBUG)
		keep_line(level, line);
	if (level <= HF_LOG_ERROR)
		snprintf(own_error, sizeof(own_error), "%.*s", HF_LOG_TEXT - 1, line);
	if (log_to.journal)
		fprintf(stderr, "<%d>%s%s\n", level, word, line);
	else
		fprintf(stderr, "%s%s: %s%s\n", time_text(when), log_to.program, word, line);
}
