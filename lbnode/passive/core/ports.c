// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/passive/core/ports.h"

#include <netinet/in.h>
#include <stdlib.h>
#include <sys/param.h>

#include "lib/config/check_type.h"

#define PROBE_INTERVAL_MS  1900 /* every second round */
#define REPORT_INTERVAL_MS 30000
#define EXPIRY_MS	   600000
#define REFUSALS_MAX	   2
#define TIMEOUTS_MAX	   3
/* In reports: how long lbhost may need to see what becomes of datagrams, and how long a closed port
 * stays so without new evidence. */
#define SETTLING_MAX 5
#define UNCLEAR_MAX  60

struct hf_member_ports *hf_ports_find(const struct hf_ports *ports, uint64_t member_key)
{
	return hf_hash_find(&ports->members, &member_key);
}

bool hf_ports_are_due(const struct hf_ports *ports, uint64_t member_key, uint64_t epoch,
		      struct hf_ms now)
{
	const struct hf_member_ports *m = hf_ports_find(ports, member_key);

	return (m && !m->due_at.ms) ||
	       (ports->budget && (!m || m->epoch != epoch || now.ms >= m->due_at.ms));
}

static struct hf_port *find_port(struct hf_member_ports *m, const struct hf_report_key *key)
{
	for (uint32_t i = 0; m && i < m->count; i++)
		if (hf_report_key_equal(&m->port[i].key, key))
			return &m->port[i];
	return NULL;
}

/* Lists the ports of the pool's services, with what `old` knows of them. */
static void list_ports(struct hf_member_ports *m, struct hf_member_ports *old,
		       const struct hf_evidence *e)
{
	for (uint32_t i = 0; i < e->service_count; i++) {
		const struct hf_config_service *s = e->services[i];
		const struct hf_report_key key = hf_service_report_key(s);
		const struct hf_port *known = find_port(old, &key);

		if (hf_service_has_one_port(s) && m->count < HF_PORTS_MAX) {
			m->port[m->count++] = known ? *known : (struct hf_port){ .key = key };
			continue;
		}
		m->omits_some = true;
		m->omits_udp |= s->protocol == IPPROTO_UDP || s->protocol == HF_PROTOCOL_ALL;
	}
}

const struct hf_member_ports *hf_ports_query(struct hf_ports *ports, uint64_t member_key,
					     uint64_t epoch, const struct hf_evidence *e,
					     struct hf_ms now)
{
	struct hf_member_ports *old = hf_ports_find(ports, member_key);
	struct hf_member_ports *m =
		malloc(sizeof(*m) + MIN(e->service_count, HF_PORTS_MAX) * sizeof(m->port[0]));

	if (!m)
		return NULL;
	*m = (struct hf_member_ports){ member_key, epoch, .queried_at = now,
				       .known_as_of = old ? old->known_as_of : HF_MS(0),
				       .lacked_lbhost = old && old->lacked_lbhost };
	list_ports(m, old, e);
	for (struct hf_port *port = m->port; port < m->port + m->count; port++)
		port->awaits_answer = port->needs_probes && port->answer;
	ports->budget -= ports->budget && (!old || old->due_at.ms);
	if (old) {
		hf_hash_replace(&ports->members, m);
	} else if (!hf_hash_add(&ports->members, HF_U64_KEYS, m)) {
		free(m);
		return NULL;
	}
	free(old);
	return m;
}

void hf_ports_on_probe(struct hf_ports *ports, uint64_t member_key, const struct hf_report_key *key,
		       enum hf_port_answer answer)
{
	struct hf_member_ports *m = hf_ports_find(ports, member_key);
	struct hf_port *port = find_port(m, key);

	if (!port || !port->needs_probes || (!port->has_accepted && answer != HF_PORT_ACCEPTS))
		return;
	port->has_accepted = true;
	port->awaits_answer = false;
	if (answer != port->answer)
		m->due_at.ms = 0;
	port->answer = answer;
	port->failures = answer == HF_PORT_ACCEPTS ? 0 : port->failures + 1;
}

