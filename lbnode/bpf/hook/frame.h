/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * The data plane runs in XDP or in tc. This folder has everything that differs between them: how a
 * frame is measured, resized and sent. Nothing here decides where a packet goes. xdp.h and tc.h
 * define the same functions, and xdp.h documents them.
 */
#ifndef HF_LBNODE_BPF_HOOK_FRAME_H
#define HF_LBNODE_BPF_HOOK_FRAME_H

#ifdef HF_IN_TC
#include "lbnode/bpf/hook/tc.h"
#else
#include "lbnode/bpf/hook/xdp.h"
#endif

#endif
