// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/dataplane/service_sockets.h"

#include <bpf/bpf.h>
#include <dirent.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "lbhost/lists/sockets.h"
#include "lbhost/vips.h"
#include "lib/base/cleanup.h"
#include "lib/base/format.h"
#include "lib/base/log.h"

/* Only this many descriptors of each process are searched, since servers open their listening
 * sockets first. */
#define DESCRIPTORS_MAX 1024
#define FAILURES_MAX	64

struct listener_search {
	const struct hf_host_listener *listener;
	uint32_t inode;
	/* Rank of the best socket so far: 3 exact address, 2 wildcard, 1 IPv6 wildcard for IPv4. */
	int rank;
};

static bool rank_listener(void *context, const struct hf_socket *socket)
{
	struct listener_search *s = context;
	const struct hf_address wanted = hf_address_of_key(&s->listener->address);
	int rank = hf_address_equal(&socket->local, &wanted) ? 3 : 0;

	if (hf_address_is_wildcard(&socket->local))
		rank = socket->local.family == wanted.family ? 2 : socket->local.family == 6;
	if (socket->port == ntohs(s->listener->port) && rank > s->rank) {
		s->rank = rank;
		s->inode = socket->inode;
	}
	return true;
}

/* Returns the inode of the socket that listens on the address and port of `listener`, or 0. */
static uint32_t find_listener(const struct hf_host_listener *listener, uint8_t protocol)
{
	struct listener_search search = { .listener = listener };

	hf_sockets_each_listener(protocol, rank_listener, &search);
	return search.inode;
}

/* Whether descriptor `number` of the process has this inode number. That may still be a file of
 * another file system. Reads /proc/PID/fdinfo, since /proc/PID/fd would need another capability. */
static bool is_descriptor_of(int pid, int number, uint32_t inode)
{
	HF_AUTO_FCLOSE FILE *file = fopen(HF_FORMAT("/proc/%d/fdinfo/%d", pid, number), "re");
	char line[80];

	while (file && fgets(line, sizeof(line), file))
		if (strncmp(line, "ino:", 4) == 0)
			return strtoul(line + 4, NULL, 10) == inode;
	return false;
}

static bool is_socket_with_inode(int fd, uint32_t inode)
{
	struct stat file;

	return fstat(fd, &file) == 0 && S_ISSOCK(file.st_mode) && file.st_ino == inode;
}

/* Returns a copy of the process's descriptor for the socket, or -1. */
static int copy_from_process(int pid, uint32_t inode)
{
	HF_AUTO_CLOSEDIR DIR *numbers = opendir(HF_FORMAT("/proc/%d/fdinfo", pid));
	struct dirent *entry;

	for (int i = 0; numbers && i < DESCRIPTORS_MAX && (entry = readdir(numbers)); i++) {
		const int number = (int)strtol(entry->d_name, NULL, 10);
		HF_AUTO_CLOSE int process = is_descriptor_of(pid, number, inode)
						    ? (int)syscall(SYS_pidfd_open, pid, 0)
						    : -1;
		const int copy =
			process < 0 ? -1 : (int)syscall(SYS_pidfd_getfd, process, number, 0);

		if (copy < 0)
			continue;
		if (is_socket_with_inode(copy, inode))
			return copy;
		close(copy);
	}
	return -1;
}

static int copy_socket(uint32_t inode)
{
	HF_AUTO_CLOSEDIR DIR *processes = opendir("/proc");
	struct dirent *entry;
	int copy = -1;

	while (processes && copy < 0 && (entry = readdir(processes))) {
		const int pid = (int)strtol(entry->d_name, NULL, 10);

		if (pid > 0)
			copy = copy_from_process(pid, inode);
	}
	return copy;
}

/* Copies the socket with this inode from its process into the BPF map. A socket that has failed is
 * not tried again, since each search reads the descriptors of all processes. */
static void store_socket(int map, const struct hf_host_steering_key *key, uint32_t inode)
{
	static uint32_t failed[FAILURES_MAX], failures;
	HF_AUTO_CLOSE int copy = -1;

	for (int i = 0; i < FAILURES_MAX; i++)
		if (failed[i] == inode)
			return;
	copy = copy_socket(inode);
	if (copy < 0 || bpf_map_update_elem(map, key, &(uint64_t){ copy }, BPF_ANY)) {
		failed[failures++ % FAILURES_MAX] = inode;
		hf_notice(
			"can't keep the socket for port %u: it is MPTCP's, or lbhost lacks "
			"CAP_SYS_PTRACE; "
			"the service gets no fragments, and no packets if this host has NAT rules",
			ntohs(key->port));
	}
}

bool hf_service_sockets_are_needed(const struct host_bpf *bpf)
{
	return bpf->rodata->has_steered_services && !bpf->rodata->tc_can_store_sockets;
}

void hf_service_sockets_update(const struct host_bpf *bpf)
{
	const int bound = bpf_map__fd(bpf->maps.bound), sockets = bpf_map__fd(bpf->maps.sockets);
	struct hf_host_listener listener;
	struct hf_host_steering_key key;
	uint64_t cookie;

	if (!hf_service_sockets_are_needed(bpf))
		return;
	for (int err = bpf_map_get_next_key(bound, NULL, &key); !err;
	     err = bpf_map_get_next_key(bound, &key, &key)) {
		uint32_t inode = 0;

		if (bpf_map_lookup_elem(sockets, &key, &cookie) &&
		    !bpf_map_lookup_elem(bound, &key, &listener))
			inode = find_listener(&listener, key.protocol);
		if (inode)
			store_socket(sockets, &key, inode);
	}
}
