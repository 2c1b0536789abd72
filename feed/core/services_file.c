// SPDX-License-Identifier: BSD-2-Clause
#include "feed/core/services_file.h"

#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>

#include "feed/core/allocate.h"
#include "feed/core/quota.h"
#include "feed/core/slices.h"
#include "lib/base/mix.h"
#include "lib/packet/base.h"

#define KUBE_PROXY_PORT 10256
/* Maglev table size for Services with externalTrafficPolicy Local. It is small, since each has its
 * own pool, but is a prime above Kubernetes' limit of 5,000 nodes. */
#define LOCAL_SLOTS 5003
/* Limits on the prefixes in `allow` lists, counted once per port: for one address of a Service, and
 * for the whole file. */
#define ALLOWED_EACH_MAX 4096
#define ALLOWED_ALL_MAX	 100000
#define TOO_LARGE	 "Holdfast's limit of services, pools or backends is reached"
#define NOT_IN_POOL	 "its address is not in any address pool"
#define NO_BACKEND	 "no worker has one of its pods, or all are excluded from load balancers"

struct draft {
	struct hf_view *view;
	FILE *file;
	json_t *services; /* collected here, and written after the pools */
	uint32_t pool_count, backend_count, allowed_count;
	/* The names of the written pools that Services with externalTrafficPolicy Cluster share. */
	json_t *shared_pools;
	bool has_failed;
};

/* Collects a pool's workers in one list for each condition. */
static void add_worker(struct draft *d, struct hf_feed_list lists[], const struct hf_worker *w,
		       int f, enum hf_condition condition)
{
	if (!w || w->is_excluded)
		return;
	if ((w->is_being_deleted || w->lacks_network) && condition == HF_READY)
		condition = HF_TERMINATING;
	d->has_failed |=
		hf_feed_list_add(&lists[condition], w->object.key,
				 HF_ADDRESS_STR(&w->address[w->address[f].family ? f : !f]),
				 HF_CONFIG_WEIGHT_DEFAULT, false) < 0;
}

static bool has_udp_port(const struct hf_k8s_service *s)
{
	for (uint32_t i = 0; i < s->port_count; i++)
		if (s->port[i] >> 16 == IPPROTO_UDP)
			return true;
	return false;
}

static void add_workers_with_pods(struct draft *d, struct hf_feed_list lists[],
				  const struct hf_k8s_service *s, int f)
{
	const struct hf_objects *t = &d->view->table[HF_ENDPOINT_SLICES];
	const char *key = HF_FORMAT("%s/%s/IPv%d/", s->name_space, s->name, f ? 6 : 4);

	for (uint32_t i = hf_objects_lower_bound(t, key); i < t->count; i++) {
		const char *at =
			(char *)t->record[i] + offsetof(struct hf_endpoint_slice, endpoints);

		if (strncmp(((struct hf_object *)t->record[i])->key, key, strlen(key)) != 0)
			break;
		for (; *at; at += strlen(at) + 1)
			add_worker(d, lists, hf_objects_find(&d->view->table[HF_WORKERS], at + 1),
				   f, *at);
	}
}

/* Returns whether at least a third of the usable workers remain if cordoned and unresponsive ones
 * are avoided. */
static bool can_avoid_workers(const struct hf_objects *workers)
{
	uint32_t usable = 0, preferred = 0;

	for (uint32_t i = 0; i < workers->count; i++) {
		const struct hf_worker *w = workers->record[i];

		if (w->is_excluded || w->is_being_deleted || w->is_unready)
			continue;
		usable++;
		preferred += !w->is_avoided;
	}
	return 3 * preferred >= usable;
}

/* Adds all workers as backends. Cordoned and unresponsive ones become backups if enough others
 * remain, so that they can still serve if those fail. */
