// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/config/reload_daemons.h"

#include "lib/socket/client.h"
#include "proto/bgp.pb-c.h"

static void ask_to_reload(void *context, const Holdfast__NodeHello *hello)
{
	struct hf_daemon_reload *other = context;
	Holdfast__ToSync to_syncd = HOLDFAST__TO_SYNC__INIT;
	Holdfast__ToBgp to_lbbgp = HOLDFAST__TO_BGP__INIT;
	Holdfast__Reload body = HOLDFAST__RELOAD__INIT;

	(void)hello;
	to_syncd.body_case = HOLDFAST__TO_SYNC__BODY_RELOAD;
	to_lbbgp.body_case = HOLDFAST__TO_BGP__BODY_RELOAD;
	to_syncd.reload = to_lbbgp.reload = &body;
	hf_client_send(other->client, other->program == HOLDFAST__PROGRAM__PROGRAM_SYNCD
					      ? &to_syncd.base
					      : &to_lbbgp.base);
}

/* The answer is not needed: the other program has logged it. */
static void take_reload_answer(void *context, const ProtobufCMessage *answer)
{
	struct hf_daemon_reload *other = context;

	(void)answer;
	hf_client_delete(other->client);
	other->client = NULL;
}

/* The other program does not run. It reads the file when it starts. */
static void miss_other(void *context, int err)
{
	(void)err;
	take_reload_answer(context, NULL);
}

void hf_daemon_reloads_start(struct hf_daemon_reloads *all, uv_loop_t *loop, const char *instance)
{
	static const struct hf_client_calls calls = { .once = true,
						      .connected = ask_to_reload,
						      .take = take_reload_answer,
						      .gone = miss_other };

	all->reader[0].program = HOLDFAST__PROGRAM__PROGRAM_SYNCD;
	all->reader[1].program = HOLDFAST__PROGRAM__PROGRAM_LBBGP;
	for (struct hf_daemon_reload *other = all->reader; other < all->reader + 2; other++)
		if (!other->client)
			other->client =
				hf_client_new(loop, other->program, instance, &calls, other);
}

void hf_daemon_reloads_stop(struct hf_daemon_reloads *all)
{
	for (int i = 0; i < 2; i++)
		take_reload_answer(&all->reader[i], NULL);
}
