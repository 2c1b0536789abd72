/* SPDX-License-Identifier: BSD-2-Clause */
/* The Unix groups of a node, which packaging/holdfast.sysusers creates. */
#ifndef HF_GROUPS_H
#define HF_GROUPS_H

/* This group's members may send read-only requests to the daemons (lib/socket/caller.h). */
#define HF_GROUP_READERS "holdfast"

/* This group reads the cluster key. syncd's user is its only member. */
#define HF_GROUP_KEY "holdfast-key"

/* This group reads the configuration file. The users of syncd and lbbgp are its only members. */
#define HF_GROUP_CONFIG "holdfast-config"

#define HF_GROUPS_MAX 256 /* maximum number of groups of one process */

#endif
