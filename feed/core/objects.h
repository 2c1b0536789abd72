/* SPDX-License-Identifier: BSD-2-Clause */
/* What the controller keeps of Kubernetes' objects: small records, in tables that watches keep
 * current. Pairs of addresses have IPv4 first, and the family 0 for none. No I/O. */
#ifndef HF_FEED_CORE_OBJECTS_H
#define HF_FEED_CORE_OBJECTS_H

#include "feed/core/ranges.h"
#include "feed/core/watch.h"

#define HF_PROMISES	       "holdfast/promises" /* the Lease's annotation (writer.h) */
#define HF_ADDRESS_USE_BUCKETS 4096
#define HF_API_SERVERS_MAX     16
#define HF_WORKER_ADDRESSES    8

struct hf_controller_settings {
	struct hf_ranges ranges;
	const char *class_name;
	bool accepts_classless, uses_all_workers;
	bool omits_proxy_check; /* the nodes judge workers by their tunnels */
	bool filters_sources;	/* the nodes know the key `allow` */
	bool is_by_arp;		/* so the nodes serve a limited number of addresses */
	const char *worker;	/* whose labels are kept; NULL: none */
	json_t *each_pool;	/* keys to add to each pool of the file; may be NULL */
	const char *prefix;	/* of the names of the file's pools; NULL: none */
	const char *name_space, *lease;
	char identity[100];	     /* HOST_RANDOM, as the Lease's holder */
	int64_t (*wall_clock)(void); /* ms since 1970 */
};

/* The first member of each record. */
struct hf_object {
	char *key; /* orders the table */
	char version[40], uid[40];
	bool is_listed; /* by the list that is in progress */
};

/* An address that a Service or a worker has, in the index of allocate.h. */
struct hf_address_use {
	struct hf_address address;
	const struct hf_k8s_service *service; /* NULL: a worker or an API server */
	struct hf_address_use *next;
};

/* A Service of type LoadBalancer. The oldest is the first of the table. */
struct hf_k8s_service {
	struct hf_object object;
	char name_space[64], name[64];
	bool is_ours, is_deleted, has_affinity;
	bool wants[2], is_ipv6_first, needs_both; /* families */
	bool is_proxied;			  /* its status has an ipMode other than VIP */
	const char *request_error;		  /* in what it asks for; NULL: none */
	struct hf_address requested[2];
	char pool[HF_CONFIG_NAME_MAX + 1]; /* that it asks for; "": any */
	uint64_t sharing_key;		   /* hash of its sharing key; 0: none */
	uint16_t health_port;		   /* 0: its policy is Cluster */
	struct hf_address_use assigned[2]; /* by its status */
	const char *over_quota[2]; /* which limit an address exceeds (quota.h); NULL: none */
	const char *unserved;	   /* why the file lacks some of it; NULL: it does not */
	const char *obstacle;	   /* why the nodes can't serve it; NULL: nothing is known */
	struct hf_ms grace_ends;   /* when what they report counts; 0: they report nothing */
	uint64_t ports_changed;	   /* its table's `changes` then; 0: not since it was first seen */
	/* The leader's notes, which end with this version of the Service. */
	bool has_promise;
	struct hf_address_use promised[2];
	struct hf_ms write_at, warn_at;
	uint32_t failures;
	uint64_t warning;	  /* hash of the last warnings */
	struct hf_prefix *source; /* loadBalancerSourceRanges; they follow the ports */
	uint32_t source_count;
	uint32_t port_count;
	uint32_t
		*sorted; /* the same ports. The file has the Service's order, which digests cover */
	uint32_t port[]; /* protocol << 16 | port; the protocol is 0 unless it is TCP or UDP */
};

/* An EndpointSlice. Its key begins with NAMESPACE/SERVICE/FAMILY/. */
struct hf_endpoint_slice {
	struct hf_object object;
	char endpoints[1]; /* each a byte of enum hf_condition, its worker's name and NUL; then NUL
			    */
};

/* A Node. Its key is its name. */
struct hf_worker {
	struct hf_object object;
	struct hf_address address[2];				  /* as a backend */
	struct hf_address_use all_addresses[HF_WORKER_ADDRESSES]; /* these, and its others */
	bool is_excluded, is_being_deleted;
	bool lacks_network; /* its pods may count as ready all the same */
	bool is_unready;    /* by its own report, or that of its network */
	bool is_avoided;    /* it is cordoned, or its kubelet is silent */
	char labels[];	    /* a JSON object for the settings' worker, and otherwise "" */
};

struct hf_k8s_lease {
	struct hf_object object;
	char holder[100];
	char promises[];
};

struct hf_objects {
	struct hf_watch watch;
	const struct hf_controller_settings *settings;
	/* Returns 0, with NULL if the object is of no interest, or -ENOMEM. */
	int (*read)(struct hf_objects *table, const json_t *json, void **record);
	void **record; /* sorted by key */
	uint32_t count;
	bool is_synced;	  /* a list was completed, and no other has changed the records since */
	uint64_t changes; /* a counter */
	struct hf_address_use api_servers[HF_API_SERVERS_MAX]; /* in the table of EndpointSlices */
};

enum { HF_SERVICES, HF_ENDPOINT_SLICES, HF_WORKERS, HF_K8S_LEASES, HF_TABLES };

/* The controller's picture of the cluster. It starts zeroed. */
struct hf_view {
	const struct hf_controller_settings *settings;
	struct hf_objects table[HF_TABLES];
	struct hf_address_use *address_uses[HF_ADDRESS_USE_BUCKETS];
	uint32_t served, pending; /* Services, by the last file */
};

/* Returns 0 or -ENOMEM. In both cases the source of each table must be freed. */
int hf_view_init(struct hf_view *view, const struct hf_controller_settings *settings);
/* Returns a number that grows with each change of what the file is made of; 0: a list is missing.
 */
uint64_t hf_view_changes(const struct hf_view *view);

/* Returns the place of the first record whose key is not less than `key`. */
uint32_t hf_objects_lower_bound(const struct hf_objects *table, const char *key);
/* Returns the record with this key, or NULL. */
void *hf_objects_find(const struct hf_objects *table, const char *key);

/* Reads up to one address of each family, separated by commas. Returns whether that was all. */
bool hf_pair_parse(const char *text, struct hf_address pair[2]);
bool hf_k8s_service_has_port(const struct hf_k8s_service *service, uint32_t port);
/* Returns a hash that is the same on all machines, and 0 for "". */
uint64_t hf_text_hash(const char *text);

#endif
