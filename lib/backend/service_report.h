/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A backend's report on its services: what became of clients' new connections, and what its kernel
 * knows that explains a failure (docs/setup/passive-health.md). A node fetches it like a list of
 * connections (lib/backend/connection_list.h), and names the services that it is interested in. The
 * report also has other services that seem to be failing. No I/O.
 */
#ifndef HF_SERVICE_REPORT_H
#define HF_SERVICE_REPORT_H

#include <stddef.h>

#include "lib/backend/host_fault.h"
#include "lib/net/address.h"

#define HF_REPORT_REQUESTED_MAX 32
#define HF_REPORT_SERVICES_MAX	64
#define HF_REPORT_SECONDS	32
#define HF_REPORT_KEY_SIZE	20
#define HF_REPORT_UNIT_SIZE	64
#define HF_REPORT_SIZE_MAX	131072

/* What has become of a connection so far. */
enum hf_conn_result {
	HF_RESULT_NONE,
	HF_RESULT_OPENING, /* the connection is too young to classify */
	HF_RESULT_REFUSED, /* the host has answered the SYN with a reset */
	HF_RESULT_DROPPED, /* no answer to the SYN has left the host */
	/* The host has sent its SYN-ACK, but the handshake was not completed. */
	HF_RESULT_UNCONFIRMED,
	/* The handshake is complete, as in all later results. The service may still answer. */
	HF_RESULT_PENDING,
	/* Established, and no answer is expected: the client did not wait for one, or lbhost can't
	 * see this service's answers. */
	HF_RESULT_OPENED,
	HF_RESULT_IDLE, /* neither side has sent anything */
	HF_RESULT_CUT,	/* the service has closed the connection instead of answering a request */
	HF_RESULT_ABANDONED, /* the client has given up waiting for an answer */
	HF_RESULT_WAITING,   /* the client has waited for a long time, and still does */
	HF_RESULT_ANSWERED,  /* the service has sent data */
	HF_RESULTS,
};

/* Statistics of the connections that began in one second. As an exception, an abandoned connection
 * counts in the second in which its client left. That separates clients that time out, one after
 * another, from clients that were stopped, which all leave at once. */
struct hf_second_stats {
	uint16_t count[HF_RESULTS];
	/* Failed handshakes whose SYN was retransmitted. Real clients retransmit, but a SYN flood
	 * does not. */
	uint16_t syn_retries;
	/* Sets of clients, as bitmaps of hf_client_bit(): those whose handshake failed, whose
	 * handshake succeeded, who got no answer, and who got data in this second on any
	 * connection. */
	uint64_t unconnected, connected, unanswered, served;
};

struct hf_report_key {
	struct hf_address vip;
	uint16_t port;
	uint16_t protocol;
};

enum hf_service_fact {
	HF_VIP_NOT_LOCAL = 1 << 0,
	HF_VIP_NOT_IN_OPTIONS = 1 << 1, /* none of lbhost's --vip options covers the VIP */
	/* No socket listens on the service's port in the host's own network namespace. The service
	 * may still be reachable through NAT. */
	HF_NO_LISTENER = 1 << 2,
	HF_NO_ROUTE = 1 << 3, /* the host has no route to hf_service_report.client */
	HF_QUEUE_FULL = 1 << 4,
	HF_HAS_OPENED = 1 << 5,	  /* a client has opened a connection since lbhost started */
	HF_HAS_ANSWERED = 1 << 6, /* the service has answered a client since lbhost started */
	/* The service has had a listening socket on this host, and no connection was accepted while
	 * it had none (as happens behind NAT). */
	HF_HAD_LISTENER = 1 << 7,
	HF_IS_SLOW = 1 << 8,	   /* the service's answers take much longer than usual */
	HF_LOSES_CLIENTS = 1 << 9, /* An unusually long run of requests has got no answer. */
	/* An unusually long run of TLS connections has carried less data after the handshake than
	 * this service normally does. */
	HF_TLS_STALLS = 1 << 10,
	/* The last TLS connection has carried as much data after the handshake as this service
	 * normally does. */
	HF_TLS_REPLIES = 1 << 11,
	HF_ANSWERS_QUICKLY = 1 << 12, /* the service usually answers within a second */
	/* The service has answered more than one client in the last minutes. */
	HF_HAS_MANY_CLIENTS = 1 << 13,
	/* 0.5.0 sets bit 14, which is ignored. */
};

