// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/health/probes/probe.h"

#include <netinet/in.h>
#include <netinet/tcp.h>

#include "lbnode/health/probes/probe_ops.h"
#include "lib/daemon/child.h"
#include "lib/packet/returns.h"

struct hf_prober *hf_prober_new(uv_loop_t *loop)
{
	struct hf_prober *prober = calloc(1, sizeof(*prober));

	if (prober)
		prober->loop = loop;
	return prober;
}

void hf_prober_delete(struct hf_prober *prober)
{
	if (!prober)
		return;
	hf_child_stop(prober->child);
	hf_hash_clear(&prober->exchanges);
	free(prober);
}

int hf_probe_mark_socket(int fd, uint32_t mark)
{
	/* This MSS fits into any network's MTU with any tunnel's header. UDP sockets reject the
	 * option, and don't need it. */
	const int mss = 1200, ttl = HF_CHECK_TTL;

	if (!mark)
		return 0;
	setsockopt(fd, IPPROTO_TCP, TCP_MAXSEG, &mss, sizeof(mss));
	setsockopt(fd, IPPROTO_IP, IP_TTL, &ttl, sizeof(ttl));
	setsockopt(fd, IPPROTO_IPV6, IPV6_UNICAST_HOPS, &ttl, sizeof(ttl));
	return setsockopt(fd, SOL_SOCKET, SO_MARK, &mark, sizeof(mark));
}

struct hf_probe *hf_probe_start(struct hf_prober *prober, const struct hf_probe_target *target,
				hf_probe_done_fn done, void *context)
{
	const struct hf_probe_ops *ops =
		target->check->command ? &hf_probe_command : &hf_probe_socket;
	struct hf_probe *probe = ops->start(prober, target);

	if (probe)
		*probe = (struct hf_probe){ .ops = ops, .done = done, .context = context };
	return probe;
}

struct hf_probe_progress hf_probe_read_progress(const struct hf_probe *probe)
{
	return probe->ops->read_progress(probe);
}

void hf_probe_cancel(struct hf_probe *probe)
{
	probe->ops->end(probe);
}
