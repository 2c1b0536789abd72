// SPDX-License-Identifier: BSD-2-Clause
#include "feed/core/objects.h"

#include <errno.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>

#include "feed/core/slices.h"
#include "lib/base/array.h"
#include "lib/base/format.h"
#include "lib/base/mix.h"

/* Access to nested JSON members by a path of keys. If one is missing, AT() yields NULL and TEXT()
 * yields "". */
#define AT(json, ...)	    get_path(json, (const char *[]){ __VA_ARGS__, NULL })
#define TEXT(...)	    text_or_empty(AT(__VA_ARGS__))
#define IS(json, what, ...) (strcmp(TEXT(json, __VA_ARGS__), what) == 0)
#define COPY(to, text)	    snprintf(to, sizeof(to), "%s", text)

static const json_t *get_path(const json_t *json, const char *const *path)
{
	while (*path)
		json = json_object_get(json, *path++);
	return json;
}

static const char *text_or_empty(const json_t *json)
{
	return json_is_string(json) ? json_string_value(json) : "";
}

/* Adds an address to the pair, unless the pair has one of its family. */
static bool add_to_pair(const char *text, struct hf_address pair[2])
{
	struct hf_address address;

	if (hf_address_parse(text, &address) < 0 || pair[address.family == 6].family)
		return false;
	pair[address.family == 6] = address;
	return true;
}

bool hf_pair_parse(const char *text, struct hf_address pair[2])
{
	for (size_t length; *(text += strspn(text, ", \n")); text += length) {
		length = strcspn(text, ", \n");
		if (!add_to_pair(HF_FORMAT("%.*s", (int)length, text), pair))
			return false;
	}
	return true;
}

static const char *read_annotation(const json_t *json, const char *name)
{
	static const char *const prefixes[] = { "holdfast", "metallb.io", "metallb.universe.tf" };
	const char *text = "";

	for (size_t i = 0; !*text && i < sizeof(prefixes) / sizeof(prefixes[0]); i++)
		text = TEXT(json, "metadata", "annotations", HF_FORMAT("%s/%s", prefixes[i], name));
	return text;
}

static void read_request(struct hf_k8s_service *s, const json_t *json)
{
	const char *annotated = read_annotation(json, "loadBalancerIPs");
	const char *specified = TEXT(json, "spec", "loadBalancerIP");
	const json_t *families = AT(json, "spec", "ipFamilies");

	s->is_ipv6_first = strcmp(text_or_empty(json_array_get(families, 0)), "IPv6") == 0;
	s->wants[s->is_ipv6_first] = true;
	s->wants[!s->is_ipv6_first] = json_array_size(families) > 1;
	s->needs_both = IS(json, "RequireDualStack", "spec", "ipFamilyPolicy");
	COPY(s->pool, read_annotation(json, "address-pool"));
	s->sharing_key = hf_text_hash(read_annotation(json, "allow-shared-ip"));
	if (*annotated && *specified && strcmp(annotated, specified) != 0)
		s->request_error =
			"spec.loadBalancerIP and the annotation loadBalancerIPs differ; remove one";
	else if (!hf_pair_parse(*annotated ? annotated : specified, s->requested))
		s->request_error =
			"the requested address is invalid; give at most one of each family";
	else if ((s->requested[0].family && !s->wants[0]) ||
		 (s->requested[1].family && !s->wants[1]))
		s->request_error = "the family of the requested address is not in spec.ipFamilies";
}

static int compare_port_values(const void *a, const void *b)
{
	const uint32_t left = *(const uint32_t *)a, right = *(const uint32_t *)b;

	return (left > right) - (left < right);
}

bool hf_k8s_service_has_port(const struct hf_k8s_service *s, uint32_t port)
{
	return bsearch(&port, s->sorted, s->port_count, sizeof(port), compare_port_values);
}

static uint32_t read_port(const json_t *json)
{
	uint32_t port = (uint16_t)json_integer_value(AT(json, "port"));

	if (port && IS(json, "TCP", "protocol"))
		port |= IPPROTO_TCP << 16;
	if (port && IS(json, "UDP", "protocol"))
		port |= IPPROTO_UDP << 16;
	return port;
}

static void read_ports(struct hf_k8s_service *s, const json_t *ports)
{
	const size_t count = json_array_size(ports);

	for (size_t i = 0; i < count; i++)
		s->port[i] = s->sorted[i] = read_port(json_array_get(ports, i));
	qsort(s->sorted, count, sizeof(*s->sorted), compare_port_values);
	for (size_t i = 0; i < count; i++)
		if (!i || s->sorted[i] != s->sorted[s->port_count - 1])
			s->sorted[s->port_count++] = s->sorted[i];
	if (s->port_count < count) /* duplicate ports, which the API server should have refused */
		memcpy(s->port, s->sorted, s->port_count * sizeof(*s->port));
}

