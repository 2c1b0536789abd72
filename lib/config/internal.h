/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Shared by the parts of the configuration reader.
 *
 * read.c reads a file by the schema into a `struct written_config`. Then each check makes its part
 * of the configuration from what was written. Loading ends at the first fault: the function returns
 * -EINVAL, and the error has the text. Otherwise functions return 0.
 */
#ifndef HF_CONFIG_INTERNAL_H
#define HF_CONFIG_INTERNAL_H

#include "lib/config/config.h"
#include "lib/config/written.h"

struct hf_config_text {
	const char *path;
	char *bytes;
	size_t length;
};

/* read.c: reads a text by the schema, without checking its values. The caller frees *written with
 * hf_config_free_written(), which accepts NULL. */
int hf_config_read(const struct hf_config_text *text, struct written_config **written,
		   struct hf_config_error *error);
void hf_config_free_written(struct written_config *written);

/* Whether a scalar is YAML's null, which means "not set". `tag` is NULL if none was written. */
bool hf_config_is_null(const char *text, bool is_plain, const char *tag);

/* unseen.c: adds to an error that its line has a character like a no-break space, or a tab in its
 * indentation. If such a character in another line is the cause, the error is about that line. */
void hf_config_show_unseen(const struct hf_config_text *text, struct hf_config_error *error);
/* Whether the value begins or ends with an invisible character that is not ASCII. */
bool hf_config_has_unseen_edge(const char *value);

/* locate.c: returns the line, from 1, of the value at `path`, such as "services[2].port". If a part
 * of the path is missing, it is the line of the innermost part that exists. */
unsigned long hf_config_locate(const struct hf_config_text *text, const char *path);

/* The state while a configuration is loaded. */
struct hf_config_checker {
	const struct hf_config_text *text;
	struct hf_config_error *error;
	const struct written_config *written;
	/* Its arrays have the lengths of those that were written. */
	struct hf_config *config;
};

#define HF_CONFIG_PATH 96

/* fault.c: reports what is wrong with the value at `path`, and in which line. Returns -EINVAL. */
int hf_config_fault(struct hf_config_checker *checker, const char *path, const char *format, ...)
	__attribute__((format(printf, 3, 4)));

/* Formats a path into a buffer that lasts until the next call. */
const char *hf_config_path(const char *format, ...) __attribute__((format(printf, 1, 2)));

/* Reads a decimal number without sign or leading zeros. Returns false for all other texts. */
bool hf_config_parse_number(const char *text, uint32_t *value);

/* These set *value from what was written, or to `otherwise` if that is NULL. They report a fault
 * unless the value is within lowest..highest. */
int hf_config_number(struct hf_config_checker *checker, const char *written, uint32_t otherwise,
		     uint32_t lowest, uint32_t highest, const char *path, uint32_t *value);
/* "2" or "0.25" seconds. All numbers are milliseconds. */
int hf_config_seconds(struct hf_config_checker *checker, const char *written, uint32_t otherwise,
		      uint32_t lowest, uint32_t highest, const char *path, uint32_t *ms);
/* Whole seconds only. All numbers are milliseconds. */
int hf_config_whole_seconds(struct hf_config_checker *checker, const char *written,
			    uint32_t otherwise, uint32_t lowest, uint32_t highest, const char *path,
			    uint32_t *ms);

/* Whether the text can be the name of a host: up to 253 of the same characters as other names. */
bool hf_config_host_is_good(const char *name);

/* Whether the name has 1 to 63 letters, digits, '.', '_' or '-'. hf_config_name() reports a fault
 * if not. */
bool hf_config_name_is_good(const char *name);
int hf_config_name(struct hf_config_checker *checker, const char *name, const char *path);

/* spelling.c: returns the key of the file that is most similar to this one, or NULL if none is
 * similar. */
const char *hf_config_key_like(const char *key);

/* check.c: everything, by all checks below. */
int hf_config_check(struct hf_config_checker *checker);

/* check_pools.c: all pools and the backends that the file lists. The node must be checked. */
int hf_config_check_pools(struct hf_config_checker *checker);

/* check_cookie.c: the cookies of a pool whose backends have their names. */
int hf_config_check_cookie(struct hf_config_checker *checker, uint32_t pool);

/* check_quic.c: the connection IDs of a pool whose backends have their names. */
int hf_config_check_quic(struct hf_config_checker *checker, uint32_t pool);

/* check_services.c: all services. Pools must be checked. */
int hf_config_check_services(struct hf_config_checker *checker);

/* check_health.c: how a pool's backends are checked, and where its other members come from.
 * Services must be checked. */
int hf_config_check_health(struct hf_config_checker *checker, uint32_t pool);
int hf_config_check_discover(struct hf_config_checker *checker, uint32_t pool);

/* check_cluster.c: the cluster, where other nodes find this one, and metrics. */
int hf_config_check_cluster(struct hf_config_checker *checker);

/* check_bgp.c: how VIPs are announced. */
int hf_config_check_bgp(struct hf_config_checker *checker);

/* check_steady.c: VIPs by ARP, and virtual next hops. All else must be checked. */
int hf_config_check_steady(struct hf_config_checker *checker);

#endif
