// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/keep/state_file.h"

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

#include "lib/format.h"
#include "lib/log.h"
#include "lib/replace_file.h"

#define FILE_MAX (64 << 20)
#define AGAIN_S	 10
#define FINISH_S 3

/* A file's next contents. */
struct contents {
	struct contents *next;
	char name[NAME_MAX];
	size_t length;
	uint8_t bytes[];
};

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t changed = PTHREAD_COND_INITIALIZER;
/* Under the lock: */
static struct contents *waiting;
static bool busy, runs;
static int trouble;

static int put_on_disk(const struct contents *c)
{
	mkdir(HF_STATE_DIRECTORY, 0755);
	return hf_replace_file(HF_FORMAT(HF_STATE_DIRECTORY "/%s", c->name),
			       &(struct hf_new_file){ c->bytes, c->length, .mode = 0600 });
}

static void log_trouble(const char *name, int err)
{
	if (err && !trouble)
		hf_error("can't keep %s in " HF_STATE_DIRECTORY
			 ": %s; if all nodes restarted now, what they know of pools, members, "
			 "overrides and verdicts would be lost",
			 name, strerror(-err));
	else if (!err && trouble)
		hf_notice("state is kept in " HF_STATE_DIRECTORY " again");
	trouble = err;
}

/* Takes the contents that wait for the file `name`, or the first ones if it is NULL. NULL: there
 * are none. */
static struct contents *take_waiting(const char *name)
{
	struct contents **at = &waiting, *found;

	while (*at && name && strcmp((*at)->name, name) != 0)
		at = &(*at)->next;
	found = *at;
	if (found)
		*at = found->next;
	return found;
}

static void add_waiting(struct contents *c)
{
	struct contents **last = &waiting;

	while (*last)
		last = &(*last)->next;
	c->next = NULL;
	*last = c;
}

static void wait_for(int seconds)
{
	struct timespec until;

	clock_gettime(CLOCK_REALTIME, &until);
	until.tv_sec += seconds;
	pthread_cond_timedwait(&changed, &lock, &until);
}

/* The caller holds the lock. Newer contents may have come meanwhile. */
static void write_one(struct contents *c)
{
	struct contents *newer;
	int err;

	busy = true;
	pthread_mutex_unlock(&lock);
	err = put_on_disk(c);
	pthread_mutex_lock(&lock);
	busy = false;
	log_trouble(c->name, err);
	newer = err ? take_waiting(c->name) : NULL;
	if (newer) {
		add_waiting(newer);
	} else if (err) {
		add_waiting(c);
		c = NULL;
	}
	free(c);
	pthread_cond_broadcast(&changed);
	if (err)
		wait_for(AGAIN_S);
}

static void *write_for_ever(void *unused)
{
	struct contents *c;

	(void)unused;
	pthread_mutex_lock(&lock);
	for (;;) {
		c = take_waiting(NULL);
		if (c)
			write_one(c);
		else
			pthread_cond_wait(&changed, &lock);
	}
	return NULL;
}

void hf_state_start(void)
{
	sigset_t all, before;
	pthread_t thread;
	int err;

	/* The thread must take no signals, since the event loop handles them all. */
	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &before);
	err = pthread_create(&thread, NULL, write_for_ever, NULL);
	pthread_sigmask(SIG_SETMASK, &before, NULL);
	if (err) {
		hf_error("can't start the thread that saves state: %s; nothing will be saved",
			 strerror(err));
		return;
	}
	pthread_detach(thread);
	pthread_mutex_lock(&lock);
	runs = true;
	pthread_mutex_unlock(&lock);
}

void hf_state_finish(void)
{
	time_t until = time(NULL) + FINISH_S;

	pthread_mutex_lock(&lock);
	while (runs && !trouble && (waiting || busy) && time(NULL) < until)
		wait_for(1);
	pthread_mutex_unlock(&lock);
}

int hf_state_save(const char *instance, const char *what, const void *bytes, size_t length)
{
	struct contents *c = malloc(sizeof(*c) + length);

	if (!c)
		return -ENOMEM;
	snprintf(c->name, sizeof(c->name), "%s.%s", instance, what);
	c->length = length;
	memcpy(c->bytes, bytes, length);
	pthread_mutex_lock(&lock);
	free(take_waiting(c->name));
	add_waiting(c);
	pthread_cond_broadcast(&changed);
	pthread_mutex_unlock(&lock);
	return 0;
}

int hf_state_trouble(void)
{
	int err;

	pthread_mutex_lock(&lock);
	err = trouble;
	pthread_mutex_unlock(&lock);
	return err;
}

void *hf_state_load(const char *instance, const char *what, size_t *length)
{
	char path[PATH_MAX];
	struct stat status;
	uint8_t *bytes = NULL;
	bool good;
	int fd;

	snprintf(path, sizeof(path), HF_STATE_DIRECTORY "/%s.%s", instance, what);
	fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return NULL;
	if (fstat(fd, &status) == 0 && status.st_size > 0 && status.st_size <= FILE_MAX)
		bytes = malloc(status.st_size + 1);
	good = bytes && read(fd, bytes, status.st_size) == status.st_size;
	close(fd);
	if (!good) {
		free(bytes);
		return NULL;
	}
	bytes[status.st_size] = 0;
	*length = status.st_size;
	return bytes;
}