/* Parses loadBalancerSourceRanges, allowing blanks around each range. If one is invalid, none is
 * used, because a partial list would block allowed clients. */
static void read_sources(struct hf_k8s_service *s, const json_t *ranges)
{
	char text[HF_ADDRESS_TEXT + 8], more;
	const json_t *range;
	size_t i;

	json_array_foreach (ranges, i, range)
		if (sscanf(json_string_value(range) ?: "", " %49s %c", text, &more) != 1 ||
		    hf_prefix_parse(text, &s->source[i]) < 0)
			return;
	s->source_count = json_array_size(ranges);
}

static uint32_t read_affinity(const json_t *service)
{
	const json_int_t seconds = json_integer_value(
		AT(service, "spec", "sessionAffinityConfig", "clientIP", "timeoutSeconds"));

	if (!IS(service, "ClientIP", "spec", "sessionAffinity"))
		return 0;
	return seconds > 0 && seconds <= HF_AFFINITY_MAX_S ? seconds : HF_AFFINITY_DEFAULT_S;
}

static int read_service(struct hf_objects *t, const json_t *json, void **record)
{
	const json_t *ports = AT(json, "spec", "ports"), *entry;
	const json_t *ranges = AT(json, "spec", "loadBalancerSourceRanges");
	const char *class_name = TEXT(json, "spec", "loadBalancerClass");
	struct hf_address has[2] = { 0 };
	struct hf_k8s_service *s;
	size_t i;

	if (!IS(json, "LoadBalancer", "spec", "type"))
		return 0;
	*record = s = calloc(1, sizeof(*s) + 2 * json_array_size(ports) * sizeof(s->port[0]) +
					json_array_size(ranges) * sizeof(*s->source));
	if (!s)
		return -ENOMEM;
	s->sorted = s->port + json_array_size(ports);
	s->source = (struct hf_prefix *)(s->sorted + json_array_size(ports));
	read_sources(s, ranges);
	COPY(s->name_space, TEXT(json, "metadata", "namespace"));
	COPY(s->name, TEXT(json, "metadata", "name"));
	s->is_ours = *class_name ? strcmp(class_name, t->settings->class_name) == 0
				 : t->settings->accepts_classless;
	s->is_deleted = *TEXT(json, "metadata", "deletionTimestamp");
	s->affinity_s = read_affinity(json);
	if (IS(json, "Local", "spec", "externalTrafficPolicy"))
		s->health_port =
			(uint16_t)json_integer_value(AT(json, "spec", "healthCheckNodePort"));
	read_request(s, json);
	read_ports(s, ports);
	json_array_foreach (AT(json, "status", "loadBalancer", "ingress"), i, entry) {
		add_to_pair(TEXT(entry, "ip"), has);
		s->is_proxied |= IS(entry, "Proxy", "ipMode");
	}
	for (i = 0; i < 2; i++)
		s->assigned[i].address = has[i];
	return 0;
}

static void read_api_servers(struct hf_objects *t, const json_t *endpoints)
{
	memset(t->api_servers, 0, sizeof(t->api_servers));
	for (size_t i = 0; i < json_array_size(endpoints) && i < HF_API_SERVERS_MAX; i++) {
		const json_t *addresses = AT(json_array_get(endpoints, i), "addresses");
		struct hf_address address;

		if (hf_address_parse(text_or_empty(json_array_get(addresses, 0)), &address) == 0)
			t->api_servers[i].address = address;
	}
}

static int read_endpoint_slice(struct hf_objects *t, const json_t *json, void **record)
{
	const json_t *endpoints = AT(json, "endpoints"), *entry;
	size_t i, size = sizeof(struct hf_endpoint_slice);
	char *at;

	if (IS(json, "default", "metadata", "namespace") &&
	    IS(json, "kubernetes", "metadata", "name"))
		read_api_servers(t, endpoints);
	json_array_foreach (endpoints, i, entry)
		size += strlen(TEXT(entry, "nodeName")) + 2;
	*record = calloc(1, size);
	if (!*record)
		return -ENOMEM;
	at = (char *)*record + offsetof(struct hf_endpoint_slice, endpoints);
	json_array_foreach (endpoints, i, entry) {
		*at++ = (char)hf_condition_of(entry);
		at = stpcpy(at, TEXT(entry, "nodeName")) + 1;
	}
	return 0;
}

static bool has_condition(const json_t *node, const char *type, const char *status)
{
	const json_t *entry;
	size_t i;

	json_array_foreach (AT(node, "status", "conditions"), i, entry)
		if (IS(entry, type, "type"))
			return IS(entry, status, "status");
	return false;
}

