// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/import/scripts.h"

#include <ctype.h>
#include <string.h>

#include "lbctl/import/keywords.h"
#include "lbctl/import/programs.h"
#include "lbctl/import/shell.h"
#include "lbctl/import/vips.h"
#include "lbctl/memory.h"
#include "lib/base/format.h"

/* Limit of the script files and `sh -c` strings that are read for one command. */
#define TEXTS_MAX 16
/* Limit of the shell functions, and of the temporary files, that are tracked. */
#define NAMES_MAX 64

#define TEMPORARY	 "/tmp /var/tmp"
#define HOME_DIRECTORIES "/root /home /run/user ~ $HOME ${HOME}"
#define STREAMS		 "- /dev/null /dev/stdout /dev/stderr /dev/fd /dev/tcp /dev/udp"
#define IN_OWN_DEV	 "/dev/zero /dev/random /dev/urandom /dev/stdin /dev/shm /dev/log"
#define MOUNTS		 "/proc/mounts /proc/self/mounts /proc/self/mountinfo /etc/mtab"
#define VERIFY_ADVICE	 "make sure that it only tests the service (docs/recipes/from-keepalived.md)"

struct name_set {
	const char *names[NAMES_MAX];
	uint32_t count;
};

struct review {
	struct hf_import *import;
	const struct hf_script_host *host;
	struct hf_location place;
	const char *user, *script;
	/* Defined shell functions; temporary files read, and written. */
	struct name_set functions, read, written;
	uint32_t texts;
	bool sets_path, is_lost;
};

static void review_command(struct review *r, const char *const *words);

/* Reports that the script would behave differently under lbnode, unless it already has such a
 * diagnostic. Diagnostics never quote whole commands, which may contain passwords. */
__attribute__((format(printf, 2, 3))) static void report_loss(struct review *r, const char *format,
							      ...)
{
	HF_SCOPED char *text = NULL;
	va_list arguments;

	if (r->is_lost)
		return;
	va_start(arguments, format);
	text = hf_vformat_text(format, arguments);
	va_end(arguments);
	HF_REPORT_LOST(r->import, r->place, "%s %s", r->script, text);
	r->is_lost = true;
}

static bool is_in_set(const struct name_set *set, const char *name)
{
	HF_EACH_IN (member, set->names, set->count)
		if (strcmp(*member, name) == 0)
			return true;
	return false;
}

static void add_to_set(struct review *r, struct name_set *set, const char *name)
{
	if (set->count == NAMES_MAX)
		report_loss(r, "has too many functions or files to follow; " VERIFY_ADVICE);
	else if (!is_in_set(set, name))
		set->names[set->count++] = name;
}

/* Whether `path` is in or below one of `folders`, which are separated by blanks. */
static bool is_under(const char *path, const char *folders)
{
	while (*folders) {
		const size_t length = strcspn(folders, " ");

		if (strncmp(path, folders, length) == 0 && (!path[length] || path[length] == '/'))
			return true;
		folders += length + (folders[length] == ' ');
	}
	return false;
}

static void review_path(struct review *r, const char *path)
{
	if (is_under(path, HOME_DIRECTORIES))
		report_loss(r, "uses %s, but a check can't see home directories; move it to /etc",
			    path);
	else if (is_under(path, TEMPORARY))
		add_to_set(r, &r->read, path);
	else if (is_under(path, "/dev") && !is_under(path, STREAMS " " IN_OWN_DEV))
		report_loss(r, "uses %s, but a check can't see devices; test the service instead",
			    path);
	else if (is_under(path, MOUNTS))
		report_loss(r,
			    "reads %s, but all mounts are read-only for a check; use `mountpoint`",
			    path);
	else if (path[0] == '/' && !is_under(path, STREAMS) && r->host->is_denied(path))
		report_loss(r, "uses %s, whose permissions keep a check out; allow the group root",
			    path);
}

/* Whether a command's argument names keepalived or its files in /run, which will be gone. Other
 * absolute paths don't count, since files such as those in /etc/keepalived remain. The "k" is not
 * compared, so that the grep pattern [k]eepalived matches. */
