/* SPDX-License-Identifier: BSD-2-Clause */
/* Serves metrics to Prometheus by HTTP (GET /metrics), in the daemon's own event loop. */
#ifndef HF_METRICS_SERVER_H
#define HF_METRICS_SERVER_H

#include <stdbool.h>
#include <stdio.h>
#include <sys/queue.h>
#include <uv.h>

#include "lib/base/time.h"
#include "lib/config/config.h"

/* Each program of a node listens at metrics.port plus its offset. */
enum hf_metrics_offset {
	HF_METRICS_LBNODE,
	HF_METRICS_SYNCD,
	HF_METRICS_LBBGP,
	HF_METRICS_LBHOST = 0, /* lbhost has an option for its port */
	HF_METRICS_FEED = 0    /* holdfast-feed has an option for its port */
};

struct hf_metrics_server {
	struct MHD_Daemon *http; /* NULL unless the server is started */
	void (*fill)(void *context, FILE *out);
	void *context;
	bool is_refused;	      /* the port could not be opened */
	struct MHD_Response *metrics; /* the most recent metrics; NULL: there were none */
	struct hf_ms generated_at;
	LIST_HEAD(, hf_scrape) scrapes; /* the open connections, the newest first */
	uint32_t scrape_count;
	uv_poll_t poll;
	uv_idle_t idle; /* active while libmicrohttpd has work that `poll` does not report */
	uv_timer_t timer;
};

/* Starts the server. `fill` writes all metrics, once a second at most. If the port can't be opened,
 * this only logs a warning, because a daemon works without metrics, too. Borrows `context`. */
void hf_metrics_start(struct hf_metrics_server *server, uv_loop_t *loop,
		      const struct hf_config_metrics *config, enum hf_metrics_offset offset,
		      void (*fill)(void *context, FILE *out), void *context);
/* Stops the server, if it was started. To close its handles, the loop must run once more before
 * `server` is freed. */
void hf_metrics_stop(struct hf_metrics_server *server);

#endif
