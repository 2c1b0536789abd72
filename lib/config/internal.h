/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Shared by the parts of the configuration reader.
 *
 * read.c reads a file into a tree, and config.c fills the configuration from it by the schema. Then
 * each validator completes its part. A validator gets that part as it was written: `root` is the
 * whole file, `w` a section or an entry. Loading ends at the first fault: the function returns
 * -EINVAL, and the file's error has the text. Otherwise functions return 0.
 */
#ifndef HF_CONFIG_INTERNAL_H
#define HF_CONFIG_INTERNAL_H

#include "lib/config/parse_tree.h"
#include "lib/config/schema.h"

/* config.c: both functions set text->bytes, which the caller frees in any case. They return 0 or a
 * negative errno. */
int hf_config_read_file(struct hf_config_text *text);
int hf_config_copy_text(struct hf_config_text *text, const char *bytes);
/* The first function fills a section; the second enlarges the arrays of services and pools. Both
 * return 0, -EINVAL or -ENOMEM. */
int hf_config_fill_section(struct hf_config *config, const struct hf_config_key *keys,
			   const struct hf_yaml_node *w, void *section);
int hf_config_grow(struct hf_config *config, uint32_t services, uint32_t pools);
/* Returns zeroed memory that lasts as long as the configuration, or NULL. */
void *hf_config_allocate(struct hf_config *config, size_t size);

/* invisible_chars.c: adds a hint to an error if its line has a character such as a no-break space,
 * or a tab in its indentation. If such a character in another line has caused the error, the error
 * is replaced by one about that line. */
void hf_config_explain_invisible(const struct hf_config_text *text, struct hf_config_error *error);
/* Whether the value begins or ends with an invisible character that is not ASCII. */
bool hf_config_has_invisible_edge(const char *value);

/* fault.c: reports what is wrong with a key below `w`, or with `w` itself if the key is empty, and
 * in which line. Returns -EINVAL. */
int hf_config_fault(const struct hf_yaml_node *w, const char *key, const char *format, ...)
	__attribute__((format(printf, 3, 4)));

/* Reads a decimal number without sign or leading zeros. Returns false for all other texts. */
bool hf_config_parse_number(const char *text, uint32_t *value);

/* Reads a NUMBER, TIME or SECONDS, and reports a fault unless it is within lowest..highest. If `w`
 * is NULL, *value stays as it is. */
int hf_config_read_number(const struct hf_yaml_node *w, enum hf_key_kind kind, uint32_t lowest,
			  uint32_t highest, uint32_t *value);

/* Whether the text can be the name of a host: up to 253 of the same characters as other names. */
bool hf_config_host_is_valid(const char *name);

/* Whether the name has 1 to 63 letters, digits, '.', '_' or '-'. */
bool hf_config_name_is_valid(const char *name);

/* similar_key.c: returns the key of the file that is most similar to this one, or NULL if none is
 * similar. */
const char *hf_config_similar_key(const char *key);

/* validate.c: validates everything, by calling all validators below. */
int hf_config_validate(const struct hf_yaml_node *root, struct hf_config *config);

/* validate_pools.c: validates all pools and the backends that the file lists. The node must be
 * validated first. */
int hf_config_validate_pools(const struct hf_yaml_node *root, struct hf_config *config);

/* validate_cookie.c: validates the cookies of a pool. */
int hf_config_validate_cookie(const struct hf_yaml_node *w, struct hf_config_pool *pool,
			      bool node_has_addresses);

/* validate_quic.c: validates the connection IDs of a pool. */
int hf_config_validate_quic(const struct hf_yaml_node *w, struct hf_config_pool *pool);

/* validate_services.c: validates all services. Pools must be validated first. */
int hf_config_validate_services(const struct hf_yaml_node *root, struct hf_config *config);
/* Validates one service, without comparing it with others. It may only use the pools from index
 * `first_pool` on. */
int hf_config_validate_service(const struct hf_yaml_node *w, struct hf_config *config,
			       uint32_t first_pool, struct hf_config_service *service);

/* Validates a service's lists of clients. */
int hf_config_validate_clients(const struct hf_yaml_node *w, struct hf_config *config,
			       struct hf_config_service *service);
/* Sorts the entries, and removes those that another one contains. */
void hf_client_list_normalize(struct hf_client_list *list);
/* Parses the file into `list`, and leaves in `text` the one to remember as its last good text.
 * text->error is also set if it returns 0, but has left out a line. */
int hf_config_load_client_file(struct hf_config *config, struct hf_client_list *list,
			       struct hf_config_text *text, const struct hf_former_text *former);
int hf_config_load_service_file(struct hf_config *config, uint32_t file,
				const struct hf_config_text *text);
/* Adds the error to the faults of the watched files. */
void hf_config_record_fault(struct hf_config *config, struct hf_config_error *error);

/* validate_health.c: validate a pool's health check, and where its other members come from.
 * Services must be validated first. */
int hf_config_validate_health(const struct hf_yaml_node *w, struct hf_config *config,
			      uint32_t index);
int hf_config_validate_discover(const struct hf_yaml_node *w, const struct hf_config_pool *pool);

/* validate_cluster.c: validates the cluster, where other nodes find this one, and metrics. */
int hf_config_validate_cluster(const struct hf_yaml_node *root, struct hf_config *config);

/* validate_bgp.c: validates how VIPs are announced. */
int hf_config_validate_bgp(const struct hf_yaml_node *root, struct hf_config *config);

/* validate_l2.c: validates VIPs by ARP, and virtual next hops. All else must be validated
 * first. */
int hf_config_validate_l2(const struct hf_yaml_node *root, struct hf_config *config);

/* validate_files.c: validates the limits of service files. The lookup returns NULL if a file has
 * none. */
int hf_config_validate_files(const struct hf_yaml_node *root, struct hf_config *config);
const struct hf_config_file_limit *hf_config_find_file_limit(const struct hf_config *config,
							     const char *path);

/* validate_routes.c: validates BGP sessions and ranges of VIPs. */
int hf_config_validate_routes(const struct hf_yaml_node *root, struct hf_config *config);

#endif
