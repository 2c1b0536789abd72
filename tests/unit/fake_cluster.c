// SPDX-License-Identifier: BSD-2-Clause
#include "tests/unit/fake_cluster.h"

#include <pthread.h>
#include <sched.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "lib/socket/program.h"
#include "lib/socket/seqpacket.h"

#define DAEMONS_MAX 16
#define LOOK_MS	    500

struct fake_node fake_nodes[2];
const char *fake_log_text;
uint32_t fake_log_level = 4;
bool fake_log_is_change;
_Atomic uint32_t fake_stall_ms;

/* How often a node has said how far it is: its counters, and its backends. */
static int looks[2], backend_looks[2];
static pthread_mutex_t busy = PTHREAD_MUTEX_INITIALIZER;
static struct daemon {
	Holdfast__Program program;
	int listener;
	char path[108];
} daemons[DAEMONS_MAX];
static int daemon_count;

static size_t answer_done(uint8_t *out)
{
	Holdfast__FromNode m = HOLDFAST__FROM_NODE__INIT;
	Holdfast__Done body = HOLDFAST__DONE__INIT;

	m.body_case = HOLDFAST__FROM_NODE__BODY_DONE;
	m.done = &body;
	return holdfast__from_node__pack(&m, out);
}

static Holdfast__Log *fill_log(Holdfast__Log *log, uint64_t after, const char *program, int number)
{
	static Holdfast__LogEntry entry, *entries[] = { &entry };
	static char text[64];

	snprintf(text, sizeof(text), "%s of node %d speaks", program, number);
	holdfast__log__init(log);
	holdfast__log_entry__init(&entry);
	entry.number = 1;
	entry.at_ms = 1795700000000ULL + 1000 * number + strlen(program);
	entry.level = fake_log_level;
	entry.is_change = fake_log_is_change;
	entry.text = fake_log_text ? (char *)fake_log_text : text;
	log->entries = entries;
	log->n_entries = after ? 0 : 1;
	log->last = 1;
	log->started_ms = 1795690000000ULL;
	return log;
}

static Holdfast__NodeFacts *look_at(int number)
{
	struct fake_node *n = &fake_nodes[number];
	int look = looks[number]++;

	n->lbnode.up_ms = 1000 + LOOK_MS * look;
	n->counter[0].count = 1000 * look;
	n->counter[1].count = 50 * look;
	n->service.packets = 900 * look;
	n->service.flows = 10 * look;
	n->service.bytes = 90000 * look;
	return &n->lbnode;
}

/* One a page. */
static Holdfast__Backends *turn_page(int number, uint32_t from)
{
	static Holdfast__Backends page;
	struct fake_node *n = &fake_nodes[number];
	int look = from ? backend_looks[number] : ++backend_looks[number];

	page = n->backends;
	page.backends = &n->backend_list[from];
	page.n_backends = 1;
	page.next = (from + 1) % n->backends.n_backends;
	n->backend[from].packets = 500 * look;
	n->backend[from].flows = 5 * look;
	return &page;
}

/* A packet that comes from a client is node 1's to forward. */
static Holdfast__Explanation *explain(int number, const Holdfast__ExplainAsk *ask)
{
	static Holdfast__Explanation e;
	static uint8_t frame[60], backend[4] = { 192, 0, 2, 101 };
	struct fake_node *n = &fake_nodes[number];
	static ProtobufCBinaryData may_know;

	holdfast__explanation__init(&e);
	e.service = "203.0.113.10 tcp 80";
	e.pool = "web";
	e.digest = 0x77;
	e.slots = 65537;
	e.slot = 4242;
	e.shard = 17;
	e.choice = "web/be2";
	e.former_choice = "web/be1";
	e.verdict = "tx";
	e.device = "eth0";
	e.next_hop = "02:00:00:00:00:01";
	e.counters = n->counters;
	e.n_counters = 1;
	if (number == 1 || ask->syn) {
		e.pin = ask->syn ? "" : "web/be1";
		e.pin_state = ask->syn ? "" : "established";
		e.to.data = backend;
		e.to_backend = ask->syn ? "web/be2" : "web/be1";
	} else {
		e.to.data = fake_nodes[1].address[1];
		e.frame.data = frame;
		e.frame.len = sizeof(frame);
		may_know = fake_nodes[1].member[1].address;
		e.may_know = &may_know;
		e.n_may_know = 1;
	}
	e.to.len = 4;
	return &e;
}

