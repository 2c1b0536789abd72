// SPDX-License-Identifier: BSD-2-Clause
/* lbctl doctor: checks what Holdfast needs on this node, and prints problems and remedies. */

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "lbctl/client/gather.h"
#include "lbctl/config/check.h"
#include "lbctl/doctor/bird.h"
#include "lbctl/doctor/cluster.h"
#include "lbctl/doctor/findings.h"
#include "lbctl/doctor/host.h"
#include "lbctl/doctor/keys.h"
#include "lbctl/doctor/network.h"
#include "lbctl/doctor/nics.h"
#include "lbctl/doctor/tables.h"
#include "lbctl/message.h"
#include "lbctl/views/view.h"
#include "lib/base/text.h"

#define DEFAULT_CONFIG "/etc/holdfast/holdfast.yaml"

static const struct hf_config *load_running_config(struct hf_findings *findings,
						   const struct hf_context *context,
						   const Holdfast__NodeFacts *facts)
{
	const char *path = context->config		    ? context->config
			   : facts && facts->config_path[0] ? facts->config_path
							    : DEFAULT_CONFIG;
	struct hf_config_error error;
	const struct hf_config *config = NULL;

	if (!context->config && !facts && access(path, F_OK) < 0)
		hf_finding_add(findings, HF_HEALTH_BAD, "configuration",
			       "Write it, or name another file: `lbctl doctor --config FILE`.",
			       "there is no %s, and lbnode does not say which file it uses", path);
	else if (hf_load_node_file(context->instance, path, &config, &error) < 0)
		hf_finding_add(findings, HF_HEALTH_BAD, "configuration", "man holdfast.yaml", "%s",
			       error.text);
	else
		hf_finding_add(findings, HF_HEALTH_GOOD, "configuration", "", "%s is good", path);
	return config;
}

/* Returns the label under which a finding is printed: its state, or "advice" for a good finding
 * that has a remedy. */
static const char *label_finding(const json_t *finding)
{
	const char *state = hf_json_text(finding, "state");

	return strcmp(state, "good") == 0 && hf_json_text(finding, "remedy")[0] ? "advice" : state;
}

static void show_findings(const json_t *list, const char *label, enum hf_colour colour)
{
	const json_t *f;
	size_t i;

	json_array_foreach (list, i, f) {
		const char *remedy = hf_json_text(f, "remedy");

		if (strcmp(label_finding(f), label) != 0)
			continue;
		printf("%s%-8s%s  %s: %s\n", hf_colour(colour), label, hf_colour(HF_COLOUR_PLAIN),
		       hf_json_text(f, "about"), hf_json_text(f, "text"));
		if (remedy[0])
			printf("          %s%s\n",
			       hf_text_is_sentence(remedy) ? "" : "try: ", remedy);
	}
}

/* Prints the subjects of the good findings on one line, without their texts. */
static void show_good(const json_t *list)
{
	const char *last = "";
	const json_t *f;
	size_t i;

	json_array_foreach (list, i, f) {
		const char *subject = hf_json_text(f, "about");

		if (strcmp(label_finding(f), "good") != 0 || strcmp(subject, last) == 0)
			continue;
		printf("%s%s", last[0] ? ", " : "good: ", subject);
		last = subject;
	}
	printf("%s", last[0] ? "\n" : "");
}

int hf_command_doctor(const struct hf_context *context)
{
	HF_SCOPED_CLUSTER *c =
		hf_gather(context->instance,
			  HF_PART_SYNCD | HF_PART_FACTS | HF_PART_BACKENDS | HF_PART_BGP, NULL);
	const struct hf_node *local = hf_cluster_local(c);
	const Holdfast__NodeFacts *facts = local ? local->lbnode : NULL;
	struct hf_findings findings = { .list = json_array() };
	const struct hf_config *config = load_running_config(&findings, context, facts);

	hf_doctor_host(&findings, config);
	hf_doctor_keys(&findings, config);
	hf_doctor_network(&findings, config, facts, c);
	hf_doctor_nics(&findings, config, facts);
	hf_doctor_tables(&findings, config);
	hf_doctor_cluster(&findings, config, c);
	hf_doctor_bird(&findings, config, c);
	if (context->json) {
		hf_print_json(context, json_incref(findings.list));
	} else {
		show_findings(findings.list, "bad", HF_COLOUR_BAD);
		show_findings(findings.list, "doubtful", HF_COLOUR_WARN);
		show_findings(findings.list, "advice", HF_COLOUR_PLAIN);
		show_good(findings.list);
	}
	if (config)
		hf_config_free(config);
	json_decref(findings.list);
	return findings.is_bad ? HF_EXIT_DEGRADED : HF_EXIT_OK;
}
