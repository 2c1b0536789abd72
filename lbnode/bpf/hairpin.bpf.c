// SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only
/* A node's programs for its own connections to VIPs (lib/hairpin/hairpin.h). */
#include "lib/hairpin/bpf/connect.h"
#include "lib/hairpin/bpf/receive.h"
#include "lib/hairpin/bpf/send.h"

/* Only lbhost knows where this host's servers listen, and it runs programs of its own. */
HF_INLINE struct hf_own_server hf_find_own_server(struct __sk_buff *skb __attribute__((unused)),
						  const struct hf_tuple *t)
{
	return (struct hf_own_server){ .port = t->destination_port };
}

SEC("tc")
int holdfast_local(struct __sk_buff *skb)
{
	return hf_hairpin_send(skb, hf_match_filter(skb));
}

SEC("tc")
int holdfast_reply(struct __sk_buff *skb)
{
	return hf_hairpin_receive(skb);
}

char LICENSE[] SEC("license") = "Dual BSD/GPL";