/* A datagram that finds no socket is counted for the whole host. So if the port was never open
 * anywhere, that must go on for a while. UDP flows move for good, so they outwait a restart. */
static enum hf_port_state classify_udp_port(const struct hf_port *port,
					    const struct hf_service_report *s, bool was_open)
{
	if (s->facts & HF_HAS_OPENED && !port->closed_reports)
		return HF_PORT_UNKNOWN;
	if (port->closed_reports > (was_open ? 1 : SETTLING_MAX) ||
	    (port->state == HF_PORT_CLOSED && port->unclear_reports <= UNCLEAR_MAX))
		return HF_PORT_CLOSED;
	return port->closed_reports || (was_open && port->unclear_reports <= SETTLING_MAX)
		       ? HF_PORT_AWAITED
		       : HF_PORT_UNKNOWN;
}

/* `s` is NULL without a report. */
static enum hf_port_state classify_port(const struct hf_port *port,
					const struct hf_service_report *s, bool was_open,
					bool has_check)
{
	if (port->answer == HF_PORT_ACCEPTS ||
	    (s && (s->facts & (HF_HAD_LISTENER | HF_NO_LISTENER)) == HF_HAD_LISTENER))
		return HF_PORT_OPEN;
	was_open |= s && s->facts & HF_HAD_LISTENER;
	if (s && port->key.protocol == IPPROTO_UDP)
		return s->facts & HF_VIP_NOT_LOCAL ? HF_PORT_UNKNOWN
						   : classify_udp_port(port, s, was_open);
	if (port->failures >= (port->answer == HF_PORT_REFUSES ? REFUSALS_MAX : TIMEOUTS_MAX) ||
	    (port->closed_reports && was_open))
		return HF_PORT_CLOSED;
	/* That lbhost has stopped does not open a port. */
	if (!s && !has_check && port->state == HF_PORT_CLOSED)
		return HF_PORT_CLOSED;
	return port->failures ? HF_PORT_AWAITED : HF_PORT_UNKNOWN;
}

/* Returns whether the port's state depends on probes. */
static bool update_port(struct hf_ports *ports, struct hf_port *port,
			const struct hf_service_report *s, bool has_check)
{
	const uint16_t hash = hf_client_hash(&port->key.vip) +
			      hf_hash_mix64(port->key.port << 8 | port->key.protocol);
	const bool is_unseen = !s || s->facts & HF_NO_LISTENER;
	const bool is_probed = port->key.protocol == IPPROTO_TCP && is_unseen &&
			       (!has_check || (s && ports->was_open[hash]));

	if (!is_probed)
		port->answer = port->failures = 0;
	port->closed_reports = s && hf_service_is_closed(s) ? port->closed_reports + 1 : 0;
	port->unclear_reports =
		s && is_unseen && !port->closed_reports ? port->unclear_reports + 1 : 0;
	port->state = classify_port(port, s, ports->was_open[hash], has_check);
	ports->was_open[hash] |= port->state == HF_PORT_OPEN;
	/* A first success lets probes take over if lbhost stops. */
	port->needs_probes =
		port->key.protocol == IPPROTO_TCP
			? is_probed || (!has_check && !port->has_accepted)
			: s && (port->state == HF_PORT_CLOSED || port->state == HF_PORT_AWAITED);
	return is_probed;
}

/* With many members the interval grows, so that they need only half of each round's budget. */
static void set_due(struct hf_ports *ports, struct hf_member_ports *m, int64_t interval_ms)
{
	const int64_t count = (int64_t)ck_hs_count(&ports->members.set);

	m->due_at.ms = m->queried_at.ms + MAX(interval_ms, count * 2000 / HF_PORTS_ROUND_MAX);
}

