// SPDX-License-Identifier: BSD-2-Clause
/* lbctl learn: takes over the open connections of IPVS, so that VIPs can move to the cluster
 * without breaking them. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "lbctl/changes/change.h"
#include "lbctl/changes/ipvs_connections.h"
#include "lbctl/message.h"
#include "lib/base/log.h"
#include "lib/base/time.h"

#define BATCH_SIZE 60 /* connections per message; this many fit even for IPv6 */
/* Limit of connections in flight to other nodes: half of syncd's queue for a member
 * (HF_CHANNEL_QUEUE). */
#define MAX_UNCONFIRMED	   30000
#define CONFIRM_TIMEOUT_MS 10000
#define SUBJECT		   "connections"

static const struct timespec poll_interval = { .tv_nsec = 20000000 };

struct state {
	const struct hf_context *context;
	/* Connections that have not been sent to lbnode yet. */
	struct hf_ipvs_connection batch[BATCH_SIZE];
	uint32_t count;
	uint32_t imported, without_service, without_backend;
	uint32_t invalid_lines; /* input lines that are not in ipvsadm's format */
	/* How many of `imported` have reached the nodes that store their records. */
	uint32_t confirmed;
	bool is_local_only, is_unconfirmed;
	char error[HF_QUERY_ERROR_SIZE]; /* "": none */
};

static void fill_flow(const struct hf_ipvs_connection *c, Holdfast__OpenFlow *f)
{
	holdfast__open_flow__init(f);
	f->client = hf_bytes_of_address(&c->client);
	f->vip = hf_bytes_of_address(&c->vip);
	f->backend = hf_bytes_of_address(&c->backend);
	f->client_port = c->client_port;
	f->vip_port = c->vip_port;
	f->protocol = c->protocol;
}

/* Sends a batch of connections to the local lbnode, and retries while its syncd accepts no more.
 * Returns NULL once lbnode has learnt them and has passed them to syncd (if that runs), or else an
 * error. */
static const char *send_with_retry(const struct state *s, struct hf_daemon_query *q,
				   const Holdfast__LearnFlows *body, Holdfast__Learnt *learnt)
{
	const struct hf_ms start = hf_now();
	const char *error;

	for (;; nanosleep(&poll_interval, NULL)) {
		memset(q, 0, sizeof(*q));
		q->local = true;
		hf_query_set_lbnode_request(q, "learn", &body->base);
		error = hf_change_request(s->context, q);
		if (error)
			return error;
		*learnt = *((Holdfast__FromNode *)q->answer)->learnt;
		if (!learnt->is_late)
			return NULL;
		if (hf_now().ms - start.ms > CONFIRM_TIMEOUT_MS)
			return "its syncd accepts no more records; is it stopped?";
		hf_query_free_answers(q, 1);
	}
}

/* Sends the connections in s->batch to the local lbnode. `total` is 0 except in the last message,
 * where it is the number of connections in all batches, for lbnode's log. */
static void send_batch(struct state *s, uint32_t total)
{
	static struct hf_daemon_query q;
	Holdfast__OpenFlow flows[BATCH_SIZE], *list[BATCH_SIZE];
	Holdfast__LearnFlows body = HOLDFAST__LEARN_FLOWS__INIT;
	Holdfast__Learnt learnt = HOLDFAST__LEARNT__INIT;
	const char *error;

	if (s->error[0] || (!s->count && !total))
		return;
	for (uint32_t i = 0; i < s->count; i++) {
		fill_flow(&s->batch[i], &flows[i]);
		list[i] = &flows[i];
	}
	body.flows = list;
	body.n_flows = s->count;
	body.total = total;
	body.author = (char *)s->context->by;
	s->count = 0;
	error = send_with_retry(s, &q, &body, &learnt);
	if (error)
		snprintf(s->error, sizeof(s->error), "%s", error);
	s->imported += learnt.taken;
	s->without_service += learnt.without_service;
	s->without_backend += learnt.without_backend;
	s->is_local_only |= learnt.is_alone;
	hf_query_free_answers(&q, 1);
}

