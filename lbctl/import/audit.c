// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/import/audit.h"

#include "lbctl/import/audit_servers.h"
#include "lbctl/import/audit_vrrp.h"
#include "lbctl/import/keywords.h"
#include "lbctl/import/vrrp.h"
#include "lbctl/memory.h"

#define NAMED_MAX 20 /* a diagnostic about a dropped block names this many of its statements */

#define NO_SETTING "Holdfast has no such setting, so remove it if you can do without it"

#define CHANGED HF_IMPORT_CHANGED
#define LOST	HF_IMPORT_LOST

/* Keywords of keepalived that can be dropped: they make no difference to clients, or another
 * diagnostic reports their effect. */
static const char daemon_keywords[] =
	"router_id lvs_id tmp_config_directory config_save_dir process_names process_name "
	"vrrp_process_name checker_process_name bfd_process_name startup_script_timeout "
	"shutdown_script_timeout checker_log_all_failures default_interface lvs_timeouts lvs_flush "
	"lvs_flush_on_stop lvs_flush_onstop nftables nftables_priority nftables_counters "
	"nftables_ifindex vrrp_iptables vrrp_ipsets max_auto_priority min_auto_priority_delay "
	"vrrp_priority checker_priority vrrp_no_swap checker_no_swap vrrp_cpu_affinity "
	"checker_cpu_affinity vrrp_rt_priority checker_rt_priority vrrp_rlimit_rttime "
	"checker_rlimit_rttime snmp_socket enable_snmp_vrrp enable_snmp_checker "
	"enable_snmp_keepalived enable_snmp_rfc enable_snmp_rfcv2 enable_snmp_rfcv3 enable_traps "
	"enable_script_security dynamic_interfaces vrrp_rx_bufs_policy vrrp_rx_bufs_multiplier "
	"umask log_unknown_vrids random_seed reload_check_config include_check data_use_instance "
	"vrrp_mcast_group4 vrrp_mcast_group6 vrrp_version vrrp_check_unicast_src "
	"vrrp_skip_check_adv_addr vrrp_lower_prio_no_advert vrrp_higher_prio_send_advert";
static const char protocol_keywords[] =
	"state interface virtual_router_id advert_int down_timer_adverts version native_ipv6 group "
	"mcast_src_ip mcast_dst_ip unicast_src_ip unicast_peer unicast_ttl check_unicast_src "
	"old_unicast_checksum skip_check_adv_addr lower_prio_no_advert higher_prio_send_advert "
	"nopreempt preempt preempt_delay accept promote_secondaries debug kernel_rx_buf_size";
static const char arp_keywords[] =
	"garp_master_delay garp_master_repeat garp_master_refresh garp_master_refresh_repeat "
	"garp_lower_prio_delay garp_lower_prio_repeat vrrp_garp_master_delay "
	"vrrp_garp_master_repeat vrrp_garp_master_refresh vrrp_garp_master_refresh_repeat "
	"vrrp_garp_lower_prio_delay vrrp_garp_lower_prio_repeat vrrp_garp_interval "
	"vrrp_gna_interval vrrp_min_garp";

/* The verdict and explanation for each statement that the import drops, by its enclosing block and
 * its keyword. The first matching row counts, and NULL matches anything. The last row reports all
 * other statements as lost. */
