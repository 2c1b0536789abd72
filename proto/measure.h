/* SPDX-License-Identifier: BSD-2-Clause */
/* Constants that lbnode and lbctl share for listing the heaviest clients: the messages ClientsAsk
 * and Clients of control.proto. */
#ifndef HF_PROTO_MEASURE_H
#define HF_PROTO_MEASURE_H

/* What is counted for each client; also the index into ClientLoad.tallies. Add new measures only at
 * the end. */
enum hf_measure { HF_MEASURE_PACKETS, HF_MEASURE_BYTES, HF_MEASURE_CONNECTIONS, HF_MEASURES };

/* How many of its heaviest clients a node lists for each measure. This many fit into a reply that
 * syncd forwards. */
#define HF_CLIENTS_MAX 200

/* The maximum number of addresses in ClientsAsk.backends. */
#define HF_CLIENTS_BACKENDS_MAX 64

#endif
