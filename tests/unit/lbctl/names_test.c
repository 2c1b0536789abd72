// SPDX-License-Identifier: BSD-2-Clause
/* Each form in which a service or backend is printed names it again. */
#include "lbctl/client/names.h"
#include "tests/unit/unit.h"

static bool names_service(const char *text, const char *address, uint32_t port, uint32_t last_port,
			  const char *protocol)
{
	const Holdfast__ServiceState service = { .address = (char *)address,
						 .port = port,
						 .last_port = last_port,
						 .protocol = (char *)protocol };
	struct hf_service_name name;

	if (!hf_service_name_parse(text, &name))
		fail_msg("\"%s\" is refused", text);
	return hf_service_name_matches(&name, &service);
}

static void printed_services_name_themselves(void **state)
{
	static const char *const forms[] = {
		"192.0.2.1",
		"192.0.2.1:80",
		"192.0.2.1/tcp",
		"192.0.2.1:80/tcp",
		"192.0.2.1:80 tcp",
		"192.0.2.1 tcp 80",
		"192.0.2.1 tcp port 80",
		"192.0.2.1      80  tcp",
		" 192.0.2.1:80/TCP\t\n",
		"192.0.2.1:80\xc2\xa0tcp",
		"192.0.2.1/32",
	};

	(void)state;
	for (size_t i = 0; i < sizeof(forms) / sizeof(forms[0]); i++) {
		assert_true(names_service(forms[i], "192.0.2.1", 80, 0, "tcp"));
		assert_false(names_service(forms[i], "192.0.2.2", 80, 0, "tcp"));
	}
	assert_true(names_service("[2001:db8::1]:53/udp", "2001:db8::1", 53, 0, "udp"));
	assert_true(names_service("2001:db8::1  53  udp", "2001:db8::1", 53, 0, "udp"));
	assert_true(names_service("[2001:DB8::1]", "2001:db8::1", 53, 0, "udp"));
	assert_true(names_service("[2001:db8::/64]:all/all", "2001:db8::/64", 0, 0, "all"));
	assert_true(names_service("192.0.2.0/28:10-20/udp", "192.0.2.0/28", 10, 20, "udp"));
	assert_true(names_service("192.0.2.1:* tcp", "192.0.2.1", 0, 0, "tcp"));
	assert_true(names_service("192.0.2.1/200", "192.0.2.1", 0, 0, "200"));
}

static void ports_and_protocols_narrow_a_name(void **state)
{
	(void)state;
	assert_false(names_service("192.0.2.1:80 udp", "192.0.2.1", 80, 0, "tcp"));
	assert_false(names_service("192.0.2.1 tcp port 81", "192.0.2.1", 80, 0, "tcp"));
	assert_false(names_service("192.0.2.1:all", "192.0.2.1", 80, 0, "tcp"));
	assert_false(names_service("192.0.2.0/24", "192.0.2.0/28", 80, 0, "tcp"));
	assert_true(names_service("192.0.2.3:15", "192.0.2.0/28", 10, 20, "udp"));
}

static void other_texts_name_no_service(void **state)
{
	static const char *const texts[] = {
		"",
		"web",
		"192.0.2.1:http",
		"192.0.2.1:tcp",
		"192.0.2.1:65536",
		"192.0.2.1:80/tcp/udp",
		"192.0.2.1:80:81",
		"[192.0.2.1",
		"[2001:db8::1]80",
		"192.0.2.1 and more",
		"192.0.2.1:",
		"192.0.2.1/",
		"192.0.2.1:/tcp",
	};
	struct hf_service_name name;

	(void)state;
	for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++)
		if (hf_service_name_parse(texts[i], &name))
			fail_msg("\"%s\" is accepted", texts[i]);
}

static bool names_backend(const char *text)
{
	const Holdfast__BackendState b = { .pool = "web", .name = "be1", .address = "192.0.2.21" };
	const struct hf_backend_name name = hf_backend_name_parse(text);

	return hf_backend_name_matches(&name, &b);
}

static void printed_backends_name_themselves(void **state)
{
	static const char *const forms[] = {
		"be1",
		" be1\n",
		"web/be1",
		"+/be1",
		"web   be1",
		"be1 of pool web",
		"web/be1 (192.0.2.21)",
		"192.0.2.21",
		"web/192.0.2.21",

	};
	static const char *const others[] = {
		"",	"web",	 "be10", "dns/be1",	    "be1 of pool dns", "web/be1 web/be2",
		"/be1", " /be1", "be1/", "192.0.2.21:8080", "192.0.2.2"
	};

	(void)state;
	for (size_t i = 0; i < sizeof(forms) / sizeof(forms[0]); i++)
		assert_true(names_backend(forms[i]));
	for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++)
		assert_false(names_backend(others[i]));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(printed_services_name_themselves),
		cmocka_unit_test(ports_and_protocols_narrow_a_name),
		cmocka_unit_test(other_texts_name_no_service),
		cmocka_unit_test(printed_backends_name_themselves),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
