/* SPDX-License-Identifier: BSD-2-Clause */
/* The exchanges (probe.h) that run in the unprivileged process, on libuv's default loop. Each type
 * has a file exchange_*.c. */
#ifndef HF_LBNODE_HEALTH_PROBES_EXCHANGE_H
#define HF_LBNODE_HEALTH_PROBES_EXCHANGE_H

#include "lbnode/health/core/fair_queue.h"
#include "lbnode/health/probes/probe.h"
#include "lbnode/health/probes/transfer.h"
#include "proto/probe.pb-c.h"

#define HF_EXAMINED_MAX 65536 /* bytes of an answer that are examined */
/* Maximum bytes that are read after the result is known. An answer may be endless. */
#define HF_DISCARDED_MAX (1 << 20)

/* Each type has its own struct, which begins with this one. */
struct hf_exchange {
	uint64_t id; /* must be first: it is the key in a table */
	const struct hf_exchange_ops *ops;
	Holdfast__ExchangeRequest *request;
	enum {
		HF_EXCHANGE_QUEUED,
		HF_EXCHANGE_RUNNING,
		HF_EXCHANGE_EXPIRED,
		HF_EXCHANGE_REPORTED
	} state;
	struct hf_ms deadline;	/* of that state */
	int64_t longest_lag_ms; /* of this process, while the exchange has been running */
	struct hf_fair_queue_item item;
	int socket; /* -1: the transfer has taken it */
	uv_poll_t poll;
	struct hf_transfer transfer;
	char *answer; /* HF_EXAMINED_MAX bytes, if a TCP stream or a body must contain something */
	size_t received, discarded;	  /* bytes before and after the result */
	struct hf_reported_weight weight; /* is sent with the result */
};

struct hf_exchange_ops {
	size_t size; /* of the type's struct */
	/* Returns false if this node lacks descriptors or memory. */
	bool (*start)(struct hf_exchange *e);
	/* May be NULL. */
	void (*quote_answer)(const struct hf_exchange *e, char text[HF_EXCERPT_TEXT]);
};

extern const struct hf_exchange_ops hf_exchange_stream, hf_exchange_udp, hf_exchange_http,
	hf_exchange_grpc;

void hf_exchanges_init(void);
/* Takes ownership of the request and the socket, which is -1 if there was no descriptor left. */
void hf_exchange_add(const struct hf_exchange_ops *ops, Holdfast__ExchangeRequest *request,
		     int socket);
/* Does nothing if the exchange has ended. */
void hf_exchange_cancel(uint64_t id);

/* These initialise e->poll and e->transfer, and return whether that has succeeded. An exchange that
 * needs both calls them in this order. */
bool hf_exchange_init_poll(struct hf_exchange *e);
bool hf_exchange_start_transfer(struct hf_exchange *e, hf_transfer_done_fn on_done);
/* Sends the result to lbnode, as for hf_probe_done_fn. The exchange may then read the rest of the
 * answer, until it ends or has had `linger_ms`. Closing with unread data would reset the
 * connection, and servers log that as an error. */
void hf_exchange_report(struct hf_exchange *e, bool passed, const struct hf_cause *cause);
void hf_exchange_end(struct hf_exchange *e);
/* Does both. */
void hf_exchange_complete(struct hf_exchange *e, bool passed, const struct hf_cause *cause);

#endif
