// SPDX-License-Identifier: BSD-2-Clause
/* Which scripts and lines of a VRRP pair are lost, and which are not. */
#include "lbctl/import/scripts.h"
#include "lbctl/import/vrrp.h"
#include "tests/unit/lbctl/imported.h"

static const char *script_text;

static const char *read_script(struct hf_import *import, const char *path)
{
	(void)import;
	if (strcmp(path, "/etc/inner") == 0)
		return "#!/bin/sh\npkill $1";
	return strcmp(path, "/etc/check") == 0 ? script_text : NULL;
}

static bool exists(const char *path)
{
	return strstr("/etc/check /usr/bin/binary /root/.my.cnf /usr/local/bin/redis-cli", path);
}

static bool is_closed(const char *path)
{
	return strstr(path, "/var/lib/mysql/");
}

static bool is_foreign(const char *process)
{
	return strcmp(process, "mysqld") == 0;
}

static void expect_of_file(const char *text, const char *loss, const char *name)
{
	static const struct hf_script_host host = { read_script, exists, is_closed, is_foreign };
	struct hf_import import = { .script_host = &host };

	import_text(&import, text);
	expect_loss(&import, loss, name);
}

static void expect_of_script(const char *text, const char *loss)
{
	script_text = text;
	expect_of_file(SCRIPT("a", "/etc/check nginx", "") INSTANCE(TRACK("a")), loss, text);
}

static void scripts_that_only_observe_are_taken(void **state)
{
	static const char *const scripts[] = {
		"killall -0 haproxy",
		"/usr/bin/killall -0 \"$1\" &>/dev/null",
		"# for keepalived\nsystemctl -q is-active a || { echo keepalived >&2; exit 1; }",
		"n=`ps -C nginx --no-header |wc -l`\nif [ $n -eq 0 ];then\n exit 1\nfi",
		"if [[ -z $(pidof a) || ( $# > 1 ) ]]; then exit 1; else exit 0; fi",
		"C='/usr/bin/curl -sf'\n$C -o /dev/null \\\n http://localhost/home/ 2>&1",
		"die() {\n logger \"$*\"\n exit 1\n}\nwget -qO- localhost || die 'it is down'",
		"function up { nc -z ::1 80; }\nfor i in 1 2; do up && exit; n=$((n + 1)); done",
		"for ((i = 0; i < 3; i++)); do timeout 1 bash -c '</dev/tcp/127.0.0.1/80'; done",
		"case \"$(curl -w '%{http_code}' a)\" in\n2*|3*) exit 0;;\n*) exit 1;;\nesac",
		"nc localhost 25 <<END\nQUIT\nEND\n[ ! -f /etc/keepalived/down ]",
		"curl -o /tmp/page localhost; grep -q ok /tmp/page",
		"mysqladmin --defaults-file=/etc/mysql/debian.cnf ping",
		"ss -ltn | awk '{print $4}' | grep -q ':80$'",
		"ports=(80 443)\nfor p in \"${ports[@]}\"; do nc -z ::1 $p || exit 1; done",
		"ping -c 1 192.0.2.10",
	};

	(void)state;
	HF_EACH_IN (script, scripts, COUNT(scripts))
		expect_of_script(HF_FORMAT("#!/bin/bash\n%s\n", *script), NULL);
}

static void other_scripts_are_lost(void **state)
{
	static const struct verdict cases[] = {
		{ "pidof a || systemctl stop keepalived", "depends on keepalived" },
		{ "cat /run/keepalived.state", "depends on keepalived" },
		{ "/etc/inner haproxy", "/etc/inner runs pkill" },
		{ ". /etc/inner", "runs pkill" },
		{ "echo \"$(service nginx start)\"", "runs service" },
		{ "case $1 in a) nginx;; esac", "runs nginx" },
		{ "[[ -e /a ]] || timeout 3 /usr/bin/binary", "not a known program" },
		{ "c=true; pidof a || c=reboot; $c", "runs $c" },
		{ "/etc/missing", "not on this host" },
		{ "/etc/check", "too many scripts" },
		{ "V=192.0.2.100\ncurl $V", "uses the VIP" },
		{ "ip a | grep secondary", "runs ip" },
		{ "L=/var/log/a; date >>$L", "writes to /var/log/a" },
		{ "curl -so /run/page localhost", "writes to /run/page" },
		{ "date | tee -a /run/a", "writes to /run/a" },
		{ "wget localhost", "can't save" },
		{ "test ! -e /tmp/down", "its own /tmp" },
		{ "mysql --defaults-file=~/.my.cnf", "home directories" },
		{ "mysqladmin ping", "/root/.my.cnf" },
		{ "cat </var/lib/mysql/pid", "permissions" },
		{ "killall -0 mysqld", "only root's" },
		{ "kill -0 $(cat /run/a.pid)", "runs kill" },
		{ "netstat -lntp | grep nginx", "which process" },
		{ "pidof /usr/sbin/nginx", "which file" },
		{ "killall -0 /usr/sbin/nginx", "which file" },
		{ "[ -w /srv/data ]", "read-only" },
		{ "grep 'data.* rw' /proc/mounts", "read-only" },
		{ "test -b /dev/drbd0", "devices" },
		{ "nc -zU/tmp/socket", "its own /tmp" },
		{ "curl -sn localhost", "netrc" },
		{ "sudo -u postgres psql", "runs sudo" },
		{ "redis-cli ping", "PATH" },
		{ "awk 'BEGIN { system(\"reboot\") }'", "runs awk" },
		{ "echo reboot | sh", "can't follow" },
		{ "echo ${a:-$(reboot)}", "can't follow" },
		{ "echo 'open", "can't follow" },
	};

	(void)state;
	HF_EACH_IN (c, cases, COUNT(cases))
		expect_of_script(HF_FORMAT("#!/bin/sh\n%s\n", c->text), c->loss);
	expect_of_script("#!/usr/bin/python3\n", "not a known program");
}

