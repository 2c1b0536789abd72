// SPDX-License-Identifier: BSD-2-Clause
/* Remedies in the Helm chart's pods. */
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "lib/system/pod.h"
#include "tests/unit/unit.h"

#define POD(component, worker)                                                          \
	"pod -l app.kubernetes.io/name=holdfast,app.kubernetes.io/component=" component \
	" --field-selector spec.nodeName=" worker

static void detect(const char *text)
{
	int fd = memfd_create("pod", 0);

	dprintf(fd, "%s", text);
	hf_pod_detect(HF_FORMAT("/proc/self/fd/%d", fd));
	close(fd);
}

static void remedies_in_a_pod_name_kubectl(void **state)
{
	(void)state;
	detect("lb w1\n");
	assert_string_equal(HF_POD_REMEDY("systemctl restart bird"),
			    "kubectl -n lb delete " POD("node", "w1"));
	assert_string_equal(HF_POD_REMEDY("on w2.example: systemctl status lbhost"),
			    "kubectl -n lb get " POD("host", "w2.example"));
	assert_non_null(strstr(HF_POD_REMEDY("journalctl -u 'holdfast-feed@*'"), "logs -c feed"));
	assert_non_null(strstr(HF_POD_REMEDY("on w2: lbhost --doctor"), "=w2) -- lbhost --doctor"));
	assert_string_equal(HF_POD_REMEDY("sysctl -w a=1 && systemctl restart bird"),
			    "sysctl -w a=1 && kubectl -n lb delete " POD("node", "w1"));
	assert_string_equal(HF_POD_REMEDY("lbctl backends"), "lbctl backends");
}

static void other_hosts_keep_their_remedies(void **state)
{
	(void)state;
	detect("");
	assert_string_equal(HF_POD_REMEDY("systemctl restart bird"), "systemctl restart bird");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(remedies_in_a_pod_name_kubectl),
		cmocka_unit_test(other_hosts_keep_their_remedies),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
