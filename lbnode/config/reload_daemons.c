// SPDX-License-Identifier: BSD-2-Clause
/* Sends a reload request to syncd (the gossip daemon) and to lbbgp (the BGP agent). They read the
 * same configuration file as lbnode, so they must reload when lbnode has rolled that file back. */
#include "lbnode/config/reload_daemons.h"

#include "lib/socket/client.h"
#include "proto/bgp.pb-c.h"

static void send_reload_request(void *context, const Holdfast__NodeHello *hello)
{
	struct hf_daemon_reload *reload = context;
	Holdfast__ToSync to_syncd = HOLDFAST__TO_SYNC__INIT;
	Holdfast__ToBgp to_lbbgp = HOLDFAST__TO_BGP__INIT;
	Holdfast__Reload body = HOLDFAST__RELOAD__INIT;

	(void)hello;
	to_syncd.body_case = HOLDFAST__TO_SYNC__BODY_RELOAD;
	to_lbbgp.body_case = HOLDFAST__TO_BGP__BODY_RELOAD;
	to_syncd.reload = to_lbbgp.reload = &body;
	hf_client_send(reload->client, reload->program == HOLDFAST__PROGRAM__PROGRAM_SYNCD
					       ? &to_syncd.base
					       : &to_lbbgp.base);
}

/* Closes the connection. The reply is not needed, since the daemon has logged its result. */
static void on_reload_reply(void *context, const ProtobufCMessage *answer)
{
	struct hf_daemon_reload *reload = context;

	(void)answer;
	hf_client_free(reload->client);
	reload->client = NULL;
}

/* The daemon is not running. It will read the file when it starts. */
static void on_daemon_gone(void *context, int err)
{
	(void)err;
	on_reload_reply(context, NULL);
}

void hf_daemon_reloads_start(struct hf_daemon_reloads *reloads, uv_loop_t *loop,
			     const char *instance)
{
	static const struct hf_client_callbacks calls = { .once = true,
							  .on_connect = send_reload_request,
							  .on_message = on_reload_reply,
							  .on_disconnect = on_daemon_gone };

	reloads->daemon[0].program = HOLDFAST__PROGRAM__PROGRAM_SYNCD;
	reloads->daemon[1].program = HOLDFAST__PROGRAM__PROGRAM_LBBGP;
	for (struct hf_daemon_reload *reload = reloads->daemon; reload < reloads->daemon + 2;
	     reload++)
		if (!reload->client)
			reload->client =
				hf_client_new(loop, reload->program, instance, &calls, reload);
}

/* Closes the connections of the requests that are still in progress. */
void hf_daemon_reloads_stop(struct hf_daemon_reloads *reloads)
{
	for (int i = 0; i < 2; i++)
		on_reload_reply(&reloads->daemon[i], NULL);
}