static bool refers_to_keepalived(const char *word)
{
	return strcasestr(word, "eepalived") && (word[0] != '/' || is_under(word, "/run /var/run"));
}

/* Skips a leading dash and option letters, to reach an attached value as in -S/run/socket. */
static const char *skip_short_options(const char *word)
{
	if (*word != '-')
		return word;
	do
		word++;
	while (isalpha((unsigned char)*word));
	return word;
}

static void review_argument(struct review *r, const char *word)
{
	const struct hf_listed_vip *vip =
		r->import->groups ? hf_vips_find_in(r->import, word) : NULL;
	const char *value = strpbrk(word, "=:");

	if (refers_to_keepalived(value ? value + 1 : word))
		report_loss(
			r, "depends on keepalived, which will not run; let it exit with 1 when the "
			   "service fails");
	if (vip)
		report_loss(r, "uses the VIP %s, which leads to the active server; test 127.0.0.1",
			    HF_ADDRESS_STR(&vip->address));
	review_path(r, skip_short_options(word));
	if (value)
		review_path(r, value + 1 + (value[1] == '-')); /* as in ${1:-/tmp/file} */
}

static void review_output(struct review *r, const char *path)
{
	if (is_under(path, TEMPORARY))
		add_to_set(r, &r->written, path);
	else if (is_under(path, STREAMS))
		review_argument(r, path);
	else
		report_loss(
			r, "writes to %s, but a check can write only to its own /tmp; use `logger`",
			path);
}

static void review_step(struct review *r, const struct hf_shell_step *step)
{
	switch (step->kind) {
	case HF_SHELL_COMMAND:
		review_command(r, step->words);
		break;
	case HF_SHELL_ASSIGNMENT:
		if (strncmp(step->words[0], "PATH=", strlen("PATH=")) == 0)
			r->sets_path = true;
		else
			review_argument(r, strchr(step->words[0], '=') + 1);
		break;
	case HF_SHELL_INPUT:
		review_argument(r, step->words[0]);
		break;
	case HF_SHELL_OUTPUT:
		review_output(r, step->words[0]);
		break;
	case HF_SHELL_UNCLEAR:
		report_loss(r, "has syntax that lbctl can't follow; " VERIFY_ADVICE);
		break;
	case HF_SHELL_FUNCTION:
		break;
	}
}

static void review_text(struct review *r, const char *text, const char *const *arguments)
{
	const struct hf_shell_step *steps = hf_shell_read(r->import, text, arguments);

	if (++r->texts > TEXTS_MAX)
		report_loss(r, "calls too many scripts to follow; " VERIFY_ADVICE);
	for (const struct hf_shell_step *step = steps; step; step = step->next)
		if (step->kind == HF_SHELL_FUNCTION)
			add_to_set(r, &r->functions, step->words[0]);
	for (const struct hf_shell_step *step = steps; step && !r->is_lost; step = step->next)
		review_step(r, step);
}

static bool is_shell_script(const char *text)
{
	const char *line = HF_FORMAT("%.*s ", (int)strcspn(text, "\n"), text);

	return strncmp(line, "#!", 2) != 0 || strstr(line, "/sh ") || strstr(line, " sh ") ||
	       strstr(line, "ash ");
}

static void review_file(struct review *r, const char *const *words)
{
	const char *path = words[0], *caller = r->script;
	const char *text = path[0] == '/' ? r->host->read(r->import, path) : NULL;

	review_path(r, path);
	if (!text && path[0] == '/' && !r->host->exists(path)) {
		report_loss(r, "runs %s, which is not on this host; import on keepalived's server",
			    path);
	} else if (!text || !is_shell_script(text)) {
		report_loss(r,
			    "runs %s, which is not a known program or a readable shell "
			    "script; " VERIFY_ADVICE,
			    path);
	} else {
		r->script = path;
		review_text(r, text, words + 1);
		r->script = caller;
	}
}

static void review_shell(struct review *r, const char *const *words)
{
	const char *const *operands = hf_skip_options(words);

	if (!operands[0])
		report_loss(r, "passes commands to %s that lbctl can't follow; " VERIFY_ADVICE,
			    words[0]);
	else if (operands[-1][0] == '-' && strchr(operands[-1], 'c'))
		review_text(r, operands[0], NULL);
	else
		review_file(r, operands);
}

