// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/host_metrics.h"

#include <ctype.h>
#include <errno.h>
#include <inttypes.h>
#include <jansson.h>
#include <string.h>

#include "lbhost/dataplane/dataplane.h"
#include "lib/base/cleanup.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/base/metrics.h"
#include "lib/bpf/bpffs.h"
#include "lib/bpf/percpu.h"
#include "lib/version.h"

#define DROP "DROP_"

static const struct {
	const char *name, *text;
} counters[] = {
#define HF_HOST_COUNTER_ROW(name, text) { #name, text },
	HF_HOST_COUNTERS(HF_HOST_COUNTER_ROW)
};

static const char *to_lower(const char *name, char text[64])
{
	size_t i;

	for (i = 0; name[i] && i < 63; i++)
		text[i] = (char)tolower((unsigned char)name[i]);
	text[i] = '\0';
	return text;
}

void hf_host_metrics(void *context, FILE *out)
{
	const struct hf_host *host = context;
	char text[64];

	hf_metric_write_header(out, "holdfast_lbhost_info", HF_METRIC_GAUGE, "always 1");
	hf_metric_write_value(out, "holdfast_lbhost_info", 1, "version", HF_VERSION, (char *)NULL);
	hf_metric_write_header(out, "holdfast_host_dropped_packets_total", HF_METRIC_COUNTER,
			       "tunnelled packets dropped; bad if from your nodes: `lbhost "
			       "--stats` explains each reason");
	for (int i = 0; i < HF_HOST_COUNTER_END; i++)
		if (strncmp(counters[i].name, DROP, strlen(DROP)) == 0)
			hf_metric_write_value(out, "holdfast_host_dropped_packets_total",
					      hf_host_read_counter(host, i), "reason",
					      to_lower(counters[i].name + strlen(DROP), text),
					      (char *)NULL);
	for (int i = 0; i < HF_HOST_COUNTER_END; i++)
		if (strncmp(counters[i].name, DROP, strlen(DROP)) != 0)
			hf_metric_write(out,
					HF_FORMAT("holdfast_host_%s_total",
						  to_lower(counters[i].name, text)),
					HF_METRIC_COUNTER, counters[i].text,
					hf_host_read_counter(host, i));
}

static uint64_t read_counter(int map, uint32_t counter)
{
	uint64_t value;

	hf_percpu_sum(map, counter, &value, 1);
	return value;
}

static void print_text(FILE *out, const char *instance, int map)
{
	char name[64];

	fprintf(out, "Instance %s\n", instance);
	for (uint32_t i = 0; i < HF_HOST_COUNTER_END; i++)
		fprintf(out, "  %-18s %12" PRIu64 "  %s\n", to_lower(counters[i].name, name),
			read_counter(map, i), counters[i].text);
}

static int print_json(FILE *out, const char *instance, int map)
{
	json_auto_t *root = json_pack("{s:s, s:{}}", "instance", instance, "counters");
	char name[64];
	int err = 0;

	for (uint32_t i = 0; i < HF_HOST_COUNTER_END && !err; i++)
		err = json_object_set_new(json_object_get(root, "counters"),
					  to_lower(counters[i].name, name),
					  json_integer((json_int_t)read_counter(map, i)));
	if (err || json_dumpf(root, out, 0)) {
		hf_error("can't write the counters as JSON");
		return -EIO;
	}
	fputc('\n', out);
	return 0;
}

int hf_host_show_statistics(FILE *out, const char *instance, bool json)
{
	HF_AUTO_CLOSE int map = hf_bpffs_open_map(instance, "counters", sizeof(uint64_t));

	if (map < 0) {
		hf_error("there is no instance %s: %s", instance,
			 map == -ENOENT	  ? "its lbhost does not run"
			 : map == -EINVAL ? "it is of another version"
					  : strerror(-map));
		return map;
	}
	if (json)
		return print_json(out, instance, map);
	print_text(out, instance, map);
	return 0;
}
