/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * TLS for checks. Servers' certificates are not verified, and old versions of TLS and short keys
 * are accepted. The check is about whether the service answers, and backends often have names that
 * only clients know.
 */
#ifndef HF_LBNODE_HEALTH_PROBE_TLS_H
#define HF_LBNODE_HEALTH_PROBE_TLS_H

#include <curl/curl.h>

#include "lib/config/certificate.h"

/* Copies the client certificate, if there is one. */
void hf_probe_tls_set_options(CURL *easy, const struct hf_certificate *certificate);

/* Whether checks can present this certificate. If not, they would all fail. Sends nothing. */
bool hf_probe_tls_can_load(const struct hf_certificate *certificate);

#endif
