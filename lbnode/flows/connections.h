/* SPDX-License-Identifier: BSD-2-Clause */
/* Adds and subtracts counts of connections. */
#ifndef HF_LBNODE_FLOWS_CONNECTIONS_H
#define HF_LBNODE_FLOWS_CONNECTIONS_H

#include "lbnode/bpf/types.h"

static inline struct hf_connections hf_connections_add(const struct hf_connections *a,
						       const struct hf_connections *b)
{
	return (struct hf_connections){
		.begun = a->begun + b->begun,
		.answered = a->answered + b->answered,
		.ended = a->ended + b->ended,
		.unwatched = a->unwatched + b->unwatched,
	};
}

static inline struct hf_connections hf_connections_subtract(const struct hf_connections *a,
							    const struct hf_connections *b)
{
	return (struct hf_connections){
		.begun = a->begun - b->begun,
		.answered = a->answered - b->answered,
		.ended = a->ended - b->ended,
		.unwatched = a->unwatched - b->unwatched,
	};
}

#endif
