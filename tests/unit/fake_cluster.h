/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The daemons of a node, as far as lbctl can tell: they answer on the instance's sockets with the
 * messages of a fake node, and syncd passes on what the other node's say. Each time that it is
 * asked for rates a node is half a second older, and has forwarded 1,000 packets more.
 */
#ifndef HF_TESTS_FAKE_CLUSTER_H
#define HF_TESTS_FAKE_CLUSTER_H

#include "tests/unit/fake_node.h"

/* To be initialised, and spoilt, before somebody asks. */
extern struct fake_node fake_nodes[2];
/* The message in each daemon's log. NULL: one that names the daemon and its node. */
extern const char *fake_log_text;
extern uint32_t fake_log_level;
extern bool fake_log_is_change;
/* The next request for facts takes so long. */
extern _Atomic uint32_t fake_stall_ms;

enum { FAKE_SYNCD = 1, FAKE_LBNODE = 2, FAKE_LBBGP = 4, FAKE_ALL = 7 };

/* Begins to answer, in threads of their own, as those of node 0's daemons. 0, or -1: the sockets
 * can't be made, which takes root. */
int fake_cluster_open(const char *instance, unsigned int programs);
/* Removes the sockets of all instances. */
void fake_cluster_close(void);

/* Makes the nodes' clocks and counters start again. */
void fake_cluster_rewind(void);

#endif
