/* SPDX-License-Identifier: BSD-2-Clause */
/* Samples forwarded packets in the data plane (bpf/sample.bpf.c) for as long as a sampler is
 * open. */
#ifndef HF_LBNODE_SAMPLER_H
#define HF_LBNODE_SAMPLER_H

#include "lbnode/bpf/sample_types.h"
#include "lbnode/dataplane/tap.h"

/* The data plane stops sampling by itself if hf_sampler_read() is not called for this long. */
#define HF_SAMPLER_TIMEOUT_MS 6000

struct hf_sampler;

typedef void hf_sample_handler(void *context, const struct hf_sample *sample);

/* Starts sampling. `tap` is the data plane's hook for programs that observe packets, and can have
 * one sampler at a time. Returns 0, or logs and returns a negative errno. */
int hf_sampler_open(struct hf_sampler **sampler, struct hf_tap *tap, hf_sample_handler *handler,
		    void *context);
/* Does nothing for NULL. */
void hf_sampler_close(struct hf_sampler *sampler);

/* Calls the handler for the samples that are waiting. */
void hf_sampler_read(struct hf_sampler *sampler);

#endif
