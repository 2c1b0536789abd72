/* SPDX-License-Identifier: BSD-2-Clause */
/* The controller's cache of Kubernetes objects: small records, in tables that watches keep current.
 * In a pair of addresses IPv4 comes first, and family 0 means none. No I/O. */
#ifndef HF_FEED_CORE_OBJECTS_H
#define HF_FEED_CORE_OBJECTS_H

#include "feed/core/ranges.h"
#include "feed/core/watch.h"

/* Annotation of the Lease: addresses allocated, but not yet in a status (writer.h). */
#define HF_PROMISES	       "holdfast/promises"
#define HF_ADDRESS_USE_BUCKETS 4096
#define HF_API_SERVERS_MAX     16
#define HF_WORKER_ADDRESSES    8

struct hf_controller_settings {
	struct hf_ranges ranges;
	const char *class_name;
	bool accepts_classless, uses_all_workers;
	/* Workers get no kube-proxy health check; they are probed through the tunnel. */
	bool omits_proxy_check;
	bool filters_sources; /* write loadBalancerSourceRanges to the file as `allow` lists */
	bool is_by_arp; /* the nodes announce by ARP, and so serve a limited number of addresses */
	/* The Kubernetes Node whose labels are written to FILE.labels; NULL: none. */
	const char *worker;
	json_t *each_pool;  /* keys to add to each pool of the file; may be NULL */
	const char *prefix; /* prefix of the names of the file's pools; NULL: none */
	const char *name_space, *lease;
	/* This controller's holderIdentity in the Lease: host name, "_", random number. */
	char identity[100];
	int64_t (*wall_clock)(void); /* ms since 1970 */
};

/* The first member of each record. */
struct hf_object {
	char *key; /* the table's sort key */
	char version[40], uid[40];
	/* The object was seen in the running LIST request; others are removed at its end. */
	bool is_listed;
};

/* One use of an address by a Service or a worker: an entry in the index of allocate.h. */
struct hf_address_use {
	struct hf_address address;
	const struct hf_k8s_service *service; /* NULL: a worker or an API server */
	struct hf_address_use *next;
};

/* Kubernetes' default and limit for the timeout of session affinity, in seconds. */
#define HF_AFFINITY_DEFAULT_S 10800
#define HF_AFFINITY_MAX_S     86400

/* A Service of type LoadBalancer. Their table is sorted by age, the oldest first. */
struct hf_k8s_service {
	struct hf_object object;
	char name_space[64], name[64];
	bool is_ours, is_deleted;
	uint32_t affinity_s; /* how long an idle client keeps its pod; 0: no session affinity */
	bool wants[2], is_ipv6_first, needs_both; /* the address families that the Service wants */
	bool is_proxied;			  /* the status has an ipMode other than VIP */
	const char *request_error; /* what is wrong with the address request; NULL: nothing */
	struct hf_address requested[2];
	char pool[HF_CONFIG_NAME_MAX + 1]; /* the requested address pool; "": any */
	uint64_t sharing_key;		   /* hash of the sharing key; 0: none */
	uint16_t health_port;		   /* 0: externalTrafficPolicy is Cluster */
	struct hf_address_use assigned[2]; /* the addresses in the Service's status */
	const char *over_quota[2]; /* which limit an address exceeds (quota.h); NULL: none */
	/* Why the generated service file omits all or part of the Service; NULL: it omits
	 * nothing. */
	const char *unserved;
	const char *obstacle; /* why the nodes can't serve the Service; NULL: nothing is known */
	/* End of the grace period in which a problem that lbnode reports is ignored; 0: it reports
	 * none. */
	struct hf_ms grace_ends;
	/* The table's `changes` when the ports last changed; 0: they never have. */
	uint64_t ports_changed;
	/* The leader's allocation state, reset with each new version of the Service. `promised` has
	 * the addresses that are allocated but not yet in its status. */
	bool has_promise;
	struct hf_address_use promised[2];
	struct hf_ms write_at, warn_at;
	uint32_t failures;
	uint64_t warning;	  /* hash of the last warnings */
	struct hf_prefix *source; /* loadBalancerSourceRanges, stored after the ports */
	uint32_t source_count;
	uint32_t port_count;
	/* `port`, sorted. `port` keeps the Service's order, which affects the configuration's
	 * digest. */
	uint32_t *sorted;
	uint32_t port[]; /* protocol << 16 | port; the protocol is 0 unless it is TCP or UDP */
};

/* An EndpointSlice. Its key begins with NAMESPACE/SERVICE/FAMILY/. */
struct hf_endpoint_slice {
	struct hf_object object;
	/* Packed endpoints: each is one byte of enum hf_condition and its worker's NUL-terminated
	 * name. A zero byte ends the list. */
	char endpoints[1];
};

/* A Node. Its key is its name. */
struct hf_worker {
	struct hf_object object;
	struct hf_address address[2]; /* the addresses used for the worker as a backend */
	/* `address`, and the worker's other addresses. */
	struct hf_address_use all_addresses[HF_WORKER_ADDRESSES];
	bool is_excluded, is_being_deleted;
	bool lacks_network; /* the worker has no network, though its pods may count as ready */
	bool is_unready;    /* not ready, by the worker's own report or that of its network */
	bool is_avoided;    /* the worker is cordoned, or its kubelet is silent */
	char labels[];	    /* the worker's labels as JSON if it is settings->worker, else "" */
};

struct hf_k8s_lease {
	struct hf_object object;
	char holder[100];
	char promises[];
};

struct hf_objects {
	struct hf_watch watch;
	const struct hf_controller_settings *settings;
	/* Converts an object to a record, which is NULL if the object is of no interest. Returns 0
	 * or -ENOMEM. */
	int (*read)(struct hf_objects *table, const json_t *json, void **record);
	void **record; /* sorted by key */
	uint32_t count;
	/* A LIST has completed, and no later LIST has delivered objects without completing. */
	bool is_synced;
	uint64_t changes; /* counts the table's changes */
	/* The API servers' addresses, which must not be given to Services. Used only in the table
	 * of EndpointSlices. */
	struct hf_address_use api_servers[HF_API_SERVERS_MAX];
};

enum { HF_SERVICES, HF_ENDPOINT_SLICES, HF_WORKERS, HF_K8S_LEASES, HF_TABLES };

/* The controller's picture of the cluster. It starts zeroed. */
struct hf_view {
	const struct hf_controller_settings *settings;
	struct hf_objects table[HF_TABLES];
	struct hf_address_use *address_uses[HF_ADDRESS_USE_BUCKETS];
	uint32_t served, pending; /* numbers of Services, according to the last file */
};

/* Returns 0 or -ENOMEM. In both cases the source of each table must be freed. */
int hf_view_init(struct hf_view *view, const struct hf_controller_settings *settings);
/* Returns a number that grows with each change of the objects that the file is made from, or 0
 * while a table is not synced. */
uint64_t hf_view_changes(const struct hf_view *view);

/* Returns the index of the first record whose key is not less than `key`. */
uint32_t hf_objects_lower_bound(const struct hf_objects *table, const char *key);
/* Returns the record with this key, or NULL. */
void *hf_objects_find(const struct hf_objects *table, const char *key);

/* Parses a comma-separated list of at most one IPv4 and one IPv6 address into `pair`. Returns false
 * if the text has anything else. */
bool hf_pair_parse(const char *text, struct hf_address pair[2]);
bool hf_k8s_service_has_port(const struct hf_k8s_service *service, uint32_t port);

#endif
