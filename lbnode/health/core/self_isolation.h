/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Decides whether failed checks are the fault of backends or of this node. No I/O.
 *
 * A node that is cut off from its network sees neither other nodes nor backends. It must not tell
 * the others that all backends are down, neither now nor when it returns. So a failure counts for
 * the cluster only if there is a witness that this node's network works: another backend that has
 * answered since, or the other nodes, all of which are still there.
 *
 * A node is **deaf** if it hears nobody at all: no node, no backend, no client and no neighbour.
 * Failures of that time are not evidence, and a later witness does not change that. A neighbour
 * only ends deafness. It is not a witness, because it may be cut off together with this node.
 */
#ifndef HF_LBNODE_HEALTH_SELF_ISOLATION_H
#define HF_LBNODE_HEALTH_SELF_ISOLATION_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/base/time.h"

/* In ms: how soon syncd reports that other nodes can't be reached, and some more. */
#define HF_NODE_LOSS_DETECTION_MS 2000

struct hf_self_isolation {
	uint32_t node_count; /* that check backends, this one among them */
	/* How many there were before some were lost, if no backend has answered since; 0: this node
	 * is not cut off. */
	uint32_t nodes_before_loss;
	struct hf_ms last_backend_reply; /* when a backend last did */
	bool is_isolated;
	struct hf_ms connected_since; /* when it last stopped being deaf */
	struct hf_ms last_received;   /* when anybody but a node was last heard */
	bool has_neighbour;	      /* that has answered since connected_since */
	bool may_lack_neighbour;      /* none has answered since this node last found itself deaf */
	bool suspects_all_nodes;      /* no other node answers, although some are not dead yet */
};

/* A node that starts has not seen anything yet. */
struct hf_self_isolation hf_self_isolation_init(struct hf_ms now);

/* Takes the number of nodes. Returns true if this node was cut off until now: failures since
 * `answered` do not count. */
bool hf_self_isolation_set_node_count(struct hf_self_isolation *isolation, uint32_t node_count,
				      struct hf_ms now);
/* Takes an answer of a backend. Returns true if this node was cut off until now: failures since the
 * last answer do not count. */
bool hf_self_isolation_on_backend_reply(struct hf_self_isolation *isolation, struct hf_ms now);

/* Sets whether gossip suspects all other nodes. It may take seconds until they count as dead. */
void hf_self_isolation_set_all_suspect(struct hf_self_isolation *isolation, bool suspects_all_nodes,
				       struct hf_ms now);
/* Whether no other node answers. */
bool hf_self_isolation_is_alone(const struct hf_self_isolation *isolation);

/* Takes any sign of another host. Returns true if this node was deaf until now. */
bool hf_self_isolation_on_receive(struct hf_self_isolation *isolation, bool is_neighbour,
				  struct hf_ms now);
/* Takes a probe without an answer, of a backend that has been silent `since` then. If neighbours
 * `are_asked` meanwhile, their silence counts, too. */
void hf_self_isolation_on_no_answer(struct hf_self_isolation *isolation, struct hf_ms since,
				    bool probes_neighbours, struct hf_ms now);

/* Whether there is no witness for a backend that has failed since `failing`. Then it is down for
 * this node alone. */
bool hf_self_isolation_may_be_cut_off(const struct hf_self_isolation *isolation,
				      struct hf_ms failing_since);
/* Whether it is too early to tell. */
bool hf_self_isolation_must_wait(const struct hf_self_isolation *isolation,
				 struct hf_ms failing_since, struct hf_ms now);

#endif
