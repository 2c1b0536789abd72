// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/views/subject.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "lbctl/client/exported_vips.h"
#include "lbctl/client/names.h"
#include "lbctl/client/sums.h"
#include "lbctl/memory.h"
#include "lib/base/format.h"
#include "proto/hold.h"

const char *hf_subject_kind_name(enum hf_subject_kind kind)
{
	static const char *const names[] = { "backend", "service", "node" };

	return names[kind];
}

enum hf_subject_kind hf_subject_kind_parse(const char *text)
{
	enum hf_subject_kind kind = HF_SUBJECT_BACKEND;

	while (kind < HF_SUBJECT_KINDS && strcmp(text, hf_subject_kind_name(kind)) != 0)
		kind++;
	return kind;
}

const char *hf_subject_name_service(const Holdfast__ServiceState *s,
				    char name[HF_SUBJECT_NAME_SIZE])
{
	snprintf(name, HF_SUBJECT_NAME_SIZE, strchr(s->address, ':') ? "[%s]:%s/%s" : "%s:%s/%s",
		 s->address, HF_PORTS(s), s->protocol);
	return name;
}

static void add_subject(struct hf_subject **list, uint32_t *count, const struct hf_subject *subject)
{
	*list = hf_resize_array(*list, *count + 1, sizeof(**list));
	(*list)[(*count)++] = *subject;
}

const struct hf_node *hf_subjects_known_by(const struct hf_cluster *c, enum hf_subject_kind kind)
{
	static const enum hf_part parts[] = { HF_PART_BACKENDS, HF_PART_SERVICES, HF_PART_SYNCD };

	return hf_cluster_first_with(c, parts[kind]);
}

static void add_backend(struct hf_subject **list, uint32_t *count,
			const struct hf_backend_name *name, const Holdfast__BackendState *b,
			bool is_removed)
{
	struct hf_subject s = { .kind = HF_SUBJECT_BACKEND,
				.backend = b,
				.is_removed = is_removed };

	if (!hf_backend_name_matches(name, b))
		return;
	snprintf(s.name, sizeof(s.name), "%s/%s", b->pool, b->name);
	add_subject(list, count, &s);
}

/* Returns the matches of the first node that has any. Removed backends count only if no node lists
 * a match. */
static struct hf_subject *find_backends(const struct hf_cluster *c, const char *text,
					uint32_t *count)
{
	const struct hf_backend_name name = hf_backend_name_parse(text);
	struct hf_subject *list = NULL;

	for (uint32_t i = 0; i < c->count && !*count; i++)
		HF_EACH (b, c->nodes[i].backends, backends)
			add_backend(&list, count, &name, b, false);
	for (uint32_t i = 0; i < c->count && !*count; i++)
		HF_EACH (b, c->nodes[i].backends, removed)
			add_backend(&list, count, &name, b, true);
	return list;
}

static struct hf_subject *find_services(const struct hf_node *n, const char *text, uint32_t *count)
{
	struct hf_subject *list = NULL, s = { .kind = HF_SUBJECT_SERVICE };
	struct hf_service_name name;
	const char *pool = strncmp(text, "pool ", 5) == 0 ? text + 5 : text;
	const bool is_address = hf_service_name_parse(text, &name);

	HF_EACH (service, n->services, services) {
		if (strcmp(pool, service->pool) != 0 &&
		    !(is_address && hf_service_name_matches(&name, service)))
			continue;
		s.service = service;
		hf_subject_name_service(service, s.name);
		add_subject(&list, count, &s);
	}
	return list;
}

struct hf_subject *hf_subjects_find(const struct hf_cluster *c, enum hf_subject_kind kind,
				    const char *name, uint32_t *count)
{
	const struct hf_node *n = kind == HF_SUBJECT_NODE
					  ? hf_cluster_node(c, hf_hold_node_of(name) ?: name)
					  : hf_subjects_known_by(c, kind);
	struct hf_subject *list = NULL, s = { .kind = kind };

	*count = 0;
	if (!n)
		return NULL;
	if (kind == HF_SUBJECT_BACKEND)
		return find_backends(c, name, count);
	if (kind == HF_SUBJECT_SERVICE)
		return find_services(n, name, count);
	s.node = n;
	snprintf(s.name, sizeof(s.name), "%s", n->name);
	add_subject(&list, count, &s);
	return list;
}

