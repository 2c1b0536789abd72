// SPDX-License-Identifier: BSD-2-Clause
#include "lib/socket/caller.h"

#include <errno.h>
#include <grp.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "lib/base/log.h"
#include "lib/socket/program.h"
#include "lib/system/groups.h"
#include "proto/bgp.pb-c.h"
#include "proto/control.pb-c.h"

#define WARN_S 60

/* Sets the file's group, unless it is right already. That test matters for syncd: its systemd unit
 * forbids chown(2), but its files are created with the right group. Others succeed only if they are
 * root, or members of the group. */
static bool give_to_group(const char *path, gid_t group)
{
	struct stat status;

	return (stat(path, &status) == 0 && status.st_gid == group) ||
	       chown(path, (uid_t)-1, group) == 0;
}

int hf_caller_set_socket_access(const char *path)
{
	const struct group *group = getgrnam(HF_GROUP_READERS);

	if (group && give_to_group(path, group->gr_gid))
		return chmod(path, 0660) < 0 ? -errno : 0;
	if (group)
		hf_warning("can't give %s to the group " HF_GROUP_READERS
			   ": %s; any user can connect to it and use up its connections, unless "
			   "this program runs in that group, as the package's unit does",
			   path, strerror(errno));
	return chmod(path, 0666) < 0 ? -errno : 0;
}

/* syncd is recognised by the owner of its directory, which only root can set. */
static bool is_syncd(uid_t uid)
{
	struct stat status;

	return stat(HF_SYNCD_DIRECTORY, &status) == 0 && status.st_uid == uid;
}

static bool is_in_group(int fd, gid_t primary)
{
	const struct group *group = getgrnam(HF_GROUP_READERS);
	gid_t groups[HF_GROUPS_MAX];
	socklen_t length = sizeof(groups);

	if (!group)
		return false;
	if (primary == group->gr_gid)
		return true;
	if (getsockopt(fd, SOL_SOCKET, SO_PEERGROUPS, groups, &length) < 0)
		return false;
	for (size_t i = 0; i < length / sizeof(groups[0]); i++)
		if (groups[i] == group->gr_gid)
			return true;
	return false;
}

static void warn_of_caller(const struct ucred *peer)
{
	static time_t warned;
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	if (warned && now.tv_sec - warned < WARN_S)
		return;
	warned = now.tv_sec;
	hf_warning("process %d of user %u was refused: only root and the group " HF_GROUP_READERS
		   " may",
		   peer->pid, peer->uid);
}

enum hf_caller hf_caller_identify(int fd)
{
	struct ucred peer;
	socklen_t length = sizeof(peer);

	if (getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &length) < 0)
		return HF_CALLER_NONE;
	if (peer.uid == 0 || peer.uid == geteuid())
		return HF_CALLER_OPERATOR;
	if (is_syncd(peer.uid))
		return HF_CALLER_SYNCD;
	if (is_in_group(fd, peer.gid))
		return HF_CALLER_READER;
	warn_of_caller(&peer);
	return HF_CALLER_NONE;
}

static enum hf_caller needed_by_lbnode(const Holdfast__ToNode *m)
{
	switch (m->body_case) {
	case HOLDFAST__TO_NODE__BODY_STATE:
	case HOLDFAST__TO_NODE__BODY_OVERRIDES:
	case HOLDFAST__TO_NODE__BODY_BACKENDS:
	case HOLDFAST__TO_NODE__BODY_FACTS:
	case HOLDFAST__TO_NODE__BODY_SERVICES:
	case HOLDFAST__TO_NODE__BODY_LOG:
	case HOLDFAST__TO_NODE__BODY_EXPLAIN:
	case HOLDFAST__TO_NODE__BODY_PAST:
	case HOLDFAST__TO_NODE__BODY_HISTORY:
		return HF_CALLER_READER;
	case HOLDFAST__TO_NODE__BODY_WRITTEN:
		return m->written->is_masked ? HF_CALLER_READER : HF_CALLER_SYNCD;
	case HOLDFAST__TO_NODE__BODY_DRAIN:
	case HOLDFAST__TO_NODE__BODY_UNDRAIN:
	case HOLDFAST__TO_NODE__BODY_OVERRIDE:
	case HOLDFAST__TO_NODE__BODY_RELOAD:
	case HOLDFAST__TO_NODE__BODY_TRIAL:
	case HOLDFAST__TO_NODE__BODY_STAGE:
	case HOLDFAST__TO_NODE__BODY_CONFIRM:
	case HOLDFAST__TO_NODE__BODY_ROLLBACK:
	case HOLDFAST__TO_NODE__BODY_SPREAD:
	/* Needs more than read access, since it shows clients' addresses. */
	case HOLDFAST__TO_NODE__BODY_TRACE:
	/* Needs more than read access, since it shows clients' addresses. */
	case HOLDFAST__TO_NODE__BODY_CLIENTS:
	/* Needs more than read access, since it sends packets. */
	case HOLDFAST__TO_NODE__BODY_PROBE:
		return HF_CALLER_SYNCD;
	case HOLDFAST__TO_NODE__BODY_LEARN:
	case HOLDFAST__TO_NODE__BODY_FORGET:
	case HOLDFAST__TO_NODE__BODY__NOT_SET:
	default: /* a message of a later version */
		return HF_CALLER_OPERATOR;
	}
}

