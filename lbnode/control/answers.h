/* SPDX-License-Identifier: BSD-2-Clause */
/* Answers to operators about this node's state, services, backends and log
 * (proto/control.proto). Each function sends one message. False: it can't be sent, and the
 * connection must end. */
#ifndef HF_LBNODE_ANSWERS_H
#define HF_LBNODE_ANSWERS_H

#include "lib/socket/server.h"
#include "proto/control.pb-c.h"

/* A FromNode with this body, valid until the end of the block. `NAME`: the field in capitals. */
#define HF_ANSWER(NAME, field, body)                                       \
	((const ProtobufCMessage *)&(Holdfast__FromNode){                  \
		PROTOBUF_C_MESSAGE_INIT(&holdfast__from_node__descriptor), \
		.body_case = HOLDFAST__FROM_NODE__BODY_##NAME, .field = (body) })

struct hf_explainer;
struct hf_parts;

bool hf_answer_state(struct hf_parts *parts, struct hf_connection *to);
/* A page of backends, beginning with the one of this index. */
bool hf_answer_backends(struct hf_parts *parts, uint32_t from, struct hf_connection *to);
bool hf_facts_answer(struct hf_parts *parts, struct hf_connection *to);
/* A page of services, beginning with the one of this index. */
bool hf_facts_answer_services(struct hf_parts *parts, uint32_t from, struct hf_connection *to);
/* The text of the configuration in force, from this byte on, as much as fits. */
bool hf_facts_answer_written(const char *instance, uint32_t from, struct hf_connection *to);
/* The log's lines after this one, as many as fit. */
bool hf_facts_answer_log(uint64_t after, struct hf_connection *to);
/* A page of past rates, from that entry on: the node, its services, its backends. */
bool hf_past_answer(const struct hf_parts *parts, uint32_t from, struct hf_connection *to);
/* Reports these flows to their owners, and answers how many there are. Also false if the message is
 * wrong. */
bool hf_learning_answer(struct hf_parts *parts, const Holdfast__LearnFlows *flows,
			struct hf_connection *to);
/* What would happen to a packet. Mostly answers later. */
bool hf_explain(struct hf_parts *parts, struct hf_explainer *explainer,
		const Holdfast__ExplainAsk *ask, struct hf_connection *to);

#endif
