// The last ten minutes of all nodes, services and backends; the busiest of them as lines.
import { ask } from "./api.js";
import { duration, make, makeFilter, number, rate, replace } from "./dom.js";
import { bind, onChoice } from "./view.js";

const keptS = 600;
const pastStepS = 10; // PastRates
const shown = 6;
const averaged = 5; // samples of a node's rate: ten seconds, as in its past
const root = document.querySelector("#rates");
const controls = root.querySelector("form").elements;
const plotAt = root.querySelector(".plot");
const times = [];
const kinds = ["node", "service", "backend", "newAtService", "newAtBackend"]; // packets, and new connections
const makeMaps = () => Object.fromEntries(kinds.map(kind => [kind, new Map()]));
const history = makeMaps();
let plot = null;
let names = [];
let last = null; // the totals before
let nodeSamples = new Map(); // by name

function push(kind, rates) {
	const all = history[kind];

	for (const name of rates.keys())
		if (!all.has(name))
			all.set(name, new Array(times.length - 1).fill(null));
	for (const [name, values] of all) {
		values.push(rates.get(name) ?? null);
		if (values.every(value => value === null))
			all.delete(name);
	}
}

// As `lbctl describe` names it.
export function serviceName(s) {
	const ports = s.last_port ? `${s.port}-${s.last_port}` : s.port || "all";

	return `${s.address.includes(":") ? `[${s.address}]` : s.address}:${ports}/${s.protocol}`;
}

export function backendName(b) {
	return `${b.pool}/${b.name}`;
}

// How fast a counter grows, by name; unknown unless as many nodes are in both sums.
function ratesOf(list, before, name, counter, seconds) {
	const old = new Map((before ?? []).map(entry => [name(entry), entry[counter]]));

	return new Map(list.map(entry => {
		const more = entry[counter] - old.get(name(entry));

		return [name(entry), seconds > 0 && more >= 0 ? more / seconds : null];
	}));
}

function forgetOld() {
	const old = times.findIndex(time => time >= times.at(-1) - keptS);

	for (const values of [times, ...Object.values(history).flatMap(all => [...all.values()])])
		values.splice(0, old);
}

// The API measures a node's rate over a fraction of a second, so light traffic makes it jump.
// Replaces it with the mean of the last samples.
export function smoothNodeRates(nodes) {
	const before = nodeSamples;

	nodeSamples = new Map();
	for (const node of nodes.filter(n => typeof n.packets_per_second === "number")) {
		const samples = [...before.get(node.name) ?? [], node.packets_per_second].slice(-averaged);

		nodeSamples.set(node.name, samples);
		node.packets_per_second = samples.reduce((a, b) => a + b) / samples.length;
	}
}

// Returns the rates of now, which tables show, too.
export function addSample(status, totals) {
	const same = last && totals.nodes === last.nodes;
	const seconds = same ? (totals.at_ms - last.at_ms) / 1000 : 0;
	const now = {
		node: new Map(status.nodes.map(n => [n.name, n.packets_per_second])),
		service: ratesOf(totals.services, last?.services, serviceName, "packets", seconds),
		backend: ratesOf(totals.backends, last?.backends, backendName, "packets", seconds),
		newAtService: ratesOf(totals.services, last?.services, serviceName, "new_flows", seconds),
		newAtBackend: ratesOf(totals.backends, last?.backends, backendName, "new_flows", seconds),
	};

	last = totals;
	times.push(Date.now() / 1000);
	for (const kind of kinds)
		push(kind, now[kind]);
	forgetOld();
	return now;
}

// By their last minute, so that lines do not change places all the time.
function weightOf(values) {
	return values.slice(-30).reduce((sum, value) => sum + (value ?? 0), 0);
}

function chosenHistory() {
	return history[controls.rates.value || "node"];
}

