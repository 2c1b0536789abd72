// The tables of services, backends, nodes and VIPs. What is wrong comes first.
import { duration, make, mark, number, prose, rank, rate, replace } from "./dom.js";
import { backendName, serviceName } from "./rates.js";
import { Table } from "./table.js";
import { choice, linkTo, onChoice } from "./view.js";

let totals = null, rates = null;

function figure(title, value, format = number) {
	return { title, value, cell: row => format(value(row)), isNumber: true };
}

function fraction(title, some, all) {
	return { title, value: some, isNumber: true,
		cell: row => some(row) === undefined ? "?"
			: make("span", { class: some(row) < all(row) ? "few" : null }, `${some(row)}/${all(row)}`) };
}

function nameColumn(title, name, show = name) {
	return { title, value: name, cell: row => make("b", null, show(row)), isKept: true };
}

const stateColumn = { title: "state", value: ({ condition }) => `${rank(condition)} ${condition.name}`,
	cell: row => mark(row.condition), isKept: true };
const whyColumn = { title: "why", value: row => row.condition.reason, cell: row => prose(row.condition.reason) };

function linkToBackends(service, text, attributes = {}) {
	return make("a", { href: linkTo({ pool: service.pool, backends: "" }, "backends"),
		title: `Show the backends of pool ${service.pool}`, draggable: "false", ...attributes }, text);
}

// Seconds since the backend has its state, if anybody knows.
function ageOf(b) {
	if (b.override)
		return Math.max(0, Date.now() - b.override.set_at) / 1000;
	return b.state_s && ["up", "down"].includes(b.state) ? b.state_s : null;
}

function showLoad({ balance }) {
	if (!balance?.has_load)
		return "";
	return balance.metric === "cpu" ? `${balance.load} % cpu` : `${number(balance.load)} open`;
}

const definitions = {
	services: {
		rows: () => totals.services,
		textOf: s => `${serviceName(s)} ${s.condition.name} ${s.pool}`,
		columns: [
			nameColumn("service", serviceName, s => linkToBackends(s, serviceName(s))),
			stateColumn, // the reasons are the problems, right above
			// The name is the row's only tab stop.
			{ title: "pool", value: s => s.pool, cell: s => linkToBackends(s, s.pool, { tabindex: -1 }) },
			fraction("usable backends", s => s.usable, s => s.total),
			{ ...figure("new connections/s", s => rates.newAtService.get(serviceName(s)), rate), isKept: true },
			{ ...figure("packets/s", s => rates.service.get(serviceName(s)), rate), isKept: true },
		],
	},
	backends: {
		rows: () => totals.backends.filter(b => !choice("pool") || b.pool === choice("pool")),
		textOf: b => `${backendName(b)} ${b.condition.name} ${b.address}`,
		columns: [
			nameColumn("backend", backendName),
			{ title: "address", value: b => b.address },
			stateColumn,
			whyColumn,
			figure("for", ageOf, seconds => seconds === null ? "" : duration(seconds)),
			figure("failed checks", b => b.checked ? b.failed_checks : null, count => count ?? ""),
			figure("unanswered", b => b.unanswered),
			{ title: "weight", value: b => b.weight, cell: b => `${b.weight}/${b.configured_weight}`, isNumber: true },
			{ title: "load", value: b => b.balance?.has_load ? b.balance.load : null, cell: showLoad, isNumber: true },
			figure("factor", b => b.balance?.factor_percent, percent => percent ? (percent / 100).toFixed(2) : ""),
			figure("flows", b => b.flows),
			figure("new connections/s", b => rates.newAtBackend.get(backendName(b)), rate),
			figure("packets/s", b => rates.backend.get(backendName(b)), rate),
		],
	},
	nodes: {
		rows: () => totals.status.nodes,
		textOf: n => `${n.name} ${n.condition.name}`,
		columns: [
			nameColumn("node", n => n.name),
			stateColumn,
			whyColumn,
			{ title: "version", value: n => n.version, cell: n => n.version ?? "?" },
			fraction("sessions", n => n.sessions_established, n => n.sessions),
			fraction("VIPs announced", n => n.vips_announced, n => n.vips),
			figure("flows", n => n.pins),
			figure("packets/s", n => n.packets_per_second),
			figure("drops/s", n => n.drops_per_second, rate),
		],
	},
	"vips-on-nodes": {
		rows: () => totals.status.vips,
		textOf: v => `${v.address} ${v.announced_by.join(" ")}`,
		order: "nodes",
		columns: [
			nameColumn("VIP", v => v.address),
			{ ...fraction("nodes", v => v.announced_by.length, v => v.wanted), isKept: true },
			{ title: "announced by", value: v => v.announced_by.join(", ") },
			{ title: "chosen", value: v => v.chosen.join(", ") },
		],
	},
};
const tables = Object.entries(definitions).map(([id, definition]) =>
	new Table(id, document.getElementById(id), { order: "state", ...definition }));

function describeRows(id, rows) {
	if (!totals.nodes && id !== "nodes")
		return ["unknown, since no node has answered"];
	if (id !== "backends" || !choice("pool"))
		return [rows.length];
	return [`${rows.length} in pool ${choice("pool")}. `, make("a", { href: linkTo({ pool: "" }, id) }, "Show all pools")];
}

function draw() {
	for (const table of totals ? tables : []) {
		const rows = definitions[table.id].rows();

		table.show(rows);
		replace(document.querySelector(`#${table.id} h2 span`), describeRows(table.id, rows));
	}
	document.querySelector("#vips-on-nodes").hidden = !totals?.status.vips.length;
}

export function showTables(latestTotals, latestRates) {
	totals = latestTotals;
	rates = latestRates;
	draw();
}

onChoice(draw);
