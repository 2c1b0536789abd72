/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * The data plane's counters. Every packet that is not forwarded, passed, answered or held
 * increments one of the DROP counters. Each event that an operator may have to explain has a
 * counter, too.
 *
 * X(NAME, "explanation"): `lbnode --stats` prints the explanation beside the number. The
 * explanations use these terms:
 *
 * - A slot is a Maglev table entry, and its choice is the backend that it gives new flows.
 * - A pin is a flow table entry. It is weak until its flow has proved to be alive, and silent while
 *   the flow is idle. A record is a pin's copy on other nodes, the flow's owners.
 * - A flow is unknown if neither a pin nor its slot gives a reliable backend. The node then tries
 *   backends, which send the packet back if they lack the connection.
 * - In a second chance, the node passes such a packet to another node, in a tunnel header called an
 *   envelope. A tag authenticates the envelope.
 * - In a last chance, a backend forwards the packet to a second one if it lacks the connection. The
 *   backend that has it reports so in a claim, which a token from the node authenticates.
 * - A cookie is a backend's ID, encoded in its TCP timestamps.
 */
#ifndef HF_LBNODE_BPF_COUNTERS_H
#define HF_LBNODE_BPF_COUNTERS_H

#define HF_COUNTERS(X)                                                                             \
	X(FORWARDED, "packets forwarded to a backend")                                             \
	X(BY_KERNEL, "of those, packets that the kernel had to send, which is slower")             \
	X(PASSED, "packets that belong to no service, left to the kernel")                         \
	X(ECHO_ANSWERED, "pings to a VIP, answered by XDP")                                        \
	X(TOO_BIG_TOLD, "packets too big for the tunnel; the sender was told the size that fits")  \
	X(REJECTED, "packets that no backend could take; the client got a reset or an ICMP error") \
	X(ICMP_ERRORS, "ICMP errors forwarded to the backend of the flow that they quote")         \
	X(FLOWS_NEW, "new flows, and flows that got another backend")                              \
	X(FLOWS_ADOPTED, "packets of unknown TCP flows, sent to their slot's choice")              \
	X(SECOND_CHANCES, "packets of unknown flows, forwarded to a node that may know them")      \
	X(SECOND_CHANCES_LIMITED,                                                                  \
	  "packets of unknown flows beyond the rate limit, sent to their slot's choice")           \
	X(ENVELOPES_KNOWN, "packets from other nodes whose flow this node knows")                  \
	X(ENVELOPES_SENT_ON,                                                                       \
	  "packets from other nodes whose flow is unknown here, forwarded to a third node")        \
	X(ENVELOPES_UNKNOWN,                                                                       \
	  "packets from other nodes whose flow nobody knows, sent to their slot's choice")         \
	X(LAST_CHANCES, "packets that name a second backend for the first one to try")             \
	X(CLAIMS, "answers from backends that have a connection, or support such questions")       \
	X(QUIC_NAMED, "packets of unknown flows whose QUIC connection ID names their backend")     \
	X(QUIC_UNNAMED,                                                                            \
	  "packets of unknown flows of such pools whose connection ID names no backend")           \
	X(JOINS, "MPTCP subflows that joined a connection, sent to its backend")                   \
	X(JOINS_HELD, "MPTCP subflows held until another node tells their connection's backend")   \
	X(TOKENS_LIMITED,                                                                          \
	  "MPTCP connections beyond the rate limit of their source: they can't have subflows")     \
	X(QUIC_CONTRADICTED,                                                                       \
	  "packets whose QUIC connection ID names another backend than their flow's pin")          \
	X(COOKIES, "packets of unknown flows whose TCP timestamps name their backend")             \
	X(COOKIES_RETURNED,                                                                        \
	  "packets that came back: the backend of their timestamps has no such flow")              \
	X(FLOWS_UNPINNED, "packets of flows without a pin, because the flow table was full there") \
	X(PINS_DISPLACED, "weak or silent pins that a newer flow replaced")                        \
	X(FRAGMENTS_PLACED, "fragments forwarded to where their datagram's first fragment went")   \
	X(FRAGMENTS_HELD, "fragments held until their datagram's first fragment is forwarded")     \
	X(DROP_MALFORMED,                                                                          \
	  "packets with inconsistent lengths, a bad IPv4 checksum or invalid TCP flags")           \
	X(DROP_SOURCE,                                                                             \
	  "packets from an address that no client can have: a VIP, loopback, link-local...")       \
	X(DROP_TUNNEL, "tunnel packets to a VIP or to this node that did not come from a node")    \
	X(DROP_ENVELOPE,                                                                           \
	  "packets from other nodes in an envelope that is invalid or of another version")         \
	X(DROP_ENVELOPE_TAG,                                                                       \
	  "packets in an envelope with a wrong tag: another cluster key, or forged")               \
	X(DROP_CLAIM,                                                                              \
	  "answers from backends about unknown flows, of another version, or too many")            \
	X(DROP_CLAIM_TOKEN, "answers from backends with a wrong or expired token")                 \
	X(DROP_FRAGMENT, "fragments whose datagram's first fragment did not arrive in time")       \
	X(DROP_JOIN, "MPTCP subflows of connections that no node knows")                           \
	X(DROP_ICMP, "ICMP errors that are truncated, or quote a packet that no VIP sent")         \
	X(DROP_ICMP_LIMIT, "ICMP errors beyond the rate limit of their source or flow")            \
	X(DROP_EXTENSIONS, "IPv6 packets with too many extension headers")                         \
	X(DROP_NO_BACKEND, "packets that no backend could take; the client got no answer")         \
	X(DROP_NO_NEXTHOP,                                                                         \
	  "packets without a route or neighbour for the backend: see `ip route get`")              \
	X(DROP_REDIRECT, "packets that the next hop's device refused: see `lbctl events`")         \
	X(DROP_TOO_BIG, "packets too big for the tunnel, beyond the rate limit of answers")        \
	X(DROP_INTERNAL, "internal error: no headroom for a header, or a failed map look-up")      \
	X(TRIES, "packets without a reliable pin, sent to a backend that may have their flow")     \
	X(RETURNS, "packets that a backend sent back, because it has no such connection")          \
	X(DROP_STRAY, "packets that no backend knows: beyond their rate limit, or as nodes "       \
		      "change")                                                                    \
	X(DROP_NO_SERVICE, "packets for a VIP's port without a service, with `kubernetes: true`")  \
	X(DROP_DENIED, "packets of clients that a service's `allow` or `deny` shuts out")          \
	X(FRAGMENTED, "IPv4 packets too big for the tunnel, given to lbnode to be fragmented")

