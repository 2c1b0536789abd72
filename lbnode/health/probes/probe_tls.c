// SPDX-License-Identifier: BSD-2-Clause
/* Sets libcurl's TLS options for health checks, and tests whether it can load a client
 * certificate. */
#include "lbnode/health/probes/probe_tls.h"

#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>

#include "lib/base/cleanup.h"

static void set_pem(CURL *easy, CURLoption option, char *text)
{
	struct curl_blob blob = { text, strlen(text), CURL_BLOB_COPY };

	curl_easy_setopt(easy, option, &blob);
}

/* Verifies no server certificate, and accepts old TLS versions and short keys: a check tests only
 * whether the service answers. Sets the client certificate, if there is one. */
void hf_probe_tls_set_options(CURL *easy, const struct hf_certificate *certificate)
{
	curl_easy_setopt(easy, CURLOPT_SSL_VERIFYPEER, 0L);
	curl_easy_setopt(easy, CURLOPT_SSL_VERIFYHOST, 0L);
	curl_easy_setopt(easy, CURLOPT_SSLVERSION, (long)CURL_SSLVERSION_TLSv1_0);
	curl_easy_setopt(easy, CURLOPT_SSL_CIPHER_LIST, "DEFAULT:@SECLEVEL=0");
	if (!certificate->chain)
		return;
	set_pem(easy, CURLOPT_SSLCERT_BLOB, certificate->chain);
	set_pem(easy, CURLOPT_SSLKEY_BLOB, certificate->key);
}

/* Makes the handshake fail at once, instead of waiting for a server. */
static int shut_down_reading(void *context, curl_socket_t socket, curlsocktype purpose)
{
	(void)context;
	(void)purpose;
	return shutdown(socket, SHUT_RD) < 0 ? CURL_SOCKOPT_ERROR : CURL_SOCKOPT_OK;
}

/* Whether libcurl can load this client certificate. libcurl loads a certificate only for a
 * handshake. So this function starts a handshake with a Unix socket of its own, which fails at
 * once. The error code shows whether the certificate was loaded. */
bool hf_probe_tls_can_load(const struct hf_certificate *certificate)
{
	HF_AUTO_CLOSE int listener = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
	/* No path: the kernel assigns an abstract name. */
	struct sockaddr_un name = { .sun_family = AF_UNIX };
	CURLcode result;
	CURL *easy;

	if (listener < 0 || bind(listener, (struct sockaddr *)&name, sizeof(name.sun_family)) < 0 ||
	    getsockname(listener, (struct sockaddr *)&name, &(socklen_t){ sizeof(name) }) < 0 ||
	    listen(listener, 1) < 0)
		return false;
	easy = curl_easy_init();
	hf_probe_tls_set_options(easy, certificate);
	curl_easy_setopt(easy, CURLOPT_URL, "https://localhost/");
	curl_easy_setopt(easy, CURLOPT_ABSTRACT_UNIX_SOCKET, name.sun_path + 1);
	curl_easy_setopt(easy, CURLOPT_SOCKOPTFUNCTION, shut_down_reading);
	curl_easy_setopt(easy, CURLOPT_PROXY, "");
	curl_easy_setopt(easy, CURLOPT_NOSIGNAL, 1L);
	curl_easy_setopt(easy, CURLOPT_TIMEOUT, 2L);
	result = curl_easy_perform(easy);
	curl_easy_cleanup(easy);
	/* Newer versions of libcurl report a key that does not match the certificate as a bad
	 * argument. */
	return result != CURLE_SSL_CERTPROBLEM && result != CURLE_BAD_FUNCTION_ARGUMENT;
}
