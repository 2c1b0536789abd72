// SPDX-License-Identifier: BSD-2-Clause
/*
 * What a new agent takes over from bpffs is as tests/golden/layouts/VERSION describes it: the
 * structures, and what the bits of a pin and its mark mean. Such a file never changes. After a
 * change, raise HF_LAYOUT, have dataplane.c convert older tables, and add the file that
 * `layout_test --write` prints.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/dataplane/old_table.h"
#include "lbnode/flows/core/sharing.h"
#include "lbnode/flows/core/sweeper.h"
#include "tests/unit/unit.h"

#define DIGEST	  0x0123456789abcdefULL
#define TIMEOUT_S 60
#define IDLES	  15
#define QUOTE(x)  #x
#define GOLDEN(x) "tests/golden/layouts/" QUOTE(x)

static FILE *out;

/* Bit fields, too: the bytes of a structure in which only this field has all its bits set. `name`
 * is the field's name in the golden file, which stays when the field is renamed. */
#define NAMED_FIELD(type, field, name)                       \
	do {                                                 \
		static struct type ones, alone;              \
		memset(&ones, 0xff, sizeof(ones));           \
		alone.field = ones.field;                    \
		describe_field(name, &alone, sizeof(alone)); \
	} while (0)
#define FIELD(type, field) NAMED_FIELD(type, field, #type "." #field)

static void describe_field(const char *name, const void *bytes, size_t size)
{
	size_t first = SIZE_MAX, bits = 0;

	for (size_t i = 0; i < size * 8; i++)
		if (((const uint8_t *)bytes)[i / 8] >> i % 8 & 1) {
			first = i < first ? i : first;
			bits++;
		}
	fprintf(out, "%s: %zu bits at %zu, in %zu bytes\n", name, bits, first, size);
}

static void describe_backends(void)
{
	FIELD(hf_backend, address[0]);
	FIELD(hf_backend, source[0]);
	NAMED_FIELD(hf_backend, entropy_mask, "hf_backend.entropy");
	NAMED_FIELD(hf_backend, reserved, "hf_backend.checksum");
	FIELD(hf_backend, nexthop);
	FIELD(hf_backend, gue_port);
	FIELD(hf_backend, encapsulation);
	NAMED_FIELD(hf_backend, member_state, "hf_backend.standing");
	FIELD(hf_backend, identity);
	NAMED_FIELD(hf_backend, has_per_pool_state, "hf_backend.is_divided");
	NAMED_FIELD(hf_backend, supports_claims, "hf_backend.answers");
	NAMED_FIELD(hf_backend, return_support, "hf_backend.returns");
	NAMED_FIELD(hf_backend, has_conn_list, "hf_backend.lists");
	NAMED_FIELD(hf_backend, has_hidden_sockets, "hf_backend.hides");
	NAMED_FIELD(hf_backend, visible_services, "hf_backend.visible");
	FIELD(hf_cluster, own_address[0]);
	FIELD(hf_cluster, by_address[0]);
	NAMED_FIELD(hf_cluster, peer[0].entropy_mask, "hf_cluster.peer[0].entropy");
	FIELD(hf_cluster, shard[0].candidate[0]);
	fprintf(out, "encapsulations %d %d %d %d\n", HF_ENCAP_IPIP_OVER_IPV4,
		HF_ENCAP_IPIP_OVER_IPV6, HF_ENCAP_GUE_OVER_IPV4, HF_ENCAP_GUE_OVER_IPV6);
	fprintf(out, "standings %d %d %d %d %d, key %x\n", HF_IN_POOL_ACTIVE, HF_IN_POOL_CUT_OFF,
		HF_IN_POOL_DRAINING, HF_IN_POOL_DOWN, HF_IN_POOL_REMOVED,
		hf_member_state_key(1, 2));
}

static void describe_services(void)
{
	FIELD(hf_slot, backend);
	FIELD(hf_slot, previous);
	NAMED_FIELD(hf_slot, flags, "hf_slot.doubt");
	FIELD(hf_slot, home);
	FIELD(hf_service, address[0]);
	FIELD(hf_service, port);
	FIELD(hf_service, last_port);
	FIELD(hf_service, protocol);
	NAMED_FIELD(hf_service, pass_id, "hf_service.look");
	FIELD(hf_service, client_bits);
	FIELD(hf_service, family);
	FIELD(hf_service, is_stateless);
	FIELD(hf_service, has_last_chance);
	NAMED_FIELD(hf_service, is_draining, "hf_service.is_leaving");
	FIELD(hf_service, rejects);
	NAMED_FIELD(hf_service, has_server_ids, "hf_service.has_names");
	FIELD(hf_service, id);
	FIELD(hf_service, pool);
	FIELD(hf_service, table_size);
	FIELD(hf_service, vip_bits);
	NAMED_FIELD(hf_service_table, passes[0].family, "hf_service_table.look[0].family");
	FIELD(hf_service_table, has_vip[0]);
	FIELD(hf_service_table, cell[0].id);
	FIELD(hf_layout, buckets);
	FIELD(hf_layout, key_fingerprint);
}