#define TWO(a, b) SCRIPT("a", "pidof a", a) SCRIPT("b", "pidof b", b)
#define VIP(line) INSTANCE("virtual_ipaddress {\n" line "\n}")

static const struct verdict files[] = {
	{ TWO("weight 2", "") INSTANCE(TRACK("a")), NULL },
	{ TWO("weight 2", "") INSTANCE(TRACK("a weight 0\nb")), NULL },
	{ TWO("weight 2", "") INSTANCE(TRACK("a\nb")), "stop both servers" },
	{ TWO("weight 2", "weight 2") INSTANCE(TRACK("a\nb")), "adds the weights" },
	{ TWO("", "") INSTANCE(TRACK("a weight -9") "nopreempt"), "with nopreempt" },
	{ TWO("", "") INSTANCE(TRACK("a weight -9") "priority 255"), "priority 255" },
	{ TWO("", "") INSTANCE(TRACK("a weight 9 reverse")), "can't be translated" },
	{ TWO("weight 2", "") INSTANCE(TRACK("a")) "vrrp_sync_group g {\ngroup {\nweb\n}\n}",
	  "sync group" },
	{ TWO("interval 2", "") INSTANCE(TRACK("a\nb")), NULL },
	{ TWO("interval 30", "") INSTANCE(TRACK("a\nb")), "b takes effect 29 s later" },
	{ TWO("script \"pgrep -f a\"", "") INSTANCE(TRACK("a")), NULL },
	{ TWO("script \"pgrep -f a\"", "") INSTANCE(TRACK("a\nb")), "never fail" },
	{ TWO("init_fail\nuser nobody", "") INSTANCE(TRACK("a")), NULL },
	{ TWO("init_fail\nrise 5", "") INSTANCE(TRACK("a")), "init_fail" },
	{ TWO("novelty", "") INSTANCE(TRACK("a")), "novelty" },
	{ TWO("script pidof a", "") INSTANCE(TRACK("a")), "ignores the arguments" },
	{ SCRIPT("a", "killall -0 mysqld", "") INSTANCE(TRACK("a")), NULL },
	{ SCRIPT("a", "psql", "user postgres") INSTANCE(TRACK("a")), "as postgres" },
	{ SCRIPT("a", "pidof a || pidof b", "") INSTANCE(TRACK("a")), "without a shell" },
	{ VIP("192.0.2.101/24 brd + dev eth0 scope global label eth0:1"), NULL },
	{ VIP("192.0.2.101 dev eth1"), "both eth0 and eth1" },
	{ VIP("192.0.2.101 peer 192.0.2.7"), "option `peer`" },
	{ VIP("203.0.113.1"), NULL },
	{ VIP("203.0.113.1/29"), "route to 203.0.113.0/29" },
	{ INSTANCE("track_interface {\neth0\n}"), NULL },
	{ INSTANCE("track_interface {\neth1\n}"), "does not track" },
	{ INSTANCE("preempt_delay 60"), "preempt_delay" },
	{ INSTANCE("preempt_delay 60\nnopreempt"), NULL },
	{ INSTANCE("advert_int 400"), "at most" },
	{ INSTANCE("use_vmac"), "use_vmac" },
	{ INSTANCE("no_accept"), "no_accept" },
	{ INSTANCE("novelty"), "novelty" },
	{ INSTANCE("") "global_defs {\nnovelty\n}", "novelty" },
	{ INSTANCE("") "global_defs {\nrouter_id a\nenable_script_security\n}", NULL },
	{ DIRECTOR("MISC_CHECK {\nmisc_path \"/usr/bin/binary\"\n}"), "not a known program" },
};

static void lines_are_lost_unless_clients_see_no_difference(void **state)
{
	(void)state;
	HF_EACH_IN (c, files, COUNT(files))
		expect_of_file(c->text, c->loss, c->text);
}

static uint32_t import_fall(const char *text)
{
	struct hf_import import = { .script_host = NULL };
	uint32_t fall;

	import_text(&import, text);
	fall = import.groups->check.fall;
	expect_loss(&import, NULL, text);
	return fall;
}

static void a_weighted_script_must_fail_for_three_adverts(void **state)
{
	(void)state;
	assert_int_equal(import_fall(TWO("interval 2", "") INSTANCE(TRACK("a"))), 1);
	assert_int_equal(import_fall(TWO("interval 2", "") INSTANCE(TRACK("a weight 2"))), 2);
	assert_int_equal(import_fall(TWO("interval 5", "") INSTANCE(TRACK("a weight 2"))), 1);
	assert_int_equal(
		import_fall(TWO("fall 2", "") INSTANCE(TRACK("a weight 2") "advert_int 2")), 8);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(scripts_that_only_observe_are_taken),
		cmocka_unit_test(other_scripts_are_lost),
		cmocka_unit_test(lines_are_lost_unless_clients_see_no_difference),
		cmocka_unit_test(a_weighted_script_must_fail_for_three_adverts),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
