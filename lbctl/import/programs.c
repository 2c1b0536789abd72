// SPDX-License-Identifier: BSD-2-Clause
/* The restrictions are those of packaging/lbnode.service. */
#include "lbctl/import/programs.h"

#include <string.h>

#include "lbctl/import/keywords.h"
#include "lib/base/format.h"

#define NO_CONTROL "a check should only report; let systemd restart services, with `Restart=`"
#define NO_SIGNALS "a check can't signal other users' processes; use `pgrep`"
#define NO_OWNERS  "a check can't see which process has a socket; look for the port by `ss -ltn`"
#define NO_WRITING "it may write files or run commands, which a check should not; remove that"

static const char *find_letter(const char *word, const char *letters)
{
	return word[0] == '-' && word[1] != '-' ? strpbrk(word, letters) : NULL;
}

bool hf_has_option(const char *const *words, const char *letters)
{
	while (*++words)
		if (find_letter(*words, letters))
			return true;
	return false;
}

const char *const *hf_skip_options(const char *const *words)
{
	do
		words++;
	while (*words && **words == '-');
	return words;
}

static bool has_argument(const char *const *words, const char *choices)
{
	while (*++words)
		if (hf_import_is_choice(choices,
					HF_FORMAT("%.*s", (int)strcspn(*words, "="), *words)))
			return true;
	return false;
}

static bool is_never_harmless(const char *const *words)
{
	(void)words;
	return false;
}

static bool only_queries_state(const char *const *words)
{
	return has_argument(words, "is-active is-failed is-enabled status show inspect ps info") &&
	       !has_argument(words, "exec run");
}

static bool sends_no_signal(const char *const *words)
{
	return has_argument(words, "-0 -s0 0");
}

static bool needs_no_owners(const char *const *words)
{
	return !hf_has_option(words, "pK") && !has_argument(words, "--processes --program");
}

static bool shows_links_or_routes(const char *const *words)
{
	const char *const *object = hf_skip_options(words);

	return object[0] && hf_import_is_choice("l link r ro route", object[0]) &&
	       (!object[1] || hf_import_is_choice("show list ls get", object[1]));
}

static bool shows_no_addresses(const char *const *words)
{
	return !hf_has_option(words, "IA");
}

static bool edits_no_file(const char *const *words)
{
	return !hf_has_option(words, "if") && !has_argument(words, "--in-place");
}

static bool is_awk_filter(const char *const *words)
{
	for (const char *const *word = words; *word; word++)
		if (strstr(*word, "system") || strstr(*word, "getline") ||
		    strpbrk(strstr(*word, "print") ?: "", ">|"))
			return false;
	return !has_argument(words, "-f -i");
}

static bool saves_no_page(const char *const *words)
{
	return hf_has_option(words, "O") || has_argument(words, "--spider --output-document");
}

static bool tests_no_writing(const char *const *words)
{
	return !has_argument(words, "-w");
}

static bool reads_no_netrc(const char *const *words)
{
	return !hf_has_option(words, "n") && !has_argument(words, "--netrc --netrc-optional");
}

static const struct hf_known_program known_programs[] = {
	{ ": true false exit return break continue echo printf logger set unset shift export local "
	  "readonly declare read let expr seq sleep wait date tr basename dirname which type",
	  .kind = HF_KNOWN_PRINTS },
	{ "for cat grep egrep fgrep wc head tail cut sort uniq cmp jq bc ls stat df free "
	  "uname uptime mountpoint pgrep ps ping ping6 fping arping nc ncat netcat socat "
	  "nmap telnet dig kdig drill host nslookup getent openssl pg_isready redis-cli valkey-cli "
	  "check_http check_tcp check_dns check_smtp check_procs",
	  .kind = HF_KNOWN_READS },
	{ "test [ [[", .is_harmless = tests_no_writing,
	  .problem = "all files are read-only for a check; test the service instead" },
	{ "pidof", .kind = HF_KNOWN_FINDS },
	{ "curl", .is_harmless = reads_no_netrc,
	  .problem = "a check can't read ~/.netrc; move it to /etc, and use `--netrc-file`",
	  .output_letters = "oDc", .output_names = "--output --dump-header --cookie-jar" },
	{ "wget", .is_harmless = saves_no_page,
	  .problem = "a check can't save the page; add `-O /dev/null`", .output_letters = "Ooa",
	  .output_names = "--output-document --output-file" },
	{ "mysql mysqladmin mariadb mariadb-admin", .login_file = ".my.cnf" },
	{ "psql", .login_file = ".pgpass" },
	{ "systemctl service docker", .is_harmless = only_queries_state, .problem = NO_CONTROL },
	{ "killall pkill", HF_KNOWN_SIGNALS, sends_no_signal, .problem = NO_CONTROL },
	{ "kill", .is_harmless = is_never_harmless, .problem = NO_SIGNALS },
	{ "ss netstat", .is_harmless = needs_no_owners, .problem = NO_OWNERS },
	{ "lsof fuser", .is_harmless = is_never_harmless, .problem = NO_OWNERS },
	{ "sudo su runuser", .is_harmless = is_never_harmless,
	  .problem = "it may fail in lbnode's unit; run the command directly" },
	{ "ip", .is_harmless = shows_links_or_routes,
	  .problem = "Holdfast manages the addresses itself; test only the service" },
	{ "hostname", .is_harmless = shows_no_addresses,
	  .problem = "the standby may have the VIP, too; test only the service" },
	{ "sed", .is_harmless = edits_no_file, .problem = NO_WRITING },
	{ "awk gawk mawk", .is_harmless = is_awk_filter, .problem = NO_WRITING },
	{ "tee touch rm mkdir", .kind = HF_KNOWN_WRITES },
	{ "timeout env exec command nice", .kind = HF_KNOWN_WRAPS },
	{ "sh bash dash . source", .kind = HF_KNOWN_SHELL },
};

const struct hf_known_program *hf_known_program_find(const char *path)
{
	const char *slash = strrchr(path, '/');

	if (strchr(path, ' ') || (slash && !strstr(path, "bin/") && !strstr(path, "/plugins/")))
		return NULL;
	HF_EACH_IN (p, known_programs, sizeof(known_programs) / sizeof(known_programs[0]))
		if (hf_import_is_choice(p->names, slash ? slash + 1 : path))
			return p;
	return NULL;
}

const char *hf_known_program_output(const struct hf_known_program *program,
				    const char *const *words)
{
	const int length = (int)strcspn(words[0], "=");
	const char *letter;

	if (!program->output_letters)
		return NULL;
	if (hf_import_is_choice(program->output_names, HF_FORMAT("%.*s", length, words[0])))
		return words[0][length] ? words[0] + length + 1 : words[1];
	letter = find_letter(words[0], program->output_letters);
	if (!letter)
		return NULL;
	return letter[1] ? letter + 1 : words[1];
}
