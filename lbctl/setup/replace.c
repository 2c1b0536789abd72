// SPDX-License-Identifier: BSD-2-Clause
/* lbctl replace: makes the first of two servers a node in place of its keepalived (takeover.h). */
#include "lbctl/setup/replace.h"

#include <string.h>

#include "lbctl/config/file.h"
#include "lbctl/import/import.h"
#include "lbctl/import/vrrp.h"
#include "lbctl/memory.h"
#include "lbctl/setup/host.h"
#include "lbctl/setup/node_section.h"
#include "lbctl/setup/pair.h"
#include "lbctl/setup/survey.h"
#include "lbctl/setup/takeover.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/kernel/subnet.h"

static bool is_pair_with_this_host(const struct hf_import *import, const struct hf_vrrp_group *g)
{
	return !g->placeholder_count && g->server_count == 2 &&
	       import->is_own_address(&g->servers[0]) != import->is_own_address(&g->servers[1]);
}

static bool may_replace(const struct hf_context *c, const struct hf_import *import,
			uint32_t services)
{
	if (!services) {
		hf_error("nothing was changed, because the file has no service that Holdfast can "
			 "take");
		return false;
	}
	for (const struct hf_vrrp_group *g = import->groups; g; g = g->next)
		if (!is_pair_with_this_host(import, g)) {
			hf_error(
				"nothing was changed: %s must have this server and one other; name "
				"that one by `--backend ADDRESS`",
				g->name);
			return false;
		}
	if (import->count_of[HF_IMPORT_LOST] && !c->force)
		hf_error("nothing was changed, because settings would be lost; "
			 "if you can do without them, add --force");
	return !import->count_of[HF_IMPORT_LOST] || c->force;
}

/* Prints the import's diagnostics, and converts keepalived's file to holdfast.yaml. Returns that
 * text, which the caller frees, or NULL after an error. */
static char *translate(const struct hf_context *c, struct hf_survey *survey)
{
	char *text = NULL;
	size_t size;
	FILE *out;

	hf_import_sort_diagnostics(&survey->import);
	hf_import_print_diagnostics(&survey->import, stderr);
	if (!may_replace(c, &survey->import, survey->services))
		return NULL;
	out = open_memstream(&text, &size);
	hf_import_write(&survey->import, survey->path, out);
	fclose(out);
	return text;
}

static char *write_offer(const struct hf_context *c, const struct hf_import *import)
{
	json_auto_t *offer =
		json_pack("{s:b, s:o}", "force", c->force, "file", hf_pair_summarise(import));

	return json_dumps(offer, JSON_COMPACT);
}

static char *write_losses(struct hf_import *import)
{
	char *text = NULL;
	size_t size;
	FILE *out = open_memstream(&text, &size);

	hf_import_sort_diagnostics(import);
	HF_EACH_IN (diagnostic, import->diagnostics, import->diagnostic_count)
		if (diagnostic->verdict >= HF_IMPORT_LOST)
			hf_diagnostic_print(diagnostic, out);
	fclose(out);
	return text;
}

char *hf_replace_find_objections(const struct hf_address *first, const char *offer)
{
	const struct hf_option_values others = { .list = { HF_ADDRESS_STR(first) }, .count = 1 };
	json_auto_t *parsed = json_loads(offer, 0, NULL);
	struct hf_survey survey = { .path = NULL };
	char *losses;

	if (hf_survey_run(&survey, &others) && survey.services && parsed)
		hf_pair_compare(&survey.import, survey.path, json_object_get(parsed, "file"));
	losses = write_losses(&survey.import);
	hf_import_free(&survey.import);
	fputs(losses, stderr);
	if (losses[0] && !json_is_true(json_object_get(parsed, "force")))
		return losses;
	free(losses);
	return NULL;
}

/* Returns the first node's configuration. Its seed is this host's address in the first backend's
 * subnet, so that syncd gossips there even if the default route leads elsewhere. */
static char *write_first_file(const struct hf_config *imported)
{
	const struct hf_prefix backend = hf_prefix_of_host(&imported->pools[0].backends[0].address);
	struct hf_config_cluster cluster = imported->cluster;
	struct hf_address own = { .family = 0 };
	char interface[IF_NAMESIZE], *text = NULL;
	size_t size;
	FILE *out = open_memstream(&text, &size);

	hf_subnet_find(&backend, interface, &own);
	if (own.family)
		hf_address_format(&own, cluster.seeds[cluster.seed_count++].host);
	hf_host_write_first(out, imported, &cluster, HF_NODE_SECTION HF_NODE_BESIDE_KEEPALIVED);
	fclose(out);
	return text;
}

static bool prepare_first(const struct hf_context *c, struct hf_survey *survey)
{
	HF_SCOPED char *text = translate(c, survey);
	HF_SCOPED char *offer = NULL;
	HF_SCOPED char *config = NULL;
	const struct hf_config *imported =
		text ? hf_load_sections(survey->path, text, strlen(text), "") : NULL;

	if (!imported)
		return false;
	config = write_first_file(imported);
	hf_config_free(imported);
	offer = write_offer(c, &survey->import);
	return hf_takeover_prepare(c, config, NULL, offer);
}

int hf_command_replace(const struct hf_context *c)
{
	struct hf_survey survey = {
		.path = c->arg_count > 1 ? c->args[1] : NULL,
		.id = c->arg_count > 2 ? c->args[2] : NULL,
	};
	bool is_prepared;

	if (strcmp(c->args[0], "keepalived") != 0) {
		hf_error("replace takes keepalived, not \"%.80s\"", c->args[0]);
		return HF_EXIT_USAGE;
	}
	if (!hf_host_can_become_node(NULL))
		return HF_EXIT_FAILED;
	is_prepared = hf_survey_run(&survey, &c->backends) && prepare_first(c, &survey);
	hf_import_free(&survey.import);
	if (!is_prepared)
		return HF_EXIT_FAILED;
	if (hf_command_invite(c) != HF_EXIT_OK) {
		hf_takeover_abort(c);
		return HF_EXIT_FAILED;
	}
	printf("keepalived stays in charge until the other server has joined. "
	       "Waiting; Ctrl-C undoes everything.\n");
	return hf_takeover_finish(c, HF_INVITATION_S) ? HF_EXIT_OK : HF_EXIT_FAILED;
}
