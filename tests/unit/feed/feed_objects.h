/* SPDX-License-Identifier: BSD-2-Clause */
/* A controller for each test, and short ways to give it objects and to see what it decides. */
#ifndef HF_TESTS_FEED_OBJECTS_H
#define HF_TESTS_FEED_OBJECTS_H

#include <unistd.h>

#include "feed/core/allocate.h"
#include "feed/core/services_file.h"
#include "feed/core/unserved.h"
#include "tests/unit/feed_controller.h"
#include "tests/unit/unit.h"

#define HAS(address)	"'status': {'loadBalancer': {'ingress': [{'ip': '" address "'}]}}"
#define NOTE(key, text) "'metadata': {'annotations': {'holdfast/" key "': '" text "'}}"
#define DUAL(policy)	"'spec': {'ipFamilies': ['IPv4', 'IPv6'], 'ipFamilyPolicy': '" policy "'}"
#define WORKER(address) \
	"'status': {'addresses': [{'type': 'InternalIP', 'address': '" address "'}]}"
#define PORT(protocol, port) "'spec': {'ports': [{'protocol': '" protocol "', 'port': " #port "}]}"
#define LOCAL                                                                       \
	"'spec': {'externalTrafficPolicy': 'Local', 'healthCheckNodePort': 30001, " \
	"'sessionAffinity': 'ClientIP'}"

static struct controller *c;
static struct hf_allocation allocation;

static inline int begin(void **state)
{
	(void)state;
	c = controller_new("host_1", "192.0.2.255-192.0.3.1");
	hf_ranges_add(&c->settings.ranges, "dear=198.51.100.1", true);
	for (int i = 0; i < HF_TABLES; i++)
		controller_list(c, i, json_array());
	return 0;
}

static inline int end(void **state)
{
	(void)state;
	controller_delete(c);
	return 0;
}

/* `more` is JSON's members with ' for ", which replace the usual ones. */
static inline json_t *make_object(const char *name, const char *more)
{
	static int version;
	char text[HF_FORMAT_SIZE];
	json_t *patch,
		*object = json_pack("{s{ss ss ss ss} s{ss s[{ss si}]}}", "metadata", "namespace",
				    "n", "name", name, "uid", name, "resourceVersion",
				    HF_FORMAT("%d", ++version), "spec", "type", "LoadBalancer",
				    "ports", "protocol", "TCP", "port", 80);

	hf_format(text, "{%s}", more);
	for (char *quote; (quote = strchr(text, '\''));)
		*quote = '"';
	patch = json_loads(text, 0, NULL);
	assert_int_equal(json_object_update_recursive(object, patch), 0);
	json_decref(patch);
	return object;
}

static inline void put(int table, const char *name, const char *more)
{
	json_t *object = make_object(name, more);

	controller_hear(c, table, "MODIFIED", object);
	json_decref(object);
}

/* A Service with the TCP ports from `first` to `last`, in falling order. */
static inline void put_ports(const char *name, const char *more, int first, int last)
{
	json_t *object = make_object(name, more), *ports = json_array();

	for (int port = last; port >= first; port--)
		json_array_append_new(ports, json_pack("{ss si}", "protocol", "TCP", "port", port));
	json_object_set_new(json_object_get(object, "spec"), "ports", ports);
	controller_hear(c, HF_SERVICES, "MODIFIED", object);
	json_decref(object);
}

/* Returns the IPv4 address that the Service is promised, or why there is none. */
static inline const char *outcome(const char *name, const char *more)
{
	static char address[HF_ADDRESS_TEXT];
	struct hf_k8s_service *s;

	put(HF_SERVICES, name, more);
	s = hf_objects_find(&c->view.table[HF_SERVICES], HF_FORMAT("/n/%s", name));
	hf_allocation_init(&allocation, &c->view);
	hf_allocate(&allocation, s);
	return s->has_promise ? hf_address_format(&s->promised[0].address, address)
			      : allocation.reason;
}

static inline void assert_lbnode_takes(const char *text)
{
	char path[] = "/tmp/feed_services.XXXXXX";
	int fd = mkstemp(path);
	const struct hf_config *config;
	struct hf_config_error error;

	dprintf(fd, "cluster: {insecure: true}\nservice_files: [/services]\n");
	close(fd);
	assert_int_equal(hf_config_load(path, &config, &error), 0);
	unlink(path);
	assert_int_equal(hf_config_merge_file(config, 0, text, strlen(text)), 0);
	assert_string_equal(config->learned.faults[0].text, "");
	hf_config_free(config);
}

static inline bool file_has(const char *part)
{
	char *text = hf_services_file_text(&c->view);
	bool has = strstr(text, part);

	assert_lbnode_takes(text);
	free(text);
	return has;
}

/* As lbnode gets it. */
static inline const struct hf_feed_status *read_status(void)
{
	static struct hf_feed_status read;
	struct hf_feed_status found = { .unserved = 0 };
	char text[HF_FEED_STATUS_TEXT];

	free(hf_services_file_text(&c->view));
	hf_unserved_list(&c->view, &found);
	hf_feed_status_read(&read, hf_feed_status_write(&found, text));
	return &read;
}

#endif
