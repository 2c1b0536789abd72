// SPDX-License-Identifier: BSD-2-Clause
/*
 * The explainer process (explainer.h), which serves `lbctl explain`. It runs a copy of the XDP
 * program on a packet with BPF_PROG_TEST_RUN, so nothing is sent. The copy shares the live
 * program's read-only maps, and has its own instance of each map that it writes.
 *
 * The copy's flow table has the minimum size, and gets only the pins (flow table entries) of the
 * packet's own flow and client. So the result does not reflect a full flow table or rate limits.
 */
#include <bpf/bpf.h>
#include <bpf/libbpf.h>
#include <errno.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lbnode/bpf/maps/pin.h"
#include "lbnode/bpf/maps/types.h"
#include "lbnode/control/explainer.h"
#include "lbnode/dataplane/dataplane.h"
#include "lib/bpf/bpffs.h"
#include "lib/bpf/percpu.h"
#include "lb.skel.h"

#define IDLE_TIMEOUT_MS 60000
#define BUCKETS		HF_BUCKETS_MIN

/* Makes the copy share the live maps that the program only reads: the tables that lbnode has
 * computed. The map `standings` has the per-pool state of backends that are in several pools and
 * differ between them. Returns 0 or a negative errno. */
static int share_maps(const char *instance, struct lb_bpf *bpf)
{
	struct bpf_map *const maps[] = {
		bpf->maps.services,
		bpf->maps.pools,
		bpf->maps.backends,
		bpf->maps.nexthops,
		bpf->maps.cluster,
		bpf->maps.devices,
		bpf->maps.quic_formats,
		bpf->maps.server_ids,
		bpf->maps.cookie_formats,
		bpf->maps.filters,
		bpf->maps.server_ids_extension,
		bpf->maps.penalties,
		bpf->maps.standings,
		bpf->maps.standings_extension,
	};
	int err = 0;

	for (size_t i = 0; i < sizeof(maps) / sizeof(maps[0]) && !err; i++) {
		int fd = hf_bpffs_open(instance, bpf_map__name(maps[i]));

		err = fd < 0 ? fd : bpf_map__reuse_fd(maps[i], fd);
		if (fd >= 0)
			close(fd);
	}
	return err;
}

/* Puts the flow's pin into the copy's flow table. A flow has two possible buckets: the pin goes
 * into the primary one, and all else in both is cleared, since earlier runs may have left pins
 * there. */
static int put_pin(struct lb_bpf *bpf, uint64_t flow_hash, uint64_t pin)
{
	uint32_t primary = hf_primary_bucket(flow_hash, BUCKETS);
	uint32_t alternate =
		hf_alternate_bucket(primary, hf_pin_tag(hf_pin(flow_hash, 0, HF_PIN_NONE)));
	struct hf_bucket bucket = { { 0 } };
	int err = bpf_map__update_elem(bpf->maps.flows, &alternate, sizeof(alternate), &bucket,
				       sizeof(bucket), BPF_ANY);

	bucket.pin[0] = pin & ~HF_PIN_IN_ALTERNATE;
	return err ? err
		   : bpf_map__update_elem(bpf->maps.flows, &primary, sizeof(primary), &bucket,
					  sizeof(bucket), BPF_ANY);
}

/* Copies the live program's global variables, so that the copy selects backends as the live one
 * would. The node's own MAC addresses are cleared, which makes the copy accept a frame for any MAC
 * address. */
static void copy_variables(struct lb_bpf *bpf, const struct lb_bpf *live)
{
	memcpy(bpf->bss, live->bss, sizeof(*bpf->bss));
	memset(bpf->bss->macs, 0, sizeof(bpf->bss->macs));
	/* A new epoch invalidates the flow cache, which may hold the result of an earlier run. */
	bpf->data->epoch++;
}

/* Runs the packet. Stores the XDP action, the resulting frame and the increase of each counter in
 * *run. */
static void run_once(struct lb_bpf *bpf, struct hf_test_run *run)
{
	struct xdp_md context = { .data_end = run->length, .ingress_ifindex = run->ifindex };
	uint64_t before[HF_COUNTER_END];
	uint8_t in[HF_TEST_FRAME_MAX];
	int counters = bpf_map__fd(bpf->maps.counters);
	LIBBPF_OPTS(bpf_test_run_opts, options, .data_in = in, .data_size_in = run->length,
		    .data_out = run->frame, .data_size_out = sizeof(run->frame), .ctx_in = &context,
		    .ctx_size_in = sizeof(context), .repeat = 1);

	memcpy(in, run->frame, run->length);
	for (uint32_t i = 0; i < HF_COUNTER_END; i++)
		hf_percpu_sum(counters, i, &before[i], 1);
	run->err = bpf_prog_test_run_opts(bpf_program__fd(bpf->progs.holdfast), &options);
	if (run->err)
		return;
	run->verdict = options.retval;
	run->length = options.data_size_out;
	for (uint32_t i = 0; i < HF_COUNTER_END; i++) {
		hf_percpu_sum(counters, i, &run->counters[i], 1);
		run->counters[i] -= before[i];
	}
}

/* Opens a copy of the program with the live one's constants, for XDP and not for tc (the `false`).
 * Returns NULL on failure. */
static struct lb_bpf *prepare_copy(const struct lb_bpf *live)
{
	const uint64_t flow_key[2] = { live->rodata->flow_key.k0, live->rodata->flow_key.k1 };

	return hf_dataplane_prepare(flow_key, BUCKETS, false);
}

void hf_test_run_serve(const char *instance, const struct lb_bpf *live, int socket)
{
	static struct hf_test_run run;
	struct pollfd pollfd = { .fd = socket, .events = POLLIN };
	struct lb_bpf *bpf = prepare_copy(live);
	int err = bpf ? share_maps(instance, bpf) ?: lb_bpf__load(bpf) : -ENOMEM;

	while (poll(&pollfd, 1, IDLE_TIMEOUT_MS) > 0 &&
	       recv(socket, &run, sizeof(run), 0) == (ssize_t)sizeof(run)) {
		run.err = err;
		if (!err)
			run.err = put_pin(bpf, run.client_key, run.client_pin)
					  ?: put_pin(bpf, run.flow_hash, run.pin);
		if (!run.err) {
			copy_variables(bpf, live);
			run_once(bpf, &run);
		}
		/* Exit if the program could not be loaded, so that the next process tries again. */
		if (send(socket, &run, sizeof(run), MSG_NOSIGNAL) < 0 || err)
			break;
	}
	_exit(0);
}
