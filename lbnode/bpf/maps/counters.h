/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * The data plane's counters. Every packet that is not forwarded, passed, answered or held
 * increments one of the DROP counters. Each event that an operator may have to explain has a
 * counter, too.
 *
 * X(NAME, "explanation"): the explanation is for operators. `lbctl counters` prints it, and it is
 * the help text of the counter's metric. It says so if a count is bad. The names use the words of
 * docs/internals/glossary.md.
 */
#ifndef HF_LBNODE_BPF_COUNTERS_H
#define HF_LBNODE_BPF_COUNTERS_H

#define HF_COUNTERS(X)                                                                             \
	X(FORWARDED, "packets forwarded to a backend")                                             \
	X(BY_KERNEL, "forwarded packets that the kernel had to send, which is slower than XDP")    \
	X(PASSED, "packets that belong to no service, left to the kernel")                         \
	X(ECHO_ANSWERED, "pings to a VIP, answered by XDP")                                        \
	X(TOO_BIG_TOLD,                                                                            \
	  "packets too big for the tunnel, answered by ICMP; bad if clients ignore that")          \
	X(REJECTED, "packets refused because no backend could take them; bad")                     \
	X(ICMP_ERRORS, "ICMP errors about a flow, forwarded to its backend")                       \
	X(FLOWS_NEW, "new flows, and flows that got another backend")                              \
	X(FLOWS_ADOPTED, "open TCP connections without a flow entry that got one by a guess")      \
	X(SECOND_CHANCES,                                                                          \
	  "packets of unknown flows passed to another node; normal after a change")                \
	X(SECOND_CHANCES_LIMITED, "packets of unknown flows sent to the most likely backend "      \
				  "without asking other nodes, because of a rate limit; bad")      \
	X(ENVELOPES_KNOWN, "packets passed on by other nodes whose flow this node knows")          \
	X(ENVELOPES_SENT_ON,                                                                       \
	  "packets that another node passed on, and that this node relayed to a third")            \
	X(ENVELOPES_UNKNOWN, "packets passed on by other nodes whose flow no node knows, sent to " \
			     "the most likely backend")                                            \
	X(LAST_CHANCES,                                                                            \
	  "packets sent with a second backend to try if the first lacks the connection")           \
	X(CLAIMS, "backends' confirmations that they have a connection, and answers to probes")    \
	X(QUIC_NAMED, "packets forwarded by their QUIC connection ID")                             \
	X(QUIC_UNNAMED, "packets of unknown QUIC flows whose connection ID names no backend; "     \
			"normal for a flow's first packet")                                        \
	X(JOINS, "further MPTCP subflows, forwarded to their connection's backend")                \
	X(JOINS_HELD, "MPTCP subflows delayed while other nodes are asked for their backend")      \
	X(TOKENS_LIMITED,                                                                          \
	  "MPTCP connections that get only one path, because their source exceeds a rate limit")   \
	X(QUIC_CONTRADICTED, "packets whose QUIC connection ID contradicts their flow entry; "     \
			     "bad: a server ID is wrong")                                          \
	X(COOKIES, "packets forwarded by the cookie in their TCP timestamp")                       \
	X(COOKIES_RETURNED, "packets whose TCP cookie named the wrong backend; bad if most do")    \
	X(FLOWS_UNPINNED,                                                                          \
	  "packets of flows that found no room in the flow table; bad: raise tables.flows")        \
	X(PINS_DISPLACED,                                                                          \
	  "flow entries of short or idle flows replaced by newer ones; the table is getting full") \
	X(FRAGMENTS_PLACED, "later fragments forwarded to the backend of their first fragment")    \
	X(FRAGMENTS_HELD, "fragments queued to wait for their first fragment")                     \
	X(DROP_MALFORMED,                                                                          \
	  "packets with inconsistent lengths, a bad IPv4 checksum or invalid TCP flags")           \
	X(DROP_SOURCE,                                                                             \
	  "packets from an address that no client can have: a VIP, loopback, link-local...")       \
	X(DROP_TUNNEL, "tunnel packets to a VIP or to this node that did not come from a node")    \
	X(DROP_ENVELOPE,                                                                           \
	  "packets passed on by other nodes with an invalid header, or of another version")        \
	X(DROP_ENVELOPE_TAG,                                                                       \
	  "packets passed on by other nodes that fail authentication: another key, or forged")     \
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
	X(TRIES, "packets sent to a backend that may or may not have their connection; normal "    \
		 "after a change")                                                                 \
	X(RETURNS, "packets that a backend sent back because it lacks their connection; normal "   \
		   "after a change")                                                               \
	X(DROP_STRAY, "packets that no backend knows: beyond their rate limit, or as nodes "       \
		      "change")                                                                    \
	X(DROP_NO_SERVICE, "packets for a port or protocol of a VIP that has no service")          \
	X(DROP_DENIED, "packets of clients that a service's `allow` or `deny` shuts out")          \
	X(FRAGMENTED, "IPv4 packets fragmented to fit the tunnel; bad if frequent: raise the MTU") \
	X(CLIENTS_HELD,                                                                            \
	  "packets delayed while other nodes are asked for their sticky client's backend")         \
	X(DROP_CLIENT, "packets that could not wait for their sticky client's backend; the "       \
		       "client repeats them")

#define HF_COUNTER_ENUM(name, text) HF_COUNT_##name,

enum hf_counter { HF_COUNTERS(HF_COUNTER_ENUM) HF_COUNTER_END };

/* The counters of the daemon, lbnode, for the records and queries that it exchanges with other
 * nodes. The daemon syncd carries these messages. */
#define HF_SHARING_COUNTERS(X)                                                                     \
	X(RECORDS_EXPORTED, "flow entries of this node that were shared for the first time")       \
	X(RECORDS_EXCEPTIONS, "shared flow entries whose backend differs from the hash's")         \
	X(RECORDS_REFRESHED, "flow entries shared again because their flows are still active")     \
	X(RECORDS_KEPT, "flow entries of other nodes that were added to the flow table")           \
	X(RECORDS_STRANGE,                                                                         \
	  "flow entries of other nodes that name an unknown backend; bad if it keeps rising")      \
	X(RECORDS_NO_ROOM,                                                                         \
	  "flow entries from other nodes or backends that found no room; bad: raise tables.flows") \
	X(FLOWS_ASKED, "unknown flows that this node asked other nodes about")                     \
	X(FLOWS_TOLD, "unknown flows whose backend another node knew")                             \
	X(FLOWS_GUESSED, "unknown flows that no node knew, and that got a backend by the hash")    \
	X(FLOWS_CLAIMED,                                                                           \
	  "flow entries made because a backend confirmed that it has the connection")              \
	X(CLAIMS_REFUSED, "backends' confirmations of a connection that were ignored: the "        \
			  "backend is unknown, or the flow has another one")                       \
	X(FLOWS_LISTED, "flow entries made from a backend's list of connections")

#define HF_SHARING_COUNTER_ENUM(name, text) HF_SHARING_##name,

enum hf_sharing_counter { HF_SHARING_COUNTERS(HF_SHARING_COUNTER_ENUM) HF_SHARING_COUNTER_END };

#endif
