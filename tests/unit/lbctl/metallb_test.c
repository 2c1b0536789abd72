// SPDX-License-Identifier: BSD-2-Clause
/* What MetalLB's resources become. integration/kubernetes/racks installs such values. */
#include "lbctl/import/metallb.h"
#include "lbctl/import/model.h"

#include <stdlib.h>
#include <string.h>

#include "tests/unit/unit.h"

#define RESOURCE(kind, spec) \
	"---\n{kind: " kind ", metadata: {name: a, labels: {zone: b}}, spec: {" spec "}}\n"
#define POOL RESOURCE("IPAddressPool", "addresses: [192.0.2.1 - 192.0.2.9, 192.0.2.65/28]")
#define PEER(more) \
	RESOURCE("BGPPeer", "myASN: 1, peerASN: 4200000000, peerAddress: 10.0.0.1, " more)
#define BY_BGP RESOURCE("BGPAdvertisement", "aggregationLength: 32")

static const struct {
	const char *text, *part; /* of the values, or of a note */
	uint32_t lost, refused;
} cases[] = {
	{ POOL, "[\"192.0.2.1-192.0.2.9\", \"192.0.2.64/28\"]", 0, 0 },
	{ "items: [{kind: IPAddressPool, metadata: {name: a}, spec: {addresses: [10.0.0.0/24], "
	  "autoAssign: false}}]",
	  "\"autoAssign\": false", 0, 0 },
	{ POOL RESOURCE("L2Advertisement",
			"interfaces: [eth1], ipAddressPoolSelectors: [{matchLabels: {zone: b}}]"),
	  "[\"eth1\"]", 0, 0 },
	{ POOL RESOURCE("L2Advertisement", "ipAddressPools: [other]"), "no L2Advertisement", 0, 0 },
	{ POOL RESOURCE("L2Advertisement", "interfaces: [eth1]") RESOURCE("L2Advertisement", ""),
	  "/28\"]}", 0, 0 },
	{ POOL BY_BGP PEER("holdTime: 1m30s"),
	  "\"as\": 4200000000, \"localAS\": 1, \"holdTime\": 90", 0, 0 },
	{ POOL BY_BGP PEER("password: hidden"), "\"passwordSecret\": \"bgp-a\"", 0, 0 },
	{ POOL BY_BGP PEER("enableGracefulRestart: true"), "enableGracefulRestart has no", 1, 0 },
	{ POOL BY_BGP PEER("peerPort: x"), "peerPort must be", 0, 1 },
	{ POOL PEER("") RESOURCE("BGPAdvertisement", "communities: [vpn]"), "not defined", 0, 1 },
	{ POOL RESOURCE("AddressPool, apiVersion: metallb.io/v1beta1", ""), "this kind has no", 1,
	  0 },
	{ POOL RESOURCE("BFDProfile", "echoMode: true"), "BFDProfile a: left out", 0, 0 },
	{ POOL BY_BGP PEER("ebgpMultiHop: Yes"), "\"multihop\": 255", 0, 0 },
	{ POOL RESOURCE("L2Advertisement", "ipAddressPools: [other]"), "selects no pool", 0, 0 },
	{ "kind: ConfigMap", "no IPAddressPool", 0, 1 },
	{ POOL "---\na: [", "invalid YAML", 0, 1 },
};

static void resources_become_values_and_notes(void **state)
{
	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct hf_import import = { 0 };
		json_auto_t *values = hf_import_metallb(&import, "file", cases[i].text);
		char all[4096] = "";
		FILE *out = fmemopen(all, sizeof(all), "w");

		json_dumpf(values, out, 0);
		hf_import_print_diagnostics(&import, out);
		fclose(out);
		if (!strstr(all, cases[i].part) || strstr(all, "hidden") ||
		    import.count_of[HF_IMPORT_LOST] != cases[i].lost ||
		    import.count_of[HF_IMPORT_REFUSED] != cases[i].refused)
			fail_msg("case %zu: %s", i, all);
		hf_import_free(&import);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(resources_become_values_and_notes) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
