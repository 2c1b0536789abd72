/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Shared by the parts of the configuration reader.
 *
 * read.c reads a file into a tree, and config.c fills the configuration from it by the schema. Then
 * each check completes its part. A check gets that part as it was written: `root` is the whole
 * file, `w` a section or an entry. Loading ends at the first fault: the function returns -EINVAL,
 * and the file's error has the text. Otherwise functions return 0.
 */
#ifndef HF_CONFIG_INTERNAL_H
#define HF_CONFIG_INTERNAL_H

#include "lib/config/parse_tree.h"
#include "lib/config/schema.h"

/* config.c: these set text->bytes, which the caller frees in any case. 0 or a negative errno. */
int hf_config_read_file(struct hf_config_text *text);
int hf_config_copy_text(struct hf_config_text *text, const char *bytes);
/* Fills a section, and makes room for more services and pools. 0, -EINVAL or -ENOMEM. */
int hf_config_fill_section(struct hf_config *config, const struct hf_config_key *keys,
			   const struct hf_yaml_node *w, void *section);
int hf_config_grow(struct hf_config *config, uint32_t services, uint32_t pools);
/* Returns zeroed memory that lasts as long as the configuration, or NULL. */
void *hf_config_allocate(struct hf_config *config, size_t size);

/* invisible_chars.c: adds to an error that its line has a character like a no-break space, or a tab
 * in its indentation. If such a character in another line is the cause, the error is about that
 * line. */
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

/* validate.c: everything, by all checks below. */
int hf_config_validate(const struct hf_yaml_node *root, struct hf_config *config);

/* validate_pools.c: all pools and the backends that the file lists. The node must be checked. */
int hf_config_validate_pools(const struct hf_yaml_node *root, struct hf_config *config);

/* validate_cookie.c: the cookies of a pool. */
int hf_config_validate_cookie(const struct hf_yaml_node *w, struct hf_config_pool *pool,
			      bool node_has_addresses);

/* validate_quic.c: the connection IDs of a pool. */
int hf_config_validate_quic(const struct hf_yaml_node *w, struct hf_config_pool *pool);

/* validate_services.c: all services. Pools must be checked. */
int hf_config_validate_services(const struct hf_yaml_node *root, struct hf_config *config);
/* One service by itself, whose pool must be `first_pool` or a later one. */
int hf_config_validate_service(const struct hf_yaml_node *w, struct hf_config *config,
			       uint32_t first_pool, struct hf_config_service *service);

/* client_list.c: a service's lists of clients, and the text of one of their files. The latter may
 * also return -ENOMEM. */
int hf_config_validate_clients(const struct hf_yaml_node *w, struct hf_config *config,
			       struct hf_config_service *service);
int hf_config_load_client_file(struct hf_config *config, struct hf_client_list *list,
			       const struct hf_config_text *text);

/* validate_health.c: how a pool's backends are checked, and where its other members come from.
 * Services must be checked. */
int hf_config_validate_health(const struct hf_yaml_node *w, struct hf_config *config,
			      uint32_t index);
int hf_config_validate_discover(const struct hf_yaml_node *w, const struct hf_config_pool *pool);

/* validate_cluster.c: the cluster, where other nodes find this one, and metrics. */
int hf_config_validate_cluster(const struct hf_yaml_node *root, struct hf_config *config);

/* validate_bgp.c: how VIPs are announced. */
int hf_config_validate_bgp(const struct hf_yaml_node *root, struct hf_config *config);

/* validate_l2.c: VIPs by ARP, and virtual next hops. All else must be checked. */
int hf_config_validate_l2(const struct hf_yaml_node *root, struct hf_config *config);

/* validate_files.c: the limits of service files. The look-up returns NULL if a file has none. */
int hf_config_validate_files(const struct hf_yaml_node *root, struct hf_config *config);
const struct hf_config_file_limit *hf_config_find_file_limit(const struct hf_config *config,
							     const char *path);

/* validate_routes.c: BGP sessions and ranges of VIPs. */
int hf_config_validate_routes(const struct hf_yaml_node *root, struct hf_config *config);

#endif
