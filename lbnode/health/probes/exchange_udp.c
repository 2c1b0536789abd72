// SPDX-License-Identifier: BSD-2-Clause
/* The answers to UDP checks. A plain one passes if the answer contains the expected text. A DNS
 * check passes if the backend answers the query without an error, and with a record if the check
 * requires one. */
#include <arpa/nameser.h>
#include <errno.h>
#include <string.h>

#include "lbnode/health/probes/exchange.h"
#include "lib/config/check_type.h"

#define DATAGRAM_MAX 4096

/* Whether the answer has a record of this type. A truncated answer (TC bit) also counts: it shows
 * that the server has records, even if it includes none. */
static bool has_record(ns_msg *message, uint32_t type)
{
	ns_rr rr;

	for (int i = 0; ns_parserr(message, ns_s_an, i, &rr) == 0; i++)
		if (ns_rr_type(rr) == type)
			return true;
	return ns_msg_getflag(*message, ns_f_tc);
}

/* Returns what is wrong with a DNS answer, or NULL. */
static const char *find_dns_fault(const Holdfast__ExchangeRequest *request, const uint8_t *answer,
				  size_t length)
{
	static const char *const errors[] = { NULL,
					      "it says format error",
					      "it says SERVFAIL",
					      "it says NXDOMAIN",
					      "it says NOTIMP",
					      "it says REFUSED" };
	ns_msg message;
	int code;

	if (ns_initparse(answer, (int)length, &message) < 0 ||
	    ns_msg_id(message) != request->query_id || !ns_msg_getflag(message, ns_f_qr))
		return "the reply is not an answer to the question";
	code = ns_msg_getflag(message, ns_f_rcode);
	if (code != ns_r_noerror)
		return code <= ns_r_refused ? errors[code] : "it says error";
	if (request->record && !has_record(&message, request->record))
		return "the answer has no record of the expected type";
	return NULL;
}

/* Returns whether the answer passes the check. If not, *cause says why. */
static bool check_answer(const Holdfast__ExchangeRequest *request, const uint8_t *answer,
			 size_t length, struct hf_cause *cause)
{
	const char *fault;

	if (request->method != HF_METHOD_DNS) {
		*cause = hf_cause_make(HF_CAUSE_REPLY, "");
		return !request->expect.len ||
		       memmem(answer, length, request->expect.data, request->expect.len);
	}
	fault = find_dns_fault(request, answer, length);
	*cause = hf_cause_make(HF_CAUSE_OTHER, fault ?: "");
	return !fault;
}

static void on_reply(uv_poll_t *poll, int status, int events)
{
	struct hf_exchange *e = poll->data;
	uint8_t answer[DATAGRAM_MAX];
	const ssize_t length = recv(e->socket, answer, sizeof(answer), 0);
	struct hf_cause cause;

	(void)status;
	(void)events;
	if (length < 0 && (errno == EAGAIN || errno == EINTR))
		return;
	if (length < 0)
		cause = hf_cause_of_errno(errno);
	hf_exchange_complete(e, length >= 0 && check_answer(e->request, answer, length, &cause),
			     &cause);
}

static bool start_udp(struct hf_exchange *e)
{
	return hf_exchange_init_poll(e) && uv_poll_start(&e->poll, UV_READABLE, on_reply) == 0;
}

const struct hf_exchange_ops hf_exchange_udp = { sizeof(struct hf_exchange), .start = start_udp };