static enum hf_caller needed_by_lbbgp(const Holdfast__ToBgp *m)
{
	switch (m->body_case) {
	case HOLDFAST__TO_BGP__BODY_ASK:
	case HOLDFAST__TO_BGP__BODY_LOG:
		return HF_CALLER_READER;
	case HOLDFAST__TO_BGP__BODY_DRAIN:
	case HOLDFAST__TO_BGP__BODY_RELOAD:
	case HOLDFAST__TO_BGP__BODY_TRIAL:
		return HF_CALLER_SYNCD;
	case HOLDFAST__TO_BGP__BODY_LEASE:
	case HOLDFAST__TO_BGP__BODY_HAND_OVER:
	case HOLDFAST__TO_BGP__BODY__NOT_SET:
	default: /* a message of a later version */
		return HF_CALLER_OPERATOR;
	}
}

ProtobufCMessage *hf_caller_unpack_call(uint32_t program, const uint8_t *bytes, size_t length)
{
	const struct hf_program *to = hf_program_find(program);
	ProtobufCMessage *m =
		to ? protobuf_c_message_unpack(to->request_type, NULL, length, bytes) : NULL;

	if (!m || program != HOLDFAST__PROGRAM__PROGRAM_SYNCD ||
	    ((Holdfast__ToSync *)m)->body_case != HOLDFAST__TO_SYNC__BODY_CALL)
		return m;
	protobuf_c_message_free_unpacked(m, NULL);
	return NULL;
}

/* Returns the access level for a call, which is a request that syncd is to forward. Readers may
 * send it only if the request inside is read-only. */
static enum hf_caller needed_by_call(const Holdfast__CallAsk *call)
{
	ProtobufCMessage *m =
		hf_caller_unpack_call(call->program, call->message.data, call->message.len);
	bool is_question = m && hf_caller_required_for(m) == HF_CALLER_READER;

	protobuf_c_message_free_unpacked(m, NULL);
	return is_question ? HF_CALLER_READER : HF_CALLER_OPERATOR;
}

static enum hf_caller needed_by_syncd(const Holdfast__ToSync *m)
{
	switch (m->body_case) {
	case HOLDFAST__TO_SYNC__BODY_STATUS:
	case HOLDFAST__TO_SYNC__BODY_LOG:
		return HF_CALLER_READER;
	case HOLDFAST__TO_SYNC__BODY_CALL:
		return needed_by_call(m->call);
	case HOLDFAST__TO_SYNC__BODY_RELOAD:
	case HOLDFAST__TO_SYNC__BODY_TRIAL:
	case HOLDFAST__TO_SYNC__BODY_FORGET:
		return HF_CALLER_SYNCD;
	case HOLDFAST__TO_SYNC__BODY_HELLO:
	case HOLDFAST__TO_SYNC__BODY_STATE:
	case HOLDFAST__TO_SYNC__BODY_EXPORT:
	case HOLDFAST__TO_SYNC__BODY_ASK:
	case HOLDFAST__TO_SYNC__BODY_POST:
	case HOLDFAST__TO_SYNC__BODY__NOT_SET:
	default: /* a message of a later version */
		return HF_CALLER_OPERATOR;
	}
}

enum hf_caller hf_caller_required_for(const ProtobufCMessage *message)
{
	if (message->descriptor == &holdfast__to_sync__descriptor)
		return needed_by_syncd((const Holdfast__ToSync *)message);
	if (message->descriptor == &holdfast__to_node__descriptor)
		return needed_by_lbnode((const Holdfast__ToNode *)message);
	return needed_by_lbbgp((const Holdfast__ToBgp *)message);
}
