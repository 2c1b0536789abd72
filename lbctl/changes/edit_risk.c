// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/changes/edit_risk.h"

#include <netinet/in.h>
#include <string.h>
#include <sys/param.h>

#include "lbctl/changes/probes.h"
#include "lib/base/format.h"
#include "lib/base/time.h"
#include "lib/config/digest.h"

/* No further service is examined after this time, so that a change stays quick. */
#define BUDGET_MS	  300
#define ANSWER_TIMEOUT_MS 300

/* A service's pool before and after the edit. */
struct pool_pair {
	const struct hf_config_pool *old, *next;
	uint32_t old_cursor, next_cursor;
};

enum answerers { NO_SERVER, ONLY_LOST_SERVERS, KEPT_SERVER };

/* Goes on from the last match, since most backends keep their order. */
static const struct hf_config_backend *
find_backend(const struct hf_config_pool *pool, const struct hf_address *address, uint32_t *cursor)
{
	for (uint32_t tried = 0; tried < pool->backend_count; tried++) {
		const struct hf_config_backend *b =
			&pool->backends[(*cursor)++ % pool->backend_count];

		if (hf_address_equal(&b->address, address))
			return b;
	}
	return NULL;
}

static bool keeps_tunnel(const struct pool_pair *p)
{
	return p->old->encapsulation == p->next->encapsulation &&
	       p->old->gue_port == p->next->gue_port;
}

/* `b` is NULL for the servers that the pool finds by discovery. */
static bool keeps_server(struct pool_pair *p, const struct hf_config_backend *b)
{
	const struct hf_config_backend *same;

	if (!b)
		return keeps_tunnel(p) &&
		       hf_config_is_same_discovery(&p->old->discover, &p->next->discover);
	same = find_backend(p->next, &b->address, &p->next_cursor);
	return keeps_tunnel(p) && same && same->port == b->port &&
	       same->encapsulation == b->encapsulation && (b->is_drained || !same->is_drained);
}

static bool keeps_all_servers(struct pool_pair *p)
{
	HF_EACH_IN (b, p->old->backends, p->old->backend_count)
		if (!keeps_server(p, b))
			return false;
	return !hf_config_has_discovery(&p->old->discover) || keeps_server(p, NULL);
}

static bool is_decided(const Holdfast__Probed *probed)
{
	HF_EACH (b, probed, backends)
		if (hf_probe_is_counted_on(b) && strcmp(b->result, "silent") == 0)
			return false;
	return true;
}

/* The node's own server takes no tunnel, so its answer says nothing about a change of that. */
static enum answerers classify_page(struct pool_pair *p, const Holdfast__Probed *probed)
{
	enum answerers found = NO_SERVER;
	struct hf_address address;

	HF_EACH (b, probed, backends) {
		if (!hf_probe_is_counted_on(b) || !hf_probe_has_answered(b) ||
		    (b->is_own && !keeps_tunnel(p)) || hf_address_parse(b->address, &address) < 0)
			continue;
		if (keeps_server(p, find_backend(p->old, &address, &p->old_cursor)))
			return KEPT_SERVER;
		found = ONLY_LOST_SERVERS;
	}
	return found;
}

static enum answerers probe_service(struct pool_pair *p, struct hf_probe_run run,
				    struct hf_ms deadline)
{
	enum answerers found = NO_SERVER;

	do {
		const enum answerers page = classify_page(p, hf_probe_next_page(&run));

		found = MAX(found, page);
	} while (run.from && found != KEPT_SERVER && hf_now().ms < deadline.ms);
	hf_query_free_answers(&run.query, 1);
	return found;
}

static bool is_service(const Holdfast__ServiceState *state, const struct hf_config_service *s)
{
	return s->protocol == IPPROTO_TCP && state->port == s->port &&
	       hf_probe_is_conclusive(state) &&
	       strcmp(state->address, HF_ADDRESS_STR(&s->vips.address)) == 0;
}

/* Whether the service keeps all its servers, or one that answers. */
static bool is_served_as_before(struct hf_edit_risk *risk, const char *instance,
				const struct hf_comparison *c, const struct hf_config_service *s,
				struct hf_ms deadline)
{
	const Holdfast__Services *running = c->node->services;
	struct pool_pair p = { hf_pool_of_service(c->old, s), &c->next->pools[s->pool], 0, 0 };
	struct hf_probe_run run = { instance, c->node, .timeout_ms = ANSWER_TIMEOUT_MS,
				    .is_decided = is_decided };

	if (keeps_all_servers(&p))
		return true;
	for (size_t i = 0; i < running->n_services; i++) {
		enum answerers found;

		if (!is_service(running->services[i], s))
			continue;
		run.service = running->services[i];
		found = probe_service(&p, run, deadline);
		risk->needs_probe[i] = found == ONLY_LOST_SERVERS;
		return found == KEPT_SERVER;
	}
	return false;
}

void hf_edit_risk_assess(struct hf_edit_risk *risk, const char *instance,
			 const struct hf_comparison *c)
{
	const struct hf_ms deadline = HF_MS(hf_now().ms + BUDGET_MS);

	HF_EACH_IN (s, c->next->services, c->next->service_count) {
		const struct hf_config_pool *old = hf_pool_of_service(c->old, s);
		const struct hf_config_check *check = &c->next->pools[s->pool].check;

		if (!old || (hf_now().ms < deadline.ms &&
			     is_served_as_before(risk, instance, c, s, deadline) &&
			     hf_config_check_digest(&old->check) == hf_config_check_digest(check)))
			continue;
		risk->is_uncertain = true;
		risk->longest_timeout_ms = MAX(risk->longest_timeout_ms, check->timeout_ms);
	}
}