static void add_all_workers(struct draft *d, struct hf_feed_list lists[], int f)
{
	const struct hf_objects *workers = &d->view->table[HF_WORKERS];
	const bool can_avoid = can_avoid_workers(workers);
	struct hf_feed_list *ready = &lists[HF_READY];

	for (uint32_t i = 0; i < workers->count; i++) {
		const struct hf_worker *w = workers->record[i];
		const uint32_t at = ready->count;

		add_worker(d, lists, w, f, w->is_unready ? HF_NOT_READY : HF_READY);
		if (at < ready->count)
			ready->member[at].is_backup = can_avoid && w->is_avoided;
	}
}

/* Lists the Service's backends. Only the workers in the best available condition (ready,
 * terminating, not ready) get new flows; the others are listed as drained. */
static void list_backends(struct draft *d, struct hf_feed_list *all, const struct hf_k8s_service *s,
			  int f)
{
	struct hf_feed_list lists[HF_READY + 1] = { 0 };

	if (s->health_port)
		add_workers_with_pods(d, lists, s, f);
	else
		add_all_workers(d, lists, f);
	/* kube-proxy moves UDP flows away from unready pods, so remove their workers instead of
	 * draining them. */
	if (s->health_port && has_udp_port(s) && lists[HF_READY].count)
		hf_feed_list_clear(&lists[HF_NOT_READY]);
	for (int condition = HF_READY; condition; condition--) {
		for (uint32_t i = 0; i < lists[condition].count; i++)
			lists[condition].member[i].is_drained = all->count;
		d->has_failed |= hf_feed_list_append(all, &lists[condition]) < 0;
		hf_feed_list_clear(&lists[condition]);
	}
	hf_feed_list_normalize(all);
}

static bool has_value(const json_t *object, const char *key, const char *value)
{
	return strcmp(json_string_value(json_object_get(object, key)) ?: "", value) == 0;
}

/* Returns whether pools get no check of kube-proxy. Nodes then rate workers by what their lbhost
 * answers through the tunnel. But a check is needed if the operator has given keys for it, and for
 * `passive: down` without tunnels. */
static bool omits_check(const struct hf_controller_settings *settings)
{
	const json_t *each = settings->each_pool;

	return settings->omits_proxy_check && !json_object_get(each, "check") &&
	       !(has_value(each, "encapsulation", "none") && has_value(each, "passive", "down"));
}

/* Returns the JSON of the pool's HTTP health check, or NULL if it gets none. */
static json_t *make_check(const struct hf_controller_settings *settings,
			  const struct hf_k8s_service *s)
{
	if (!s->health_port && omits_check(settings))
		return NULL;
	return json_pack("{ss ss si ss sb si}", "type", "http", "through", "address", "port",
			 s->health_port ? s->health_port : KUBE_PROXY_PORT, "path", "/healthz",
			 "reported_weight", s->health_port, "rise", 1);
}

/* Writes a pool to the file. Passive health checks are off, because a healthy worker leaves clients
 * unanswered if the Service has no pods or filters their source address. */
static void write_pool(struct draft *d, const struct hf_k8s_service *s, const char *name,
		       const struct hf_feed_list *list)
{
	json_t *backends = json_array(), *each = json_deep_copy(d->view->settings->each_pool);
	json_t *pool =
		json_pack("{ss so* ss* so* ss so* so}", "name", name, "table_size",
			  s->health_port ? json_integer(LOCAL_SLOTS) : NULL, "affinity",
			  s->affinity_s ? "client" : NULL, "affinity_timeout",
			  s->affinity_s ? json_integer(s->affinity_s) : NULL, "passive", "off",
			  "check", make_check(d->view->settings, s), "backends", backends);

	for (uint32_t i = 0; pool && i < list->count; i++) {
		const struct hf_feed_member *m = &list->member[i];
		json_t *backend = json_pack("{ss ss so* so*}", "name", m->name, "address",
					    HF_ADDRESS_STR(&m->address), "drained",
					    m->is_drained ? json_true() : NULL, "backup",
					    m->is_backup ? json_true() : NULL);

		d->has_failed |= json_array_append_new(backends, backend) < 0;
	}
	json_object_update_recursive(pool, each);
	fputs(d->pool_count++ ? ",\n" : "\n", d->file);
	d->has_failed |= json_dumpf(pool, d->file, 0) < 0;
	d->backend_count += list->count;
	json_decref(pool);
	json_decref(each);
}

