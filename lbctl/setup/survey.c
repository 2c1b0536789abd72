// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/setup/survey.h"

#include <limits.h>
#include <string.h>

#include "lbctl/config/file.h"
#include "lbctl/import/files.h"
#include "lbctl/import/import.h"
#include "lbctl/import/this_host.h"
#include "lbctl/memory.h"
#include "lbctl/setup/dependents.h"
#include "lib/base/cleanup.h"
#include "lib/base/format.h"

#define KEEPALIVED_CONF "/etc/keepalived/keepalived.conf"
#define KEEPALIVED_PID	"/run/keepalived.pid"

static const struct listing {
	const char *command;
	void (*check)(struct hf_import *import, const char *line);
	bool is_optional; /* a failure of the command means that the host has no such rules */
} listings[] = {
	{ "ip -o route show table all", hf_dependents_route, false },
	{ "ip -4 rule", hf_dependents_route, true },
	{ "ip -6 rule", hf_dependents_route, true },
	{ "nft --stateless --terse list ruleset", hf_dependents_nat, true },
	{ "iptables-save", hf_dependents_nat, true },
	{ "ip6tables-save", hf_dependents_nat, true },
	{ "ss -Htunap", hf_dependents_socket, false },
};

static void read_listing(struct hf_survey *survey, const struct listing *listing)
{
	FILE *output = popen(HF_FORMAT("%s 2>/dev/null", listing->command), "re");
	HF_SCOPED char *line = NULL;
	size_t size = 0;

	while (output && getline(&line, &size, output) > 0) {
		line[strcspn(line, "\n")] = '\0';
		listing->check(&survey->import, line);
	}
	if ((!output || pclose(output) != 0) && !listing->is_optional)
		HF_REPORT_LOST(
			&survey->import, ((struct hf_location){ .file = survey->path }),
			"can't see what depends on the VIPs, because `%s` fails; install iproute2",
			listing->command);
}

/* Whether the kernel has forwarded any packet of this family. For IPv4 that is ForwDatagrams, the
 * sixth number of "Ip:" in /proc/net/snmp. */
static bool has_forwarded(uint32_t family)
{
	HF_AUTO_FCLOSE FILE *file = fopen(family == 4 ? "/proc/net/snmp" : "/proc/net/snmp6", "re");
	char line[1024], digit[2];

	while (file && fgets(line, sizeof(line), file))
		if (sscanf(line, "Ip: %*s %*s %*s %*s %*s %1[1-9]", digit) == 1 ||
		    sscanf(line, "Ip6OutForwDatagrams %1[1-9]", digit) == 1)
			return true;
	return false;
}

/* Returns the value of an option of the running keepalived, or NULL. */
static const char *find_daemon_option(struct hf_import *import, const char *letter,
				      const char *name)
{
	HF_SCOPED char *pid = hf_read_file(KEEPALIVED_PID, NULL);
	HF_SCOPED char *words = NULL;
	size_t length = 0;

	if (pid)
		words = hf_read_file(HF_FORMAT("/proc/%ld/cmdline", strtol(pid, NULL, 10)),
				     &length);
	for (const char *word = words; word && word < words + length; word += strlen(word) + 1) {
		const char *option = strncmp(word, "--", 2) == 0 ? name : letter, *value;

		if (strncmp(word, option, strlen(option)) != 0)
			continue;
		value = word + strlen(option);
		value += value < words + length && (!*value || *value == '=');
		return hf_import_copy(import, value, strlen(value));
	}
	return NULL;
}

static const char *find_default_id(struct hf_import *import)
{
	char name[HOST_NAME_MAX + 1] = "";

	gethostname(name, HOST_NAME_MAX);
	return hf_import_copy(import, name, strcspn(name, "."));
}

bool hf_survey_run(struct hf_survey *survey, const struct hf_option_values *other_servers)
{
	struct hf_import *import = &survey->import;
	const struct hf_import_file *file;

	import->is_replacing = true;
	if (!survey->path)
		survey->path = find_daemon_option(import, "-f", "--use-file") ?: KEEPALIVED_CONF;
	if (!survey->id)
		survey->id =
			find_daemon_option(import, "-i", "--config-id") ?: find_default_id(import);
	file = hf_import_find_files(import, survey->path, NULL);
	if (!hf_import_init_from_host(import, other_servers))
		return false;
	if (!file) {
		hf_import_report(import, (struct hf_location){ .file = survey->path },
				 HF_IMPORT_REFUSED,
				 "can't read keepalived's file; see `systemctl status keepalived`");
		return true;
	}
	hf_import_keepalived(import, file->name, file->text, survey->id);
	if (import->count_of[HF_IMPORT_REFUSED])
		return true;
	survey->services = hf_import_convert(import);
	if (import->count_of[HF_IMPORT_REFUSED])
		return true;
	HF_EACH_IN (listing, listings, sizeof(listings) / sizeof(listings[0]))
		read_listing(survey, listing);
	hf_dependents_forwarding(import, 4, has_forwarded(4));
	hf_dependents_forwarding(import, 6, has_forwarded(6));
	return true;
}
