// SPDX-License-Identifier: BSD-2-Clause
/*
 * Writes lbnode's state files in a background thread, so that the event loop never waits for the
 * disk. A file's name is INSTANCE.SUFFIX.
 *
 * Saves and removals are jobs in one queue, with at most one job for each file: a newer one
 * replaces the older. A job that fails stays queued, and is retried. Each save gets a sequence
 * number (`seq`), by which a caller can find out whether everything up to it is on disk.
 */
#include "lbnode/persist/state_file.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/base/replace_file.h"
#include "lib/base/time.h"

#define FILE_MAX	(64 << 20)
#define RETRY_S		10
#define FLUSH_TIMEOUT_S 3
#define POLL_US		2000

/* A queued write or removal of one file. */
struct write_job {
	struct write_job *next;
	char name[NAME_MAX];
	/* Sequence number of the earliest save of this file that is not on disk yet. */
	uint64_t seq;
	int err; /* error of the last attempt; 0: not tried yet */
	bool is_removal;
	size_t length;
	uint8_t bytes[];
};

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t changed = PTHREAD_COND_INITIALIZER;
/* The variables below are protected by `lock`. `writing` is the job in progress, which is not in
 * the queue. */
static struct write_job *queue, *writing;
/* The latest sequence number. */
static uint64_t save_count;
static bool is_writer_running;
/* Negative errno while writes are failing; otherwise 0. */
static int last_error;

static int write_to_disk(const struct write_job *job)
{
	const char *path = HF_FORMAT(HF_STATE_DIRECTORY "/%s", job->name);

	/* A file that does not exist counts as removed, even on a read-only file system. */
	if (job->is_removal)
		return access(path, F_OK) == 0 && unlink(path) < 0 ? -errno : 0;
	mkdir(HF_STATE_DIRECTORY, 0755);
	return hf_replace_file(path,
			       &(struct hf_new_file){ job->bytes, job->length, .mode = 0600 });
}

static struct write_job *find_queued(const char *name)
{
	struct write_job *job = queue;

	while (job && strcmp(job->name, name) != 0)
		job = job->next;
	return job;
}

static struct write_job *find_untried(void)
{
	struct write_job *job = queue;

	while (job && job->err)
		job = job->next;
	return job;
}

static void dequeue(const struct write_job *job)
{
	struct write_job **at = &queue;

	while (*at != job)
		at = &(*at)->next;
	*at = job->next;
}

static int find_failure(void)
{
	for (const struct write_job *job = queue; job; job = job->next)
		if (job->err)
			return job->err;
	return 0;
}

/* Updates last_error after an attempt, and logs when writing begins to fail or works again. A
 * successful removal does not clear the error, since it also succeeds on a full disk. */
static void update_error(const struct write_job *job)
{
	const int err = job->err ?: find_failure();

	if (job->err && !last_error)
		hf_error("can't keep %s in " HF_STATE_DIRECTORY
			 ": %s; if all nodes restarted now, what they know of pools, members, "
			 "overrides and verdicts would be lost",
			 job->name, strerror(-err));
	else if (!err && last_error && !job->is_removal)
		hf_notice("state is kept in " HF_STATE_DIRECTORY " again");
	if (err || !job->is_removal)
		last_error = err;
}

static void enqueue(struct write_job *job)
{
	struct write_job **last = &queue;

	while (*last)
		last = &(*last)->next;
	job->next = NULL;
	*last = job;
}

static void wait_for_change(int seconds)
{
	struct timespec deadline;

	clock_gettime(CLOCK_REALTIME, &deadline);
	deadline.tv_sec += seconds;
	pthread_cond_timedwait(&changed, &lock, &deadline);
}

/* Executes a job, and returns whether it succeeded. The caller holds the lock, which is released
 * during the write. A failed job is queued again, unless newer contents have been queued
 * meanwhile. */
static bool write_one(struct write_job *job)
{
	struct write_job *newer;
	int err;

	dequeue(job);
	writing = job;
	pthread_mutex_unlock(&lock);
	err = write_to_disk(job);
	pthread_mutex_lock(&lock);
	writing = NULL;
	job->err = err;
	update_error(job);
	newer = find_queued(job->name);
	/* The newer job now stands for the failed save, too. */
	if (err && newer)
		newer->seq = job->seq;
	if (err && !newer)
		enqueue(job);
	else
		free(job);
	pthread_cond_broadcast(&changed);
	return !err;
}

/* Jobs that have not been tried go before retries, because an operator may be waiting for them. */
static void *writer_thread(void *unused)
{
	(void)unused;
	pthread_mutex_lock(&lock);
	for (;;) {
		if (!queue)
			pthread_cond_wait(&changed, &lock);
		else if (!write_one(find_untried() ?: queue) && !find_untried())
			wait_for_change(RETRY_S);
	}
	return NULL;
}

void hf_state_start_writer(void)
{
	sigset_t all, old_mask;
	pthread_t thread;
	int err;

	/* Block all signals in the thread, since the event loop handles them. */
	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &old_mask);
	err = pthread_create(&thread, NULL, writer_thread, NULL);
	pthread_sigmask(SIG_SETMASK, &old_mask, NULL);
	if (err) {
		hf_error("can't start the thread that saves state: %s; nothing will be saved",
			 strerror(err));
		return;
	}
	pthread_detach(thread);
	pthread_mutex_lock(&lock);
	is_writer_running = true;
	pthread_mutex_unlock(&lock);
}

