// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/changes/probes.h"

#include <netinet/in.h>
#include <sodium.h>
#include <string.h>
#include <unistd.h>

#include "lbctl/client/gather.h"
#include "lbctl/message.h"
#include "lib/base/time.h"
#include "proto/state.h"

#define POLL_MS		  20
#define DEFAULT_PORT	  443
#define ANSWER_TIMEOUT_MS 1200 /* a lost SYN is repeated after a second */

static const Holdfast__Probed *query_probe(struct hf_probe_run *run,
					   const Holdfast__ProbeAsk *request)
{
	const Holdfast__Probed *probed;

	hf_query_free_answers(&run->query, 1);
	hf_query_set_node(run->node, &run->query);
	hf_query_set_lbnode_request(&run->query, "probe", &request->base);
	hf_query_run(run->instance, &run->query, 1, HF_CHANGE_TIMEOUT_MS);
	probed = hf_answer_body(&run->query, "probed");
	return probed && !probed->error[0] ? probed : NULL;
}

const Holdfast__Probed *hf_probe_next_page(struct hf_probe_run *run)
{
	const Holdfast__ServiceState *s = run->service;
	Holdfast__ProbeAsk request = HOLDFAST__PROBE_ASK__INIT;
	const Holdfast__Probed *probed;
	struct hf_prefix vips;

	if ((strcmp(s->protocol, "tcp") != 0 && strcmp(s->protocol, "all") != 0) ||
	    hf_prefix_parse(s->address, &vips) < 0)
		return NULL;
	request.vip = hf_bytes_of_address(&vips.address);
	request.port = s->port ?: DEFAULT_PORT;
	request.protocol = IPPROTO_TCP;
	request.session = randombytes_random() | 1;
	request.from = run->from;
	request.knock = run->knocks;
	request.begin = true;
	probed = query_probe(run, &request);
	request.begin = false;
	for (const int64_t deadline = hf_now().ms + run->timeout_ms;
	     probed && !run->is_decided(probed) && hf_now().ms < deadline;) {
		usleep(POLL_MS * 1000);
		probed = query_probe(run, &request);
	}
	run->from = probed && probed->next > run->from ? probed->next : 0;
	return probed;
}

bool hf_probe_is_conclusive(const Holdfast__ServiceState *s)
{
	return strcmp(s->protocol, "tcp") == 0 && s->port && !s->last_port &&
	       !strchr(s->address, '/');
}

bool hf_probe_has_answered(const Holdfast__ProbedBackend *b)
{
	return strcmp(b->result, "answers") == 0;
}

/* The probing node's own backend does not count, since local connections pass other rules. */
static bool is_singled_out(const Holdfast__Probed *probed, const char *backend)
{
	bool has_failed = false, has_other_answered = false;

	HF_EACH (b, probed, backends)
		if (!b->is_own && strcmp(b->name, backend) == 0)
			has_failed = !hf_probe_has_answered(b) && !b->error[0];
		else if (!b->is_own)
			has_other_answered |= hf_probe_has_answered(b);
	return has_failed && has_other_answered;
}

static bool have_all_answered(const Holdfast__Probed *probed)
{
	HF_EACH (b, probed, backends)
		if (hf_probe_is_counted_on(b) && strcmp(b->result, "silent") == 0)
			return false;
	return true;
}

bool hf_probe_singles_out(const char *instance, const struct hf_node *node,
			  const Holdfast__ServiceState *service, const char *backend)
{
	struct hf_probe_run run = { instance,	       node,	      service, ANSWER_TIMEOUT_MS,
				    have_all_answered, .knocks = true };
	const bool is_alone = hf_probe_is_conclusive(service) &&
			      is_singled_out(hf_probe_next_page(&run), backend);

	hf_query_free_answers(&run.query, 1);
	return is_alone;
}

bool hf_probe_is_counted_on(const Holdfast__ProbedBackend *b)
{
	return strcmp(b->state, hf_usable_state_name(HF_USABLE_UP)) == 0 ||
	       strcmp(b->state, hf_usable_state_name(HF_USABLE_STARTING)) == 0;
}
