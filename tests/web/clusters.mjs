// Answers of clusters that the fake one can't be: made from its own, so that they have its shape.

const copy = value => JSON.parse(JSON.stringify(value));
const markup = '<img src=x onerror="window.hit=1"><script>window.hit=1</script>';
const range = length => [...Array(length).keys()];
const condition = (name, grade, reason = "") => ({ name, grade, reason });

function problem(code, severity, node, text, remedy, about = {}) {
	return { code, severity, nodes: node ? [node] : [], text, remedy, ...about };
}

function setDegraded(status, problems) {
	Object.assign(status, { state: "degraded", condition: condition("degraded", "bad"), problems });
}

export function makeFine(real) {
	const totals = copy(real), { status } = totals;
	const fine = condition("fine", "good"), up = condition("up", "good");

	Object.assign(status, { state: "fine", condition: fine, problems: [] });
	status.nodes = status.nodes.filter(n => n.state === "alive").map((n, i) => ({
		...n, sessions_established: 1, sessions: 1, vips: 1, vips_announced: 1,
		packets_per_second: 11200 - 900 * i, drops_per_second: 0, condition: condition("ready", "good"),
	}));
	for (const pool of status.pools)
		Object.assign(pool, { condition: fine, usable: pool.total, packets_per_second: 21500 });
	for (const backend of totals.backends)
		Object.assign(backend, { state: "up", condition: up, weight: 100, override: undefined });
	for (const session of totals.sessions)
		session.condition = up;
	for (const service of totals.services)
		Object.assign(service, { condition: fine, usable: service.total });
	return Object.assign(totals, { drops: [], decisions: [] });
}

export function setDown(backend) {
	Object.assign(backend, { state: "down", weight: 0, cause: "refused", failed_checks: 3,
		condition: condition("down", "bad", "refused") });
}

// 64 nodes, 20 pools, 1,000 backends; some of each are not well.
export function makeLarge(real) {
	const totals = makeFine(real), { status } = totals;
	const node = status.nodes[0], backend = totals.backends[0], service = totals.services[0];
	const unknown = { local: false, errors: {}, packets_per_second: null, drops_per_second: null };

	status.nodes = range(64).map(i => ({ ...node, name: `lb${i + 1}`, local: !i,
		packets_per_second: 90000 + 1000 * (i % 7) }));
	status.nodes[40].condition = condition("not ready", "bad");
	Object.assign(status.nodes[12], { condition: condition("drained", "planned"), packets_per_second: 0 });
	status.nodes[7] = { ...unknown, name: "lb8", state: "dead", condition: condition("dead", "bad") };
	status.pools = range(20).map(i => ({ ...status.pools[0], name: `pool${i + 1}`, total: 50,
		packets_per_second: 600000 / (i + 1), too_large: i === 1 }));
	status.pools[3].condition = condition("degraded", "bad");
	status.vips = range(200).map(i => ({ address: `203.0.113.${i + 1}`, wanted: 3,
		announced_by: i === 5 ? ["lb6"] : [`lb${i % 64 + 1}`, "lb2", "lb3"],
		chosen: [`lb${i % 64 + 1}`, "lb2", "lb3"] }));
	totals.backends = range(1000).map(i => ({ ...backend, pool: `pool${i % 20 + 1}`, name: `be${i + 1}`,
		packets: 1000 * i }));
	totals.backends.filter((_, i) => i % 20 === 3 && i < 180).forEach(setDown);
	totals.services = range(200).map(i => ({ ...service, address: `203.0.113.${i + 1}`,
		pool: `pool${i % 20 + 1}`, packets: 5000 * i }));
	totals.sessions = status.nodes.flatMap((n, i) => ["spine1_v4", "spine1_v6", "spine2_v4", "spine2_v6"].map(name =>
		({ node: n.name, name, condition: i === 7 ? condition("down", "bad") : condition("up", "good") })));
	setDegraded(status, [
		problem("NODE_DEAD", "fault", "lb8", "the node is dead, or can't be reached", "on lb8: lbctl doctor"),
		...totals.backends.filter(b => b.state === "down").map(b => problem("BACKEND_DOWN", "fault", null,
			`pool ${b.pool}: backend ${b.name} is down: ${b.cause}`, `on ${b.name}: lbhost --doctor`, { backend: b.name })),
		problem("NODE_NOT_READY", "fault", "lb41", "not ready to serve", "on lb41: journalctl -u lbnode"),
		problem("NODE_DRAINED", "maintenance", "lb13", "the node is drained by alice 1 h ago: new kernel",
			"lbctl undrain node lb13"),
	]);
	return totals;
}

// What the server tells if no daemon answers.
export function makeBlind(real) {
	const totals = copy(real), why = "it does not run, or not under this name";

	Object.assign(totals.status, { cluster: "", asked: "", blind: why, state: "unknown",
		condition: condition("unknown", "bad"), nodes: [], pools: [],
		problems: [problem("CLUSTER_UNKNOWN", "outage", null, `this node's syncd can't be asked: ${why}`, "systemctl status syncd")] });
	return Object.assign(totals, { nodes: 0, services: [], backends: [], sessions: [], decisions: null });
}

