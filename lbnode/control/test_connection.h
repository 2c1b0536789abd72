/* SPDX-License-Identifier: BSD-2-Clause */
/* A test TCP connection to a VIP on one particular backend. Its packets go through that backend's
 * tunnel, as clients' packets do. Nothing blocks: the caller polls for the result. */
#ifndef HF_LBNODE_CONTROL_TEST_CONNECTION_H
#define HF_LBNODE_CONTROL_TEST_CONNECTION_H

#include "lbnode/control/core/service_probe_policy.h"

struct hf_backend_status;
struct hf_check_runner;
struct hf_passive;
struct hf_plan_pool;
struct hf_pool_member;
struct hf_probe_destination;

/* Limits on the open test connections: those of `lbctl probe`, and the automatic ones of
 * service_probes.h. Each open connection needs its own index. `lbctl probe` uses the first indexes,
 * and the automatic connections those after them. */
#define HF_MANUAL_CONNECTIONS_MAX    64
#define HF_AUTOMATIC_CONNECTIONS_MAX 8

struct hf_test_connection {
	int socket; /* -1: the result is final */
	/* 0: the backend has answered; EINPROGRESS: no answer yet; otherwise the error. */
	int error;
	bool is_local; /* the backend is this machine */
};

/* Starts a connection to `target` (a VIP and port) on the backend `member`. The caller must have
 * called hf_probe_paths_acquire_tunnel(), which attaches the BPF programs that encapsulate the
 * packets. A knock does not complete its handshake, and is an empty datagram with UDP. */
struct hf_test_connection hf_test_connection_open(const struct hf_check_runner *check_runner,
						  uint32_t index,
						  const struct hf_pool_member *member,
						  const struct hf_probe_destination *target,
						  bool is_knock);
/* Returns the result so far. For HF_CONNECT_NOT_SENT, conn->error has the reason. */
enum hf_connect_result hf_test_connection_poll(struct hf_test_connection *conn);
void hf_test_connection_close(struct hf_test_connection *conn);

/* Whether the connection was refused or has no answer, and the backend confirms that its clients
 * would fail, too. That needs its report, which each call requests. `pool` must be selected with
 * hf_passive_select_pool(). */
bool hf_test_connection_is_confirmed(const struct hf_test_connection *conn,
				     struct hf_passive *passive, const struct hf_plan_pool *pool,
				     const struct hf_backend_status *backend,
				     const struct hf_probe_destination *target);

#endif
