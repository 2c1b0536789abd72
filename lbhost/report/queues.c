// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/report/queues.h"

#include <glob.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>

#include "lbhost/lists/conntrack.h"
#include "lbhost/vips.h"
#include "lib/base/cleanup.h"
#include "lib/kernel/ipv4_setting.h"

#define UNREAD_MS 3000
/* How long a nonzero count of half-open connections stays in the report. Those of health checks
 * exist only briefly, so most scans would miss them. */
#define HALF_OPEN_MS 15000
#define SENT_MS	     2500

#define CONNTRACK_COUNT "/proc/sys/net/netfilter/nf_conntrack_count"
/* A glob for the cgroups of systemd's services. Instances of a template unit are one level deeper,
 * in a slice of their own. */
#define SERVICES "/sys/fs/cgroup/system.slice/{,*.slice/}*.service"

/* What the kernel's listening sockets show about one service. */
struct listener_state {
	struct hf_service_history *service;
	struct hf_address address; /* the address on which the service is expected to listen */
	struct hf_address elsewhere;
	bool is_listening, is_full;
	uint32_t queued, datagram_bytes;
	uint64_t cgroup;
};

struct listener_dump {
	uint16_t protocol;
	uint32_t count;
	struct listener_state found[HF_RESULTS_SERVICES];
};

static void add_expected_listener(struct listener_dump *dump, struct hf_service_history *service,
				  const struct hf_host_settings *s)
{
	struct hf_service_report *report = &service->report;
	struct listener_state *l = &dump->found[dump->count++];

	*l = (struct listener_state){ service, .address = report->key.vip };
	report->own_port = report->key.port;
	for (const struct hf_host_mapping *m = s->mapping; m < s->mapping + s->mapping_count; m++)
		if (m->vip_port == report->key.port && hf_mapping_has_protocol(m, dump->protocol) &&
		    hf_address_equal(&m->vip, &report->key.vip)) {
			report->own_port = m->service_port;
			l->address = m->listen_address.family ? m->listen_address : l->address;
		}
}

static bool accepts_address(const struct hf_socket *socket, const struct hf_address *address)
{
	if (!hf_address_is_wildcard(&socket->local))
		return hf_address_equal(&socket->local, address);
	return socket->local.family == address->family ||
	       (socket->local.family == 6 && !socket->is_ipv6_only);
}

/* A service may listen on other addresses than the `wanted` one. Ranks such an address as a hint
 * for the operator: routable ones are best, then those of the same family. */
static int score_other_address(const struct hf_address *address, const struct hf_address *wanted)
{
	if (!address->family)
		return 0;
	return 1 + 2 * hf_address_is_routable(address) + (address->family == wanted->family);
}

static bool match_listener(void *context, const struct hf_socket *socket)
{
	struct listener_dump *dump = context;

	for (uint32_t i = 0; i < dump->count; i++) {
		struct listener_state *l = &dump->found[i];

		if (l->service->report.own_port != socket->port)
			continue;
		if (!accepts_address(socket, &l->address)) {
			if (score_other_address(&socket->local, &l->address) >
			    score_other_address(&l->elsewhere, &l->address))
				l->elsewhere = socket->local;
			continue;
		}
		l->is_listening = true;
		l->cgroup = socket->cgroup;
		if (dump->protocol != IPPROTO_TCP) {
			l->datagram_bytes += socket->queued;
			continue;
		}
		l->queued += socket->queued;
		l->is_full |= socket->queued > socket->queue_max;
	}
	return true;
}

/* Writes the name of systemd's service whose control group has this id, or "". */
static void find_unit(uint64_t cgroup, char *name, size_t size)
{
	struct stat directory;
	glob_t units;

	memset(name, 0, size);
	if (glob(SERVICES, GLOB_BRACE | GLOB_NOSORT, NULL, &units) != 0)
		return;
	for (size_t i = 0; i < units.gl_pathc; i++) {
		const char *unit = strrchr(units.gl_pathv[i], '/') + 1;

		if (stat(units.gl_pathv[i], &directory) == 0 && directory.st_ino == cgroup &&
		    strlen(unit) < size)
			snprintf(name, size, "%s", unit);
	}
	globfree(&units);
}

static void store_listener(struct hf_service_history *s, const struct listener_state *l,
			   struct hf_ms now)
{
	s->report.facts = (s->report.facts & ~HF_QUEUE_FULL) | (l->is_full ? HF_QUEUE_FULL : 0);
	s->report.other_listen_address = l->elsewhere;
	s->datagram_bytes = l->datagram_bytes;
	hf_results_set_listener(s, l->is_listening, l->queued, now);
	if (!l->is_listening || l->cgroup == s->cgroup)
		return;
	s->cgroup = l->cgroup;
	find_unit(s->cgroup, s->report.unit, sizeof(s->report.unit));
}

