// Routers, nodes and pools from left to right. Lines are BGP sessions, and shares of the packets.
// Where there are many, those that are well become one box.
import { count, make, mark, number, rank, replace } from "./dom.js";

const nodesMost = 12;
const poolsMost = 10;
const cellsMost = 80; // squares for backends
const widest = 14; // pixels, of a line that has all packets
const thinnest = 2; // of one that has none
const root = document.querySelector("#picture .picture");
const columns = ["Routers", "Nodes", "Pools and backends"].map(title => {
	const boxes = make("div", { class: "boxes" });

	root.append(make("div", { class: "column" }, make("h3", null, title), boxes));
	return boxes;
});
const lines = document.createElementNS("http://www.w3.org/2000/svg", "svg");
let drawn = null;

lines.setAttribute("aria-hidden", "true");
root.prepend(lines);

// A session for IPv4 and one for IPv6 lead to one router: spine1_v4, spine1_v6.
function routerOf(session) {
	return session.name.replace(/_v[46]$/, "");
}

function sum(list, value) {
	return list.reduce((total, entry) => total + (value(entry) ?? 0), 0);
}

function worstOf(list) {
	return list.map(entry => entry.condition).reduce((a, b) => rank(b) < rank(a) ? b : a);
}

function isWell({ condition }) {
	return condition.grade === "good" || condition.grade === "neutral";
}

// Those that are not well, then the first of the others, then the rest as one.
function group(list, most) {
	if (list.length <= most)
		return list.map(entry => [entry]);
	const ill = list.filter(entry => !isWell(entry)).slice(0, most);
	const well = list.filter(entry => !ill.includes(entry));
	const alone = well.splice(0, Math.max(0, most - 1 - ill.length));

	return [...ill, ...alone].map(entry => [entry]).concat(well.length ? [well] : []);
}

function box(key, title, condition, ...rest) {
	return make("div", { class: `box ${condition.grade}`, "data-key": key },
		make("div", { class: "title" }, make("b", null, title), mark(condition)),
		rest);
}

function boxOfRouter(name, sessions) {
	const up = sessions.filter(s => s.condition.grade === "good").length;
	const worst = worstOf(sessions);

	return box(`router ${name}`, name, { ...worst, name: up && up < sessions.length ? "partly up" : worst.name },
		make("small", null, `${up} of ${count(sessions.length, "session")}`));
}

function share(entries, all) {
	const rate = sum(entries, entry => entry.packets_per_second);
	const isKnown = entries.some(entry => entry.packets_per_second !== null);

	return make("small", null, isKnown ? `${number(rate)} packets/s` : "rate not known",
		isKnown && all ? `, ${Math.round(100 * rate / all)}\u00a0%` : null);
}

// What is said of several, some of which may be ill, too: there were too many to show each.
function conditionOfSeveral(list) {
	const worst = worstOf(list);
	const alike = list.filter(({ condition }) => condition.name === worst.name).length;

	return alike === list.length ? worst : { ...worst, name: `${alike} ${worst.name}` };
}

function boxOfNodes(nodes, all) {
	const [{ name }] = nodes;

	return box(`node ${name}`, nodes.length === 1 ? name : count(nodes.length, "other node"),
		conditionOfSeveral(nodes), share(nodes, all));
}

function cellsOf(backends) {
	if (backends.length > cellsMost)
		return null;
	return make("span", { class: "cells", "aria-hidden": "true" },
		backends.map(b => make("i", { class: b.condition.grade })));
}

// "58 up; be7 down; be9 drained"
function wordsOf(backends) {
	const up = backends.filter(b => b.condition.name === "up").length;
	const others = backends.filter(b => b.condition.name !== "up");
	const named = others.slice(0, 3).map(b => `${b.name} ${b.condition.name}`);

	if (others.length > named.length)
		named.push(`${others.length - named.length} more not up`);
	return [`${up} up`, ...named].join("; ");
}

function boxOfPools(pools, backends, all) {
	const [first] = pools;
	const members = pools.flatMap(pool => backends.get(pool.name) ?? []);

	return box(`pool ${first.name}`, pools.length === 1 ? first.name : count(pools.length, "other pool"),
		conditionOfSeveral(pools), share(pools, all), cellsOf(members),
		make("small", null, wordsOf(members)));
}

