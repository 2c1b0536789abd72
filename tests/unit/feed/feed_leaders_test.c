// SPDX-License-Identifier: BSD-2-Clause
/* A simulation: controllers restart, see the past, and lose answers, and their writes arrive at any
 * later time. No address may be given twice or change, and in the end all Services have one. */
#include "lib/base/mix.h"
#include "tests/unit/feed_controller.h"
#include "tests/unit/unit.h"

enum { SEEDS = 40, STEPS = 3000, CONTROLLERS = 3, NAMES = 6, FLIGHTS = 12 };

struct actor {
	struct controller *c;
	size_t heard[HF_TABLES]; /* events */
	bool is_stalled;	 /* its watch of Services brings nothing */
	int flight;		 /* that it waits for; -1: none */
};

static struct {
	uint64_t seed, chance;
	struct hf_ms now;
	int version;
	json_t *objects[HF_TABLES], *events[HF_TABLES]; /* by name; in order */
	json_t *flight[FLIGHTS];			/* [path, body] */
	struct actor actor[CONTROLLERS];
} world;
static int late_statuses; /* that were accepted when their writer had given up */

static uint32_t roll(uint32_t sides)
{
	return hf_hash_mix64(++world.chance) % sides;
}

/* Takes over the object. */
static void store_object(int table, const char *name, json_t *object, const char *type)
{
	json_object_set_new(json_object_get(object, "metadata"), "resourceVersion",
			    json_sprintf("%d", ++world.version));
	json_array_append_new(world.events[table], json_pack("[so]", type, object));
	if (strcmp(type, "DELETED") == 0)
		json_object_del(world.objects[table], name);
	else
		json_object_set(world.objects[table], name, object);
}

static const char *address_of(json_t *service)
{
	const char *address = NULL;

	json_unpack(service, "{s{s{s[{ss}]}}}", "status", "loadBalancer", "ingress", "ip",
		    &address);
	return address;
}

static json_t *version_of(const json_t *object)
{
	return json_object_get(json_object_get(object, "metadata"), "resourceVersion");
}

static void check_status(json_t *old, json_t *patch)
{
	const char *name;
	json_t *other;

	if (address_of(old))
		fail_msg("seed %d: %s changes", (int)world.seed, address_of(old));
	json_object_foreach (world.objects[HF_SERVICES], name, other)
		if (address_of(other) && strcmp(address_of(other), address_of(patch)) == 0)
			fail_msg("seed %d: %s is given twice", (int)world.seed, address_of(patch));
}

/* Returns HTTP's status. */
static long apply_write(const char *path, json_t *patch)
{
	char name[64] = "holdfast";
	int table = sscanf(path, "/api/v1/namespaces/n/services/%63[^/]", name) == 1
			    ? HF_SERVICES
			    : HF_K8S_LEASES;
	json_t *old = json_object_get(world.objects[table], name), *next;

	if (strstr(path, "/events"))
		return 201;
	if (!old && (table == HF_SERVICES || version_of(patch)))
		return 404;
	if (old && (version_of(patch) || table == HF_K8S_LEASES) &&
	    !json_equal(version_of(old), version_of(patch)))
		return 409;
	if (table == HF_SERVICES)
		check_status(old, patch);
	next = old ? json_deep_copy(old) : json_object();
	json_object_update_recursive(next, patch);
	store_object(table, name, next, "MODIFIED");
	return 200;
}

static void answer_actor(struct actor *a, long status)
{
	struct hf_feed_source *s = &a->c->writer.source;
	const char *body =
		HF_FORMAT("{\"metadata\": {\"resourceVersion\": \"%d\"}}", world.version);

	s->ops->on_data(s, status, body, strlen(body));
	s->ops->on_end(
		s,
		&(struct hf_feed_response){ .status = status, .error = status ? NULL : "timeout" },
		world.now, 0);
	a->flight = -1;
}

static void land_flight(int i)
{
	const char *path = json_string_value(json_array_get(world.flight[i], 0));
	bool is_late = true;
	long status;

	if (!path)
		return;
	status = apply_write(path, json_array_get(world.flight[i], 1));
	for (struct actor *a = world.actor; a < world.actor + CONTROLLERS; a++)
		if (a->flight == i) {
			answer_actor(a, status);
			is_late = false;
		}
	late_statuses += is_late && status == 200 && strstr(path, "/status");
	json_decref(world.flight[i]);
	world.flight[i] = NULL;
}

