/* SPDX-License-Identifier: BSD-2-Clause */
/* The state that the parts of lbbgp share: requests.c, bird.c, metrics.c, route_watch.c,
 * daemon.c. */
#ifndef HF_BGP_DAEMON_STATE_H
#define HF_BGP_DAEMON_STATE_H

#include <uv.h>

#include "bgp/core/announce.h"
#include "bgp/core/driver.h"
#include "bgp/core/vip_sets.h"
#include "bgp/links.h"
#include "bgp/problems.h"
#include "lib/config/config.h"
#include "lib/daemon/command_line.h"
#include "lib/daemon/signals.h"
#include "lib/daemon/metrics_server.h"
#include "lib/base/log.h"
#include "lib/socket/server.h"

struct hf_bgp_settings {
	const char *group; /* group of the user that lbbgp switches to */
	bool replace;	   /* take over from a running lbbgp, if there is one */
};

struct hf_bgp {
	struct hf_daemon_options options;
	const struct hf_config *config;
	int lock, device;
	int inotify_fd; /* inotify: reports that the include was opened; -1: not watched */
	struct hf_announcer announcer;
	struct hf_speakers speakers;
	struct hf_vip_sets sets;
	struct hf_driver driver;
	struct hf_session_links links;
	struct hf_bird_connection *bird; /* NULL: not connected */
	struct hf_server *server;
	/* VIPs received so far of a lease that spans several messages. */
	struct hf_lease_vip *pending_vips;
	uint32_t pending_vip_count;
	char lbnode_version[64];    /* program and version of the lbnode that sent the last lease */
	char not_ready_reason[128]; /* why the node is not ready, as the last lease says */
	char reload_error[HF_LOG_TEXT]; /* why the last reload was refused; "": it was not */
	struct hf_problems problems;
	struct hf_ms next_tick;	  /* when the next tick is due; HF_NEVER before the first */
	bool carrier;		  /* the TUN device has a carrier */
	uint64_t logged_restores; /* value of counters.restored when it was last logged */
	struct hf_metrics_server metrics;
	bool handed_over;
	int err;
	uv_loop_t loop;
	uv_timer_t timer;
	struct mnl_socket *netlink; /* open until the process ends */
	uv_poll_t netlink_poll;
	struct hf_signals signals;
};

/* Runs until SIGTERM or SIGINT, or until a successor has taken over. Returns 0, or a negative
 * errno, which is logged; -EINVAL: the configuration is invalid. */
int hf_bgp_run(const struct hf_daemon_options *options, const struct hf_bgp_settings *settings);

/* Runs all work that is due. Call it after each change. */
void hf_bgp_tick(struct hf_bgp *bgp);

/* Reloads the configuration; a dry run only validates it. If the new configuration is invalid, the
 * old one stays in force. Returns the error text, which is also logged, or "". */
const char *hf_bgp_reload(struct hf_bgp *bgp, bool is_dry_run);

/* The driver's I/O callbacks, defined in bird.c. Their context is a struct hf_bgp. */
extern const struct hf_driver_output hf_bgp_driver_output;

/* Passes the kernel's route changes to the driver, until the event loop ends (route_watch.c). */
void hf_bgp_watch_routes(struct hf_bgp *bgp);

/* metrics.c. Writes the metrics of a struct hf_bgp (lib/daemon/metrics_server.h). */
void hf_bgp_metrics(void *bgp, FILE *out);

/* requests.c. The message handler of struct hf_server_callbacks; the context is a struct hf_bgp. */
bool hf_bgp_handle_request(void *bgp, struct hf_connection *from, const ProtobufCMessage *message);

#endif
