// SPDX-License-Identifier: BSD-2-Clause
/* UDP: the backend is good if its answer contains the expected text. DNS over UDP: it is good if it
 * answers the question without an error. */
#include <arpa/nameser.h>
#include <errno.h>
#include <resolv.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lbnode/health/probe_kind.h"
#include "lib/handle.h"
#include "lib/sockaddr.h"

#define DATAGRAM 4096

struct udp {
	struct hf_probe probe;
	uv_poll_t poll;
	uv_timer_t refusal;
	int fd;
	int error;   /* errno of connect(2) or send(2), which failed at once; 0: they did not */
	uint16_t id; /* of the DNS question */
};

static bool is_expected(const struct udp *udp, const uint8_t *answer, size_t length,
			const char **cause)
{
	const struct hf_config_check *check = udp->probe.target->check;

	*cause = "the answer does not contain the expected text";
	return !check->expect || memmem(answer, length, check->expect, check->expect_length);
}

static bool is_dns_answer(const struct udp *udp, const uint8_t *answer, size_t length,
			  const char **cause)
{
	static const char *const names[] = { "no error",	 "it says format error",
					     "it says SERVFAIL", "it says NXDOMAIN",
					     "it says NOTIMP",	 "it says REFUSED" };
	ns_msg message;
	int code;

	*cause = "the reply is not an answer to the question";
	if (ns_initparse(answer, (int)length, &message) < 0 || ns_msg_id(message) != udp->id ||
	    !ns_msg_getflag(message, ns_f_qr))
		return false;
	code = ns_msg_getflag(message, ns_f_rcode);
	*cause = code >= 1 && code <= 5 ? names[code] : "it says error";
	return code == ns_r_noerror;
}

static void on_reply(uv_poll_t *poll, int status, int events)
{
	struct udp *udp = poll->data;
	bool is_dns = udp->probe.target->check->type == HF_CONFIG_CHECK_DNS, good = false;
	uint8_t answer[DATAGRAM];
	ssize_t length = recv(udp->fd, answer, sizeof(answer), 0);
	const char *cause = strerror(errno);

	(void)status;
	(void)events;
	if (length < 0 && (errno == EAGAIN || errno == EINTR))
		return;
	if (length >= 0)
		good = is_dns ? is_dns_answer(udp, answer, length, &cause)
			      : is_expected(udp, answer, length, &cause);
	hf_probe_answer(&udp->probe, good, cause);
}

static void on_udp_refusal(uv_timer_t *timer)
{
	struct udp *udp = timer->data;

	hf_probe_answer(&udp->probe, false, strerror(udp->error));
}

static int ask_dns(struct udp *udp, const char *name)
{
	struct __res_state resolver = { .options = RES_RECURSE };
	uint8_t question[NS_PACKETSZ];
	int length = res_nmkquery(&resolver, ns_o_query, name, ns_c_in, ns_t_a, NULL, 0, NULL,
				  question, sizeof(question));

	if (length < NS_HFIXEDSZ)
		return -EINVAL;
	udp->id = ns_get16(question);
	return send(udp->fd, question, length, 0) < 0 ? -errno : 0;
}

static int send_probe(struct udp *udp, const struct hf_config_check *check)
{
	if (check->type == HF_CONFIG_CHECK_DNS)
		return ask_dns(udp, check->query);
	return send(udp->fd, check->send, check->send_length, 0) < 0 ? -errno : 0;
}

static struct hf_probe *start_udp(struct hf_prober *prober, const struct hf_probe_target *target,
				  int socket)
{
	struct udp *udp = calloc(1, sizeof(*udp));
	struct sockaddr_storage address;
	const socklen_t length = hf_sockaddr_set(&address, &target->address, target->port);
	int err = udp && connect(socket, (struct sockaddr *)&address, length) < 0 ? -errno : 0;

	if (!udp || (err && hf_probe_is_own_fault(-err))) {
		close(socket);
		free(udp);
		return NULL;
	}
	udp->poll.data = udp->refusal.data = udp;
	udp->fd = socket;
	udp->error = err ? -err : -send_probe(udp, target->check);
	if (!udp->error) {
		uv_poll_init(prober->loop, &udp->poll, udp->fd);
		uv_poll_start(&udp->poll, UV_READABLE, on_reply);
		return &udp->probe;
	}
	uv_timer_init(prober->loop, &udp->refusal);
	uv_timer_start(&udp->refusal, on_udp_refusal, 0, 0);
	return &udp->probe;
}

static void end_udp(struct hf_probe *probe)
{
	struct udp *udp = (struct udp *)probe;

	if (!udp->error)
		uv_poll_stop(&udp->poll);
	close(udp->fd);
	uv_close(udp->error ? (uv_handle_t *)&udp->refusal : (uv_handle_t *)&udp->poll,
		 hf_handle_free_data);
}

const struct hf_probe_kind hf_probe_udp = { start_udp, end_udp, SOCK_DGRAM, true };
