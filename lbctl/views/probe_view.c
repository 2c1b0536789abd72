// SPDX-License-Identifier: BSD-2-Clause
/* Prints the report of `lbctl probe` on a service. */
#include <string.h>

#include "lbctl/views/probe.h"
#include "lbctl/views/table.h"
#include "lib/base/format.h"
#include "lib/base/text.h"

static void show_router(const json_t *r)
{
	const int sent = hf_probe_json_int(r, "sent"), arrived = hf_probe_json_int(r, "arrived");
	const json_t *name;
	size_t i;

	printf("  %s -> router %s (%s): %s", hf_json_text(r, "node"), hf_json_text(r, "address"),
	       hf_json_text(r, "interface"),
	       hf_colour(sent && arrived >= sent ? HF_COLOUR_GOOD : HF_COLOUR_BAD));
	if (!sent)
		printf("not sent: its MAC address is unknown");
	else
		printf("%d of %d probes reach %s", arrived, sent, arrived ? "" : "a node");
	json_array_foreach (json_object_get(r, "reached"), i, name)
		printf("%s%s", i ? ", " : "", json_string_value(name));
	printf("%s\n", hf_colour(HF_COLOUR_PLAIN));
}

static const char *describe_result(const json_t *b, bool is_udp)
{
	const char *result = hf_json_text(b, "result");

	if (strcmp(result, "not sent") == 0)
		return hf_json_text(b, "error");
	if (strcmp(result, "silent") == 0)
		return "no answer";
	if (is_udp)
		return "its tunnel works";
	return strcmp(result, "answers") == 0 ? "accepts a connection" : "refuses the connection";
}

/* Prints one line for all nodes that have the same result from a backend. */
static void show_probed_backends(const json_t *backends, bool is_udp)
{
	json_auto_t *lines = json_object();
	json_t *nodes;
	const char *line;
	const json_t *b;
	size_t i;

	json_array_foreach (backends, i, b) {
		const char *key = HF_FORMAT("backend %s (%s, %s): %s", hf_json_text(b, "name"),
					    hf_json_text(b, "address"), hf_json_text(b, "state"),
					    describe_result(b, is_udp));

		json_object_set_new(lines, key,
				    json_sprintf("%s%s%s", hf_json_text(lines, key),
						 json_object_get(lines, key) ? ", " : "",
						 hf_json_text(b, "node")));
	}
	json_object_foreach (lines, line, nodes)
		printf("  %s -> %s\n", json_string_value(nodes), line);
}

void hf_probe_show(const json_t *report)
{
	const char *remedy = hf_json_text(report, "remedy"), *pool = hf_json_text(report, "pool");
	const char *node;
	json_t *entry;
	size_t i;

	printf("%s%s %s port %d%s%s%s\n", hf_colour(HF_COLOUR_BOLD),
	       hf_json_text(report, "address"), hf_json_text(report, "protocol"),
	       hf_probe_json_int(report, "port"), hf_colour(HF_COLOUR_PLAIN),
	       pool[0] ? ", pool " : "", pool);
	json_object_foreach (json_object_get(report, "errors"), node, entry)
		printf("  %s: %s\n", node, json_string_value(entry));
	json_array_foreach (json_object_get(report, "routers"), i, entry)
		show_router(entry);
	show_probed_backends(json_object_get(report, "backends"),
			     strcmp(hf_json_text(report, "protocol"), "udp") == 0);
	printf("%s%s%s\n", hf_colour(remedy[0] ? HF_COLOUR_BAD : HF_COLOUR_GOOD),
	       hf_json_text(report, "text"), hf_colour(HF_COLOUR_PLAIN));
	if (remedy[0])
		printf("    %s%s\n", hf_text_is_sentence(remedy) ? "" : "try: ", remedy);
}
