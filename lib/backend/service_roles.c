// SPDX-License-Identifier: BSD-2-Clause
#include "lib/backend/service_roles.h"

#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>

#include "lib/net/protocol.h"

struct wire_entry {
	uint8_t family, length, protocol, role;
	uint16_t port, last_port;
	uint32_t address[4];
};

_Static_assert(HF_ROLES_SIZE(1) == sizeof(uint32_t) + sizeof(struct wire_entry), "no padding");

struct hf_service_roles *hf_service_roles_new(uint32_t count)
{
	struct hf_service_roles *roles =
		calloc(1, sizeof(*roles) + count * sizeof(roles->entry[0]));

	if (roles)
		roles->count = count;
	return roles;
}

static int compare_entries(const void *left, const void *right)
{
	const struct hf_role_entry *a = left, *b = right;
	const int by_address = memcmp(&a->vips.address, &b->vips.address, sizeof(a->vips.address));
	const int by_ports = (b->last_port - b->port) - (a->last_port - a->port);
	const int by_protocol = (b->protocol == HF_PROTOCOL_ALL) - (a->protocol == HF_PROTOCOL_ALL);

	if (a->vips.length != b->vips.length)
		return a->vips.length < b->vips.length ? -1 : 1;
	if (by_address || by_ports)
		return by_address ?: by_ports;
	return by_protocol ?: memcmp(a, b, sizeof(*a));
}

void hf_service_roles_sort(struct hf_service_roles *roles)
{
	qsort(roles->entry, roles->count, sizeof(roles->entry[0]), compare_entries);
}

const struct hf_role_entry *hf_service_roles_find(const struct hf_service_roles *roles,
						  const struct hf_address *vip, uint16_t port,
						  uint8_t protocol)
{
	for (uint32_t i = roles->count; i-- > 0;) {
		const struct hf_role_entry *e = &roles->entry[i];

		if (e->port <= port && port <= e->last_port &&
		    (e->protocol == protocol || e->protocol == HF_PROTOCOL_ALL) &&
		    hf_prefix_contains(&e->vips, vip))
			return e;
	}
	return NULL;
}

void hf_service_roles_write(uint8_t *out, const struct hf_service_roles *roles)
{
	const uint32_t lifetime = htonl(roles->lifetime_s);

	out = mempcpy(out, &lifetime, sizeof(lifetime));
	for (const struct hf_role_entry *e = roles->entry; e < roles->entry + roles->count; e++) {
		struct wire_entry wire = {
			.family = e->vips.address.family,
			.length = e->vips.length,
			.protocol = e->protocol,
			.role = e->role,
			.port = htons(e->port),
			.last_port = htons(e->last_port),
		};

		memcpy(wire.address, e->vips.address.word, sizeof(wire.address));
		out = mempcpy(out, &wire, sizeof(wire));
	}
}

static bool read_entry(const uint8_t *in, struct hf_role_entry *e)
{
	struct hf_address address = { .family = 0 };
	struct wire_entry wire;

	memcpy(&wire, in, sizeof(wire));
	if ((wire.family != 4 && wire.family != 6) ||
	    wire.length > 8 * hf_address_length(wire.family))
		return false;
	address.family = wire.family;
	memcpy(address.word, wire.address, hf_address_length(wire.family));
	e->vips = hf_prefix_of(&address, wire.length);
	e->port = ntohs(wire.port);
	e->last_port = ntohs(wire.last_port);
	e->protocol = wire.protocol;
	e->role = wire.role;
	return e->port <= e->last_port && e->role <= HF_ROLE_SERVING;
}

struct hf_service_roles *hf_service_roles_read(const uint8_t *in, uint32_t count)
{
	struct hf_service_roles *roles = hf_service_roles_new(count);

	if (!roles)
		return NULL;
	memcpy(&roles->lifetime_s, in, sizeof(roles->lifetime_s));
	roles->lifetime_s = ntohl(roles->lifetime_s);
	for (uint32_t i = 0; i < count; i++)
		if (!read_entry(in + HF_ROLES_SIZE(i), &roles->entry[i])) {
			free(roles);
			return NULL;
		}
	return roles;
}