int hf_state_write_now(void)
{
	int err;

	pthread_mutex_lock(&lock);
	while (queue && write_one(queue))
		;
	err = find_failure();
	pthread_mutex_unlock(&lock);
	return err;
}

void hf_state_flush(void)
{
	time_t deadline = time(NULL) + FLUSH_TIMEOUT_S;

	pthread_mutex_lock(&lock);
	/* Don't wait for writes that are failing. */
	while (is_writer_running && !last_error && (queue || writing) && time(NULL) < deadline)
		wait_for_change(1);
	pthread_mutex_unlock(&lock);
}

static int queue_write(const char *instance, const char *suffix, const void *bytes, size_t length,
		       bool is_removal)
{
	struct write_job *job = malloc(sizeof(*job) + length), *older;

	if (!job)
		return -ENOMEM;
	*job = (struct write_job){ .is_removal = is_removal, .length = length };
	snprintf(job->name, sizeof(job->name), "%s.%s", instance, suffix);
	memcpy(job->bytes, bytes, length);
	pthread_mutex_lock(&lock);
	older = find_queued(job->name);
	save_count++;
	job->seq = older ? older->seq : save_count;
	if (older)
		dequeue(older);
	free(older);
	enqueue(job);
	pthread_cond_broadcast(&changed);
	pthread_mutex_unlock(&lock);
	return 0;
}

int hf_state_save(const char *instance, const char *suffix, const void *bytes, size_t length)
{
	return queue_write(instance, suffix, bytes, length, false);
}

void hf_state_remove(const char *instance, const char *suffix)
{
	queue_write(instance, suffix, "", 0, true);
}

uint64_t hf_state_last_seq(void)
{
	uint64_t seq;

	pthread_mutex_lock(&lock);
	seq = save_count;
	pthread_mutex_unlock(&lock);
	return seq;
}

/* Returns 0 if all saves up to `seq` are on disk, -EINPROGRESS if one is being written or has not
 * been tried, or else the error of a failed one. The caller holds the lock. */
static int find_write_status(uint64_t seq)
{
	int err = 0;

	if (writing && writing->seq <= seq)
		return -EINPROGRESS;
	for (const struct write_job *job = queue; job; job = job->next) {
		if (job->seq <= seq && !job->err)
			return -EINPROGRESS;
		if (job->seq <= seq)
			err = job->err;
	}
	return err;
}

int hf_state_write_status(uint64_t seq)
{
	int err;

	pthread_mutex_lock(&lock);
	err = find_write_status(seq);
	pthread_mutex_unlock(&lock);
	return err;
}

int hf_state_await(uint64_t seq, int seconds)
{
	const int64_t deadline = hf_now().ms + seconds * 1000LL;
	int err;

	while ((err = hf_state_write_status(seq)) == -EINPROGRESS && hf_now().ms < deadline)
		usleep(POLL_US);
	return err == -EINPROGRESS ? -ETIMEDOUT : err;
}

int hf_state_error(void)
{
	int err;

	pthread_mutex_lock(&lock);
	err = last_error;
	pthread_mutex_unlock(&lock);
	return err;
}

/* Returns whether a job for the file is queued or in progress. If so, *bytes is a copy of the job's
 * contents, or NULL if the job removes the file or leaves it empty. */
static bool load_unwritten(const char *name, uint8_t **bytes, size_t *length)
{
	const struct write_job *job;

	pthread_mutex_lock(&lock);
	job = find_queued(name);
	if (!job && writing && strcmp(writing->name, name) == 0)
		job = writing;
	*bytes = job && job->length ? calloc(job->length + 1, 1) : NULL;
	if (*bytes) {
		memcpy(*bytes, job->bytes, job->length);
		*length = job->length;
	}
	pthread_mutex_unlock(&lock);
	return job;
}

bool hf_state_is_on_disk(const char *instance, const char *suffix)
{
	return access(HF_FORMAT(HF_STATE_DIRECTORY "/%s.%s", instance, suffix), F_OK) == 0;
}

/* Returns the latest contents, even if they are not on disk yet, followed by a 0 byte. Returns NULL
 * if the file is missing, empty or unreadable. */
void *hf_state_load(const char *instance, const char *suffix, size_t *length)
{
	char path[PATH_MAX];
	struct stat status;
	uint8_t *bytes = NULL;
	bool is_complete;
	int fd;

	if (load_unwritten(HF_FORMAT("%s.%s", instance, suffix), &bytes, length))
		return bytes;
	snprintf(path, sizeof(path), HF_STATE_DIRECTORY "/%s.%s", instance, suffix);
	fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return NULL;
	if (fstat(fd, &status) == 0 && status.st_size > 0 && status.st_size <= FILE_MAX)
		bytes = malloc(status.st_size + 1);
	is_complete = bytes && read(fd, bytes, status.st_size) == status.st_size;
	close(fd);
	if (!is_complete) {
		free(bytes);
		return NULL;
	}
	bytes[status.st_size] = 0;
	*length = status.st_size;
	return bytes;
}

uint64_t hf_state_load_number(const char *instance, const char *suffix, int base)
{
	size_t length;
	char *text = hf_state_load(instance, suffix, &length);
	const uint64_t number = text ? strtoull(text, NULL, base) : 0;

	free(text);
	return number;
}