static struct hf_worker *new_worker(const struct hf_objects *t, const json_t *json)
{
	const bool is_own =
		t->settings->worker && IS(json, t->settings->worker, "metadata", "name");
	const json_t *labels = is_own ? AT(json, "metadata", "labels") : NULL;
	const size_t size = json_dumpb(labels, NULL, 0, 0);
	struct hf_worker *w = calloc(1, sizeof(*w) + size + 1);

	if (w)
		json_dumpb(labels, w->labels, size, 0);
	return w;
}

static void read_worker_addresses(struct hf_worker *w, const json_t *addresses)
{
	struct hf_address address;
	const json_t *entry;
	size_t i, count = 0;

	for (int round = 0; round < 2 && !w->address[0].family && !w->address[1].family; round++)
		json_array_foreach (addresses, i, entry)
			if (IS(entry, round ? "ExternalIP" : "InternalIP", "type"))
				add_to_pair(TEXT(entry, "address"), w->address);
	w->all_addresses[count++].address = w->address[0];
	w->all_addresses[count++].address = w->address[1];
	json_array_foreach (addresses, i, entry)
		if (count < HF_WORKER_ADDRESSES &&
		    hf_address_parse(TEXT(entry, "address"), &address) == 0)
			w->all_addresses[count++].address = address;
}

static int read_worker(struct hf_objects *t, const json_t *json, void **record)
{
	struct hf_worker *w = *record = new_worker(t, json);
	const json_t *entry;
	size_t i;

	if (!w)
		return -ENOMEM;
	w->is_excluded = !t->settings->uses_all_workers &&
			 AT(json, "metadata", "labels",
			    "node.kubernetes.io/exclude-from-external-load-balancers");
	w->lacks_network = has_condition(json, "NetworkUnavailable", "True");
	w->is_unready = w->lacks_network || has_condition(json, "Ready", "False");
	w->is_avoided = json_is_true(AT(json, "spec", "unschedulable")) ||
			has_condition(json, "Ready", "Unknown");
	w->is_being_deleted = *TEXT(json, "metadata", "deletionTimestamp");
	json_array_foreach (AT(json, "spec", "taints"), i, entry)
		w->is_being_deleted |= IS(entry, "ToBeDeletedByClusterAutoscaler", "key");
	read_worker_addresses(w, AT(json, "status", "addresses"));
	return 0;
}

static int read_lease(struct hf_objects *t, const json_t *json, void **record)
{
	const char *promises = TEXT(json, "metadata", "annotations", HF_PROMISES);
	struct hf_k8s_lease *e = *record = calloc(1, sizeof(*e) + strlen(promises) + 1);

	(void)t;
	if (!e)
		return -ENOMEM;
	COPY(e->holder, TEXT(json, "spec", "holderIdentity"));
	memcpy(e->promises, promises, strlen(promises) + 1);
	return 0;
}

static const char *write_key(const struct hf_objects *t, const json_t *json,
			     char key[HF_FORMAT_SIZE])
{
	const char *name = TEXT(json, "metadata", "name");
	const char *name_space = TEXT(json, "metadata", "namespace");

	if (t->read == read_service)
		return hf_format(key, "%s/%s/%s", TEXT(json, "metadata", "creationTimestamp"),
				 name_space, name);
	if (t->read == read_endpoint_slice)
		return hf_format(key, "%s/%s/%s/%s", name_space,
				 TEXT(json, "metadata", "labels", "kubernetes.io/service-name"),
				 TEXT(json, "addressType"), name);
	return hf_format(key, "%s", name);
}

static struct hf_object *object_at(const struct hf_objects *t, uint32_t index)
{
	return t->record[index];
}