static bool is_gone(void *context, uint16_t backend)
{
	(void)context;
	return !backend;
}

/* How many seconds the sweeper keeps a pin of the state with each idle count. */
static void measure_lives(enum hf_pin_state state, bool is_of_version_2, int lives[IDLES])
{
	static struct hf_sweeper sweeper;
	static struct hf_bucket buckets[HF_PAGE_BUCKETS];

	memset(&sweeper, 0, sizeof(sweeper));
	hf_sweeper_init(&sweeper, buckets, HF_PAGE_BUCKETS, HF_MS(0));
	sweeper.timeout[state] = HF_MS(TIMEOUT_S * 1000);
	for (int idle = 0; idle < IDLES; idle++)
		buckets[idle].pin[0] = (hf_pin(DIGEST, 1, state) & ~HF_PIN_IDLE_MASK) | idle;
	if (is_of_version_2)
		hf_old_table_restart_timeouts((struct hf_flow_table){ buckets, HF_PAGE_BUCKETS });
	for (int second = 1; second <= 3 * TIMEOUT_S; second++) {
		for (int idle = 0; idle < IDLES; idle++)
			lives[idle] = buckets[idle].pin[0] ? second : lives[idle];
		while (!hf_sweeper_sweep_slice(
			&sweeper, HF_MS(second * 1000),
			&(struct hf_sweep_callbacks){ .is_backend_gone = is_gone }))
			;
	}
}

static void describe_pins(void)
{
	fprintf(out, "pin %llx, away %llx, buckets %u and %u\n", hf_pin(DIGEST, 0xbeef, 7),
		HF_PIN_IN_ALTERNATE, hf_primary_bucket(DIGEST, 1000000),
		hf_alternate_bucket(1000, DIGEST));
	for (enum hf_pin_state state = 1; state < HF_PIN_STATES; state++) {
		int lives[IDLES];

		measure_lives(state, false, lives);
		fprintf(out, "state %d, by idle count: seconds of %d, firm, after a packet\n",
			state, TIMEOUT_S);
		for (int idle = 0; idle < IDLES; idle++) {
			const uint64_t pin = (hf_pin(0, 1, state) & ~HF_PIN_IDLE_MASK) | idle;

			fprintf(out, " %d%s/%x", lives[idle], hf_pin_is_assured(pin) ? "f" : "",
				(uint8_t)hf_pin_after_packet(pin, HF_TCP_ACK));
		}
		fputc('\n', out);
	}
}

static void describe_marks(void)
{
	static struct hf_bucket buckets[HF_PAGE_BUCKETS];
	static struct hf_bucket_export_state marks[HF_PAGE_BUCKETS];
	uint64_t counters[HF_SHARING_COUNTER_END] = { 0 };
	const enum hf_offer_kind kinds[] = { HF_OFFER_RECORD, HF_OFFER_EXCEPTION, HF_OFFER_CLAIM };
	struct hf_sharing sharing;

	NAMED_FIELD(hf_bucket_export_state, cell[1].fingerprint, "hf_marks.mark[1].print");
	NAMED_FIELD(hf_bucket_export_state, cell[1].when, "hf_marks.mark[1].when");
	sharing = (struct hf_sharing){ buckets,		marks, counters,
				       HF_PAGE_BUCKETS, NULL,  .context = NULL };
	for (uint64_t i = 0; i < 3; i++) {
		const uint64_t digest = i << 58;
		const struct hf_bucket_export_state *m =
			&marks[hf_primary_bucket(digest, HF_PAGE_BUCKETS)];

		hf_sharing_offer(&sharing,
				 &(struct hf_offer){ kinds[i], digest, 1, HF_PIN_ESTABLISHED, 0 });
		fprintf(out, "mark %x %x\n", m->cell[0].fingerprint, m->cell[0].when);
	}
}

static void describe_all(FILE *to)
{
	out = to;
	describe_backends();
	describe_services();
	describe_pins();
	describe_marks();
}

static void the_layout_is_that_of_its_version(void **state)
{
	static char found[16384], golden[sizeof(found)];
	FILE *file = fopen(GOLDEN(HF_LAYOUT), "re"), *text = fmemopen(found, sizeof(found), "w");

	(void)state;
	assert_true(file && text && fread(golden, 1, sizeof(golden) - 1, file));
	fclose(file);
	describe_all(text);
	fclose(text);
	assert_string_equal(found, golden);
}

static void no_silent_flow_of_version_2_loses_time(void **state)
{
	int lives[IDLES];

	(void)state;
	measure_lives(HF_PIN_ESTABLISHED, true, lives);
	for (int idle = 0; idle < IDLES; idle++)
		assert_true(lives[idle] >= TIMEOUT_S);
}

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_layout_is_that_of_its_version),
		cmocka_unit_test(no_silent_flow_of_version_2_loses_time),
	};

	if (argc < 2 || strcmp(argv[1], "--write") != 0)
		return cmocka_run_group_tests(tests, NULL, NULL);
	describe_all(stdout);
	return 0;
}
