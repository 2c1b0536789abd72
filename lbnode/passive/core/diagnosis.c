// SPDX-License-Identifier: BSD-2-Clause
/*
 * Composes the texts that explain to an operator why a backend fails its health checks or its
 * clients. Each explain_*() function appends an explanation to `out`, and may set a remedy. One
 * that returns a bool returns whether it has found an explanation.
 *
 * The evidence (`e`) is mainly the report of lbhost, the agent on the backend. For each service
 * (`s`), the report has flags (`facts`) and the results of recent connections. It also has the
 * first fault that lbhost's self-test, the "doctor", has found. Separately, the node sends probes
 * through the backend's tunnel, which a working lbhost returns. hf_diagnosis_explain() starts from
 * a failed health check, or from a finding (`f`): a fault that was detected in real clients'
 * connections.
 */
#include "lbnode/passive/core/diagnosis.h"

#include <errno.h>
#include <netinet/in.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "lib/config/check_type.h"

#define UNIT_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789:_.@-"

__attribute__((format(printf, 2, 3))) static void append_text(struct hf_diagnosis *out,
							      const char *format, ...)
{
	const size_t used = strlen(out->text);
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(out->text + used, sizeof(out->text) - used, format, arguments);
	va_end(arguments);
}

__attribute__((format(printf, 2, 3))) static void set_remedy(struct hf_diagnosis *out,
							     const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(out->remedy, sizeof(out->remedy), format, arguments);
	va_end(arguments);
}

/* Whether the systemd unit is a service or a socket with a plain name. The name comes from the
 * backend, and goes into a suggested command. So it must not contain shell syntax, or be another
 * kind of unit, such as poweroff.target. */
static bool is_service_unit(const char *unit)
{
	const char *suffix = strrchr(unit, '.');

	return suffix && unit[0] != '-' && !unit[strspn(unit, UNIT_CHARACTERS)] &&
	       (strcmp(suffix, ".service") == 0 || strcmp(suffix, ".socket") == 0);
}

/* Suggests running `command` on the service's systemd unit. If the unit is unknown, suggests how to
 * find the listening process. */
static void set_service_remedy(struct hf_diagnosis *out, const struct hf_service_report *s,
			       const char *command)
{
	const char protocol = s->key.protocol == IPPROTO_UDP ? 'u' : 't';

	if (is_service_unit(s->unit))
		set_remedy(out, "%s %s", command, s->unit);
	else if (s->facts & HF_NO_LISTENER)
		set_remedy(out,
			   "Start the service, or its container, again; `ss -l%cnp` shows what "
			   "listens.",
			   protocol);
	else
		set_remedy(out, "ss -l%cnp sport = :%u", protocol, s->own_port);
}

static bool explain_vip(struct hf_diagnosis *out, const struct hf_service_report *s)
{
	char vip[HF_ADDRESS_TEXT];

	hf_address_format(&s->key.vip, vip);
	if (s->facts & HF_VIP_NOT_IN_OPTIONS) {
		append_text(out, "the options of its lbhost do not name the VIP %s", vip);
		set_remedy(out, "Add `--vip %s` to its /etc/default/lbhost, and restart lbhost.",
			   vip);
	} else if (s->facts & HF_VIP_NOT_LOCAL) {
		append_text(out, "it does not have the VIP %s", vip);
		set_remedy(out, "ip address add %s/%u dev lo", vip,
			   8 * hf_address_length(s->key.vip.family));
	}
	return s->facts & (HF_VIP_NOT_IN_OPTIONS | HF_VIP_NOT_LOCAL);
}

/* Whether the service probably runs in a container. lbhost sees only the listeners in the host's
 * own network namespace, so it never sees a container's. With Docker it sees a listener of Docker's
 * own proxy instead. */
static bool is_likely_in_container(const struct hf_service_report *s)
{
	return (s->facts & (HF_NO_LISTENER | HF_HAD_LISTENER)) == HF_NO_LISTENER ||
	       strstr(s->unit, "docker");
}