void hf_ports_update(struct hf_ports *ports, uint64_t member_key, const struct hf_evidence *e,
		     const struct hf_config_check *check)
{
	struct hf_member_ports *m = hf_ports_find(ports, member_key);
	const bool reports = e->had_lbhost && e->returns_tunnel_probes && !e->report_error;
	bool is_complete = true, is_probed = false, is_failing = false;

	if (!m || m->due_at.ms || (reports && m->count && e->report_at.ms < m->queried_at.ms))
		return;
	/* The backend may yet turn out to have an lbhost. */
	if (!e->had_lbhost && !e->returns_tunnel_probes && !e->is_direct && e->may_have_lbhost) {
		set_due(ports, m, PROBE_INTERVAL_MS);
		return;
	}
	for (struct hf_port *port = m->port; port < m->port + m->count; port++) {
		const struct hf_service_report *s =
			reports ? hf_report_find(e->report, &port->key) : NULL;

		/* A request names only so many ports, and other pools may have used them up. */
		if (reports && !s)
			is_complete = false;
		else
			is_probed |= update_port(ports, port, s, check->type);
		is_complete &= !port->awaits_answer;
		is_failing |= port->state == HF_PORT_AWAITED || port->state == HF_PORT_CLOSED;
	}
	m->lacked_lbhost = !e->returns_tunnel_probes;
	if (is_complete)
		m->known_as_of = m->queried_at;
	if (is_complete && !is_failing)
		set_due(ports, m, is_probed ? PROBE_INTERVAL_MS : REPORT_INTERVAL_MS);
}

void hf_ports_expire(struct hf_ports *ports, struct hf_ms now)
{
	struct hf_member_ports *m;

	for (uint32_t cursor = 0; (m = hf_hash_next(&ports->members, &cursor));) {
		if (now.ms - MAX(m->due_at.ms, m->queried_at.ms) < EXPIRY_MS)
			continue;
		hf_hash_remove(&ports->members, m);
		free(m);
	}
	if (now.ms == HF_NEVER)
		hf_hash_clear(&ports->members);
}

static enum hf_server_state classify_server(const struct hf_member_ports *m,
					    enum hf_server_state lbhost)
{
	uint32_t closed = 0, answering = 0, silent = 0, long_silent = 0, awaited = 0;

	for (const struct hf_port *port = m->port; port < m->port + m->count; port++) {
		closed += port->state == HF_PORT_CLOSED;
		awaited += port->state == HF_PORT_AWAITED;
		answering += port->answer == HF_PORT_ACCEPTS || port->answer == HF_PORT_REFUSES;
		silent += port->answer == HF_PORT_IS_SILENT;
		long_silent += port->answer == HF_PORT_IS_SILENT && port->state == HF_PORT_CLOSED;
	}
	if (lbhost != HF_SERVER_ANSWERS && !answering)
		return long_silent ? HF_SERVER_SILENT : silent ? HF_SERVER_AWAITED : lbhost;
	if (awaited || (lbhost == HF_SERVER_ANSWERS && m->lacked_lbhost))
		return HF_SERVER_AWAITED;
	return closed && closed == m->count && !m->omits_some ? HF_SERVER_CLOSED
							      : HF_SERVER_ANSWERS;
}

/* The caller's backend fails its check. If that tests a UDP port, the port counts as closed. */
static enum hf_port_state classify_udp_ports(const struct hf_member_ports *m,
					     const struct hf_config_check *check)
{
	const uint16_t checked =
		hf_check_traits_of(check).protocol == IPPROTO_UDP ? check->port : 0;
	enum hf_port_state lowest = m->omits_udp ? HF_PORT_UNKNOWN : HF_PORT_CLOSED;

	for (const struct hf_port *port = m->port; port < m->port + m->count; port++)
		if (port->key.protocol == IPPROTO_UDP && port->key.port != checked)
			lowest = MIN(lowest, port->state);
	return lowest;
}

struct hf_server_view hf_ports_view(const struct hf_member_ports *m, enum hf_server_state lbhost,
				    const struct hf_config_check *check, struct hf_ms since)
{
	struct hf_server_view view = { lbhost, HF_PORT_AWAITED };

	if (m)
		view = (struct hf_server_view){ classify_server(m, lbhost),
						classify_udp_ports(m, check) };
	if ((view.state == HF_SERVER_ANSWERS || view.state == HF_SERVER_CLOSED) &&
	    (!m || m->known_as_of.ms < MAX(since.ms, 1)))
		view.state = HF_SERVER_AWAITED;
	return view;
}