/* Reviews the command that a wrapper such as `timeout` or `env` runs, after the wrapper's options,
 * durations and variable assignments. */
static void review_wrapped(struct review *r, const char *const *words)
{
	do
		words++;
	while (*words &&
	       (**words == '-' || isdigit((unsigned char)**words) || strchr(*words, '=')));
	if (*words)
		review_command(r, words);
}

static void review_operand(struct review *r, const struct hf_known_program *p, const char *word)
{
	if (p->kind == HF_KNOWN_WRITES)
		review_output(r, word);
	if ((p->kind == HF_KNOWN_FINDS || p->kind == HF_KNOWN_SIGNALS) && strchr(word, '/'))
		report_loss(
			r,
			"looks for %s, but a check can't see which file a process runs; use its "
			"name",
			word);
	if (p->kind == HF_KNOWN_SIGNALS && (strchr(word, '$') || r->host->is_foreign(word)))
		report_loss(
			r,
			"signals %s, but a check can signal only root's processes; use `pgrep -x`",
			word);
}

static void review_login(struct review *r, const struct hf_known_program *p,
			 const char *const *words)
{
	if (words[1] && strncmp(words[1], "--defaults-file=", strlen("--defaults-file=")) == 0)
		return;
	if (strcmp(r->user, "root") != 0)
		report_loss(r, "runs %s as %s, but a check runs as root; give root a login",
			    words[0], r->user);
	else if (r->host->exists(HF_FORMAT("/root/%s", p->login_file)))
		report_loss(r, "runs %s, but a check can't read /root/%s; move that file to /etc",
			    words[0], p->login_file);
}

static bool is_outside_path(const struct review *r, const char *name)
{
	return !r->sets_path && (r->host->exists(HF_FORMAT("/usr/local/bin/%s", name)) ||
				 r->host->exists(HF_FORMAT("/usr/local/sbin/%s", name)));
}

static void review_known(struct review *r, const struct hf_known_program *p,
			 const char *const *words)
{
	review_path(r, words[0]);
	if (p->is_harmless && !p->is_harmless(words))
		report_loss(r, "runs %s: %s", words[0], p->problem);
	if (is_outside_path(r, words[0]))
		report_loss(r,
			    "runs %s, but /usr/local is not in a check's PATH; write its full path",
			    words[0]);
	if (p->login_file)
		review_login(r, p, words);
	while (*++words) {
		const char *output = hf_known_program_output(p, words);

		if (output)
			review_output(r, output);
		else if (**words != '-')
			review_operand(r, p, *words);
	}
}

static void review_command(struct review *r, const char *const *words)
{
	const struct hf_known_program *p = hf_known_program_find(words[0]);
	const enum hf_known_kind kind = p ? p->kind : HF_KNOWN_READS;

	if (kind == HF_KNOWN_SHELL) {
		review_shell(r, words);
	} else if (kind == HF_KNOWN_WRAPS) {
		review_wrapped(r, words);
	} else if (kind != HF_KNOWN_PRINTS) {
		for (const char *const *word = words + 1; *word; word++)
			review_argument(r, *word);
		if (p)
			review_known(r, p, words);
		else if (!is_in_set(&r->functions, words[0]))
			review_file(r, words);
	}
}

void hf_script_review(struct hf_import *import, struct hf_location place, const char *const *words)
{
	const struct hf_statement *user = hf_import_find(place.statement->parent, "user", NULL)
						  ?: hf_import_find_global(import, "script_user");
	struct review r = {
		.import = import,
		.host = import->script_host,
		.place = place,
		.user = user ? hf_import_value(user) : "root",
		.script = "the command",
	};

	if (!r.host)
		return;
	review_command(&r, words);
	HF_EACH_IN (path, r.read.names, r.read.count)
		if (!is_in_set(&r.written, *path))
			report_loss(&r,
				    "uses %s, but a check has its own /tmp; move that file to /run",
				    *path);
}