static void explain_refused(struct hf_diagnosis *out, const struct hf_service_report *s)
{
	char address[HF_ADDRESS_TEXT], vip[HF_ADDRESS_TEXT];

	if (!(s->facts & HF_NO_LISTENER)) {
		append_text(out,
			    "its service listens, but its firewall rejects connections, or NAT "
			    "leads them to a container that does not listen");
		set_remedy(out, "nft list ruleset");
	} else if (s->other_listen_address.family) {
		append_text(
			out,
			"its service listens only on single addresses, such as %s, not on the VIP",
			hf_endpoint_format(&s->other_listen_address, s->own_port, address));
		set_remedy(out, "Have the service listen on %s, or on the wildcard address %s.",
			   hf_address_format(&s->key.vip, vip),
			   s->key.vip.family == 4 ? "0.0.0.0" : "::");
	} else {
		append_text(out, "nothing listens on its port %u%s", s->own_port,
			    s->facts & HF_HAD_LISTENER ? "" : ", or where its NAT leads");
		set_service_remedy(out, s, "systemctl start");
	}
}

/* Explains the fault that lbhost's doctor has found, and returns false if there is none. A backend
 * is not trusted, so neither the text nor the remedy comes from it. */
static bool explain_by_doctor(struct hf_diagnosis *out, const struct hf_host_report *report)
{
	if (!report->fault.code)
		return false;
	set_remedy(out, "lbhost --doctor");
	if (hf_host_fault_is_known(&report->fault)) {
		append_text(out, "its lbhost finds: %s: %s", report->fault.interface,
			    hf_host_fault_text(&report->fault));
		hf_host_fault_remedy(&report->fault, out->remedy);
	} else {
		append_text(out, "its lbhost finds a fault");
	}
	return true;
}

/* Lists the possible reasons for dropped SYNs, when no fact in the report explains them. */
static void explain_unknown_drop(struct hf_diagnosis *out, const struct hf_service_report *s)
{
	/* Half-open sockets show that the SYNs were accepted. */
	if (s->half_open) {
		append_text(out,
			    "its answers do not leave the host: its firewall drops them, or its "
			    "gateway does not answer");
		set_remedy(out, "nft list ruleset");
	} else if (is_likely_in_container(s)) {
		append_text(out,
			    "SYNs arrive, but get no answer: a container's accept queue may be "
			    "full (Recv-Q above Send-Q), the container may be gone, or a "
			    "firewall may drop them");
		set_remedy(out, HF_REMEDY_CONTAINER_QUEUE);
	} else {
		append_text(out, "SYNs arrive, but get no answer: its firewall drops them, or NAT "
				 "leads them to a container whose accept queue is full");
		set_remedy(out, "nft list ruleset");
	}
}

static void explain_drop(struct hf_diagnosis *out, const struct hf_service_report *s,
			 const struct hf_host_report *report)
{
	char client[HF_ADDRESS_TEXT];

	if (s->facts & HF_QUEUE_FULL) {
		append_text(out, "its accept queue is full: the service is stopped, hangs, or is "
				 "overloaded");
		set_service_remedy(out, s, "systemctl restart");
	} else if (s->facts & HF_NO_ROUTE) {
		append_text(out, "it has no route for its answers to %s",
			    hf_address_format(&s->client, client));
		set_remedy(out, "Restore its default route; `ip -%u route` shows its routes.",
			   s->client.family);
	} else {
		explain_unknown_drop(out, s);
		append_text(out, "%s", report->fault.code ? "; or " : "");
		explain_by_doctor(out, report);
	}
}

static void explain_unanswered(struct hf_diagnosis *out, const struct hf_service_report *s,
			       enum hf_conn_result result)
{
	if (s->unaccepted)
		append_text(out,
			    "its service is stopped or hangs: %u connections wait to be accepted",
			    s->unaccepted);
	else if (s->unread)
		append_text(out,
			    "its service is stopped or hangs: nobody reads the requests of %u "
			    "connections",
			    s->unread);
	else if (result == HF_RESULT_CUT)
		append_text(out, "its service takes requests, and closes without an answer");
	else if (result == HF_RESULT_IDLE)
		append_text(out, "its service accepts connections, but sends nothing");
	else
		append_text(out, "its service hangs: it takes requests, and does not answer");
	set_service_remedy(out, s, "systemctl restart");
}

