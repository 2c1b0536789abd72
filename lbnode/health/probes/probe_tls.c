// SPDX-License-Identifier: BSD-2-Clause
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

void hf_probe_tls_set_options(CURL *easy, const struct hf_certificate *certificate)
{
	curl_easy_setopt(easy, CURLOPT_SSL_VERIFYPEER, 0L);
	curl_easy_setopt(easy, CURLOPT_SSL_VERIFYHOST, 0L);
	curl_easy_setopt(easy, CURLOPT_SSLVERSION, (long)CURL_SSLVERSION_TLSv1_0);
	curl_easy_setopt(easy, CURLOPT_SSL_CIPHER_LIST, "DEFAULT:@SECLEVEL=0");
	curl_easy_setopt(easy, CURLOPT_SSL_SESSIONID_CACHE, 0L);
	if (!certificate->chain)
		return;
	set_pem(easy, CURLOPT_SSLCERT_BLOB, certificate->chain);
	set_pem(easy, CURLOPT_SSLKEY_BLOB, certificate->key);
}

static int shut_down_reading(void *context, curl_socket_t socket, curlsocktype purpose)
{
	(void)context;
	(void)purpose;
	return shutdown(socket, SHUT_RD) < 0 ? CURL_SOCKOPT_ERROR : CURL_SOCKOPT_OK;
}

/* libcurl loads a certificate only for a handshake. So this begins one with a Unix socket of its
 * own, where it fails at once. The error shows how far it has come. */
bool hf_probe_tls_can_load(const struct hf_certificate *certificate)
{
	HF_AUTO_CLOSE int listener = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
	struct sockaddr_un name = { .sun_family = AF_UNIX }; /* the kernel chooses it */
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
	/* Newer versions report a key that does not fit as a bad argument. */
	return result != CURLE_SSL_CERTPROBLEM && result != CURLE_BAD_FUNCTION_ARGUMENT;
}
