// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/import/metallb.h"

#include <stdlib.h>
#include <string.h>

#include "lbctl/import/resources.h"
#include "lbctl/message.h"
#include "lib/base/format.h"
#include "lib/net/address_range.h"

#define RESOURCES_MAX 2000
#define MULTIHOP_MAX  255 /* MetalLB sets no limit for a multihop session */

#define WAS_READ "\nread" /* a JSON key that is added to each resource once it is imported */

#define GET(object, key) json_object_get(object, key)
#define EACH_OF(entry, list) \
	for (size_t i_##entry = 0; ((entry) = json_array_get(list, i_##entry)); i_##entry++)
/* Adds a diagnostic about the resource that is being read. */
#define REPORT(m, verdict, ...) report_resource(m, HF_IMPORT_##verdict, HF_FORMAT(__VA_ARGS__))

struct metallb {
	struct hf_import *import;
	const char *file;
	json_t *resources, *pools, *peers;
	json_t *communities; /* the values of BGP communities, by name */
	/* Sets of pool names: those with an L2Advertisement, and a BGPAdvertisement. */
	json_t *by_arp, *by_bgp;
	const json_t *resource;
};

static const char *name_resource(const json_t *resource)
{
	return hf_json_text(GET(resource, "metadata"), "name");
}

static bool has_text(const json_t *object, const char *key, const char *text)
{
	return strcasecmp(hf_json_text(object, key), text) == 0;
}

/* Whether the key has this boolean value. kubectl reads YAML 1.1, which also allows yes, y, on and
 * no, n, off. */
static bool has_boolean(const json_t *object, const char *key, bool value)
{
	return strcasestr(value ? " true yes y on " : " false no n off ",
			  HF_FORMAT(" %s ", hf_json_text(object, key)));
}

static void report_resource(const struct metallb *m, enum hf_import_verdict verdict,
			    const char *text)
{
	const struct hf_location place = { m->file,
					   json_integer_value(GET(m->resource, HF_RESOURCE_LINE)),
					   NULL };

	hf_import_report(m->import, place, verdict, "%s %s: %s", hf_json_text(m->resource, "kind"),
			 name_resource(m->resource), text);
}

/* Reports each key of `spec` as lost that is set but not in `known`, a list with blanks around each
 * name. */
static void report_other_keys(const struct metallb *m, json_t *spec, const char *known)
{
	const char *key;
	json_t *value;

	json_object_foreach (spec, key, value)
		if (strcmp(key, HF_RESOURCE_LINE) != 0 && !strstr(known, HF_FORMAT(" %s ", key)) &&
		    !has_boolean(spec, key, false) &&
		    (!json_is_array(value) || json_array_size(value)))
			REPORT(m, LOST, "%s has no counterpart", key);
}

static bool list_has(const json_t *list, const json_t *text)
{
	const json_t *entry;

	EACH_OF (entry, list)
		if (json_is_string(entry) && json_equal(entry, text))
			return true;
	return false;
}

/* Returns the object's list, which is added if it is missing. */
static json_t *list_at(json_t *object, const char *key)
{
	if (!GET(object, key))
		json_object_set_new(object, key, json_array());
	return GET(object, key);
}

static void copy_texts(const struct metallb *m, json_t *to, const json_t *from, const char *key)
{
	json_t *entry;

	if (GET(from, key) && !json_is_array(GET(from, key)))
		REPORT(m, REFUSED, "%s is not a list", key);
	EACH_OF (entry, GET(from, key))
		if (json_is_string(entry))
			json_array_append(list_at(to, key), entry);
}

static json_t *copy_selector(const struct metallb *m, const json_t *selector)
{
	json_t *copy = json_pack("{s{}}", "matchLabels"), *entry;
	const char *key;

	json_object_foreach (GET(selector, "matchLabels"), key, entry)
		if (json_is_string(entry))
			json_object_set(GET(copy, "matchLabels"), key, entry);
	EACH_OF (entry, GET(selector, "matchExpressions")) {
		json_t *expression = json_pack("{ss ss}", "key", hf_json_text(entry, "key"),
					       "operator", hf_json_text(entry, "operator"));

		copy_texts(m, expression, entry, "values");
		json_array_append_new(list_at(copy, "matchExpressions"), expression);
	}
	return copy;
}

static void copy_node_selectors(const struct metallb *m, json_t *to, const json_t *spec)
{
	const json_t *selector;

	EACH_OF (selector, GET(spec, "nodeSelectors"))
		json_array_append_new(list_at(to, "nodeSelectors"), copy_selector(m, selector));
}

static bool meets_selector(const json_t *labels, const json_t *selector)
{
	const char *key;
	json_t *entry;

	json_object_foreach (GET(selector, "matchLabels"), key, entry)
		if (json_is_string(entry) && !json_equal(entry, GET(labels, key)))
			return false;
	EACH_OF (entry, GET(selector, "matchExpressions")) {
		const json_t *value = GET(labels, hf_json_text(entry, "key")),
			     *values = GET(entry, "values");
		const bool is_present =
			json_array_size(values) ? list_has(values, value) : value != NULL;

		if (is_present !=
		    (has_text(entry, "operator", "In") || has_text(entry, "operator", "Exists")))
			return false;
	}
	return true;
}

/* Returns the set of the pool names that an advertisement lists. */
static json_t *collect_pool_names(const json_t *spec)
{
	json_t *set = json_object();
	const json_t *name;

	EACH_OF (name, GET(spec, "ipAddressPools"))
		if (json_is_string(name))
			json_object_set(set, json_string_value(name), json_true());
	return set;
}

/* Whether the advertisement with this `spec` applies to the resource, an IPAddressPool. An
 * advertisement without pool names and selectors applies to all pools. `listed` comes from
 * collect_pool_names(). */
static bool advertises(const json_t *spec, const json_t *listed, const json_t *resource)
{
	const json_t *names = GET(spec, "ipAddressPools"),
		     *selectors = GET(spec, "ipAddressPoolSelectors");
	const json_t *metadata = GET(resource, "metadata"), *selector;

	if (!has_text(resource, "kind", "IPAddressPool"))
		return false;
	EACH_OF (selector, selectors)
		if (meets_selector(GET(metadata, "labels"), selector))
			return true;
	return GET(listed, json_string_value(GET(metadata, "name"))) ||
	       json_array_size(names) + json_array_size(selectors) == 0;
}

/* Normalises an address range or prefix, and adds it to the pool. MetalLB allows blanks around the
 * dash, and host bits in a prefix. */
static void import_addresses(const struct metallb *m, json_t *pool, const char *written)
{
	struct hf_address_range range;
	char text[2 * HF_ADDRESS_TEXT] = "";
	struct hf_prefix prefix;
	size_t length = 0;

	for (const char *at = written; *at && length < sizeof(text) - 1; at++)
		if (*at != ' ')
			text[length++] = *at;
	if (hf_prefix_parse(text, &prefix) == 0)
		hf_prefix_format(&prefix, text);
	if (hf_address_range_parse(text, &range))
		HF_JSON_APPEND(list_at(pool, "addresses"), "s", text);
	else
		REPORT(m, REFUSED, "\"%.100s\" is neither a prefix nor a range", written);
}

static void import_pool(struct metallb *m, json_t *spec)
{
	json_t *pool = json_object(), *allocation = GET(spec, "serviceAllocation"), *entry;

	if (!*name_resource(m->resource) || GET(m->pools, name_resource(m->resource)) ||
	    !json_array_size(GET(spec, "addresses")))
		REPORT(m, REFUSED, "it needs a name of its own, and a list of addresses");
	json_object_set_new(m->pools, name_resource(m->resource), pool);
	EACH_OF (entry, GET(spec, "addresses"))
		import_addresses(m, pool, json_string_value(entry) ?: "");
	if (has_boolean(spec, "autoAssign", false))
		HF_JSON_ADD(pool, "{sb}", "autoAssign", false);
	if (has_boolean(spec, "avoidBuggyIPs", true))
		HF_JSON_ADD(pool, "{sb}", "avoidBuggyIPs", true);
	copy_texts(m, pool, allocation, "namespaces");
	if (json_array_size(GET(allocation, "namespaceSelectors")) ||
	    json_array_size(GET(allocation, "serviceSelectors"))) {
		HF_JSON_ADD(pool, "{sb}", "autoAssign", false);
		REPORT(m, LOST,
		       "selectors have no counterpart, so Services must ask for this pool; or list "
		       "its namespaces, and remove autoAssign");
	}
	report_other_keys(m, allocation, " namespaces namespaceSelectors serviceSelectors ");
	report_other_keys(m, spec, " addresses autoAssign avoidBuggyIPs serviceAllocation ");
}

static void import_communities(struct metallb *m, json_t *spec)
{
	const json_t *entry;

	EACH_OF (entry, GET(spec, "communities"))
		json_object_set(m->communities, hf_json_text(entry, "name"), GET(entry, "value"));
}

/* Adds an L2Advertisement's interfaces and node selectors to its pools. A pool gets the union of
 * its advertisements, so one without a restriction removes that restriction from the pool. */
static void import_l2_advertisement(struct metallb *m, json_t *spec)
{
	static const char *const limits[] = { "interfaces", "nodeSelectors" };
	json_auto_t *own = json_object(), *listed = collect_pool_names(spec);
	const json_t *resource;

	copy_texts(m, own, spec, "interfaces");
	copy_node_selectors(m, own, spec);
	EACH_OF (resource, m->resources) {
		json_t *pool = GET(m->pools, name_resource(resource));

		if (!advertises(spec, listed, resource))
			continue;
		for (int i = 0; i < 2; i++)
			if (!GET(own, limits[i]))
				json_object_del(pool, limits[i]);
			else if (GET(pool, limits[i]) || !GET(m->by_arp, name_resource(resource)))
				json_array_extend(list_at(pool, limits[i]), GET(own, limits[i]));
		json_object_set(m->by_arp, name_resource(resource), json_true());
	}
	if (GET(own, "interfaces"))
		REPORT(m, CHANGED,
		       "nodes answer on one of its interfaces; if that has neither a worker's "
		       "address nor its default route, list all cards in the value `interfaces`");
	report_other_keys(m, spec,
			  " ipAddressPools ipAddressPoolSelectors interfaces nodeSelectors ");
}

static void import_community(const struct metallb *m, json_t *pool, const char *written)
{
	const char *text =
		GET(m->communities, written) ? hf_json_text(m->communities, written) : written;

	if (strncmp(text, "large:", 6) == 0)
		text += 6;
	if (strchr(text, ':') && !text[strspn(text, "0123456789:")])
		HF_JSON_APPEND(list_at(pool, "communities"), "s", text);
	else
		REPORT(m, REFUSED,
		       "the community \"%.60s\" is not defined; add its Community to the file",
		       written);
}

static void import_bgp_advertisement(struct metallb *m, json_t *spec)
{
	json_auto_t *listed = collect_pool_names(spec);
	const json_t *resource, *entry;

	EACH_OF (resource, m->resources) {
		if (!advertises(spec, listed, resource))
			continue;
		EACH_OF (entry, GET(spec, "communities"))
			import_community(m, GET(m->pools, name_resource(resource)),
					 json_string_value(entry) ?: "");
		json_object_set(m->by_bgp, name_resource(resource), json_true());
	}
	report_other_keys(
		m, spec,
		HF_FORMAT(" ipAddressPools ipAddressPoolSelectors communities %s %s ",
			  has_text(spec, "aggregationLength", "32") ? "aggregationLength" : "",
			  has_text(spec, "aggregationLengthV6", "128") ? "aggregationLengthV6"
								       : ""));
}

static json_int_t read_peer_number(const struct metallb *m, const json_t *spec, const char *key,
				   uint32_t max)
{
	char *end;
	const json_int_t number = strtoll(hf_json_text(spec, key), &end, 10);

	if (*end || number < 1 || number > max)
		REPORT(m, REFUSED, "%s must be a number from 1 to %u", key, max);
	return number;
}

/* Reads a time such as 1m30s. */
static void import_hold_time(const struct metallb *m, json_t *peer, const char *text)
{
	double seconds = 0, number;
	char *unit;

	for (; (number = strtod(text, &unit)) >= 0 && unit != text && *unit && strchr("hms", *unit);
	     text = unit + 1)
		seconds += number * (*unit == 'h' ? 3600 : *unit == 'm' ? 60 : 1);
	if (!*text && seconds >= 3 && seconds <= UINT16_MAX)
		HF_JSON_ADD(peer, "{si}", "holdTime", (int)seconds);
	else
		REPORT(m, CHANGED, "the hold time is 9 s; set holdTime if the router needs more");
}

/* Makes the BGP peer refer to a Secret for its password, and tells the operator to create it. The
 * password itself is never copied into Helm values. */
static void import_password(const struct metallb *m, json_t *peer, const json_t *spec)
{
	const char *named = hf_json_text(GET(spec, "passwordSecret"), "name");
	const char *secret = *named ? named : HF_FORMAT("bgp-%s", name_resource(m->resource));

	if (!*named && !*hf_json_text(spec, "password"))
		return;
	HF_JSON_ADD(peer, "{ss}", "passwordSecret", secret);
	REPORT(m, CHANGED,
	       "its password must be in Holdfast's namespace: kubectl -n holdfast create secret "
	       "generic %s --from-file=password=FILE",
	       secret);
}

static void import_peer(struct metallb *m, json_t *spec)
{
	struct hf_address address;
	json_t *peer;

	if (*hf_json_text(spec, "interface") || *hf_json_text(spec, "dynamicASN") ||
	    *hf_json_text(spec, "vrf")) {
		REPORT(m, LOST,
		       "it is left out: a peer needs an address and an AS number, outside any VRF");
		return;
	}
	if (hf_address_parse(hf_json_text(spec, "peerAddress"), &address) < 0)
		REPORT(m, REFUSED, "peerAddress is not an address");
	peer = json_pack("{ss sI sI ss*}", "address", hf_json_text(spec, "peerAddress"), "as",
			 read_peer_number(m, spec, "peerASN", UINT32_MAX), "localAS",
			 read_peer_number(m, spec, "myASN", UINT32_MAX), "sourceAddress",
			 json_string_value(GET(spec, "sourceAddress")));
	json_array_append_new(m->peers, peer);
	if (GET(spec, "peerPort") && !has_text(spec, "peerPort", "179"))
		HF_JSON_ADD(peer, "{sI}", "port",
			    read_peer_number(m, spec, "peerPort", UINT16_MAX));
	if (has_boolean(spec, "ebgpMultiHop", true))
		HF_JSON_ADD(peer, "{si}", "multihop", MULTIHOP_MAX);
	if (*hf_json_text(spec, "bfdProfile")) {
		HF_JSON_ADD(peer, "{sb}", "bfd", true);
		REPORT(m, CHANGED,
		       "BFD offers 100 ms, whatever the profile says; the router can ask for more");
	}
	if (GET(spec, "keepaliveTime"))
		REPORT(m, CHANGED, "the keepalive time is a third of the hold time");
	import_hold_time(m, peer, hf_json_text(spec, "holdTime"));
	import_password(m, peer, spec);
	copy_node_selectors(m, peer, spec);
	report_other_keys(
		m, spec,
		" peerAddress peerASN myASN sourceAddress peerPort ebgpMultiHop bfdProfile "
		"keepaliveTime holdTime password passwordSecret nodeSelectors disableMP ");
}

static bool uses_bgp(const struct metallb *m)
{
	return json_array_size(m->peers) && json_object_size(m->by_bgp);
}

static bool has_peer_of_family(const struct metallb *m, bool is_ipv6)
{
	const json_t *peer;

	EACH_OF (peer, m->peers)
		if ((strchr(hf_json_text(peer, "address"), ':') != NULL) == is_ipv6)
			return true;
	return false;
}

static void compare_announcements(struct metallb *m, json_t *spec)
{
	const bool has_ipv4 = has_peer_of_family(m, false), has_ipv6 = has_peer_of_family(m, true);
	const char *name = name_resource(m->resource);
	const json_t *entry;

	if (uses_bgp(m) && !GET(m->by_bgp, name))
		REPORT(m, LOST,
		       "it has no BGPAdvertisement, but nodes announce all pools to their peers; "
		       "filter it on the routers");
	else if (!uses_bgp(m) && !GET(m->by_arp, name))
		REPORT(m, CHANGED, "it has no L2Advertisement, but nodes will answer ARP for it");
	EACH_OF (entry, GET(spec, "addresses"))
		if (GET(m->by_bgp, name) &&
		    !(strchr(json_string_value(entry) ?: "", ':') ? has_ipv6 : has_ipv4))
			REPORT(m, LOST,
			       "a session carries one family, and some of its addresses have none; "
			       "add a "
			       "peer");
}

static void report_if_unused(struct metallb *m, json_t *spec)
{
	json_auto_t *listed = collect_pool_names(spec);
	const json_t *resource;

	EACH_OF (resource, m->resources)
		if (advertises(spec, listed, resource))
			return;
	REPORT(m, CHANGED, "left out; it selects no pool");
}

static void import_each(struct metallb *m, const char *kind,
			void (*visit)(struct metallb *m, json_t *spec))
{
	json_t *resource;

	EACH_OF (resource, m->resources) {
		m->resource = resource;
		if (!has_text(resource, "kind", kind))
			continue;
		visit(m, GET(resource, "spec"));
		json_object_set(resource, WAS_READ, json_true());
	}
}

static void report_unread(struct metallb *m)
{
	const json_t *resource;

	EACH_OF (resource, m->resources) {
		m->resource = resource;
		if (GET(resource, WAS_READ) || !GET(resource, "kind"))
			continue;
		if (has_text(resource, "kind", "BFDProfile"))
			REPORT(m, CHANGED, "left out; all BFD sessions have the same settings");
		else if (strstr(hf_json_text(resource, "apiVersion"), "metallb.io/"))
			REPORT(m, LOST, "this kind has no counterpart");
		else
			REPORT(m, CHANGED, "left out; only MetalLB's own kinds are read");
	}
}

static void import_resources(struct metallb *m)
{
	const struct hf_location whole = { .file = m->file };

	if (json_array_size(m->resources) > RESOURCES_MAX) {
		hf_import_report(m->import, whole, HF_IMPORT_REFUSED,
				 "%zu resources, but the limit is %d; export only MetalLB's own "
				 "kinds, or split the file",
				 json_array_size(m->resources), RESOURCES_MAX);
		return;
	}
	import_each(m, "IPAddressPool", import_pool);
	import_each(m, "Community", import_communities);
	import_each(m, "L2Advertisement", import_l2_advertisement);
	import_each(m, "BGPAdvertisement", import_bgp_advertisement);
	import_each(m, "BGPPeer", import_peer);
	import_each(m, "IPAddressPool", compare_announcements);
	import_each(m, "L2Advertisement", report_if_unused);
	import_each(m, "BGPAdvertisement", report_if_unused);
	report_unread(m);
	if (json_array_size(m->peers) && !uses_bgp(m))
		HF_REPORT_LOST(m->import, whole,
			       "the peers are left out, because no pool has a BGPAdvertisement");
	if (!json_object_size(m->pools) && !m->import->count_of[HF_IMPORT_REFUSED])
		hf_import_report(
			m->import, whole, HF_IMPORT_REFUSED,
			"it has no IPAddressPool; the ConfigMap of MetalLB before 0.13 must "
			"be converted to resources first");
}

json_t *hf_import_metallb(struct hf_import *import, const char *file, const char *text)
{
	json_auto_t *resources = hf_resources_read(import, file, text), *peers = json_array();
	json_auto_t *communities = json_object(), *by_arp = json_object(), *by_bgp = json_object();
	json_t *values = json_pack("{s{}}", "pools");
	struct metallb m = { import, file,   resources, GET(values, "pools"), peers, communities,
			     by_arp, by_bgp, NULL };

	import_resources(&m);
	if (uses_bgp(&m))
		HF_JSON_ADD(values, "{s{sO}}", "bgp", "peers", peers);
	if (uses_bgp(&m) && json_object_size(by_arp))
		HF_JSON_ADD(values, "{s{s{s{sb}}}}", "nodes", "config", "announce", "arp", true);
	return values;
}