static size_t answer_probe(const struct fake_node *n, uint8_t *out)
{
	Holdfast__FromNode m = HOLDFAST__FROM_NODE__INIT;
	Holdfast__Probed body = HOLDFAST__PROBED__INIT;
	Holdfast__ProbedBackend backend = HOLDFAST__PROBED_BACKEND__INIT, *list[] = { &backend };

	backend.state = "up";
	backend.result = (char *)n->probe_result;
	body.backends = list;
	body.n_backends = n->probe_result ? 1 : 0;
	m.body_case = HOLDFAST__FROM_NODE__BODY_PROBED;
	m.probed = &body;
	return holdfast__from_node__pack(&m, out);
}

/* One client, which is all the traffic there is. */
static Holdfast__Clients *count_clients(int number)
{
	static const uint64_t counts[] = { 1000, 90000, 5 };
	static Holdfast__Tally tally[3], *tallies[] = { &tally[0], &tally[1], &tally[2] };
	static Holdfast__ClientLoad load = HOLDFAST__CLIENT_LOAD__INIT, *loads[] = { &load };
	static Holdfast__Clients clients = HOLDFAST__CLIENTS__INIT;
	static uint8_t address[4] = { 192, 0, 2, 7 };

	for (int i = 0; i < 3; i++) {
		holdfast__tally__init(&tally[i]);
		tally[i].count = counts[i] * (number + 1);
	}
	load.address = (ProtobufCBinaryData){ sizeof(address), address };
	load.tallies = tallies;
	load.n_tallies = 3;
	clients.duration_ms = 2000;
	clients.total = &load;
	clients.clients = loads;
	clients.n_clients = 1;
	return &clients;
}

static bool ends_first_override(const struct fake_node *n, const Holdfast__ToNode *m)
{
	return m->body_case == HOLDFAST__TO_NODE__BODY_OVERRIDE && n->overrides.n_overrides &&
	       strcmp(m->override->target, n->overrides.overrides[0]->target) == 0 &&
	       strcmp(m->override->ends, n->overrides.overrides[0]->action) == 0 &&
	       !m->override->hold[0];
}

static size_t answer_lbnode(int number, const Holdfast__ToNode *m, uint8_t *out)
{
	Holdfast__FromNode answer = HOLDFAST__FROM_NODE__INIT;
	Holdfast__Result result = HOLDFAST__RESULT__INIT;
	Holdfast__Log log;
	Holdfast__NodeState state = HOLDFAST__NODE_STATE__INIT;
	Holdfast__Written written = HOLDFAST__WRITTEN__INIT;
	struct fake_node *n = &fake_nodes[number];

	switch (m->body_case) {
	case HOLDFAST__TO_NODE__BODY_FACTS:
		usleep(atomic_exchange(&fake_stall_ms, 0) * 1000);
		answer.body_case = HOLDFAST__FROM_NODE__BODY_FACTS;
		answer.facts = look_at(number);
		break;
	case HOLDFAST__TO_NODE__BODY_SERVICES:
		answer.body_case = HOLDFAST__FROM_NODE__BODY_SERVICES;
		answer.services = &n->services;
		break;
	case HOLDFAST__TO_NODE__BODY_BACKENDS:
		answer.body_case = HOLDFAST__FROM_NODE__BODY_BACKENDS;
		answer.backends = turn_page(number, m->backends->from);
		break;
	case HOLDFAST__TO_NODE__BODY_OVERRIDES:
		answer.body_case = HOLDFAST__FROM_NODE__BODY_OVERRIDES;
		answer.overrides = &n->overrides;
		break;
	case HOLDFAST__TO_NODE__BODY_HISTORY:
		answer.body_case = HOLDFAST__FROM_NODE__BODY_HISTORY;
		answer.history = &n->history;
		break;
	case HOLDFAST__TO_NODE__BODY_WRITTEN:
		answer.body_case = HOLDFAST__FROM_NODE__BODY_WRITTEN;
		answer.written = &written;
		written.text.data = (uint8_t *)(number ? "timeouts: {drain: 30}" : "{}");
		written.text.len = strlen((char *)written.text.data);
		break;
	case HOLDFAST__TO_NODE__BODY_LOG:
		answer.body_case = HOLDFAST__FROM_NODE__BODY_LOG;
		answer.log = fill_log(&log, m->log->after, "lbnode", number);
		break;
	case HOLDFAST__TO_NODE__BODY_EXPLAIN:
		answer.body_case = HOLDFAST__FROM_NODE__BODY_EXPLANATION;
		answer.explanation = explain(number, m->explain);
		break;
	case HOLDFAST__TO_NODE__BODY_PROBE:
		return answer_probe(n, out);
	case HOLDFAST__TO_NODE__BODY_CLIENTS:
		answer.body_case = HOLDFAST__FROM_NODE__BODY_CLIENTS;
		answer.clients = count_clients(number);
		break;
	case HOLDFAST__TO_NODE__BODY_RELOAD:
	case HOLDFAST__TO_NODE__BODY_TRIAL:
		return answer_done(out);
	case HOLDFAST__TO_NODE__BODY_DECIDE_VIP:
	case HOLDFAST__TO_NODE__BODY_FORGET:
	case HOLDFAST__TO_NODE__BODY_OVERRIDE:
		result.displaced = n->overrides.overrides;
		result.n_displaced = ends_first_override(n, m);
		answer.body_case = HOLDFAST__FROM_NODE__BODY_RESULT;
		answer.result = &result;
		break;
	default:
		state.draining = state.sharing = state.others = true;
		state.quiet_ms = 10000;
		answer.body_case = HOLDFAST__FROM_NODE__BODY_STATE;
		answer.state = &state;
	}
	return holdfast__from_node__pack(&answer, out);
}

