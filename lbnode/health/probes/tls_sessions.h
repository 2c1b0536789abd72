/* SPDX-License-Identifier: BSD-2-Clause */
/* Keeps each backend's TLS session between its checks, since resuming one is much cheaper than a
 * full handshake. Only a full one shows that the server's key works. So a session ends with any
 * failed transfer, and after HF_TLS_SESSION_MS at the latest. */
#ifndef HF_LBNODE_HEALTH_PROBES_TLS_SESSIONS_H
#define HF_LBNODE_HEALTH_PROBES_TLS_SESSIONS_H

#include <curl/curl.h>

#include "lib/base/hash_table.h"
#include "lib/base/time.h"

#define HF_TLS_SESSION_MS 60000

struct hf_tls_session {
	uint64_t key; /* must be first: it is the key in the table */
	struct hf_ms expires;
	CURLSH *share;
};

/* A zeroed one is empty. */
struct hf_tls_sessions {
	struct hf_hash_table by_key;
	struct hf_ms next_sweep;
};

/* Removes and returns the key's session, or returns a new one. Returns NULL if out of memory. */
struct hf_tls_session *hf_tls_sessions_remove(struct hf_tls_sessions *sessions, uint64_t key,
					      struct hf_ms now);
/* Both take ownership of a session that no transfer uses any more. */
void hf_tls_sessions_keep(struct hf_tls_sessions *sessions, struct hf_tls_session *session);
void hf_tls_session_free(struct hf_tls_session *session);

#endif