bool hf_service_is_announced_by(const struct hf_node *n, const Holdfast__ServiceState *s)
{
	const Holdfast__VipState *v = hf_vip_on_node(n, s);

	return v && (hf_vip_is_exported(n->lbbgp, v) || hf_vip_has_other_route(v));
}

/* Whether the character `at`, next to a match, makes the match part of a longer name. `step` is -1
 * before the match, and 1 after it. A dot or colon after it counts only if a letter or digit
 * follows, as in an address. */
static bool continues_name(const char *at, int step)
{
	if (*at == '.' || *at == ':')
		return step < 0 || isalnum((unsigned char)at[1]);
	return isalnum((unsigned char)*at) || *at == '-' || *at == '_';
}

/* Whether the text has the name, and not only as a part of a longer one. A port may follow an IPv4
 * address. */
static bool mentions(const char *text, const char *name)
{
	for (const char *at = text; name[0] && (at = strstr(at, name)); at++) {
		const char *end = at + strlen(name);

		if ((at == text || !continues_name(at - 1, -1)) &&
		    (!continues_name(end, 1) || (*end == ':' && !strchr(name, ':'))))
			return true;
	}
	return false;
}

static bool mentions_pool(const char *text, const char *pool)
{
	return mentions(text, HF_FORMAT("pool %s", pool));
}

bool hf_problem_is_in_pool(const struct hf_problem *p, const char *pool)
{
	return p->pool && mentions(p->pools ? p->pools : p->pool, pool);
}

static bool is_of_service(const struct hf_problem *p, const Holdfast__ServiceState *s)
{
	for (uint32_t i = 0; i < p->service_count; i++)
		if (p->services[i]->port == s->port &&
		    strcmp(p->services[i]->address, s->address) == 0 &&
		    strcmp(p->services[i]->protocol, s->protocol) == 0)
			return true;
	if (p->vip)
		return strcmp(p->vip, s->address) == 0;
	if (p->service_count)
		return false;
	return p->pool ? hf_problem_is_in_pool(p, s->pool) : mentions(p->text, s->address);
}

bool hf_subject_has_problem(const struct hf_subject *s, const struct hf_problem *p)
{
	if (s->kind == HF_SUBJECT_SERVICE)
		return is_of_service(p, s->service);
	if (s->kind == HF_SUBJECT_BACKEND)
		return (!p->backend || strcmp(p->backend, s->backend->name) == 0) &&
		       hf_problem_is_in_pool(p, s->backend->pool);
	for (uint32_t i = 0; i < p->node_count; i++)
		if (p->nodes[i] == s->node)
			return true;
	return s->node->local && p->code == HOLDFAST__PROBLEM__CLUSTER_UNKNOWN;
}

const struct hf_problem *hf_subject_first_problem(const struct hf_subject *s,
						  const struct hf_problems *problems)
{
	HF_EACH_IN (p, problems->list, problems->count)
		if (hf_subject_has_problem(s, p))
			return p;
	return NULL;
}

const struct hf_problem *hf_subject_worst_problem(const struct hf_subject *s,
						  const struct hf_problems *problems)
{
	const struct hf_problem *p = hf_subject_first_problem(s, problems);

	return p && p->severity != HF_DOUBT ? p : NULL;
}

/* Texts name a backend as "NAME of pool POOL", "POOL/NAME", or in all pools as "NAME" or "+/NAME".
 */
static bool mentions_backend(const char *text, const struct hf_subject *s)
{
	const Holdfast__BackendState *b = s->backend;
	const char *in_pool = strstr(text, strchr(s->name, '/'));

	if (in_pool && in_pool > text && in_pool[-1] != '+')
		return mentions(text, s->name);
	return (mentions(text, b->name) || mentions(text, b->address)) &&
	       (mentions_pool(text, b->pool) || !strstr(text, "of pool "));
}

bool hf_subject_is_in_log(const struct hf_subject *s, const char *node, const char *text)
{
	if (s->kind == HF_SUBJECT_SERVICE)
		return mentions(text, s->service->address) || mentions_pool(text, s->service->pool);
	if (s->kind == HF_SUBJECT_BACKEND)
		return mentions_backend(text, s);
	/* A message is about a node if it names the node, or comes from it. Messages about pools
	 * don't count then, since all nodes log the same ones. */
	return mentions(text, s->name) || (strcmp(node, s->name) == 0 && !mentions(text, "pool"));
}