/* Names of namespaces and Services have no dots, so no two pools get the same name. */
static void name_pool(const struct draft *d, const struct hf_k8s_service *s, int f,
		      char name[HF_FORMAT_SIZE])
{
	const char *prefix = d->view->settings->prefix;
	const bool has_own_timeout = s->affinity_s && s->affinity_s != HF_AFFINITY_DEFAULT_S;

	hf_format(name, "%s%s%s", prefix ? prefix : "", prefix ? "." : "",
		  s->health_port ? HF_FORMAT("%s.%s%s", s->name_space, s->name, f ? ".v6" : "")
				 : HF_FORMAT("workers%s%s%s", s->affinity_s ? "-client" : "",
					     has_own_timeout ? HF_FORMAT("-%u", s->affinity_s) : "",
					     f ? "-v6" : ""));
	if (strlen(name) > HF_CONFIG_NAME_MAX)
		snprintf(name + HF_CONFIG_NAME_MAX - 17, 18, "_%016llx",
			 (unsigned long long)hf_text_hash(name));
}

/* Writes the Service's pool, unless it is a shared one that is already written. Returns why the
 * pool is left out, or NULL. An empty pool is left out if it or the address may be shared, since it
 * would make the nodes withdraw the address for all Services. */
static const char *add_pool(struct draft *d, struct hf_k8s_service *s, int f, const char *name)
{
	struct hf_feed_list list = { .member = NULL };
	const char *reason = NULL;

	if (!s->health_port && json_object_get(d->shared_pools, name))
		return NULL;
	list_backends(d, &list, s, f);
	if (!list.count)
		s->unserved = NO_BACKEND;
	if (!list.count && (s->sharing_key || !s->health_port))
		reason = NO_BACKEND;
	else if (d->pool_count == HF_CONFIG_POOLS_MAX ||
		 d->backend_count + list.count > HF_CONFIG_BACKENDS_MAX)
		reason = TOO_LARGE;
	else
		write_pool(d, s, name, &list);
	if (!reason && !s->health_port)
		d->has_failed |= json_object_set_new(d->shared_pools, name, json_true()) < 0;
	hf_feed_list_clear(&list);
	return reason;
}

/* Returns why a port of the Service's address can't be served, or NULL. */
static const char *port_error(const struct draft *d, const struct hf_k8s_service *s, int f,
			      uint32_t port)
{
	const json_t *gue = json_object_get(d->view->settings->each_pool, "gue_port");

	if (!(port >> 16))
		return "only ports of TCP and UDP are served";
	if (port >> 16 == IPPROTO_UDP &&
	    ((uint16_t)port == HF_GUE_PORT || (uint16_t)port == json_integer_value(gue)))
		return "the UDP port of GUE tunnels is not served; use another";
	for (const struct hf_address_use *c = NULL;
	     (c = hf_address_uses_next(d->view, &s->assigned[f].address, c));) {
		const struct hf_k8s_service *other = c->service;

		if (!other)
			return "its address is a worker's, or an API server's; ask for another";
		if (other != s && c == &other->assigned[f] && other->is_ours &&
		    hf_k8s_service_has_port(other, port) &&
		    strcmp(other->object.key, s->object.key) < 0)
			return "an older Service has the same address and port";
	}
	return NULL;
}

/* Returns why none of the address's ports can be served, or NULL. */
static const char *address_error(const struct draft *d, const struct hf_k8s_service *s, int f)
{
	if (!hf_ranges_contain(&d->view->settings->ranges, "", &s->assigned[f].address))
		return NOT_IN_POOL;
	return s->over_quota[f];
}