struct hf_service_report {
	struct hf_report_key key;
	uint16_t facts;
	/* An enum hf_conn_result: what became of the last health check that a node sent through the
	 * tunnel. With UDP, HF_RESULT_REFUSED means that datagrams have found no socket. */
	uint16_t check;
	uint16_t own_port; /* the port on which the service must listen on this host */
	/* Connections that wait in an accept queue which has not moved for seconds. */
	uint16_t unaccepted;
	uint16_t unread; /* connections with a request that has not been read for seconds */
	uint16_t half_open;
	uint16_t failing_s; /* for how long hf_service_seems_failing() has been true */
	uint16_t silent_s;  /* time since the service last sent data to a client */
	/* With HF_NO_LISTENER: another address of the host, on which the service listens
	 * instead. */
	struct hf_address other_listen_address;
	struct hf_address client; /* the last client whose SYN was dropped */
	/* The systemd unit that listens on the service's port, or last did; may be empty. */
	char unit[HF_REPORT_UNIT_SIZE];
	struct hf_second_stats second[HF_REPORT_SECONDS]; /* the current second comes first */
};

struct hf_host_report {
	uint16_t count;
	/* Nodes have recently sent packets for VIPs that the host lacks. */
	uint16_t gets_other_vips;
	struct hf_host_fault fault; /* the first fault that lbhost's self-diagnosis finds */
	struct hf_service_report service[];
};

/* The steps that a connection passes until the client has its answer. */
enum hf_conn_step {
	HF_CONN_STEP_ACCEPT,
	HF_CONN_STEP_HANDSHAKE,
	HF_CONN_STEP_ANSWER,
	HF_CONN_STEPS
};

/* Outcomes of the connections that reached a given step. */
struct hf_step_counts {
	uint32_t passed, failed, pending;
};

void hf_step_counts_add(struct hf_step_counts *counts, const struct hf_second_stats *second,
			enum hf_conn_step step);
bool hf_result_fails_step(enum hf_conn_result result, enum hf_conn_step step);

/* A client is identified by its address. In a set of clients, one of 64 bits represents it. */
uint64_t hf_client_hash(const struct hf_address *client);
uint64_t hf_client_bit(const struct hf_address *client);
/* Whether the service is to blame for the failing clients; both arguments are bitmaps of clients.
 * It takes two failing clients, since a single one may be at fault itself. One is enough if the
 * service has no other client, as behind a proxy. */
bool hf_clients_are_evidence(uint64_t failing, uint64_t all);

/* Whether a request that waits long for its answer counts as a failure. It does not for a service
 * that normally answers late, such as one with long polls. */
bool hf_service_wait_is_failure(const struct hf_service_report *service);
/* Whether connections wait for a service that has stopped sending. */
bool hf_service_is_stuck(const struct hf_service_report *service);
/* Whether the service shows enough signs of failure that nodes should fetch and examine its report.
 * The nodes then decide whether it has really failed. */
bool hf_service_seems_failing(const struct hf_service_report *service);

/* Whether the service has no socket, rather than one that lbhost can't see. */
bool hf_service_is_closed(const struct hf_service_report *service);
/* Given that a node's connection to the service has failed: whether the report shows a cause that
 * does not depend on the client. Otherwise a firewall may admit clients, and not the nodes. */
bool hf_service_fails_any_client(const struct hf_service_report *service);

bool hf_report_key_equal(const struct hf_report_key *a, const struct hf_report_key *b);
void hf_report_key_write(uint8_t out[HF_REPORT_KEY_SIZE], const struct hf_report_key *key);
/* Returns false if the key is invalid. */
bool hf_report_key_read(const uint8_t in[HF_REPORT_KEY_SIZE], struct hf_report_key *key);

/* Returns NULL if there is no such service. `report` may be NULL. */
const struct hf_service_report *hf_report_find(const struct hf_host_report *report,
					       const struct hf_report_key *key);

/* Returns the length. */
size_t hf_report_write(uint8_t out[HF_REPORT_SIZE_MAX], const struct hf_host_report *report);
/* Returns 0 and a report that the caller frees, with texts that are safe to print; -EAGAIN if more
 * bytes must follow; -EPROTO; or -ENOMEM. */
int hf_report_read(const uint8_t *in, size_t length, struct hf_host_report **report);

#endif
