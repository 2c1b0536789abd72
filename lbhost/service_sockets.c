// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/service_sockets.h"

#include <bpf/bpf.h>
#include <dirent.h>
#include <linux/inet_diag.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "lib/address.h"
#include "lib/ask_kernel.h"
#include "lib/log.h"
#include "lib/sockaddr.h"

#define DESCRIPTORS_MAX 1024 /* of each process; servers open their listening sockets first */
#define FAILURES_MAX	64

struct listener_search {
	const struct hf_host_place *place;
	uint32_t inode;
	int rank; /* the kernel prefers the address itself, then the wildcard of its family */
};

static int take_listener(const struct nlmsghdr *message, void *context)
{
	const struct inet_diag_msg *m = mnl_nlmsg_get_payload(message);
	struct hf_address address = { .family = m->idiag_family == AF_INET ? 4 : 6 };
	static const uint32_t any[4];
	struct listener_search *s = context;
	const struct hf_host_address *wanted = &s->place->address;
	int rank = 0;

	memcpy(address.word, m->id.idiag_src, hf_address_length(address.family));
	hf_address_unmap(&address);
	if (memcmp(address.word, any, sizeof(any)) == 0)
		rank = address.family == wanted->family ? 2 : address.family == 6;
	else if (address.family == wanted->family &&
		 memcmp(address.word, wanted->word, sizeof(any)) == 0)
		rank = 3;
	if (m->id.idiag_sport == s->place->port && rank > s->rank) {
		s->rank = rank;
		s->inode = m->idiag_inode;
	}
	return MNL_CB_OK;
}

/* Returns the inode of the socket that listens there, or 0. */
static uint32_t find_listener(const struct hf_host_place *place, uint8_t protocol)
{
	char room[256] __attribute__((aligned(8)));
	struct nlmsghdr *request = mnl_nlmsg_put_header(room);
	struct inet_diag_req_v2 *wanted = mnl_nlmsg_put_extra_header(request, sizeof(*wanted));
	struct listener_search search = { .place = place };

	request->nlmsg_type = SOCK_DIAG_BY_FAMILY;
	request->nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP;
	wanted->sdiag_protocol = protocol;
	wanted->idiag_states = 1 << (protocol == IPPROTO_TCP ? TCP_LISTEN : TCP_CLOSE);
	wanted->id.idiag_sport = place->port;
	for (int i = 0; i < 2; i++) {
		wanted->sdiag_family = i ? AF_INET6 : AF_INET;
		hf_ask_kernel(NETLINK_SOCK_DIAG, request, take_listener, &search);
	}
	return search.inode;
}

/* Other files may have the same inode. Unlike fd/, fdinfo/ needs no further capability. */
static bool is_descriptor_of(int pid, int number, uint32_t inode)
{
	char path[64], line[80];
	unsigned long found = 0;
	FILE *file;

	snprintf(path, sizeof(path), "/proc/%d/fdinfo/%d", pid, number);
	file = fopen(path, "re");
	if (!file)
		return false;
	while (!found && fgets(line, sizeof(line), file))
		if (strncmp(line, "ino:", 4) == 0)
			found = strtoul(line + 4, NULL, 10);
	fclose(file);
	return found == inode;
}

static bool is_socket_with(int fd, uint32_t inode)
{
	struct stat file;

	return fstat(fd, &file) == 0 && S_ISSOCK(file.st_mode) && file.st_ino == inode;
}

/* Returns a copy of the process's descriptor for the socket, or -1. */
static int copy_from_process(int pid, uint32_t inode)
{
	struct dirent *entry;
	int copy = -1;
	char path[64];
	DIR *numbers;

	snprintf(path, sizeof(path), "/proc/%d/fdinfo", pid);
	numbers = opendir(path);
	for (int i = 0; numbers && copy < 0 && i < DESCRIPTORS_MAX && (entry = readdir(numbers));
	     i++) {
		const int number = (int)strtol(entry->d_name, NULL, 10);
		const int process = is_descriptor_of(pid, number, inode)
					    ? (int)syscall(SYS_pidfd_open, pid, 0)
					    : -1;

		if (process < 0)
			continue;
		copy = (int)syscall(SYS_pidfd_getfd, process, number, 0);
		close(process);
		if (copy >= 0 && !is_socket_with(copy, inode)) {
			close(copy);
			copy = -1;
		}
	}
	if (numbers)
		closedir(numbers);
	return copy;
}

static int copy_socket(uint32_t inode)
{
	DIR *processes = opendir("/proc");
	struct dirent *entry;
	int copy = -1;

	while (processes && copy < 0 && (entry = readdir(processes))) {
		const int pid = (int)strtol(entry->d_name, NULL, 10);

		if (pid > 0)
			copy = copy_from_process(pid, inode);
	}
	if (processes)
		closedir(processes);
	return copy;
}

/* Each socket is tried once, since the search reads the descriptors of all processes. */
static void keep_socket(int map, const struct hf_host_bound *key, uint32_t inode)
{
	static uint32_t failed[FAILURES_MAX], failures;
	uint64_t value;
	int copy;

	for (int i = 0; i < FAILURES_MAX; i++)
		if (failed[i] == inode)
			return;
	copy = copy_socket(inode);
	value = (uint64_t)copy;
	if (copy < 0 || bpf_map_update_elem(map, key, &value, BPF_ANY)) {
		failed[failures++ % FAILURES_MAX] = inode;
		hf_notice(
			"can't keep the socket for port %u: it is MPTCP's, or lbhost lacks "
			"CAP_SYS_PTRACE; "
			"the service gets no fragments, and no packets if this host has NAT rules",
			ntohs(key->port));
	}
	if (copy >= 0)
		close(copy);
}

bool hf_service_sockets_are_needed(const struct host_bpf *bpf)
{
	return bpf->rodata->services_are_bound && !bpf->rodata->tc_keeps_sockets;
}

void hf_service_sockets_keep(const struct host_bpf *bpf)
{
	const int bound = bpf_map__fd(bpf->maps.bound), sockets = bpf_map__fd(bpf->maps.sockets);
	struct hf_host_place place;
	struct hf_host_bound key;
	uint64_t cookie;

	if (!hf_service_sockets_are_needed(bpf))
		return;
	for (int err = bpf_map_get_next_key(bound, NULL, &key); !err;
	     err = bpf_map_get_next_key(bound, &key, &key)) {
		uint32_t inode = 0;

		if (bpf_map_lookup_elem(sockets, &key, &cookie) &&
		    !bpf_map_lookup_elem(bound, &key, &place))
			inode = find_listener(&place, key.protocol);
		if (inode)
			keep_socket(sockets, &key, inode);
	}
}
