/* SPDX-License-Identifier: BSD-2-Clause */
/* What lbctl has gathered of a cluster of two fake nodes, and the problems that it finds there. */
#ifndef HF_TESTS_FAKE_STATUS_H
#define HF_TESTS_FAKE_STATUS_H

#include <stdio.h>

#include "lbctl/problems/find.h"
#include "tests/unit/fake_node.h"
#include "tests/unit/unit.h"

/* Two nodes that are all right, to be spoilt; and as they are half a second later. */
extern struct fake_node a, b, a_later, b_later;
extern struct hf_node nodes[2], later[2];
extern struct hf_cluster cluster;

void reset(void);
/* As hf_gather_second_sample() leaves it. */
void reset_later(void);

/* One problem, of that node, with that in its words; a good cluster again. */
void must_tell(const char *name, const char *words);
void must_tell_nothing(void);

#endif
