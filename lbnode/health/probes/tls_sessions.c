// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/health/probes/tls_sessions.h"

void hf_tls_session_free(struct hf_tls_session *session)
{
	curl_share_cleanup(session->share);
	free(session);
}

static void remove_expired(struct hf_tls_sessions *sessions, struct hf_ms now)
{
	struct hf_tls_session *session;

	for (uint32_t cursor = 0; (session = hf_hash_next(&sessions->by_key, &cursor));) {
		if (now.ms < session->expires.ms)
			continue;
		hf_hash_remove(&sessions->by_key, session);
		hf_tls_session_free(session);
	}
}

/* Lifetimes differ, so that the full handshakes of many backends don't come at once. */
static struct hf_tls_session *make_session(uint64_t key, struct hf_ms now)
{
	struct hf_tls_session *session = malloc(sizeof(*session));
	const int64_t jitter = hf_hash_mix64(key ^ now.ms) % (HF_TLS_SESSION_MS / 2);

	if (!session)
		return NULL;
	*session = (struct hf_tls_session){ key, HF_MS(now.ms + HF_TLS_SESSION_MS - jitter),
					    curl_share_init() };
	if (session->share &&
	    curl_share_setopt(session->share, CURLSHOPT_SHARE, CURL_LOCK_DATA_SSL_SESSION) == 0)
		return session;
	hf_tls_session_free(session);
	return NULL;
}

struct hf_tls_session *hf_tls_sessions_remove(struct hf_tls_sessions *sessions, uint64_t key,
					      struct hf_ms now)
{
	struct hf_tls_session *session;

	if (now.ms >= sessions->next_sweep.ms) {
		sessions->next_sweep.ms = now.ms + HF_TLS_SESSION_MS;
		remove_expired(sessions, now);
	}
	session = hf_hash_find(&sessions->by_key, &key);
	if (!session)
		return make_session(key, now);
	hf_hash_remove(&sessions->by_key, session);
	if (now.ms < session->expires.ms)
		return session;
	hf_tls_session_free(session);
	return make_session(key, now);
}

void hf_tls_sessions_keep(struct hf_tls_sessions *sessions, struct hf_tls_session *session)
{
	if (!hf_hash_add(&sessions->by_key, HF_U64_KEYS, session))
		hf_tls_session_free(session);
}