/* Explains the failure that connections have ended with. UNCONFIRMED: the SYN-ACK was sent, but the
 * handshake did not complete. DROPPED: the SYN got no reply. */
static void explain_result(struct hf_diagnosis *out, const struct hf_service_report *s,
			   enum hf_conn_result result, const struct hf_host_report *report)
{
	if (result == HF_RESULT_REFUSED) {
		explain_refused(out, s);
	} else if (result == HF_RESULT_UNCONFIRMED) {
		append_text(out,
			    "its answers leave the host, but do not arrive: a stateful firewall "
			    "drops them, such as a hypervisor's, or a router does");
		set_remedy(out, HF_REMEDY_LOST_ANSWERS);
	} else if (result != HF_RESULT_DROPPED) {
		explain_unanswered(out, s, result);
	} else if (!explain_vip(out, s)) {
		explain_drop(out, s, report);
	}
}

/* Explains a missing lbhost on a backend that is, or was, also a load balancer node. There, the
 * node runs lbhost. */
static void explain_lbhost_of_node(struct hf_diagnosis *out, enum hf_presence node)
{
	if (node == HF_PRESENCE_ALIVE) {
		append_text(out, "its lbhost does not run");
		set_remedy(out, "journalctl -n 30 -u lbnode -u lbhost");
		return;
	}
	append_text(out, "its lbhost has ended with its node");
	set_remedy(out,
		   "Make it a node again, run `lbhost enable` on it, or remove it from the pool.");
}

/* Explains why tunnel probes don't return from a backend that once had a working lbhost. Uses the
 * error, if any, with which the fetch of its report has failed (`e->report_error`). Returns false
 * if the probes do return, or nothing more is known. */
static bool explain_tunnel(struct hf_diagnosis *out, const struct hf_config_pool *pool,
			   const struct hf_evidence *e)
{
	if (e->returns_tunnel_probes || !e->had_lbhost)
		return false;
	if (e->report_error == -ECONNREFUSED && e->node_presence != HF_PRESENCE_UNKNOWN &&
	    !pool->check.needs_lbhost) {
		explain_lbhost_of_node(out, e->node_presence);
	} else if (e->report_error == -ECONNREFUSED || e->report_error == -ECONNRESET) {
		append_text(out, "its lbhost does not run, or does not allow this node");
		set_remedy(out, e->report_error == -ECONNRESET ? "lbhost --doctor"
							       : "systemctl restart lbhost");
		/* The fetch had no answer. That points to the host if lbhost's port was reachable
		 * before (it has sent its list of connections), or if pings fail too. */
	} else if (e->report_error && (e->has_sent_conn_list || !e->answers_pings)) {
		append_text(
			out,
			"the host is down, or can't be reached: its lbhost does not answer either");
		set_remedy(out, "Check its power and its link, and the routes to it.");
	} else if (e->report && !explain_by_doctor(out, e->report)) {
		const bool is_gue = pool->encapsulation == HF_CONFIG_GUE;

		append_text(out,
			    "its lbhost runs, but tunnels don't get through: a filter on the path "
			    "drops %s",
			    is_gue ? "GUE" : "IPIP");
		if (is_gue)
			set_remedy(out, "Allow UDP port %u between the nodes and this backend.",
				   pool->gue_port);
		else
			set_remedy(
				out,
				"Allow IP protocols 4 and 41 between the nodes and this backend.");
	}
	return out->remedy[0];
}

