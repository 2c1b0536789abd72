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

#define POLL_MS	     20
#define DEFAULT_PORT 443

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

bool hf_probe_is_counted_on(const Holdfast__ProbedBackend *b)
{
	return strcmp(b->state, hf_usable_state_name(HF_USABLE_UP)) == 0 ||
	       strcmp(b->state, hf_usable_state_name(HF_USABLE_STARTING)) == 0;
}