function choose() {
	const matches = makeFilter(controls["rates.named"].value);
	const all = [...chosenHistory()].filter(([name]) => matches(name));

	return all.map(([name, values]) => [name, weightOf(values)])
		.sort((a, b) => b[1] - a[1] || a[0].localeCompare(b[0], "en", { numeric: true }))
		.slice(0, shown).map(([name]) => name).sort();
}

// Adds up what all nodes say of the same. Their last rates are of the same time.
function sumPast(nodes) {
	const sums = makeMaps();

	for (const node of nodes)
		for (const entry of node.past ?? []) {
			const [kind, name] = entry.name ? ["backend", backendName(entry)]
				: entry.address ? ["service", serviceName(entry)] : ["node", node.name];
			const sum = sums[kind].get(name) ?? [];

			sums[kind].set(name, sum);
			entry.packets.reverse().forEach((value, i) => sum[i] = (sum[i] ?? 0) + value);
		}
	return sums;
}

// What nodes remember from before the page was opened.
export async function addPast() {
	const { nodes } = await ask("past").catch(() => ({ nodes: [] }));
	const sums = sumPast(nodes);
	const length = Math.max(0, ...Object.values(sums).flatMap(all => [...all.values()].map(sum => sum.length)));
	const began = times[0] ?? Date.now() / 1000;
	const range = [...Array(length).keys()].reverse();

	for (const [kind, all] of Object.entries(history))
		for (const name of new Set([...all.keys(), ...sums[kind].keys()]))
			all.set(name, [...range.map(i => sums[kind].get(name)?.[i] ?? null),
				...all.get(name) ?? times.map(() => null)]);
	times.unshift(...range.map(i => began - (i + 1) * pastStepS));
}

function colour(name) {
	return getComputedStyle(root).getPropertyValue(name);
}

function makePlot(size) {
	const axis = { stroke: colour("--faint"), grid: { stroke: colour("--line"), width: 1 },
		ticks: { show: false }, font: "12px system-ui" };
	const clock = (_, values) => values.map(v => new Date(v * 1000).toLocaleTimeString("en-GB"));

	return new window.uPlot({
		...size,
		legend: { show: false },
		cursor: { points: { show: false } },
		scales: {
			x: { range: (_, low, high) => [Math.min(low, high - 60), high] },
			y: { range: (_, low, high) => [0, Math.max(10, high * 1.1)] },
		},
		axes: [{ ...axis, values: clock, space: 90, size: 28 },
			{ ...axis, values: (_, values) => values.map(number), size: 52 }],
		series: [{}, ...names.map((_, i) => ({ stroke: colour(`--line-${i + 1}`), width: 2,
			points: { show: false } }))],
	}, [[]], plotAt);
}

function showLegend(all) {
	replace(root.querySelector(".legend"), names.map((name, i) => make("li", { "data-key": name },
		make("i", { class: `line-${i + 1}` }), make("span", null, name),
		make("b", null, rate(all.get(name)?.at(-1))))));
}

export function drawRates(isOther) {
	const all = chosenHistory();
	const next = choose();

	if (isOther || !plot || next.join("\n") !== names.join("\n")) {
		names = next;
		plot?.destroy();
		plot = makePlot({ width: plotAt.clientWidth, height: 200 });
	}
	const series = names.map(name => all.get(name));
	// Nodes remember no rates of new connections, so these begin later than `times`.
	const first = Math.max(0, times.findIndex((_, i) => series.some(values => values[i] !== null)));

	plot.setData([times, ...series].map(values => values.slice(first)));
	plotAt.setAttribute("aria-label", `The rates below, of the last ${duration(times.at(-1) - times[first])}`);
	showLegend(all);
}

export function openRates() {
	const again = () => times.length && drawRates(true);

	bind(controls, "rates");
	onChoice(() => times.length && drawRates(false));
	root.querySelector("form").onsubmit = event => event.preventDefault();
	matchMedia("(prefers-color-scheme: dark)").onchange = again;
	new ResizeObserver(again).observe(plotAt);
}
