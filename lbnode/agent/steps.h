/* SPDX-License-Identifier: BSD-2-Clause */
/* The agent's steps that have no state of their own (parts.h). */
#ifndef HF_LBNODE_STEPS_H
#define HF_LBNODE_STEPS_H

struct hf_parts;

/* filling.c fills a new data plane while that of a former agent, if any, still forwards: first with
 * the former agent's backend ids, tables and view of the cluster, then with the current
 * configuration. */
/* Loads the program, and takes over the flow table and the ids of its backends. */
int hf_filling_load(struct hf_parts *parts);
/* If the program was never put in force, the former one keeps forwarding. */
void hf_filling_unload(struct hf_parts *parts);
/* Learns links, neighbours and other nodes, and a former agent's tables. */
int hf_filling_learn(struct hf_parts *parts);
void hf_filling_forget(struct hf_parts *parts);
/* Puts the first plan in force, and waits for its next hops: a program without them must not
 * replace one that forwards. */
int hf_filling_plan(struct hf_parts *parts);

/* checks.c connects health checks to the other parts: verdicts go to syncd and the planner, probes
 * go through tunnels if the configuration says so, and the state from before a restart is restored.
 */
int hf_checks_open(struct hf_parts *parts);
void hf_checks_close(struct hf_parts *parts);
int hf_checks_start(struct hf_parts *parts);
void hf_checks_stop(struct hf_parts *parts);
/* To be called when the configuration has changed: probes through tunnels need programs on all
 * interfaces, which cost the kernel a look at each packet, and are there only while needed. */
void hf_checks_set_tunnel(struct hf_parts *parts);
/* Tells health which backends are this machine. To be called after each change of members, and each
 * second. */
void hf_checks_find_own(const struct hf_parts *parts);
/* Tells health of clients' packets. To be called 20 times a second. */
void hf_checks_hear_clients(const struct hf_parts *parts);
/* Lets backends that have taken over stay active (health/active.h). The same holds. */
void hf_checks_keep_successors(const struct hf_parts *parts);

/* announcing.c finds which VIPs this node can serve, for lbbgp (lease/lease_client.h) and for ARP.
 */
int hf_announcing_start(struct hf_parts *parts);
void hf_announcing_stop(struct hf_parts *parts);
/* To be called when the configuration has changed. */
void hf_announcing_configure(struct hf_parts *parts);

/* syncd_news.c passes syncd's reports to the parts that handle them. */
int hf_syncd_news_start(struct hf_parts *parts);
void hf_syncd_news_stop(struct hf_parts *parts);

#endif
