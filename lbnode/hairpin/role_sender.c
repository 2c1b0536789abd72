// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/hairpin/role_sender.h"

#include <stdlib.h>

#include "lbnode/hairpin/core/host_roles.h"
#include "lbnode/homes/agent_client.h"
#include "lbnode/homes/home_updater.h"
#include "lbnode/plan/core/backends.h"
#include "lbnode/plan/planner.h"
#include "lib/base/array.h"
#include "lib/base/step.h"

#define PARALLEL_SENDS	 16
#define SEND_TIMEOUT_MS	 4000
#define RETRY_MS	 2000
#define FIND_INTERVAL_MS 500 /* how soon an lbhost that has started is noticed */
/* The last node's word counts, so a wrong one lasts until some node repeats its own. */
#define REPEAT_MS	   10000
#define REPEAT_MS_PER_HOST 50
/* Roles outlast the nodes' probes by this long, and longer if there are so many backends that
 * probes are rare. */
#define LIFETIME_S	    10
#define BACKENDS_PER_SECOND 150

#define LBHOST_VERSION_WITH_ROLES 4

struct role_send {
	struct hf_agent_client client;
	struct host_record *record; /* NULL: this one is unused */
	uint8_t *bytes;
};

struct host_record {
	uint64_t digest; /* of the roles that were last sent */
	struct hf_ms sent_at;
	bool is_sending, has_failed;
};

struct hf_role_sender {
	const struct hf_planner *planner;
	const struct hf_backends *backends;
	const struct hf_home_updater *home_updater;
	/* The members whose lbhost takes roles, sorted by its ticket. */
	struct hf_host_member *members;
	uint32_t member_count;
	uint64_t generation; /* of the plan that they are from */
	struct hf_ms found_at;
	bool has_pending; /* some host may need its roles before the members are found again */
	struct host_record record[HF_MAX_BACKENDS]; /* by a host's first backend */
	struct role_send send[PARALLEL_SENDS];
};

static int on_roles_confirmed(void *context, const uint8_t *bytes, size_t length)
{
	(void)context;
	(void)bytes;
	(void)length;
	return 0;
}

static void on_roles_sent(void *context, int err)
{
	struct role_send *send = context;

	send->record->is_sending = false;
	send->record->has_failed = err;
	send->record = NULL;
	free(send->bytes);
}

struct hf_role_sender *hf_role_sender_new(const struct hf_planner *planner,
					  const struct hf_backends *backends,
					  const struct hf_home_updater *home_updater)
{
	struct hf_role_sender *s = calloc(1, sizeof(*s));

	if (!s)
		return NULL;
	s->planner = planner;
	s->backends = backends;
	s->home_updater = home_updater;
	return s;
}

void hf_role_sender_stop(struct hf_role_sender *s)
{
	for (int i = 0; s && i < PARALLEL_SENDS; i++)
		if (s->send[i].record)
			hf_agent_client_close(&s->send[i].client, -ECANCELED);
}

void hf_role_sender_delete(struct hf_role_sender *s)
{
	if (s)
		free(s->members);
	free(s);
}

static void add_member(struct hf_role_sender *s, uint16_t pool, const struct hf_backend_status *b)
{
	const uint16_t id = hf_backends_id(s->backends, b->member.identity);
	const struct hf_agent_state *agent = hf_home_updater_agent(s->home_updater, id);

	if (id != HF_NO_BACKEND && agent->list_port &&
	    !hf_agent_is_older_than(agent, LBHOST_VERSION_WITH_ROLES, s->found_at) &&
	    HF_ARRAY_RESERVE(s->members, s->member_count + 1))
		s->members[s->member_count++] =
			(struct hf_host_member){ agent->ticket, id, pool, hf_role_of_backend(b),
						 hf_backend_is_unlisted(b) };
}

static void find_members(struct hf_role_sender *s, const struct hf_plan *plan)
{
	HF_TIMED_STEP("finding the backends' roles");

	s->generation = hf_planner_generation(s->planner);
	s->found_at = hf_now();
	s->member_count = 0;
	for (uint32_t p = 0; p < plan->config->pool_count; p++)
		for (uint32_t i = 0; i < hf_plan_total_backends(&plan->pools[p]); i++)
			add_member(s, p, &plan->pools[p].backends[i]);
	hf_host_members_sort(s->members, s->member_count);
	s->has_pending = s->member_count;
}

static void start_send(struct hf_role_sender *s, struct role_send *send, const struct hf_plan *plan,
		       struct hf_host_members host)
{
	const uint16_t id = host.first->backend;
	const struct hf_conn_list_request request = { .has_roles = true,
						      .service_count = plan->config->service_count,
						      .ticket = host.first->host };
	const size_t size = HF_CONN_LIST_REQUEST_SIZE + HF_ROLES_SIZE(request.service_count);
	struct hf_service_roles *roles = hf_host_roles_new(
		plan, host, LIFETIME_S + s->backends->id_end / BACKENDS_PER_SECOND);

	send->bytes = roles ? malloc(size) : NULL;
	if (send->bytes) {
		hf_conn_list_write_request(send->bytes, &request);
		hf_service_roles_write(send->bytes + HF_CONN_LIST_REQUEST_SIZE, roles);
		send->client = (struct hf_agent_client){ .request = send->bytes,
							 .request_size = size,
							 .on_data = on_roles_confirmed,
							 .on_done = on_roles_sent,
							 .context = send };
		send->record = &s->record[id];
		*send->record = (struct host_record){ .digest = hf_host_roles_digest(plan, host),
						      .sent_at = hf_now(),
						      .is_sending = true };
		hf_home_updater_connect(s->home_updater, &send->client, id,
					hf_home_updater_agent(s->home_updater, id)->list_port);
	}
	free(roles);
}

static bool is_due(const struct hf_role_sender *s, const struct hf_plan *plan,
		   struct hf_host_members host, struct hf_ms now)
{
	const struct host_record *r = &s->record[host.first->backend];
	const int64_t age = now.ms - r->sent_at.ms;

	return r->digest != hf_host_roles_digest(plan, host) ||
	       age >= (r->has_failed ? RETRY_MS
				     : REPEAT_MS + (int64_t)s->member_count * REPEAT_MS_PER_HOST);
}

/* Starts the sends that are due. Returns whether some must wait. */
static bool start_sends(struct hf_role_sender *s, const struct hf_plan *plan, struct hf_ms now)
{
	const struct hf_host_member *end = s->members + s->member_count;
	struct role_send *send = s->send;
	struct hf_host_members host;
	bool must_wait = false;

	for (const struct hf_host_member *m = s->members; m < end; m += host.count) {
		host = hf_host_members_at(m, end);
		if (!is_due(s, plan, host, now))
			continue;
		while (send < s->send + PARALLEL_SENDS && send->record)
			send++;
		if (send == s->send + PARALLEL_SENDS)
			return true;
		if (s->record[m->backend].is_sending)
			must_wait = true;
		else
			start_send(s, send, plan, host);
	}
	return must_wait;
}

void hf_role_sender_tick(struct hf_role_sender *s)
{
	const struct hf_plan *plan = hf_planner_plan(s->planner);
	const struct hf_ms now = hf_now();

	for (int i = 0; i < PARALLEL_SENDS; i++)
		if (s->send[i].record)
			hf_agent_client_check_timeout(&s->send[i].client, HF_MS(SEND_TIMEOUT_MS));
	if (s->generation != hf_planner_generation(s->planner) ||
	    now.ms - s->found_at.ms >= FIND_INTERVAL_MS)
		find_members(s, plan);
	if (s->has_pending)
		s->has_pending = start_sends(s, plan, now);
}