#define HF_COUNTER_ENUM(name, text) HF_COUNT_##name,

enum hf_counter { HF_COUNTERS(HF_COUNTER_ENUM) HF_COUNTER_END };

/* The counters of the daemon, lbnode, for the records and queries that it exchanges with other
 * nodes. The daemon syncd carries these messages. */
#define HF_SHARING_COUNTERS(X)                                                                    \
	X(RECORDS_EXPORTED, "records of this node's flows, given to syncd for the first time")    \
	X(RECORDS_EXCEPTIONS, "of those, records whose backend is not the slot's choice")         \
	X(RECORDS_REFRESHED, "records given to syncd again, because their flows are still alive") \
	X(RECORDS_KEPT, "records of other nodes' flows that became pins here")                    \
	X(RECORDS_STRANGE, "records that name a backend unknown to this node")                    \
	X(RECORDS_NO_ROOM, "records that found no place for a pin")                               \
	X(FLOWS_ASKED, "unknown flows that this node asked the owners about")                     \
	X(FLOWS_TOLD, "of those, flows that an owner knew")                                       \
	X(FLOWS_GUESSED, "of those, flows that nobody knew, pinned to their slot's choice")       \
	X(FLOWS_CLAIMED, "flows pinned to the backend that claimed their connection")             \
	X(CLAIMS_REFUSED,                                                                         \
	  "claims refused: the backend is unknown, or a reliable pin names another one")          \
	X(FLOWS_LISTED, "connections that got a pin because their backend listed them")

#define HF_SHARING_COUNTER_ENUM(name, text) HF_SHARING_##name,

enum hf_sharing_counter { HF_SHARING_COUNTERS(HF_SHARING_COUNTER_ENUM) HF_SHARING_COUNTER_END };

#endif