/* As lbbgp does: no address stands for all VIPs. */
static bool can_drain(const Holdfast__DrainVip *m)
{
	return !m->address.len ||
	       (m->address.len == 4 && memcmp(m->address.data, "\xcb\x00\x71\x0a", 4) == 0);
}

static size_t answer_lbbgp(int number, const Holdfast__ToBgp *m, uint8_t *out)
{
	Holdfast__FromBgp answer = HOLDFAST__FROM_BGP__INIT;
	Holdfast__BgpResult result = HOLDFAST__BGP_RESULT__INIT;
	Holdfast__Done done = HOLDFAST__DONE__INIT;
	Holdfast__Log log;

	if (m->body_case == HOLDFAST__TO_BGP__BODY_ASK) {
		answer.body_case = HOLDFAST__FROM_BGP__BODY_STATE;
		answer.state = &fake_nodes[number].lbbgp;
	} else if (m->body_case == HOLDFAST__TO_BGP__BODY_LOG) {
		answer.body_case = HOLDFAST__FROM_BGP__BODY_LOG;
		answer.log = fill_log(&log, m->log->after, "lbbgp", number);
	} else if (m->body_case == HOLDFAST__TO_BGP__BODY_RELOAD) {
		answer.body_case = HOLDFAST__FROM_BGP__BODY_DONE;
		answer.done = &done;
	} else {
		if (m->body_case == HOLDFAST__TO_BGP__BODY_DRAIN && !can_drain(m->drain))
			result.error = "no service of this node has this VIP";
		answer.body_case = HOLDFAST__FROM_BGP__BODY_RESULT;
		answer.result = &result;
	}
	return holdfast__from_bgp__pack(&answer, out);
}

static size_t answer_message(int number, Holdfast__Program program, const uint8_t *in,
			     size_t length, uint8_t *out);

static size_t answer_call(const Holdfast__CallAsk *ask, uint8_t *out)
{
	static uint8_t inner[HF_PACKET_MAX];
	Holdfast__FromSync answer = HOLDFAST__FROM_SYNC__INIT;
	Holdfast__CallAnswer call = HOLDFAST__CALL_ANSWER__INIT;
	int number = ask->node == fake_nodes[0].syncd.self ? 0 : 1;

	call.ticket = ask->ticket;
	call.message.data = inner;
	call.message.len =
		answer_message(number, ask->program, ask->message.data, ask->message.len, inner);
	if (!call.message.len)
		call.error = HF_PROGRAM_SILENT;
	answer.body_case = HOLDFAST__FROM_SYNC__BODY_CALL;
	answer.call = &call;
	return holdfast__from_sync__pack(&answer, out);
}

static size_t answer_syncd(int number, const Holdfast__ToSync *m, uint8_t *out)
{
	Holdfast__FromSync answer = HOLDFAST__FROM_SYNC__INIT;
	Holdfast__Done done = HOLDFAST__DONE__INIT;
	Holdfast__Log log;

	if (m->body_case == HOLDFAST__TO_SYNC__BODY_CALL)
		return answer_call(m->call, out);
	if (m->body_case == HOLDFAST__TO_SYNC__BODY_LOG) {
		answer.body_case = HOLDFAST__FROM_SYNC__BODY_LOG;
		answer.log = fill_log(&log, m->log->after, "syncd", number);
	} else if (m->body_case == HOLDFAST__TO_SYNC__BODY_RELOAD ||
		   m->body_case == HOLDFAST__TO_SYNC__BODY_FORGET) {
		answer.body_case = HOLDFAST__FROM_SYNC__BODY_DONE;
		answer.done = &done;
	} else {
		answer.body_case = HOLDFAST__FROM_SYNC__BODY_STATUS;
		answer.status = &fake_nodes[number].syncd;
	}
	return holdfast__from_sync__pack(&answer, out);
}

