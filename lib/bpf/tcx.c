// SPDX-License-Identifier: BSD-2-Clause
#include "lib/bpf/tcx.h"

#include <bpf/bpf.h>
#include <errno.h>
#include <glob.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "lib/base/cleanup.h"
#include "lib/base/format.h"
#include "lib/bpf/bpffs.h"
#include "lib/bpf/tc_node.h"
#include "lib/bpf/xdp_link.h"

/* Constants of tcx from linux/bpf.h, which Debian 12's headers lack. */
#define TCX_INGRESS  46
#define TCX_EGRESS   47
#define TCX_FIRST    (1U << 3) /* BPF_F_BEFORE; without a reference program it means "first" */
#define TCX_AFTER    (1U << 4)
#define PROGRAMS_MAX 64

#define BPFFS_PIN_OF(hook)                                               \
	HF_FORMAT(HF_TCX_LINK_PREFIX "%x-%s-%u", (hook)->filter->handle, \
		  (hook)->filter->is_egress ? "out" : "in", (hook)->ifindex)

static enum bpf_attach_type attach_type(const struct hf_tc_hook *hook)
{
	return hook->filter->is_egress ? TCX_EGRESS : TCX_INGRESS;
}

bool hf_tc_has_tcx(void)
{
	static bool has;
	LIBBPF_OPTS(bpf_prog_query_opts, query);

	has = has || bpf_prog_query_opts(1 /* lo */, TCX_INGRESS, &query) == 0;
	return has;
}

/* Closes the link, and returns the id of its program; 0: it is not attached. */
static uint32_t read_program_id_and_close(int link)
{
	struct bpf_link_info info = { 0 };

	hf_bpf_get_info_and_close(link, &info, sizeof(info));
	/* Old headers lack info.tcx.ifindex, but info.xdp.ifindex is at the same offset. */
	return info.xdp.ifindex ? info.prog_id : 0;
}

/* Whether the program belongs to any instance of Holdfast. Such a program may run before ours,
 * because it passes on all packets that are not its own. */
static bool is_holdfast_program(uint32_t id, uint32_t ifindex)
{
	char pattern[HF_BPFFS_PATH_SIZE];
	bool found = false;
	glob_t bpffs_pins;

	snprintf(pattern, sizeof(pattern), HF_BPFFS_ROOT "/*/" HF_TCX_LINK_PREFIX "*-%u", ifindex);
	if (glob(pattern, GLOB_NOSORT, NULL, &bpffs_pins) == 0)
		for (size_t i = 0; i < bpffs_pins.gl_pathc && !found; i++)
			found = read_program_id_and_close(bpf_obj_get(bpffs_pins.gl_pathv[i])) ==
				id;
	globfree(&bpffs_pins);
	return found;
}

enum hf_tc_position hf_tcx_position(const struct hf_tc_hook *hook)
{
	uint32_t ids[PROGRAMS_MAX];
	LIBBPF_OPTS(bpf_prog_query_opts, query, .prog_ids = ids, .prog_cnt = PROGRAMS_MAX);
	const uint32_t own =
		read_program_id_and_close(hf_bpffs_open(hook->instance, BPFFS_PIN_OF(hook)));
	enum hf_tc_position position = HF_TC_FIRST;

	if (!own || bpf_prog_query_opts((int)hook->ifindex, attach_type(hook), &query))
		return HF_TC_MISSING;
	for (uint32_t i = 0; i < query.prog_cnt; i++) {
		if (ids[i] == own)
			return position;
		if (position == HF_TC_FIRST && (hook->filter == &hf_tc_node_filter ||
						!is_holdfast_program(ids[i], hook->ifindex)))
			position = HF_TC_NOT_FIRST;
	}
	return HF_TC_MISSING;
}

static bool has_lost_interface(void *instance, const char *bpffs_pin)
{
	return strncmp(bpffs_pin, HF_TCX_LINK_PREFIX, strlen(HF_TCX_LINK_PREFIX)) == 0 &&
	       !read_program_id_and_close(hf_bpffs_open(instance, bpffs_pin));
}

int hf_tcx_open_node_program(uint32_t ifindex)
{
	uint32_t ids[PROGRAMS_MAX];
	LIBBPF_OPTS(bpf_prog_query_opts, query, .prog_ids = ids, .prog_cnt = PROGRAMS_MAX);
	int node = -ENOENT;

	if (bpf_prog_query_opts((int)ifindex, TCX_INGRESS, &query) == 0)
		for (uint32_t i = 0; i < query.prog_cnt && node < 0; i++)
			node = hf_tc_node_open_program(ids[i]);
	return node;
}

static int create_link(const struct hf_tc_hook *hook, int program)
{
	HF_AUTO_CLOSE int node =
		hook->filter->is_egress ? -ENOENT : hf_tcx_open_node_program(hook->ifindex);
	LIBBPF_OPTS(bpf_link_create_opts, options, .flags = node < 0 ? TCX_FIRST : TCX_AFTER);

	/* Debian 12's libbpf lacks tcx.relative_fd, which the kernel reads from the same place. */
	options.target_btf_id = node < 0 ? 0 : node;
	return bpf_link_create(program, (int)hook->ifindex, attach_type(hook), &options);
}

/* Attaches the program by a new link, and pins that. A link can't change its position in the chain,
 * and a program can't be attached twice, so the old link is detached first. */
static int replace_link(const struct hf_tc_hook *hook, const char *bpffs_pin, int old_link,
			int program)
{
	int link, err;

	if (old_link >= 0)
		bpf_link_detach(old_link);
	link = create_link(hook, program);
	if (link < 0)
		return link;
	err = hf_bpffs_make_dir(hook->instance);
	if (!err)
		err = hf_bpffs_pin(hook->instance, bpffs_pin, link);
	close(link);
	hf_bpffs_unpin(hook->instance, has_lost_interface, (void *)hook->instance);
	return err;
}

int hf_tcx_attach(const struct hf_tc_hook *hook, int program)
{
	const char *bpffs_pin = BPFFS_PIN_OF(hook);
	HF_AUTO_CLOSE int old_link = hf_bpffs_open(hook->instance, bpffs_pin);

	return hf_tcx_position(hook) == HF_TC_FIRST
		       ? bpf_link_update(old_link, program, NULL)
		       : replace_link(hook, bpffs_pin, old_link, program);
}

void hf_tcx_detach(const struct hf_tc_hook *hook)
{
	const char *bpffs_pin = BPFFS_PIN_OF(hook);
	char path[HF_BPFFS_PATH_SIZE];
	HF_AUTO_CLOSE int link = hf_bpffs_open(hook->instance, bpffs_pin);

	if (link < 0)
		return;
	bpf_link_detach(link);
	unlink(hf_bpffs_path(hook->instance, bpffs_pin, path));
}
