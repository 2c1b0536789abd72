/* SPDX-License-Identifier: BSD-2-Clause */
/* Answers `lbctl drain service` and `lbctl undrain service`, which make all nodes stop or resume
 * announcing a VIP by BGP. */
#ifndef HF_LBNODE_VIP_DRAINS_H
#define HF_LBNODE_VIP_DRAINS_H

#include "lbnode/control/deferred_reply.h"

/* Drains or undrains a VIP. Returns false if no reply was sent, and the connection must be
 * closed. */
bool hf_vip_drains_answer(struct hf_reply_queue *replies, const Holdfast__DecideVip *request,
			  struct hf_connection *to);

#endif
