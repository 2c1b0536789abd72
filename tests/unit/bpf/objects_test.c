// SPDX-License-Identifier: BSD-2-Clause
/* One skeleton serves the objects for XDP and for tc, so their variables must be in the same
 * places. */
#include <bpf/btf.h>

#include "tests/unit/unit.h"
#include "tests/xdp_harness.h"

static const struct btf_type *find_section(const struct btf *btf, const char *name)
{
	return btf__type_by_id(btf, btf__find_by_name_kind(btf, name, BTF_KIND_DATASEC));
}

static const char *name_of(const struct btf *btf, const struct btf_var_secinfo *variable)
{
	return btf__name_by_offset(btf, btf__type_by_id(btf, variable->type)->name_off);
}

static void expect_same_section(const struct btf *xdp, const struct btf *tc, const char *name)
{
	const struct btf_type *a = find_section(xdp, name), *b = find_section(tc, name);

	assert_int_equal(btf_vlen(a), btf_vlen(b));
	for (int i = 0; i < btf_vlen(a); i++) {
		assert_string_equal(name_of(xdp, btf_var_secinfos(a) + i),
				    name_of(tc, btf_var_secinfos(b) + i));
		assert_int_equal(btf_var_secinfos(a)[i].offset, btf_var_secinfos(b)[i].offset);
	}
}

static void variables_are_in_the_same_places(void **state)
{
	const char *const sections[] = { ".bss", ".data", ".rodata" };
	struct lb_bpf *xdp = hf_program_open(false), *tc = hf_program_open(true);

	(void)state;
	assert_true(hf_program_is_in_tc(tc) && !hf_program_is_in_tc(xdp));
	for (int i = 0; i < 3; i++)
		expect_same_section(bpf_object__btf(xdp->obj), bpf_object__btf(tc->obj),
				    sections[i]);
	lb_bpf__destroy(xdp);
	lb_bpf__destroy(tc);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(variables_are_in_the_same_places) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
