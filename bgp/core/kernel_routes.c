// SPDX-License-Identifier: BSD-2-Clause
#include "bgp/core/kernel_routes.h"

#include <stdio.h>
#include <string.h>

#define RESTORE_WINDOW HF_MS(2000)

static bool is_bird_port(const struct hf_kernel_routes *r, uint32_t port)
{
	for (uint32_t i = 0; port && i < HF_BIRD_PORTS; i++)
		if (r->bird_port[i] == port)
			return true;
	return false;
}

void hf_kernel_routes_removed(struct hf_kernel_routes *r, enum hf_family_index family,
			      uint32_t port)
{
	struct hf_route_loss *loss = &r->loss[family];

	/* The kernel itself removes IPv6 routes when their link goes down, which BIRD sees. */
	if (is_bird_port(r, port) || (!port && family == HF_IPV6))
		return;
	loss->port = loss->is_due && loss->port != port ? 0 : port;
	loss->is_due = true;
}

bool hf_kernel_routes_added(struct hf_kernel_routes *r, enum hf_family_index family, uint32_t port,
			    struct hf_ms now)
{
	struct hf_route_loss *loss = &r->loss[family];
	const bool is_soon = now.ms < loss->restore_until.ms;

	if (port && !is_bird_port(r, port))
		r->bird_port[r->ports_seen++ % HF_BIRD_PORTS] = port;
	loss->restore_until.ms = 0;
	return is_soon && !is_bird_port(r, loss->reloaded_for);
}

void hf_kernel_routes_address_changed(struct hf_kernel_routes *r, bool is_added)
{
	if (is_added && r->has_lost_address)
		hf_kernel_routes_removed(r, HF_IPV4, 0);
	r->has_lost_address |= !is_added;
}

static bool is_listed_due(const struct hf_kernel_routes *r)
{
	for (uint32_t i = 0; i < r->due_count; i++)
		if (strcmp(r->due[i].name, r->listed) == 0)
			return true;
	return false;
}

static void queue_reload_if_due(struct hf_kernel_routes *r, enum hf_family_index family)
{
	struct hf_route_loss *loss = &r->loss[family];

	/* Cancels the reload if the netlink port that removed the routes has since turned out to be
	 * BIRD's own. */
	loss->is_due &= !is_bird_port(r, loss->port);
	if (!loss->is_due || is_listed_due(r) || r->due_count == HF_KERNEL_PROTOCOLS_MAX)
		return;
	memcpy(r->due[r->due_count].name, r->listed, sizeof(r->listed));
	r->due[r->due_count++].family = family;
}

void hf_kernel_routes_parse_line(struct hf_kernel_routes *r, const struct hf_reply_line *line)
{
	struct hf_protocol_row row;
	unsigned int version;

	if (hf_protocol_row_parse(line, &row))
		snprintf(r->listed, sizeof(r->listed), "%s",
			 row.is_up && strcmp(row.kind, "Kernel") == 0 ? row.name : "");
	else if (r->listed[0] && sscanf(line->text, " Channel ipv%1u", &version) == 1)
		queue_reload_if_due(r, version == 4 ? HF_IPV4 : HF_IPV6);
}

const char *hf_kernel_routes_next_reload(struct hf_kernel_routes *r, struct hf_ms now)
{
	const struct hf_kernel_protocol *protocol;
	struct hf_route_loss *loss;

	if (!r->due_count)
		return NULL;
	protocol = &r->due[--r->due_count];
	loss = &r->loss[protocol->family];
	loss->is_due = false;
	loss->reloaded_for = loss->port;
	loss->restore_until.ms = now.ms + RESTORE_WINDOW.ms;
	return protocol->name;
}