/* Returns the Service's loadBalancerSourceRanges of the address's family as an `allow` list.
 * Returns NULL if there are none, or if they exceed the limits; kube-proxy then does the
 * filtering. */
static json_t *list_allowed(struct draft *d, const struct hf_k8s_service *s, int f)
{
	const uint64_t total = (uint64_t)s->source_count * s->port_count;
	char text[HF_ADDRESS_TEXT];
	json_t *allowed;

	if (!d->view->settings->filters_sources || !total || total > ALLOWED_EACH_MAX ||
	    d->allowed_count + total > ALLOWED_ALL_MAX)
		return NULL;
	allowed = json_array();
	for (uint32_t i = 0; i < s->source_count; i++)
		if (s->source[i].address.family == s->assigned[f].address.family)
			d->has_failed |=
				json_array_append_new(allowed, json_string(hf_prefix_format(
								       &s->source[i], text))) < 0;
	d->allowed_count += json_array_size(allowed) * s->port_count;
	if (json_array_size(allowed))
		return allowed;
	json_decref(allowed);
	return NULL;
}

static void add_ports(struct draft *d, struct hf_k8s_service *s, int f, const char *pool)
{
	json_t *allowed = list_allowed(d, s, f);

	for (uint32_t i = 0; i < s->port_count; i++) {
		const char *reason = port_error(d, s, f, s->port[i]);
		json_t *service;

		if (reason) {
			s->unserved = reason;
			continue;
		}
		service = json_pack("{ss si ss ss sO*}", "address",
				    HF_ADDRESS_STR(&s->assigned[f].address), "port",
				    (uint16_t)s->port[i], "protocol",
				    s->port[i] >> 16 == IPPROTO_TCP ? "tcp" : "udp", "pool", pool,
				    "allow", allowed);
		d->has_failed |= json_array_append_new(d->services, service) < 0;
	}
	json_decref(allowed);
}

static void add_address(struct draft *d, struct hf_k8s_service *s, int f)
{
	char pool[HF_FORMAT_SIZE];
	const char *reason;

	name_pool(d, s, f, pool);
	reason = address_error(d, s, f) ?: add_pool(d, s, f, pool);
	if (reason) {
		s->unserved = reason;
		return;
	}
	add_ports(d, s, f, pool);
}

static void add_services(struct draft *d)
{
	struct hf_view *v = d->view;

	hf_address_uses_index(v);
	d->has_failed |= hf_quota_apply(v) < 0;
	v->served = v->pending = 0;
	for (uint32_t i = 0; i < v->table[HF_SERVICES].count; i++) {
		struct hf_k8s_service *s = v->table[HF_SERVICES].record[i];
		size_t before = json_array_size(d->services);

		if (!s->is_ours)
			continue;
		s->unserved = NULL;
		for (int f = 0; f < 2; f++)
			if (s->assigned[f].address.family)
				add_address(d, s, f);
		v->served += json_array_size(d->services) > before;
		v->pending += json_array_size(d->services) == before;
	}
}

char *hf_services_file_text(struct hf_view *v)
{
	char *text = NULL;
	size_t size;
	struct draft d = { .view = v, .file = open_memstream(&text, &size) };

	if (!d.file)
		return NULL;
	d.services = json_array();
	d.shared_pools = json_object();
	fputs("{\"pools\": [", d.file);
	add_services(&d);
	fputs("\n], \"services\": [", d.file);
	for (size_t i = 0; i < json_array_size(d.services); i++) {
		fputs(i ? ",\n" : "\n", d.file);
		d.has_failed |= json_dumpf(json_array_get(d.services, i), d.file, 0) < 0;
	}
	fputs("\n]}\n", d.file);
	json_decref(d.services);
	json_decref(d.shared_pools);
	d.has_failed |= ferror(d.file) != 0;
	if (fclose(d.file) == 0 && !d.has_failed)
		return text;
	free(text);
	return NULL;
}
