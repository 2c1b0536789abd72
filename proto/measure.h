/* SPDX-License-Identifier: BSD-2-Clause */
/* What lbnode and lbctl agree on about ClientsAsk and Clients of control.proto. */
#ifndef HF_PROTO_MEASURE_H
#define HF_PROTO_MEASURE_H

/* The order of ClientLoad.tallies. New measures are only appended. */
enum hf_measure { HF_MEASURE_PACKETS, HF_MEASURE_BYTES, HF_MEASURE_CONNECTIONS, HF_MEASURES };

/* How many clients a node lists for each measure. They fit into an answer that syncd forwards. */
#define HF_CLIENTS_MAX 200

/* The maximum number of addresses in ClientsAsk.backends. */
#define HF_CLIENTS_BACKENDS_MAX 64

#endif
