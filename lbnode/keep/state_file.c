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

#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/base/replace_file.h"
#include "lib/base/time.h"

#define FILE_MAX (64 << 20)
#define AGAIN_S	 10
#define FINISH_S 3
#define LOOK_US	 2000

/* A file's next contents. */
struct contents {
	struct contents *next;
	char name[NAME_MAX];
	uint64_t mark; /* of the first save that it stands for */
	int err;       /* of the last attempt; 0: there has been none */
	bool is_removal;
	size_t length;
	uint8_t bytes[];
};

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t changed = PTHREAD_COND_INITIALIZER;
/* Under the lock: */
static struct contents *waiting, *writing;
static uint64_t saves;
static bool runs;
static int trouble;

static int put_on_disk(const struct contents *c)
{
	const char *path = HF_FORMAT(HF_STATE_DIRECTORY "/%s", c->name);

	if (c->is_removal)
		return access(path, F_OK) == 0 && unlink(path) < 0 ? -errno : 0;
	mkdir(HF_STATE_DIRECTORY, 0755);
	return hf_replace_file(path, &(struct hf_new_file){ c->bytes, c->length, .mode = 0600 });
}

static struct contents *find_waiting(const char *name)
{
	struct contents *c = waiting;

	while (c && strcmp(c->name, name) != 0)
		c = c->next;
	return c;
}

static struct contents *find_untried(void)
{
	struct contents *c = waiting;

	while (c && c->err)
		c = c->next;
	return c;
}

static void take_waiting(const struct contents *c)
{
	struct contents **at = &waiting;

	while (*at != c)
		at = &(*at)->next;
	*at = c->next;
}

static int find_failure(void)
{
	for (const struct contents *c = waiting; c; c = c->next)
		if (c->err)
			return c->err;
	return 0;
}

static void log_trouble(const struct contents *c)
{
	const int err = c->err ?: find_failure();

	if (c->err && !trouble)
		hf_error("can't keep %s in " HF_STATE_DIRECTORY
			 ": %s; if all nodes restarted now, what they know of pools, members, "
			 "overrides and verdicts would be lost",
			 c->name, strerror(-err));
	else if (!err && trouble && !c->is_removal)
		hf_notice("state is kept in " HF_STATE_DIRECTORY " again");
	if (err || !c->is_removal)
		trouble = err;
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

/* The caller holds the lock. Newer contents may have come meanwhile. Returns whether it worked. */
static bool write_one(struct contents *c)
{
	struct contents *newer;
	int err;

	take_waiting(c);
	writing = c;
	pthread_mutex_unlock(&lock);
	err = put_on_disk(c);
	pthread_mutex_lock(&lock);
	writing = NULL;
	c->err = err;
	log_trouble(c);
	newer = find_waiting(c->name);
	if (err && newer)
		newer->mark = c->mark;
	if (err && !newer)
		add_waiting(c);
	else
		free(c);
	pthread_cond_broadcast(&changed);
	return !err;
}

/* What has not been tried goes first, because an operator may wait for it. */
static void *write_for_ever(void *unused)
{
	(void)unused;
	pthread_mutex_lock(&lock);
	for (;;) {
		if (!waiting)
			pthread_cond_wait(&changed, &lock);
		else if (!write_one(find_untried() ?: waiting) && !find_untried())
			wait_for(AGAIN_S);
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
	while (runs && !trouble && (waiting || writing) && time(NULL) < until)
		wait_for(1);
	pthread_mutex_unlock(&lock);
}

static int queue_contents(const char *instance, const char *what, const void *bytes, size_t length,
			  bool is_removal)
{
	struct contents *c = malloc(sizeof(*c) + length), *older;

	if (!c)
		return -ENOMEM;
	*c = (struct contents){ .is_removal = is_removal, .length = length };
	snprintf(c->name, sizeof(c->name), "%s.%s", instance, what);
	memcpy(c->bytes, bytes, length);
	pthread_mutex_lock(&lock);
	older = find_waiting(c->name);
	saves++;
	c->mark = older ? older->mark : saves;
	if (older)
		take_waiting(older);
	free(older);
	add_waiting(c);
	pthread_cond_broadcast(&changed);
	pthread_mutex_unlock(&lock);
	return 0;
}

int hf_state_save(const char *instance, const char *what, const void *bytes, size_t length)
{
	return queue_contents(instance, what, bytes, length, false);
}

void hf_state_remove(const char *instance, const char *what)
{
	queue_contents(instance, what, "", 0, true);
}

uint64_t hf_state_mark(void)
{
	uint64_t mark;

	pthread_mutex_lock(&lock);
	mark = saves;
	pthread_mutex_unlock(&lock);
	return mark;
}

/* The caller holds the lock. */
static int find_outcome(uint64_t mark)
{
	int err = 0;

	if (writing && writing->mark <= mark)
		return -EINPROGRESS;
	for (const struct contents *c = waiting; c; c = c->next) {
		if (c->mark <= mark && !c->err)
			return -EINPROGRESS;
		if (c->mark <= mark)
			err = c->err;
	}
	return err;
}

int hf_state_outcome(uint64_t mark)
{
	int err;

	pthread_mutex_lock(&lock);
	err = find_outcome(mark);
	pthread_mutex_unlock(&lock);
	return err;
}

int hf_state_await(uint64_t mark, int seconds)
{
	const int64_t until = hf_now().ms + seconds * 1000LL;
	int err;

	while ((err = hf_state_outcome(mark)) == -EINPROGRESS && hf_now().ms < until)
		usleep(LOOK_US);
	return err == -EINPROGRESS ? -ETIMEDOUT : err;
}

int hf_state_trouble(void)
{
	int err;

	pthread_mutex_lock(&lock);
	err = trouble;
	pthread_mutex_unlock(&lock);
	return err;
}

/* Returns whether the file is not on disk yet. Then *bytes are its contents, or NULL. */
static bool load_unwritten(const char *name, uint8_t **bytes, size_t *length)
{
	const struct contents *c;

	pthread_mutex_lock(&lock);
	c = find_waiting(name);
	if (!c && writing && strcmp(writing->name, name) == 0)
		c = writing;
	*bytes = c && c->length ? calloc(c->length + 1, 1) : NULL;
	if (*bytes) {
		memcpy(*bytes, c->bytes, c->length);
		*length = c->length;
	}
	pthread_mutex_unlock(&lock);
	return c;
}

bool hf_state_is_on_disk(const char *instance, const char *what)
{
	return access(HF_FORMAT(HF_STATE_DIRECTORY "/%s.%s", instance, what), F_OK) == 0;
}

void *hf_state_load(const char *instance, const char *what, size_t *length)
{
	char path[PATH_MAX];
	struct stat status;
	uint8_t *bytes = NULL;
	bool good;
	int fd;

	if (load_unwritten(HF_FORMAT("%s.%s", instance, what), &bytes, length))
		return bytes;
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

uint64_t hf_state_load_number(const char *instance, const char *name, int base)
{
	size_t length;
	char *text = hf_state_load(instance, name, &length);
	const uint64_t number = text ? strtoull(text, NULL, base) : 0;

	free(text);
	return number;
}
