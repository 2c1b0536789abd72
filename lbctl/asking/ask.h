/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Sends questions to daemons: to those of this node through their sockets, to those of other nodes
 * through this node's syncd. Questions are sent at once, with one time-out for all.
 */
#ifndef HF_LBCTL_ASK_H
#define HF_LBCTL_ASK_H

#include "lbctl/asking/cluster.h"

#define HF_QUESTION_MAX 4096

struct hf_question_to {
	bool local;
	uint64_t node;		     /* ID of the node, if not local */
	const struct hf_node *about; /* the node, if known, for error messages */
	Holdfast__Program program;
	uint8_t message[HF_QUESTION_MAX]; /* packed */
	size_t length;			  /* 0: the message is too long */
	/* A FromSync, FromNode or FromBgp, freed by hf_ask_free(). NULL: `why` has the reason. */
	ProtobufCMessage *answer;
	char why[HF_QUERY_ERROR_SIZE];
	enum hf_query_failure silence;
	/* Used by hf_ask(): */
	struct hf_question_round *asking;
	struct hf_client *client; /* connection to a local daemon */
	bool over;
};

/* Sends the questions and waits for the answers, for at most `patience_ms`. More than 200 questions
 * are sent in several rounds, each of which can take that long. */
void hf_ask(const char *instance, struct hf_question_to *questions, uint32_t count,
	    uint32_t patience_ms);
void hf_ask_free(struct hf_question_to *questions, uint32_t count);

/* Set the program and the message of a question. `name` is the field of ToSync, ToNode or ToBgp
 * that holds the body. */
void hf_ask_program(struct hf_question_to *question, Holdfast__Program program, const char *name,
		    const ProtobufCMessage *body);
void hf_ask_lbnode(struct hf_question_to *question, const char *name, const ProtobufCMessage *body);
/* Returns the answer's body, if there is one in the field with this name, or else NULL. */
void *hf_answer_body(const struct hf_question_to *question, const char *name);

#endif
