/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* Basics for all code that is compiled both for BPF and for C. */
#ifndef HF_PACKET_BASE_H
#define HF_PACKET_BASE_H

#include <stdbool.h>
#include <stddef.h>
#include <linux/types.h>

#define HF_INLINE static inline __attribute__((always_inline))

#ifdef __clang__
#define HF_UNROLL _Pragma("clang loop unroll(full)")
#else
#define HF_UNROLL _Pragma("GCC unroll 8")
#endif

/* Marks conditions that hold for nearly all packets. So the compiler keeps in registers what these
 * packets need, and moves the code for others out of the hot path. */
#define HF_LIKELY(condition) __builtin_expect(!!(condition), 1)
/* Marks conditions that hold for few packets. */
#define HF_UNLIKELY(condition) (!HF_LIKELY(!(condition)))

/* Makes the compiler forget what it knows about the number's value. */
#define HF_OPAQUE(number) asm volatile("" : "+r"(number))

/* The type of a BPF map without flags. `kind` is HASH, LRU_HASH and so on. */
#define HF_KEYED_MAP(kind, index, element, count)  \
	struct {                                   \
		__uint(type, BPF_MAP_TYPE_##kind); \
		__uint(max_entries, count);        \
		__type(key, index);                \
		__type(value, element);            \
	}

/* Like HF_KEYED_MAP(), for maps whose keys are numbers from 0, such as ARRAY or PERCPU_ARRAY. */
#define HF_MAP(kind, element, count) HF_KEYED_MAP(kind, __u32, element, count)

#define HF_MAP_OF_MAPS(inner, count)                      \
	struct {                                          \
		__uint(type, BPF_MAP_TYPE_ARRAY_OF_MAPS); \
		__uint(max_entries, count);               \
		__type(key, __u32);                       \
		__array(values, inner);                   \
	}

#define HF_RING(bytes)                              \
	struct {                                    \
		__uint(type, BPF_MAP_TYPE_RINGBUF); \
		__uint(max_entries, bytes);         \
	}

#define HF_ROTL64(x, n) (((x) << (n)) | ((x) >> (64 - (n))))

#define HF_GUE_PORT 6080 /* IANA's port for GUE */

/* The shortest prefix lengths that a service's VIPs may have. No special address range, such as
 * link-local, begins in the middle of a prefix this long, so validating its first address is
 * enough. */
#define HF_VIP_PREFIX_MIN_IPV4 16
#define HF_VIP_PREFIX_MIN_IPV6 32

#define HF_TCP_FIN 0x01
#define HF_TCP_SYN 0x02
#define HF_TCP_RST 0x04
#define HF_TCP_ACK 0x10

#endif