bool hf_diagnosis_of_finding(struct hf_diagnosis *out, const struct hf_outlier_finding *f,
			     const struct hf_config_pool *pool, const struct hf_evidence *e)
{
	const struct hf_service_report *s = hf_report_find(e->report, &f->key);
	char service[HF_ADDRESS_TEXT];

	*out = (struct hf_diagnosis){ .text = "" };
	if (!s)
		return explain_tunnel(out, pool, e);
	append_text(out, "at %s, ", hf_endpoint_format(&s->key.vip, s->key.port, service));
	if (f->cause_facts & HF_TLS_STALLS) {
		append_text(out,
			    "its service may hang: it completes TLS handshakes, but then sends "
			    "less than usual, and clients wait");
		set_service_remedy(out, s, "journalctl -n 30 -u");
	} else if (f->lacks_capacity && s->facts & HF_IS_SLOW) {
		append_text(out,
			    "its answers come too late, and other backends are slow, too: the pool "
			    "has too little capacity, or something that all backends need is slow");
		set_remedy(out, "Add backends to the pool, or reduce its load.");
	} else if (f->result >= HF_RESULT_ABANDONED && f->pass_rate > 0) {
		append_text(out, "its service answers most clients too late, or not at all");
		set_service_remedy(out, s, "journalctl -n 30 -u");
	} else {
		explain_result(out, s, f->result, e->report);
		append_text(out, "%s", f->lacks_capacity ? "; other backends are overloaded" : "");
	}
	return true;
}

bool hf_diagnosis_checked_service(const struct hf_config_pool *pool, const struct hf_evidence *e,
				  struct hf_report_key *key)
{
	const struct hf_config_check *check = &pool->check;
	const bool is_udp = hf_check_traits_of(check).protocol == IPPROTO_UDP;

	*key = (struct hf_report_key){ check->vip, check->port,
				       is_udp ? IPPROTO_UDP : IPPROTO_TCP };
	/* A check of the backend's own address has no VIP. If its port is a service's, it stands
	 * for the pool's first service. */
	if (check->through != HF_CONFIG_THROUGH_TUNNEL && e->service_count && !check->has_own_port)
		key->vip = e->services[0]->vips.address;
	return check->type && key->vip.family && key->port;
}

/* Explains a cause that needs no check. Without lbhost, only probes have shown it. */
static bool explain_server(struct hf_diagnosis *out, const struct hf_cause *cause,
			   const struct hf_config_pool *pool, const struct hf_evidence *e)
{
	const struct hf_report_key key = e->service_count ? hf_service_report_key(e->services[0])
							  : (struct hf_report_key){ 0 };
	const struct hf_service_report *s = hf_report_find(e->report, &key);

	if (!e->had_lbhost) {
		append_text(out, "the nodes' probes have stopped getting through");
		set_remedy(out,
			   "Start the server. If its firewall now rejects the nodes, admit them, "
			   "or set `check: false` for it.");
		return true;
	}
	if (cause->code == HF_CAUSE_HOST_SILENT)
		return explain_tunnel(out, pool, e);
	if (s)
		explain_refused(out, s);
	return s;
}

/* Explains a failed health check. "Silent" means that the check got no answer at all. `s->check` is
 * what lbhost has seen of the last check through the tunnel. */
