// SPDX-License-Identifier: BSD-2-Clause
/* The pools of each text: their names and tunnels, and their backends' order, names and addresses.
 */
#include <stdlib.h>

#include "lib/base/mix.h"
#include "tests/sim/state/world.h"

#define VARIANTS 3 /* of a name or an address; few, so that edits also return to former ones */

/* Returns the text's choice for one of its properties. */
static uint32_t choose(uint64_t text, uint32_t property, uint32_t below)
{
	return world.edits && text != FIRST_TEXT ? hf_hash_mix64(text * 64 + property) % below : 0;
}

static void fill_backend(struct layout *l, uint64_t text, uint32_t position, uint32_t server)
{
	const uint32_t variant = choose(text, 8 + server, VARIANTS);

	snprintf(l->names[server], sizeof(l->names[server]), "be%u%.*s", server,
		 world.edits == NEW_NAMES ? (int)variant : 0, "xx");
	l->backends[position] = (struct hf_config_backend){
		.name = l->names[server],
		.address = { { 1 + server + (world.edits == NEW_ADDRESSES ? 256 * variant : 0) },
			     4 },
		.weight = 100,
		.encapsulation = HF_CONFIG_AS_POOL,
	};
}

uint32_t server_of(const struct hf_pool_member *member)
{
	return member->address.word[0] % 256 - 1;
}

static void fill_pool(struct layout *l, uint64_t text, uint32_t p, uint32_t first, uint32_t count)
{
	static const char *const names[2][VARIANTS] = { { "web", "shop", "www" },
							{ "db", "orders", "sql" } };
	const uint32_t rotation = choose(text, 4 + p, count);

	l->services[p] = (struct hf_config_service){ vip, .port = 1 + p, .pool = p };
	l->pools[p] = (struct hf_config_pool){
		.name = names[p][choose(text, p, VARIANTS)],
		.encapsulation = choose(text, 2 + p, 2) ? HF_CONFIG_GUE : HF_CONFIG_IPIP,
		.panic_threshold = 100,
		.has_one_active = p == 1,
		.check = { HF_CONFIG_CHECK_TCP, .interval_ms = 1000, .timeout_ms = 300, .fall = 2,
			   .rise = 2 },
		.backends = l->backends + first,
		.backend_count = count,
	};
	for (uint32_t i = 0; i < count; i++)
		fill_backend(l, text, first + i, first + (i + rotation) % count);
}

struct layout *layout_new(uint64_t text)
{
	struct layout *l = calloc(1, sizeof(*l));

	if (!l)
		abort();
	fill_pool(l, text, 0, 0, WEB_BACKENDS);
	fill_pool(l, text, 1, WEB_BACKENDS, BACKENDS - WEB_BACKENDS);
	l->config.services = l->services;
	l->config.pools = l->pools;
	l->config.service_count = l->config.pool_count = 2;
	l->members = hf_all_members_new(&l->config, NULL, NULL);
	return l;
}

void layout_delete(struct layout *l)
{
	if (l)
		hf_all_members_delete(l->members);
	free(l);
}

void write_target(const struct layout *l, uint32_t server, char target[HF_OVERRIDE_TARGET_MAX + 1])
{
	snprintf(target, HF_OVERRIDE_TARGET_MAX + 1, "%s/%s", l->pools[server >= WEB_BACKENDS].name,
		 l->names[server]);
}