function placeOf(key, side) {
	const element = root.querySelector(`[data-key="${CSS.escape(key)}"]`);

	if (!element)
		return null;
	const at = element.getBoundingClientRect(), from = root.getBoundingClientRect();

	return [at[side] - from.left, at.top + at.height / 2 - from.top];
}

function line(from, to, width, kind) {
	const path = document.createElementNS("http://www.w3.org/2000/svg", "path");
	const middle = (from[0] + to[0]) / 2;

	path.setAttribute("d", `M${from} C${middle},${from[1]} ${middle},${to[1]} ${to}`);
	path.setAttribute("stroke-width", width);
	path.setAttribute("class", kind);
	return path;
}

function linesOfSessions({ routers, nodes }) {
	const drawnLines = new Map();

	for (const [name, sessions] of routers)
		for (const session of sessions) {
			const nodes_ = nodes.find(list => list.some(n => n.name === session.node));
			const key = `${name} ${nodes_?.[0].name}`;
			const isUp = session.condition.grade !== "bad" && drawnLines.get(key)?.isUp !== false;

			if (nodes_)
				drawnLines.set(key, { router: name, node: nodes_[0].name, isUp });
		}
	return [...drawnLines.values()].map(s => line(placeOf(`router ${s.router}`, "right"),
		placeOf(`node ${s.node}`, "left"), 1.5, s.isUp ? "session" : "session bad"));
}

function widthOf(entries, all) {
	const part = all ? sum(entries, entry => entry.packets_per_second) / all : 0;

	return thinnest + part * (widest - thinnest);
}

// Any node may have packets for any pool: they meet in the middle. A dead node has no line.
function linesOfShares({ nodes, pools, ofNodes, ofPools }) {
	const starts = nodes.filter(list => list.some(node => node.state !== "dead")).map(list =>
		({ at: placeOf(`node ${list[0].name}`, "right"), width: widthOf(list, ofNodes) }));
	const ends = pools.map(list =>
		({ at: placeOf(`pool ${list[0].name}`, "left"), width: widthOf(list, ofPools) }));

	if (!starts.length || !ends.length)
		return [];
	const heights = [...starts, ...ends].map(({ at }) => at[1]);
	const hub = [(starts[0].at[0] + ends[0].at[0]) / 2, (Math.min(...heights) + Math.max(...heights)) / 2];

	return [...starts.map(({ at, width }) => line(at, hub, width, "share")),
		...ends.map(({ at, width }) => line(hub, at, width, "share"))];
}

function drawLines() {
	const isWide = drawn && getComputedStyle(lines).display !== "none";

	lines.replaceChildren(...isWide ? [...linesOfShares(drawn), ...linesOfSessions(drawn)] : []);
}

export function drawPicture(status, totals) {
	const ofNodes = sum(status.nodes, n => n.packets_per_second);
	const ofPools = sum(status.pools, p => p.packets_per_second);
	const byRate = (a, b) => (b.packets_per_second ?? 0) - (a.packets_per_second ?? 0);
	const nodes = group(status.nodes, nodesMost);
	const ordered = status.pools.length > poolsMost ? [...status.pools].sort(byRate) : status.pools;
	const pools = group(ordered, poolsMost);
	const routers = new Map(), backends = new Map();

	for (const s of totals.sessions)
		routers.set(routerOf(s), [...routers.get(routerOf(s)) ?? [], s]);
	for (const b of totals.backends)
		backends.has(b.pool) ? backends.get(b.pool).push(b) : backends.set(b.pool, [b]);
	drawn = { routers, nodes, pools, ofNodes, ofPools };
	replace(columns[0], routers.size ? [...routers].map(([name, list]) => boxOfRouter(name, list))
		: [make("small", null, "No BGP session is known.")]);
	replace(columns[1], nodes.map(list => boxOfNodes(list, ofNodes)));
	replace(columns[2], pools.map(list => boxOfPools(list, backends, ofPools)));
	drawLines();
}

new ResizeObserver(drawLines).observe(root);