uint32_t hf_objects_lower_bound(const struct hf_objects *t, const char *key)
{
	uint32_t low = 0;

	for (uint32_t high = t->count; low < high;) {
		uint32_t middle = (low + high) / 2;

		if (strcmp(object_at(t, middle)->key, key) < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

void *hf_objects_find(const struct hf_objects *t, const char *key)
{
	uint32_t at = hf_objects_lower_bound(t, key);

	return at < t->count && strcmp(object_at(t, at)->key, key) == 0 ? t->record[at] : NULL;
}

static void remove_record(struct hf_objects *t, uint32_t at)
{
	free(object_at(t, at)->key);
	free(t->record[at]);
	memmove(&t->record[at], &t->record[at + 1], (--t->count - at) * sizeof(*t->record));
}

/* Removes an object by its UID, because its sort key may contain a label that has changed. */
static void remove_object(struct hf_watch *watch, const json_t *json)
{
	struct hf_objects *t = (struct hf_objects *)watch;
	const char *uid = TEXT(json, "metadata", "uid");

	for (uint32_t at = t->count; at--;)
		if (strcmp(object_at(t, at)->uid, uid) == 0)
			remove_record(t, at);
}

static int insert_record(struct hf_objects *t, struct hf_object *o, const char *key)
{
	uint32_t at;

	o->key = HF_ARRAY_RESERVE(t->record, t->count + 1) ? strdup(key) : NULL;
	if (!o->key) {
		free(o);
		return -ENOMEM;
	}
	at = hf_objects_lower_bound(t, key);
	if (hf_objects_find(t, key))
		remove_record(t, at);
	memmove(&t->record[at + 1], &t->record[at], (t->count++ - at) * sizeof(*t->record));
	t->record[at] = o;
	return 0;
}

static void compare_ports(const struct hf_objects *t, const struct hf_k8s_service *old,
			  struct hf_k8s_service *s)
{
	const bool are_same = s->port_count == old->port_count &&
			      !memcmp(s->sorted, old->sorted, s->port_count * sizeof(s->port[0]));

	s->ports_changed = are_same ? old->ports_changed : t->changes;
}

static int put_object(struct hf_watch *watch, const json_t *json)
{
	struct hf_objects *t = (struct hf_objects *)watch;
	const char *version = TEXT(json, "metadata", "resourceVersion");
	char key[HF_FORMAT_SIZE];
	struct hf_object *o = hf_objects_find(t, write_key(t, json, key));
	void *record = NULL;

	if (!*version || strlen(version) >= sizeof(o->version))
		return -EINVAL;
	t->is_synced &= watch->version != NULL;
	/* unchanged: keep the record and its allocation state. */
	if (o && strcmp(o->version, version) == 0) {
		o->is_listed = !watch->version;
		return 0;
	}
	if (t->read(t, json, &record) < 0)
		return -ENOMEM;
	if (t->read == read_service && o && record)
		compare_ports(t, (struct hf_k8s_service *)o, record);
	if (watch->version && (!o || !record))
		remove_object(watch, json);
	o = record;
	if (!o)
		return 0;
	COPY(o->version, version);
	COPY(o->uid, TEXT(json, "metadata", "uid"));
	o->is_listed = !watch->version;
	return insert_record(t, o, key);
}

static void end_objects(struct hf_watch *watch, bool is_complete)
{
	struct hf_objects *t = (struct hf_objects *)watch;

	for (uint32_t at = t->count; at--;)
		if (is_complete && !object_at(t, at)->is_listed)
			remove_record(t, at);
		else
			object_at(t, at)->is_listed = false;
	t->is_synced |= is_complete;
}

static void count_change(struct hf_watch *watch)
{
	((struct hf_objects *)watch)->changes++;
	watch->source.error[0] = '\0';
}

static void free_objects(struct hf_watch *watch)
{
	struct hf_objects *t = (struct hf_objects *)watch;

	while (t->count)
		remove_record(t, t->count - 1);
	free(t->record);
}

/* Describes a watched kind of object. Lists use pages of only 100 objects, because parsed JSON
 * takes ten times the memory of its text. */
#define KIND(objects, selects)                                                         \
	{                                                                              \
		objects, selects, "100", 5000, put_object, remove_object, end_objects, \
			count_change, free_objects                                     \
	}

int hf_view_init(struct hf_view *v, const struct hf_controller_settings *settings)
{
	static const struct hf_watch_kind kinds[] = { KIND("Services", NULL),
						      KIND("EndpointSlices", "labelSelector"),
						      KIND("Nodes", NULL),
						      KIND("Leases", "fieldSelector") };
	const char *paths[] = {
		"/api/v1/services", "/apis/discovery.k8s.io/v1/endpointslices", "/api/v1/nodes",
		HF_FORMAT("/apis/coordination.k8s.io/v1/namespaces/%s/leases", settings->name_space)
	};
	const char *selectors[] = { NULL, "!service.kubernetes.io/headless", NULL,
				    HF_FORMAT("metadata.name=%s", settings->lease) };
	int err = 0;

	v->settings = settings;
	v->table[HF_SERVICES].read = read_service;
	v->table[HF_ENDPOINT_SLICES].read = read_endpoint_slice;
	v->table[HF_WORKERS].read = read_worker;
	v->table[HF_K8S_LEASES].read = read_lease;
	for (int i = 0; i < HF_TABLES; i++) {
		v->table[i].settings = settings;
		v->table[i].watch.source.is_urgent = true;
		if (hf_watch_init(&v->table[i].watch, &kinds[i], paths[i], selectors[i]) < 0)
			err = -ENOMEM;
	}
	return err;
}

uint64_t hf_view_changes(const struct hf_view *v)
{
	uint64_t changes = 0;

	for (int i = 0; i < HF_K8S_LEASES; i++) {
		if (!v->table[i].is_synced)
			return 0;
		changes += v->table[i].changes;
	}
	return changes;
}
