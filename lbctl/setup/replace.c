// SPDX-License-Identifier: BSD-2-Clause
/* lbctl replace: makes the first of two servers a node in place of its keepalived (takeover.h). */
#include <string.h>

#include "lbctl/config/file.h"
#include "lbctl/import/files.h"
#include "lbctl/import/import.h"
#include "lbctl/import/this_host.h"
#include "lbctl/import/vrrp.h"
#include "lbctl/memory.h"
#include "lbctl/setup/host.h"
#include "lbctl/setup/takeover.h"
#include "lib/log.h"
#include "lib/subnet.h"

#define KEEPALIVED_CONF "/etc/keepalived/keepalived.conf"

static bool is_pair_with_this_host(const struct hf_import *import, const struct hf_vrrp_group *g)
{
	return !g->invented && g->server_count == 2 &&
	       import->is_own(&g->servers[0]) != import->is_own(&g->servers[1]);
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

/* Prints the report. Returns the configuration, which the caller frees, or NULL after an error. */
static char *translate(const struct hf_context *c, const char *path)
{
	struct hf_import import = { .is_replacing = true };
	const struct hf_import_file *file = hf_import_find_files(&import, path, NULL);
	char *text = NULL;
	uint32_t services;

	if (!file)
		hf_error("can't read %s; name keepalived's file", path);
	if (file && hf_import_begin_here(&import, &c->backends)) {
		hf_import_keepalived(&import, file->name, file->text,
				     c->word_count > 2 ? c->words[2] : NULL);
		services = import.count_of[HF_IMPORT_REFUSED] ? 0 : hf_import_fit(&import);
		hf_import_sort(&import);
		hf_import_show(&import, stderr);
		if (may_replace(c, &import, services)) {
			size_t size;
			FILE *out = open_memstream(&text, &size);

			hf_import_write(&import, file->name, out);
			fclose(out);
		}
	}
	hf_import_free(&import);
	return text;
}

/* The seed makes syncd use the first backend's segment, even if the default route leads elsewhere.
 */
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

int hf_command_replace(const struct hf_context *c)
{
	const char *path = c->word_count > 1 ? c->words[1] : KEEPALIVED_CONF;
	const struct hf_config *imported;
	HF_SCOPED char *translated = NULL;
	HF_SCOPED char *config = NULL;

	if (strcmp(c->words[0], "keepalived") != 0) {
		hf_error("replace takes keepalived, not \"%.80s\"", c->words[0]);
		return HF_EXIT_WRONG;
	}
	if (!hf_host_is_free(NULL))
		return HF_EXIT_FAILED;
	translated = translate(c, path);
	imported = translated ? hf_load_sections(path, translated, strlen(translated), "") : NULL;
	if (!imported)
		return HF_EXIT_FAILED;
	config = write_first_file(imported);
	hf_config_free(imported);
	if (!hf_takeover_prepare(c, config, hf_file_is_private(path), NULL))
		return HF_EXIT_FAILED;
	if (hf_command_invite(c) != HF_EXIT_FINE) {
		hf_takeover_give_up(c);
		return HF_EXIT_FAILED;
	}
	printf("keepalived stays in charge until the other server has joined. "
	       "Waiting; Ctrl-C undoes everything.\n");
	return hf_takeover_finish(c, HF_INVITATION_S) ? HF_EXIT_FINE : HF_EXIT_FAILED;
}