// Each text that may come from others holds markup, or is very long.
export function makeHostile(real) {
	const totals = copy(real), { status } = totals;

	status.cluster = markup;
	status.problems.push(problem("", "fault", markup, markup, markup));
	for (const entry of [...status.nodes, ...status.pools, ...totals.backends, ...totals.sessions]) {
		entry.name = `${entry.name}${markup}${"x".repeat(80)}`;
		entry.condition.reason = markup;
	}
	for (const backend of totals.backends)
		Object.assign(backend, { pool: status.pools[0].name, cause: markup, address: markup });
	for (const decision of totals.decisions)
		Object.assign(decision, { about: markup, text: markup, remedy: markup });
	totals.history = [{ revision: "1", time: 1, author: markup, command: "apply", state: "current", summary: markup }];
	return totals;
}

// The clients in a flood, from a node whose name and error hold markup.
export function makeFlood(real) {
	const answer = copy(real);
	const [client] = answer.clients;

	answer.sampled = true;
	answer.nodes.push({ name: markup, error: markup });
	answer.clients.push({ ...client, address: "2001:db8:1234:5678:9abc:def0:1234:5678" });
	for (const entry of answer.clients)
		entry.margin = { packets: 210, bytes: 20000, connections: 8 };
	answer.total.packets *= 100;
	answer.total.packets_per_second *= 100;
	return answer;
}

// Healthy, but no packet flows.
export function makeIdle(real) {
	const totals = makeFine(real);

	for (const entry of [...totals.status.nodes, ...totals.status.pools])
		entry.packets_per_second = 0;
	for (const backend of totals.backends)
		Object.assign(backend, { state_s: 0, failed_checks: 0, unanswered: 0, packets: 0 });
	return totals;
}

// What an ordinary night looks like.
export function makeUsual(real) {
	const totals = makeFine(real), { status } = totals;
	const [node] = status.nodes, [backend] = totals.backends, [service] = totals.services;
	const sizes = { web: 6, mail: 3, dns: 2 };
	const rates = { web: 31200, mail: 8400, dns: 5100 };

	Object.assign(status, { cluster: "lab", asked: "lb1" });
	setDegraded(status, [
		problem("SESSION_DOWN", "fault", "lb3", "session spine2_v4 is not up", "Ask the router, then run `lbctl bgp`.",
			{ since: Date.now() - 60000 }),
		problem("BACKEND_DOWN", "fault", null, "pool web: backend web3 is down: refused", "on web3: lbhost --doctor"),
	]);
	status.nodes = [1, 2, 3, 4].map(i => ({ ...node, name: `lb${i}`, local: i === 1, pins: 16000 + 310 * i,
		packets_per_second: 11900 - 350 * i, sessions: 2, sessions_established: i === 3 ? 1 : 2, vips: 4,
		vips_announced: 4 }));
	status.pools = Object.entries(sizes).map(([name, total]) =>
		({ ...status.pools[0], name, total, usable: total, packets_per_second: rates[name] }));
	totals.backends = Object.entries(sizes).flatMap(([pool, total]) => range(total).map(i => ({ ...backend,
		pool, name: `${pool}${i + 1}`, address: `192.0.2.${80 + 10 * pool.length + total * 5 + i}`, flows: 5200 - 90 * i,
		packets: 15000 - 700 * i, failed_checks: 0 })));
	setDown(totals.backends[2]);
	totals.services = status.pools.map((pool, i) => ({ ...service, address: `203.0.113.${10 + i}`,
		port: [443, 25, 53][i], pool: pool.name, usable: pool.usable, total: pool.total, packets: 2 * rates[pool.name] }));
	totals.sessions = status.nodes.flatMap(n => ["spine1_v4", "spine2_v4"].map(name => ({ node: n.name, name,
		condition: n.name === "lb3" && name === "spine2_v4" ? condition("down", "bad") : condition("up", "good") })));
	totals.decisions = [{ about: "web/web6", text: "weight 50 by alice: slow disk", since: Date.now() - 300000,
		remedy: "lbctl weight web/web6 default", seconds_left: 2700 }];
	totals.history = [{ revision: "1", time: Date.now() - 600000, author: "bob", command: "apply", state: "current",
		summary: "pools[web].backends[web6] added" }];
	const events = [
		["lb3", "lbbgp", 4, "session spine2_v4 is not up: it is Active"],
		["lb1", "lbnode", 4, "pool web: web3 is down: refused"],
		["lb1", "lbnode", 5, "override: web/web6 weight 50, by alice: slow disk"],
		["lb4", "lbnode", 5, "forwarding: 3 services, 3 pools, 11 backends"],
	].map(([from, program, level, text], i) =>
		({ node: from, program, level, text, is_change: text.includes(", by "), number: i,
			at_ms: Date.now() - 97000 * (i + 1) })).reverse();
	const down = events.at(-2);

	// Other nodes report it, too. Then lb2 repeats it, and lb4 has the same text much later.
	events.splice(-1, 0, ...[["lb3", 300], ["lb2", 900], ["lb2", 2000], ["lb4", 60000]].map(
		([from, laterMs]) => ({ ...down, node: from, at_ms: down.at_ms + laterMs })));

	const past = { nodes: status.nodes.map(({ name, packets_per_second: rate }, n) => ({ name, past: [{
		packets: [...Array(60).keys()].map(i => Math.round(rate * (0.9 + Math.sin(i / 4 + n) / 12))),
	}] })) };

	return Object.assign(totals, { events, past });
}