static const struct reason {
	const char *blocks, *keywords;
	enum hf_import_verdict verdict;
	const char *text;
} reasons[] = {
	{ NULL, "virtual_server real_server", LOST,
	  "it is inside another block; is a '}' missing?" },
	{ NULL, "vrrp_instance", LOST, "it is inside another block, or its group has no address" },
	{ NULL,
	  "notification_email notification_email_from smtp_server smtp_connect_timeout smtp_alert "
	  "smtp_helo_name smtp_alert_vrrp smtp_alert_checker no_email_faults no_checker_emails",
	  CHANGED, HF_NO_MAIL },
	{ NULL,
	  HF_VRRP_NOTIFY
	  " startup_script shutdown_script notify_fifo_script vrrp_notify_fifo_script "
	  "lvs_notify_fifo_script notify_fifo vrrp_notify_fifo lvs_notify_fifo",
	  LOST, HF_NO_SCRIPTS },
	{ NULL, "static_ipaddress static_routes static_rules virtual_routes virtual_rules", LOST,
	  "add these to the network configuration of each node" },
	{ NULL, "net_namespace net_namespace_ipvs", LOST,
	  "start Holdfast's units in that namespace, with NetworkNamespacePath" },
	{ NULL, "lvs_sync_daemon lvs_sync_daemon_interface", CHANGED,
	  "nodes always share their flows" },
	{ NULL, "script_user", CHANGED,
	  "the commands of checks run as root, with few capabilities" },
	{ "global_defs", daemon_keywords, CHANGED, "it is a setting of keepalived itself" },
	{ "global_defs", "vrrp_down_timer_adverts", CHANGED, "pools have `failover_delay`" },
	{ NULL, arp_keywords, CHANGED, "nodes send gratuitous ARP at their own pace" },

	{ "vrrp_instance vrrp_sync_group", "track_script track_process track_file track_bfd", LOST,
	  "a node has the VIPs while it can serve them; `lbctl drain node` moves them" },
	{ "track_interface", NULL, LOST,
	  "Holdfast does not track this link; test it in a vrrp_script, by `ip link show`" },
	{ NULL, "no_accept vrrp_strict strict_mode", LOST,
	  "it can close the VIPs, and Holdfast opens them; remove it, or use a firewall" },
	{ NULL, "use_vmac use_vmac_addr vmac_xmit_base use_ipvlan", LOST,
	  "its interface goes away, and a VIP has its holder's MAC address; try keepalived without "
	  "it first" },
	{ NULL, "init_fail", LOST,
	  "a server that starts need not pass `rise` checks; remove it, and use nopreempt" },
	{ NULL, "priority", CHANGED, "Holdfast has no priorities" },
	{ NULL, "authentication", CHANGED, "nodes use the cluster's key" },
	{ "vrrp_instance vrrp_sync_group", protocol_keywords, CHANGED,
	  "Holdfast does not use VRRP" },
	{ "unicast_peer", NULL, CHANGED, "the pool has other backends" },
	{ "group", NULL, CHANGED, "there is no such instance" },
	{ "vrrp_script vrrp_track_process", "weight", CHANGED, "Holdfast has no priorities" },
	{ "vrrp_script vrrp_track_process", "script process", CHANGED, "a later line replaces it" },
	{ NULL,
	  "vrrp_script vrrp_track_process vrrp_track_file track_file track_group bfd_instance "
	  "virtual_server_group SSL",
	  CHANGED, "no pool uses it" },
	{ NULL, "garp_group linkbeat_use_polling linkbeat_interfaces", CHANGED,
	  "Holdfast does not use VRRP" },

	{ "SSL", "ca", CHANGED, "checks do not verify certificates" },
	{ "SSL", NULL, LOST,
	  "set the check's `cert_file` and `key_file`, with full paths and no passphrase" },
	{ "global_defs vrrp_instance vrrp_sync_group", NULL, LOST, NO_SETTING },
	{ NULL, "delay_before_retry fast_recovery", CHANGED,
	  "a failed check is repeated within its `interval`" },
	{ NULL, "warmup", CHANGED, "the first checks are spread over one `interval`" },
	{ NULL, "alpha", CHANGED, HF_ALPHA },
	{ NULL, "http_protocol", CHANGED,
	  "checks use HTTP/1.1, or HTTP/2 if a TLS server offers it" },
	{ "DNS_CHECK", "type", CHANGED,
	  "the check asks for type A; to demand a record of this type, add `record: TYPE`" },
	{ NULL, "connect_ip", CHANGED,
	  "checks go to the VIP at each backend, unless you set `through: address`" },
	{ NULL, "status_code", LOST,
	  "only the last one counts, so these codes fail; widen the check's `status`" },
	{ NULL, "virtualhost", CHANGED, "the pool's check has another `host`, or none" },
	{ NULL, "delay_loop connect_timeout retry", CHANGED, "the pool has no check" },
	{ NULL, "inhibit_on_failure sorry_server_inhibit", CHANGED,
	  "the pool's `on_down` decides for all its backends" },
	{ NULL,
	  "lb_algo lvs_sched lb_kind lvs_method sorry_server_lvs_method protocol weight quorum "
	  "sorry_server persistence_timeout persistence_granularity ip_family ops sh-port mh-port "
	  "sh-fallback mh-fallback flag-1 flag-2 connect_port path name misc_path enable_sni",
	  CHANGED, "other settings replace it, or leave it without effect" },
	{ NULL,
	  "snmp_name log_all_failures regex_stack hashed flag-3 instance child_wait_time "
	  "use_pid_dir namespace_with_ipsets",
	  CHANGED, "it is a setting of keepalived itself" },
	{ "TCP_CHECK HTTP_GET SSL_GET SMTP_CHECK DNS_CHECK UDP_CHECK url", NULL, LOST,
	  "a check of type command can do more" },
	{ NULL, NULL, LOST, NO_SETTING },
};

static bool reason_matches(const struct reason *r, const struct hf_statement *s)
{
	return (!r->keywords || hf_import_is_keyword(s, r->keywords)) &&
	       (!r->blocks ||
		(s->parent->word_count && hf_import_is_keyword(s->parent, r->blocks)));
}

/* Reports a statement that the import drops. The diagnostic names only keywords, because values may
 * be passwords. */
static void report_dropped(struct hf_import *import, const struct hf_statement *s)
{
	const struct hf_statement *inner = s->first;
	const struct reason *r = reasons;
	HF_SCOPED char *name = NULL;

	while (!reason_matches(r, s))
		r++;
	hf_append_text(&name, "%s", s->words[0]);
	for (int i = 0; inner && i < NAMED_MAX; inner = inner->next, i++)
		hf_append_text(&name, "%s%s", i ? ", " : " { ", inner->words[0]);
	if (s->first)
		hf_append_text(&name, "%s }", inner ? ", ..." : "");
	hf_import_report(import, s->place, r->verdict, "%s: left out; %s", name, r->text);
}

static void report_uncarried(struct hf_import *import, const struct hf_statement *block)
{
	for (const struct hf_statement *s = block->first; s; s = s->next)
		if (s->is_carried)
			report_uncarried(import, s);
		else if (!s->is_reported)
			report_dropped(import, s);
}

void hf_audit(struct hf_import *import)
{
	hf_audit_servers(import);
	hf_audit_vrrp(import);
	report_uncarried(import, import->root);
}