static bool explain_check(struct hf_diagnosis *out, const struct hf_cause *cause,
			  const struct hf_config_pool *pool, const struct hf_evidence *e)
{
	const bool is_tunnelled = pool->check.through == HF_CONFIG_THROUGH_TUNNEL;
	const bool is_silent = cause->code == HF_CAUSE_SILENT;
	const struct hf_service_report *s = NULL;
	struct hf_report_key key;

	if (pool->check.needs_lbhost && !e->returns_tunnel_probes) {
		if (explain_tunnel(out, pool, e))
			return true;
		append_text(out, "its lbhost does not run, tunnelSources lacks this node, or a "
				 "firewall drops the tunnel");
		set_remedy(out, "systemctl status lbhost");
		return true;
	}
	if (cause->code == HF_CAUSE_NO_PROXY) {
		append_text(out, "its rules may lead to pods that are gone");
		set_remedy(out, "kubectl -n kube-system get pod -o wide");
		return true;
	}
	if (cause->code == HF_CAUSE_HOST_SILENT || cause->code == HF_CAUSE_PORTS_CLOSED)
		return explain_server(out, cause, pool, e);
	if (hf_diagnosis_checked_service(pool, e, &key))
		s = hf_report_find(e->report, &key);
	if (is_silent && (is_tunnelled || e->report_error == -ETIMEDOUT) &&
	    explain_tunnel(out, pool, e))
		return true;
	if (!s)
		return false;
	/* Explain a refusal only if the report fits it. Without a listener on the VIP, it fits a
	 * check through the tunnel, or any check if the service listens nowhere else. With a
	 * listener, lbhost must have seen the tunnelled check being refused. */
	if (hf_cause_mentions_refusal(cause) &&
	    (s->facts & HF_NO_LISTENER ? is_tunnelled || !s->other_listen_address.family
				       : is_tunnelled && s->check == HF_RESULT_REFUSED))
		explain_refused(out, s);
	else if (s->unaccepted || cause->code == HF_CAUSE_STALLED)
		explain_unanswered(out, s, HF_RESULT_WAITING);
	else if (is_silent && is_tunnelled && s->facts & (HF_VIP_NOT_IN_OPTIONS | HF_VIP_NOT_LOCAL))
		explain_vip(out, s);
	else if (is_silent && (s->check == HF_RESULT_DROPPED || s->check == HF_RESULT_UNCONFIRMED))
		explain_result(out, s, s->check, e->report);
	else if (!is_silent && !(s->facts & HF_NO_LISTENER))
		set_service_remedy(out, s, "journalctl -n 30 -u");
	return out->text[0];
}

/* Returns a hint on what to inspect, or "", for a backend whose report explains nothing or is
 * missing. `e->is_direct` means direct routing: the backend has no tunnel. */
static const char *troubleshooting_hint(const struct hf_cause *cause, bool is_tunnelled,
					const struct hf_evidence *e)
{
	if (e->is_direct && is_tunnelled && e->answers_pings && cause->code == HF_CAUSE_SILENT)
		return "; its own address answers pings: look at the VIP on its loopback device, "
		       "and at its firewall";
	if (e->is_direct)
		return "";
	if (cause->code == HF_CAUSE_CLIENTS)
		return is_tunnelled
			       ? ", though its checks through the tunnel are good: look at its "
				 "default route, its firewall, stateful firewalls on the path, and "
				 "routers that filter by source"
			       : ": look at lbhost, its --allow, and the VIP on the loopback "
				 "device";
	/* Any failure other than silence shows that packets get through the tunnel. */
	if (!is_tunnelled || !e->answers_pings || cause->code != HF_CAUSE_SILENT)
		return "";
	if (!e->had_lbhost && !e->returns_tunnel_probes && e->node_presence != HF_PRESENCE_ALIVE)
		return "; its own address answers pings, but it may not have joined yet: run "
		       "`lbctl join` or `lbhost enable` there; if you have, look at lbhost, its "
		       "--allow, and firewalls in the tunnel's way";
	return "; its own address answers pings: look at lbhost, its --allow, and firewalls in the "
	       "tunnel's way";
}

/* Writes `cause`, followed by an explanation or else a hint. `f` may be NULL. */
void hf_diagnosis_explain(struct hf_diagnosis *out, const struct hf_cause *cause,
			  const struct hf_outlier_finding *f, const struct hf_config_pool *pool,
			  const struct hf_evidence *e)
{
	struct hf_diagnosis detail = { .text = "" };
	const bool is_client_failure = cause->code == HF_CAUSE_CLIENTS ||
				       cause->code == HF_CAUSE_HANGING ||
				       cause->code == HF_CAUSE_CLOSED;
	const bool is_known = f ? hf_diagnosis_of_finding(&detail, f, pool, e)
				: !is_client_failure && explain_check(&detail, cause, pool, e);

	*out = (struct hf_diagnosis){ .text = "" };
	if (is_known)
		append_text(out, "%s; %s", cause->text, detail.text);
	else
		append_text(out, "%s%s", cause->text,
			    e->had_lbhost && e->returns_tunnel_probes
				    ? ""
				    : troubleshooting_hint(
					      cause,
					      pool->check.through == HF_CONFIG_THROUGH_TUNNEL, e));
	memcpy(out->remedy, detail.remedy, sizeof(out->remedy));
}
