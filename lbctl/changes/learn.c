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

#define A_MESSAGE  60	 /* connections in a message; as many of IPv6 fit */
#define AT_ONCE	   30000 /* half of syncd's queue for a member (HF_CHANNEL_QUEUE) */
#define CONFIRM_MS 10000
#define ABOUT	   "connections"

static const struct timespec a_moment = { .tv_nsec = 20000000 };

struct lesson {
	const struct hf_context *context;
	struct hf_ipvs_connection next[A_MESSAGE]; /* not sent yet */
	uint32_t count;
	uint32_t taken, without_service, without_backend;
	uint32_t strange;   /* lines that are not ipvsadm's */
	uint32_t confirmed; /* those of `taken` that have reached their owners */
	bool is_alone, is_unconfirmed;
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

/* Returns NULL if the node has learnt the connections, and has passed them to its syncd, if it
 * runs. Returns an error otherwise. */
static const char *ask(const struct lesson *l, struct hf_question_to *q,
		       const Holdfast__LearnFlows *body, Holdfast__Learnt *learnt)
{
	const struct hf_ms began = hf_now();
	const char *why;

	for (;; nanosleep(&a_moment, NULL)) {
		memset(q, 0, sizeof(*q));
		q->local = true;
		hf_ask_lbnode(q, "learn", &body->base);
		why = hf_change_request(l->context, q);
		if (why)
			return why;
		*learnt = *((Holdfast__FromNode *)q->answer)->learnt;
		if (!learnt->is_late)
			return NULL;
		if (hf_now().ms - began.ms > CONFIRM_MS)
			return "its syncd accepts no more records; is it stopped?";
		hf_ask_free(q, 1);
	}
}

/* Sends the connections in l->next. `total` is the sum of all, in the last message only: the node
 * logs it. */
static void tell(struct lesson *l, uint32_t total)
{
	static struct hf_question_to q;
	Holdfast__OpenFlow flows[A_MESSAGE], *list[A_MESSAGE];
	Holdfast__LearnFlows body = HOLDFAST__LEARN_FLOWS__INIT;
	Holdfast__Learnt learnt = HOLDFAST__LEARNT__INIT;
	const char *why;

	if (l->error[0] || (!l->count && !total))
		return;
	for (uint32_t i = 0; i < l->count; i++) {
		fill_flow(&l->next[i], &flows[i]);
		list[i] = &flows[i];
	}
	body.flows = list;
	body.n_flows = l->count;
	body.total = total;
	body.author = (char *)l->context->by;
	l->count = 0;
	why = ask(l, &q, &body, &learnt);
	if (why)
		snprintf(l->error, sizeof(l->error), "%s", why);
	l->taken += learnt.taken;
	l->without_service += learnt.without_service;
	l->without_backend += learnt.without_backend;
	l->is_alone |= learnt.is_alone;
	hf_ask_free(&q, 1);
}

/* Whether other nodes have confirmed all records that this node's syncd got before `since`. */
static bool is_confirmed(const struct lesson *l, struct hf_ms since)
{
	HF_SCOPED_CLUSTER *c = hf_gather(l->context->instance, HF_PART_SYNCD, HF_HERE);
	const struct hf_node *here = hf_cluster_local(c);

	return here && here->syncd && here->syncd->behind_ms < hf_now().ms - since.ms;
}

/* Waits until the owners have all records sent so far. The first is_confirmed() only makes sure
 * that syncd has read them. At the end, each lbnode is asked for its facts: it answers after it has
 * read the records that its syncd sent before. */
static void wait_for_owners(struct lesson *l)
{
	struct hf_ms began = hf_now(), since;

	if (l->error[0] || l->is_alone || l->is_unconfirmed || l->confirmed == l->taken)
		return;
	is_confirmed(l, began);
	since = hf_now();
	do {
		nanosleep(&a_moment, NULL);
		l->is_unconfirmed = hf_now().ms - began.ms > CONFIRM_MS;
	} while (!l->is_unconfirmed && !is_confirmed(l, since));
	hf_cluster_free(hf_gather(l->context->instance, HF_PART_FACTS, NULL));
	l->confirmed = l->taken;
}

static void read_list(struct lesson *l, FILE *file)
{
	enum hf_ipvs_line kind;
	char *line = NULL;
	size_t room = 0;

	while (!l->error[0] && getline(&line, &room, file) >= 0) {
		line[strcspn(line, "\n")] = '\0';
		kind = hf_ipvs_read(line, &l->next[l->count]);
		l->strange += kind == HF_IPVS_STRANGE;
		if (kind == HF_IPVS_OPEN && ++l->count == A_MESSAGE)
			tell(l, 0);
		if (l->taken - l->confirmed >= AT_ONCE)
			wait_for_owners(l);
	}
	free(line);
	tell(l, l->taken + l->count);
	wait_for_owners(l);
}

static int tell_result(const struct lesson *l)
{
	uint32_t lost = l->without_service + l->without_backend;

	if (l->error[0]) {
		hf_change_report(l->context, false, ABOUT, "lbnode: %s", l->error);
		return HF_EXIT_FAILED;
	}
	if (!l->taken && !lost) {
		hf_change_report(
			l->context, false, ABOUT,
			"no open connections; the input must be the output of `ipvsadm -Lnc`%s",
			l->strange ? ", but has other lines" : "");
		return HF_EXIT_FAILED;
	}
	hf_change_report(l->context, true, ABOUT, "%u are known %s", l->taken,
			 l->is_alone ? "to this node only, because its syncd does not answer"
			 : l->is_unconfirmed
				 ? "here, but some nodes have not confirmed them; `lbctl "
				   "sync --here` shows which"
				 : "to the cluster");
	if (l->without_service)
		hf_change_report(l->context, false, ABOUT,
				 "%u are for no service here (lbctl services)", l->without_service);
	if (l->without_backend)
		hf_change_report(
			l->context, false, ABOUT,
			"%u are with servers that are not backends of their pool (lbctl backends)",
			l->without_backend);
	if (l->strange)
		hf_change_report(l->context, false, ABOUT,
				 "%u lines are not output of `ipvsadm -Lnc`", l->strange);
	return lost || l->strange || l->is_alone || l->is_unconfirmed ? HF_EXIT_FAILED : HF_EXIT_OK;
}

int hf_command_learn(const struct hf_context *context)
{
	bool is_input = strcmp(context->args[0], "-") == 0;
	FILE *file = is_input ? stdin : fopen(context->args[0], "re");
	struct lesson lesson = { .context = context };

	if (!file) {
		hf_error("can't read %s: %s", context->args[0], strerror(errno));
		return HF_EXIT_USAGE;
	}
	read_list(&lesson, file);
	if (!is_input)
		fclose(file);
	return tell_result(&lesson);
}
