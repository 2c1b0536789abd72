// SPDX-License-Identifier: BSD-2-Clause
/* Reads and writes many entries of a BPF map of maps in parallel threads. Each access may wait for
 * an RCU grace period, and threads that wait together share one. */
#include "lbnode/dataplane/outer_map.h"

#include <bpf/bpf.h>
#include <errno.h>
#include <pthread.h>
#include <stdatomic.h>

#include "lib/base/step.h"

#define STACK_BYTES (256 << 10)

struct outer_job {
	int (*access)(int map, struct hf_outer_entry *entry);
	int map;
	struct hf_outer_entry *entries;
	uint32_t count;
	atomic_uint next; /* the first entry that no thread has started on */
};

static int read_outer_entry(int map, struct hf_outer_entry *entry)
{
	const int err = bpf_map_lookup_elem(map, &entry->key, &entry->id);

	if (err)
		entry->id = 0;
	return err == -ENOENT ? 0 : err;
}

static int write_outer_entry(int map, struct hf_outer_entry *entry)
{
	int err;

	if (entry->table >= 0)
		return bpf_map_update_elem(map, &entry->key, &entry->table, BPF_ANY);
	err = bpf_map_delete_elem(map, &entry->key);
	return err == -ENOENT ? 0 : err;
}

static void *process_entries(void *context)
{
	struct outer_job *job = context;

	for (uint32_t i = job->next++; i < job->count; i = job->next++)
		job->entries[i].err = job->access(job->map, &job->entries[i]);
	return NULL;
}

/* The calling thread works, too. So a single entry needs no other thread, and the job gets done
 * even if none can be started. */
static int run_outer_job(struct outer_job *job)
{
	HF_TIMED_STEP("waiting for the kernel to access tables");
	pthread_t threads[HF_OUTER_MAP_THREADS - 1];
	pthread_attr_t attributes;
	uint32_t started = 0;
	int err = 0;

	pthread_attr_init(&attributes);
	pthread_attr_setstacksize(&attributes, STACK_BYTES);
	while (started + 1 < HF_OUTER_MAP_THREADS && started + 1 < job->count &&
	       job->next < job->count &&
	       pthread_create(&threads[started], &attributes, process_entries, job) == 0)
		started++;
	pthread_attr_destroy(&attributes);
	process_entries(job);
	while (started)
		pthread_join(threads[--started], NULL);
	for (uint32_t i = 0; i < job->count && !err; i++)
		err = job->entries[i].err;
	return err;
}

int hf_outer_map_read(int map, struct hf_outer_entry *entries, uint32_t count)
{
	return run_outer_job(&(struct outer_job){ read_outer_entry, map, entries, count, 0 });
}

int hf_outer_map_write(int map, struct hf_outer_entry *entries, uint32_t count)
{
	atomic_thread_fence(memory_order_release); /* the tables may have been written just now */
	return run_outer_job(&(struct outer_job){ write_outer_entry, map, entries, count, 0 });
}
