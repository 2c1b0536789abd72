/* SPDX-License-Identifier: BSD-2-Clause */
/* Reports to lbctl the packet rates of the last ten minutes (traffic_history.h). */
#ifndef HF_LBNODE_CONTROL_TRAFFIC_HISTORY_ANSWERS_H
#define HF_LBNODE_CONTROL_TRAFFIC_HISTORY_ANSWERS_H

#include "lbnode/control/answer.h"

struct hf_traffic_history_answers_deps {
	const struct hf_planner *planner;
	const struct hf_forwarding *forwarding;
	const struct hf_backends *backends;
	const struct hf_traffic_history *history;
};

/* Replies with one page of packet rates, beginning at entry `from`. The entries are the node, then
 * its services, then its backends. Returns false if the reply can't be sent. */
bool hf_answer_traffic_history(const struct hf_traffic_history_answers_deps *deps, uint32_t from,
			       struct hf_connection *to);

#endif