void hf_listeners_update(struct hf_results *results, const struct hf_host_settings *settings,
			 struct hf_ms now)
{
	static struct listener_dump dump;

	for (int is_udp = 0; is_udp < 2; is_udp++) {
		dump.protocol = is_udp ? IPPROTO_UDP : IPPROTO_TCP;
		dump.count = 0;
		for (uint32_t i = 0; i < HF_RESULTS_SERVICES; i++)
			if (results->key[i].protocol == dump.protocol)
				add_expected_listener(&dump, &results->service[i], settings);
		if (!dump.count || hf_sockets_each_listener(dump.protocol, match_listener, &dump))
			continue;
		for (uint32_t i = 0; i < dump.count; i++)
			store_listener(dump.found[i].service, &dump.found[i], now);
	}
}

static bool count_connection(void *context, const struct hf_socket *socket)
{
	struct hf_queues *queues = context;
	const struct hf_report_key key = {
		socket->local, hf_host_vip_port(queues->settings, &socket->local, socket->port),
		IPPROTO_TCP
	};
	const int i = hf_results_find(queues->key, &key);

	if (i < 0)
		return true;
	queues->service[i].half_open += socket->is_half_open;
	if (socket->sent_ms < SENT_MS)
		queues->service[i].served[socket->sent_ms / 1000] |= hf_client_bit(&socket->peer);
	queues->service[i].unread +=
		socket->queued && socket->inode && socket->received_ms >= UNREAD_MS;
	return true;
}

static bool mark_translated(void *context, const struct hf_socket *flow)
{
	struct hf_queues *queues = context;
	const struct hf_report_key key = {
		flow->local, hf_host_vip_port(queues->settings, &flow->local, flow->port),
		IPPROTO_UDP
	};
	const int i = hf_results_find(queues->key, &key);

	if (i >= 0)
		queues->service[i].is_translated = true;
	return true;
}

/* Returns the sum of the counters NoPorts of IPv4 and IPv6. */
static uint64_t count_refused_datagrams(void)
{
	static const char *const files[] = { "/proc/net/snmp", "/proc/net/snmp6" };
	static const char *const prefixes[] = { "Udp: ", "Udp6NoPorts" };
	uint64_t sum = 0;

	for (int is_ipv6 = 0; is_ipv6 < 2; is_ipv6++) {
		HF_AUTO_FCLOSE FILE *file = fopen(files[is_ipv6], "re");
		char line[1024], *number = line + strlen(prefixes[is_ipv6]);

		while (file && fgets(line, sizeof(line), file))
			/* For IPv4 it is the second column. The line with the names adds 0. */
			if (strncmp(line, prefixes[is_ipv6], number - line) == 0)
				sum += strtoull(is_ipv6 ? number : strchrnul(number, ' '), NULL,
						10);
	}
	return sum;
}

static void read_datagrams(struct hf_queues *queues)
{
	const struct hf_host_settings *s = queues->settings;
	const uint64_t refused = count_refused_datagrams();

	/* With these options, sockets are elsewhere. */
	queues->has_refused = queues->lacks_udp_socket && queues->refused_datagrams != UINT64_MAX &&
			      refused > queues->refused_datagrams && !s->namespace_count &&
			      !s->vips_are_translated;
	queues->refused_datagrams = refused;
	if (queues->lacks_udp_socket && hf_sysctl_read(CONNTRACK_COUNT, 0) &&
	    hf_conntrack_list(IPPROTO_UDP, mark_translated, queues) < 0)
		queues->has_refused = false;
}

void hf_queues_read(struct hf_queues *queues)
{
	memset(queues->service, 0, sizeof(queues->service));
	hf_sockets_each_at_vips(queues->settings, HF_STATES_OPEN, count_connection, queues);
	read_datagrams(queues);
}

void hf_queues_apply(const struct hf_queues *queues, struct hf_results *results, struct hf_ms now)
{
	for (uint32_t i = 0; i < HF_RESULTS_SERVICES; i++) {
		struct hf_service_history *s = &results->service[i];

		if (!queues->key[i].vip.family ||
		    !hf_report_key_equal(&queues->key[i], &results->key[i]))
			continue;
		hf_results_set_connections(s, queues->service[i].unread, queues->service[i].served,
					   now);
		if (queues->key[i].protocol == IPPROTO_UDP)
			hf_results_set_datagrams(s, queues->service[i].is_translated,
						 queues->has_refused, now);
		if (queues->service[i].half_open)
			s->half_open_at = now;
		if (queues->service[i].half_open || now.ms - s->half_open_at.ms > HALF_OPEN_MS)
			s->report.half_open = MIN(queues->service[i].half_open, UINT16_MAX);
	}
}