static size_t answer_message(int number, Holdfast__Program program, const uint8_t *in,
			     size_t length, uint8_t *out)
{
	Holdfast__ToSync *to_syncd;
	Holdfast__ToNode *to_lbnode;
	Holdfast__ToBgp *to_lbbgp;
	size_t size = 0;

	if (program == HOLDFAST__PROGRAM__PROGRAM_SYNCD) {
		to_syncd = holdfast__to_sync__unpack(NULL, length, in);
		size = to_syncd ? answer_syncd(number, to_syncd, out) : 0;
		holdfast__to_sync__free_unpacked(to_syncd, NULL);
	} else if (program == HOLDFAST__PROGRAM__PROGRAM_LBNODE) {
		to_lbnode = holdfast__to_node__unpack(NULL, length, in);
		size = to_lbnode ? answer_lbnode(number, to_lbnode, out) : 0;
		holdfast__to_node__free_unpacked(to_lbnode, NULL);
	} else {
		to_lbbgp = holdfast__to_bgp__unpack(NULL, length, in);
		size = to_lbbgp ? answer_lbbgp(number, to_lbbgp, out) : 0;
		holdfast__to_bgp__free_unpacked(to_lbbgp, NULL);
	}
	return size;
}

struct connection {
	Holdfast__Program program;
	int fd;
};

static void *serve(void *argument)
{
	struct connection *c = argument;
	static uint8_t in[HF_PACKET_MAX], out[HF_PACKET_MAX];
	static const uint8_t hello[] = { 0x0a, 0x00 }; /* syncd greets whoever comes */
	uint8_t first[HF_PACKET_MAX];
	ssize_t got;

	if (c->program == HOLDFAST__PROGRAM__PROGRAM_SYNCD)
		send(c->fd, hello, sizeof(hello), MSG_NOSIGNAL);
	while ((got = recv(c->fd, first, sizeof(first), 0)) > 0) {
		size_t length;

		pthread_mutex_lock(&busy);
		memcpy(in, first, got);
		length = answer_message(0, c->program, in, got, out);
		send(c->fd, out, length, MSG_NOSIGNAL);
		pthread_mutex_unlock(&busy);
	}
	close(c->fd);
	free(c);
	return NULL;
}

static void *listen_for(void *argument)
{
	const struct daemon *d = argument;
	pthread_t thread;
	int fd;

	while ((fd = accept(d->listener, NULL, NULL)) >= 0) {
		struct connection *c = malloc(sizeof(*c));

		*c = (struct connection){ d->program, fd };
		if (pthread_create(&thread, NULL, serve, c) == 0)
			pthread_detach(thread);
	}
	return NULL;
}

static int open_daemon(Holdfast__Program program, const char *instance)
{
	struct sockaddr_un address = { .sun_family = AF_UNIX };
	struct daemon *d = &daemons[daemon_count++];
	pthread_t thread;

	d->program = program;
	hf_program_socket_path(hf_program_find(program), instance, d->path);
	snprintf(address.sun_path, sizeof(address.sun_path), "%s", d->path);
	unlink(d->path);
	d->listener = socket(AF_UNIX, SOCK_SEQPACKET, 0);
	if (bind(d->listener, (struct sockaddr *)&address, sizeof(address)) < 0 ||
	    listen(d->listener, 64) < 0)
		return -1;
	return pthread_create(&thread, NULL, listen_for, d) ? -1 : pthread_detach(thread);
}

/* Neither this machine's daemons nor another run of the test may get in the way. */
static int enter_own_run(void)
{
	static bool is_own;

	if (is_own)
		return 0;
	is_own = true;
	if (unshare(CLONE_NEWNS) < 0 || mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL) < 0)
		return -1;
	return mount("run", "/run", "tmpfs", 0, NULL);
}

int fake_cluster_open(const char *instance, unsigned int programs)
{
	int err = enter_own_run();

	mkdir(HF_RUN_DIRECTORY, 0755);
	mkdir(HF_SYNCD_DIRECTORY, 0755);
	mkdir(HF_BGP_DIRECTORY, 0755);
	if (programs & FAKE_SYNCD)
		err |= open_daemon(HOLDFAST__PROGRAM__PROGRAM_SYNCD, instance);
	if (programs & FAKE_LBNODE)
		err |= open_daemon(HOLDFAST__PROGRAM__PROGRAM_LBNODE, instance);
	if (programs & FAKE_LBBGP)
		err |= open_daemon(HOLDFAST__PROGRAM__PROGRAM_LBBGP, instance);
	return err;
}

void fake_cluster_close(void)
{
	while (daemon_count)
		unlink(daemons[--daemon_count].path);
}

void fake_cluster_rewind(void)
{
	for (int i = 0; i < 2; i++)
		looks[i] = backend_looks[i] = 0;
}