static void let_write(struct actor *a)
{
	int i = (int)roll(FLIGHTS);
	struct hf_feed_request q;

	if (a->flight >= 0 || world.flight[i])
		return;
	a->c->writer.source.ops->next_request(&a->c->writer.source, &q, world.now);
	if (!q.path)
		return;
	world.flight[i] = json_pack("[so]", q.path, json_loads(q.body, 0, NULL));
	a->flight = i;
}

static void let_read(struct actor *a, int table, bool lists)
{
	json_t *event = json_array_get(world.events[table], a->heard[table]), *items, *object;
	const char *name;

	if (lists || !a->c->view.table[table].watch.version) {
		items = json_array();
		json_object_foreach (world.objects[table], name, object)
			json_array_append(items, object);
		controller_list(a->c, table, items);
		a->heard[table] = json_array_size(world.events[table]);
	} else if (event && !(a->is_stalled && table == HF_SERVICES)) {
		controller_hear(a->c, table, json_string_value(json_array_get(event, 0)),
				json_array_get(event, 1));
		a->heard[table]++;
	}
}

static void start_actor(struct actor *a)
{
	*a = (struct actor){ .flight = -1 };
	a->c = controller_new(HF_FORMAT("host%d_%u", (int)(a - world.actor), roll(1 << 30)),
			      "192.0.2.1-192.0.2.6");
	let_read(a, HF_ENDPOINT_SLICES, true);
	let_read(a, HF_WORKERS, true);
}

/* Creates, edits or deletes a Service. */
static void change_service(void)
{
	const char *name = HF_FORMAT("s%u", roll(NAMES));
	json_t *old = json_object_get(world.objects[HF_SERVICES], name);

	if (old)
		store_object(HF_SERVICES, name, json_deep_copy(old),
			     roll(4) ? "DELETED" : "MODIFIED");
	else
		store_object(HF_SERVICES, name,
			     json_pack("{s{ss ss ss} s{ss}}", "metadata", "namespace", "n", "name",
				       name, "uid", HF_FORMAT("%d", world.version), "spec", "type",
				       "LoadBalancer"),
			     "ADDED");
}

static void take_step(bool is_calm)
{
	struct actor *a = &world.actor[roll(CONTROLLERS)];
	uint32_t what = roll(is_calm ? 90 : 100);

	world.now.ms += roll(60);
	a->is_stalled = !is_calm && a->is_stalled != !roll(100);
	if (what < 30) {
		let_write(a);
	} else if (what < 55) {
		if (a->flight >= 0)
			land_flight(a->flight);
	} else if (what < 88) {
		let_read(a, roll(2) ? HF_SERVICES : HF_K8S_LEASES, !roll(100));
	} else if (what < 90) {
		land_flight((int)roll(FLIGHTS));
	} else if (what < 96) {
		change_service();
	} else if (what < 98) {
		if (a->flight >= 0)
			answer_actor(a, 0);
	} else if (what < 99) {
		world.now.ms += 6000;
	} else {
		controller_delete(a->c);
		start_actor(a);
	}
}

static void run_seed(uint64_t seed)
{
	const char *name;
	json_t *service;

	memset(&world, 0, sizeof(world));
	world.seed = seed;
	world.chance = seed << 32;
	for (int i = 0; i < HF_TABLES; i++) {
		world.objects[i] = json_object();
		world.events[i] = json_array();
	}
	for (int i = 0; i < CONTROLLERS; i++)
		start_actor(&world.actor[i]);
	for (int i = 0; i < STEPS + 1500; i++)
		take_step(i >= STEPS);
	json_object_foreach (world.objects[HF_SERVICES], name, service)
		if (!address_of(service))
			fail_msg("seed %d: %s has no address", (int)seed, name);
	for (int i = 0; i < CONTROLLERS; i++)
		controller_delete(world.actor[i].c);
	for (int i = 0; i < FLIGHTS; i++)
		json_decref(world.flight[i]);
	for (int i = 0; i < HF_TABLES; i++) {
		json_decref(world.objects[i]);
		json_decref(world.events[i]);
	}
}

static void addresses_are_unique_and_stay(void **state)
{
	(void)state;
	for (uint64_t seed = 1; seed <= SEEDS; seed++)
		run_seed(seed);
	assert_true(late_statuses > 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(addresses_are_unique_and_stay) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
