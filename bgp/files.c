// SPDX-License-Identifier: BSD-2-Clause
#include "bgp/files.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/base/format.h"
#include "lib/base/replace_file.h"
#include "lib/socket/program.h"
#include "lib/base/log.h"
#include "lib/base/text_file.h"

#define FILE_MAX (8 << 20) /* the largest include file has a tenth of this size */
#define NODE	 "node"	   /* a line of the drains file that means: all VIPs are drained */
/* lbbgp 0.5.0 trusts the DECISION lines of the drains file only if it has this line. */
#define DECISIONS "decisions"
#define DECISION  "decision " /* followed by: version, 1 if drained or else 0, VIP */
#define ORIGIN	  "by " /* followed by, with tabs between them: VIP or NODE, time, author, reason */

#define DRAINS_PATH(instance) HF_FORMAT(HF_BGP_STATE_DIRECTORY "/%s.drained", instance)
#define LEASE_PATH(instance)  HF_FORMAT(HF_BGP_DIRECTORY "/%s.lease", instance)

char *hf_file_read(const char *path)
{
	char *text;

	hf_text_file_read(path, FILE_MAX, &text);
	return text;
}

bool hf_file_has_content(const char *path, const char *text)
{
	char *content = hf_file_read(path);
	bool same = content && strcmp(content, text) == 0;

	free(content);
	return same;
}

int hf_file_write(const char *path, const char *text, bool durable)
{
	const struct hf_new_file file = { text, strlen(text), .mode = 0644, .is_generated = true,
					  .is_volatile = !durable };

	return hf_file_has_content(path, text) ? 0 : hf_replace_file(path, &file);
}

static void load_decision(const char *text, struct hf_announcer *a, struct hf_ms now)
{
	char *rest;
	const uint64_t version = strtoull(text, &rest, 10);
	const bool is_drained = strncmp(rest, " 1 ", 3) == 0;
	struct hf_prefix vip;

	if (version && (is_drained || strncmp(rest, " 0 ", 3) == 0) &&
	    hf_prefix_parse(rest + 3, &vip) == 0)
		hf_announcer_set_decision(a, &vip, (struct hf_vip_decision){ version, is_drained },
					  now);
}

static void load_origin(char *text, struct hf_announcer *a)
{
	const char *name = strsep(&text, "\t"), *set_at = strsep(&text, "\t");
	const char *author = strsep(&text, "\t");
	struct hf_prefix prefix;
	struct hf_vip *vip = hf_prefix_parse(name, &prefix) ? NULL : hf_announcer_find(a, &prefix);
	struct hf_drain_origin *origin = vip ? &vip->origin : &a->origin;

	if (!text || (!vip && strcmp(name, NODE) != 0))
		return;
	origin->set_at = strtoull(set_at, NULL, 10);
	snprintf(origin->author, sizeof(origin->author), "%s", author);
	snprintf(origin->reason, sizeof(origin->reason), "%s", text);
	hf_text_sanitize(origin->author);
	hf_text_sanitize(origin->reason);
}

void hf_drains_load(const char *instance, struct hf_announcer *a, struct hf_ms now)
{
	char *text = hf_file_read(DRAINS_PATH(instance));
	char *rest = text, *line;
	struct hf_prefix vip;

	while (text && (line = strsep(&rest, "\n"))) {
		if (strncmp(line, DECISION, strlen(DECISION)) == 0)
			load_decision(line + strlen(DECISION), a, now);
		else if (strncmp(line, ORIGIN, strlen(ORIGIN)) == 0)
			load_origin(line + strlen(ORIGIN), a);
		else if (strcmp(line, NODE) == 0)
			hf_announcer_drain(a, NULL, true, now);
		else if (hf_prefix_parse(line, &vip) == 0)
			hf_announcer_drain(a, &vip, true, now);
	}
	free(text);
}

static void write_drain(FILE *out, const char *name, const struct hf_drain_origin *origin)
{
	fprintf(out, "%s\n", name);
	if (origin->set_at)
		fprintf(out, ORIGIN "%s\t%llu\t%s\t%s\n", name, (unsigned long long)origin->set_at,
			origin->author, origin->reason);
}

static void write_drains(FILE *out, const struct hf_announcer *a)
{
	char text[HF_ADDRESS_TEXT];

	if (a->drained)
		write_drain(out, NODE, &a->origin);
	fprintf(out, DECISIONS "\n");
	for (const struct hf_vip *vip = a->vips; vip < a->vips + a->count; vip++) {
		hf_vips_format(&vip->facts.prefix, text);
		if (vip->drained)
			write_drain(out, text, &vip->origin);
		if (vip->decision.version)
			fprintf(out, DECISION "%llu %d %s\n",
				(unsigned long long)vip->decision.version, vip->decision.is_drained,
				text);
	}
}

int hf_drains_save(const char *instance, const struct hf_announcer *a)
{
	char *list = NULL;
	size_t size;
	FILE *out = open_memstream(&list, &size);
	int err = -ENOMEM;

	if (out) {
		write_drains(out, a);
		if (fclose(out) == 0)
			err = hf_file_write(DRAINS_PATH(instance), list, true);
	}
	if (err)
		hf_error("can't write %s: %s; a restart of lbbgp will announce the drained VIPs "
			 "again",
			 DRAINS_PATH(instance), strerror(-err));
	free(list);
	return err;
}

struct hf_ms hf_lease_end_load(const char *instance)
{
	char *text = hf_file_read(LEASE_PATH(instance));
	struct hf_ms until = HF_MS(text ? strtoll(text, NULL, 10) : HF_NEVER);

	free(text);
	return until;
}

void hf_lease_end_save(const char *instance, struct hf_ms until)
{
	hf_file_write(LEASE_PATH(instance), HF_FORMAT("%lld\n", (long long)until.ms), false);
}
