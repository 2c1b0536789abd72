// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/agent/rollout.h"

#include <errno.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/agent/parts.h"
#include "lbnode/agent/reload.h"
#include "lbnode/keep/history.h"
#include "lib/config/config.h"
#include "lib/log.h"
#include "lib/socket/client.h"
#include "lib/time.h"
#include "proto/bgp.pb-c.h"

/* Another program of this node, which reads the same file. */
struct other {
	uint32_t program;
	struct hf_client *client; /* NULL: it is not being asked */
};

struct hf_rollout {
	const struct hf_parts *parts;
	uv_timer_t timer;
	struct hf_ms until;			     /* 0: nothing is to be confirmed */
	uint8_t confirmed[crypto_generichash_BYTES]; /* hash of the last confirmed text */
	struct other others[2];
};

static void hash_config(const struct hf_rollout *r, uint8_t hash[crypto_generichash_BYTES])
{
	const struct hf_config *config = r->parts->config;

	crypto_generichash(hash, crypto_generichash_BYTES, (const uint8_t *)config->text,
			   config->text_length, NULL, 0);
}

/* If not, a rollback would undo an earlier change, which is not on trial. */
static bool has_new_config(const struct hf_rollout *r)
{
	uint8_t hash[crypto_generichash_BYTES];

	hash_config(r, hash);
	return memcmp(hash, r->confirmed, sizeof(hash)) != 0;
}

static void ask_to_reload(void *context, const Holdfast__NodeHello *hello)
{
	struct other *other = context;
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
	struct other *other = context;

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

static void reload_others(struct hf_rollout *r)
{
	static const struct hf_client_calls calls = { .once = true,
						      .connected = ask_to_reload,
						      .take = take_reload_answer,
						      .gone = miss_other };

	for (int i = 0; i < 2; i++)
		if (!r->others[i].client)
			r->others[i].client =
				hf_client_new(r->parts->loop, r->others[i].program,
					      r->parts->instance, &calls, &r->others[i]);
}

static void on_unconfirmed(uv_timer_t *timer)
{
	struct hf_rollout *r = timer->data;

	if (!has_new_config(r))
		hf_rollout_expect(r, 0);
	else if (!hf_rollout_go_back(r, "lbnode", "the new one was not confirmed in time")[0])
		hf_reload_begin(r->parts->reload);
}

int hf_rollout_start(struct hf_parts *p)
{
	struct hf_rollout *r = p->rollout = calloc(1, sizeof(*r));

	if (!r)
		return -ENOMEM;
	r->parts = p;
	hash_config(r, r->confirmed);
	r->others[0].program = HOLDFAST__PROGRAM__PROGRAM_SYNCD;
	r->others[1].program = HOLDFAST__PROGRAM__PROGRAM_LBBGP;
	uv_timer_init(p->loop, &r->timer);
	r->timer.data = r;
	return 0;
}

static void on_rollout_closed(uv_handle_t *handle)
{
	free(handle->data);
}

void hf_rollout_stop(struct hf_parts *p)
{
	struct hf_rollout *r = p->rollout;

	if (!r)
		return;
	for (int i = 0; i < 2; i++)
		hf_client_delete(r->others[i].client);
	uv_close((uv_handle_t *)&r->timer, on_rollout_closed);
	p->rollout = NULL;
}

void hf_rollout_expect(struct hf_rollout *r, uint32_t seconds)
{
	r->until.ms = seconds ? hf_now().ms + seconds * 1000LL : 0;
	hf_history_set_unconfirmed(r->parts->instance, has_new_config(r) ? seconds : 0);
	if (!seconds) {
		hash_config(r, r->confirmed);
		uv_timer_stop(&r->timer);
		return;
	}
	uv_timer_start(&r->timer, on_unconfirmed, seconds * 1000ULL, 0);
	hf_notice("rolling back in %u s unless this configuration is confirmed", seconds);
}

bool hf_rollout_confirm(struct hf_rollout *r, const char *author)
{
	if (!r->until.ms)
		return false;
	hf_rollout_expect(r, 0);
	hf_notice("configuration confirmed by %s", author);
	return true;
}

uint64_t hf_rollout_left_ms(const struct hf_rollout *r)
{
	int64_t left = r->until.ms - hf_now().ms;

	return !r->until.ms ? 0 : left > 1 ? left : 1;
}

const char *hf_rollout_go_back(struct hf_rollout *r, const char *author, const char *reason)
{
	uint64_t before = hf_log_last();

	hf_rollout_expect(r, 0);
	if (hf_history_go_back(r->parts->instance, r->parts->config_path) < 0)
		return hf_log_error_since(before);
	hf_warning("rolled back to the previous configuration, by %s%s%s", author,
		   reason[0] ? ": " : "", reason);
	reload_others(r);
	return "";
}