/* Whether other nodes have confirmed all records that this node's syncd got before `since`. */
static bool is_confirmed(const struct state *s, struct hf_ms since)
{
	HF_SCOPED_CLUSTER *c = hf_gather(s->context->instance, HF_PART_SYNCD, HF_HERE);
	const struct hf_node *local = hf_cluster_local(c);

	return local && local->syncd && local->syncd->behind_ms < hf_now().ms - since.ms;
}

/* Waits until the connections sent so far have reached their owners (the nodes that store their
 * records). The first is_confirmed() is only a barrier: when the local syncd answers, it has read
 * the records. The final hf_gather() is a barrier, too: each lbnode answers only after it has read
 * the records that its syncd sent before. */
static void wait_for_owners(struct state *s)
{
	struct hf_ms start = hf_now(), since;

	if (s->error[0] || s->is_local_only || s->is_unconfirmed || s->confirmed == s->imported)
		return;
	is_confirmed(s, start);
	since = hf_now();
	do {
		nanosleep(&poll_interval, NULL);
		s->is_unconfirmed = hf_now().ms - start.ms > CONFIRM_TIMEOUT_MS;
	} while (!s->is_unconfirmed && !is_confirmed(s, since));
	hf_cluster_free(hf_gather(s->context->instance, HF_PART_FACTS, NULL));
	s->confirmed = s->imported;
}

static void import_connections(struct state *s, FILE *file)
{
	enum hf_ipvs_line kind;
	char *line = NULL;
	size_t capacity = 0;

	while (!s->error[0] && getline(&line, &capacity, file) >= 0) {
		line[strcspn(line, "\n")] = '\0';
		kind = hf_ipvs_parse_line(line, &s->batch[s->count]);
		s->invalid_lines += kind == HF_IPVS_INVALID;
		if (kind == HF_IPVS_OPEN && ++s->count == BATCH_SIZE)
			send_batch(s, 0);
		if (s->imported - s->confirmed >= MAX_UNCONFIRMED)
			wait_for_owners(s);
	}
	free(line);
	send_batch(s, s->imported + s->count);
	wait_for_owners(s);
}

static int report_result(const struct state *s)
{
	uint32_t lost = s->without_service + s->without_backend;

	if (s->error[0]) {
		hf_change_report(s->context, false, SUBJECT, "lbnode: %s", s->error);
		return HF_EXIT_FAILED;
	}
	if (!s->imported && !lost) {
		hf_change_report(
			s->context, false, SUBJECT,
			"no open connections; the input must be the output of `ipvsadm -Lnc`%s",
			s->invalid_lines ? ", but has other lines" : "");
		return HF_EXIT_FAILED;
	}
	hf_change_report(s->context, true, SUBJECT, "%u are known %s", s->imported,
			 s->is_local_only ? "to this node only, because its syncd does not answer"
			 : s->is_unconfirmed
				 ? "here, but some nodes have not confirmed them; `lbctl "
				   "sync --here` shows which"
				 : "to the cluster");
	if (s->without_service)
		hf_change_report(s->context, false, SUBJECT,
				 "%u are for no service here (lbctl services)", s->without_service);
	if (s->without_backend)
		hf_change_report(
			s->context, false, SUBJECT,
			"%u are with servers that are not backends of their pool (lbctl backends)",
			s->without_backend);
	if (s->invalid_lines)
		hf_change_report(s->context, false, SUBJECT,
				 "%u lines are not output of `ipvsadm -Lnc`", s->invalid_lines);
	return lost || s->invalid_lines || s->is_local_only || s->is_unconfirmed ? HF_EXIT_FAILED
										 : HF_EXIT_OK;
}

int hf_command_learn(const struct hf_context *context)
{
	bool is_stdin = strcmp(context->args[0], "-") == 0;
	FILE *file = is_stdin ? stdin : fopen(context->args[0], "re");
	struct state state = { .context = context };

	if (!file) {
		hf_error("can't read %s: %s", context->args[0], strerror(errno));
		return HF_EXIT_USAGE;
	}
	import_connections(&state, file);
	if (!is_stdin)
		fclose(file);
	return report_result(&state);
}
