// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/filters.h"

#include <stdbool.h>
#include <string.h>
#include <sys/wait.h>

#include "lib/cleanup.h"

#define NOT_FOUND 127 /* as the shell says of a command that is not installed */

/* A verdict is a word of its own: not the "drop" of a comment's "drops", nor of a chain's name. */
static bool has_verdict(const char *line)
{
	static const char *const verdicts[] = { " drop", " reject", "\tdrop", "\treject" };

	for (size_t i = 0; i < sizeof(verdicts) / sizeof(verdicts[0]); i++) {
		const char *at = strstr(line, verdicts[i]);

		if (at && strchr(" ;\n", at[strlen(verdicts[i])]))
			return true;
	}
	return false;
}

void hf_filters_read(FILE *ruleset, hf_filter_tell tell, void *context)
{
	char line[1024], table[200] = "", name[200], chain[420] = "";
	bool is_told = false;

	while (fgets(line, sizeof(line), ruleset)) {
		if (sscanf(line, "table %199[^{\n]", table) == 1) {
			chain[0] = '\0';
		} else if (sscanf(line, " chain %199[^ {\n]", name) == 1) {
			snprintf(chain, sizeof(chain), "%s%s", table, name);
			is_told = false;
		} else if (chain[0] && !is_told && has_verdict(line)) {
			tell(context, chain);
			is_told = true;
		}
	}
}

/* Whether there are tables of iptables-legacy, which nft does not see. */
static bool has_legacy(const char *path)
{
	HF_CLOSED_FILE FILE *file = fopen(path, "re");

	return file && fgetc(file) != EOF;
}

const char *hf_filters_look(hf_filter_tell tell, void *context)
{
	FILE *ruleset = popen("nft list ruleset 2>/dev/null", "re");
	int status;

	if (!ruleset)
		return "nft list ruleset";
	hf_filters_read(ruleset, tell, context);
	status = pclose(ruleset);
	if (WIFEXITED(status) && WEXITSTATUS(status) == NOT_FOUND)
		return "apt-get install nftables";
	if (status)
		return "nft list ruleset";
	return has_legacy("/proc/net/ip_tables_names")	  ? "iptables-legacy-save"
	       : has_legacy("/proc/net/ip6_tables_names") ? "ip6tables-legacy-save"
							  : NULL;
}
