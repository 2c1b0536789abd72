// The busiest clients, as `lbctl clients` has them. Counting costs the nodes time for each packet,
// so the page asks only on request, and only while this section is on the screen.
import { ask } from "./api.js";
import { make, prose, rate, replace, when } from "./dom.js";
import { backendName, serviceName } from "./rates.js";
import { Table } from "./table.js";
import { bind, choice, choose, onChoice } from "./view.js";

const timeoutMs = 30000; // other viewers' questions come first
const pauseMs = 1100; // the server repeats an answer for a second
const suggestionsMax = 1000;
const measures = { packets: "packets/s", bytes: "bytes/s", connections: "new connections/s" };
const root = document.querySelector("#clients");
const form = root.querySelector("form");
const note = root.querySelector("[role=status]");
const result = root.querySelector(".result");
let answer = null;
let run = null; // identifies the loop that asks; null: stopped

// The nodes keep the clients that are busiest by the measure that the table is sorted by.
function chosenMeasure() {
	return Object.keys(measures).find(name => choice("clients.sort").endsWith(measures[name])) ?? "packets";
}

// As on a terminal: an estimate, a lower bound, or both.
function markOf(margin) {
	if (answer.sampled)
		return answer.complete ? "~" : "≥~";
	return answer.complete && !margin ? "" : "≥";
}

function percentColumn(title, value, digits) {
	return { title, value, cell: client => value(client) ? `${(100 * value(client)).toFixed(digits)} %` : "", isNumber: true };
}

const table = new Table("clients", result, {
	order: "-packets/s",
	columns: [
		{ title: "client", value: client => client.address, cell: client => make("b", null, client.address ?? "all") },
		...Object.entries(measures).map(([name, title]) => ({ title, isNumber: true, isKept: true,
			value: client => client.address && client[name],
			cell: client => markOf(client.margin[name]) + rate(client[`${name}_per_second`]) })),
		percentColumn("share", client => client.address && client[answer.sort] / (answer.total[answer.sort] || 1), 1),
		percentColumn("margin", client => client[answer.sort] && client.margin[answer.sort] / client[answer.sort], 1),
	],
});
const remarks = result.appendChild(make("div"));

function listRemarks({ clients, total, sort, sampled, complete, nodes }) {
	return [
		`The busiest by ${sort}, at ${when(Date.now())}.`,
		!clients.length && total[sort] > 0 &&
			`No client stands out: each has too few ${sort}.`,
		sampled && "Figures with ~ are estimated from samples.",
		!complete && "Not all nodes have counted, so the figures are lower bounds.",
		...nodes.filter(node => node.error).map(node => `${node.name}: ${node.error}`),
	].filter(Boolean).map(text => make("p", { class: "faint" }, prose(text)));
}

function drawTable() {
	if (answer)
		table.show([...answer.clients, answer.total]);
}

function showAnswer(latest) {
	answer = latest;
	drawTable();
	replace(remarks, listRemarks(answer));
	result.hidden = false;
}

function isOnScreen() {
	const { top, bottom } = root.getBoundingClientRect();

	return !document.hidden && bottom > 0 && top < window.innerHeight;
}

function setNote(text, kind = "faint") {
	note.className = kind;
	replace(note, prose(text));
}

async function poll(self) {
	const name = choice("of").trim();

	while (run === self) {
		const isWatched = isOnScreen();

		setNote(isWatched ? "Counting on all nodes." : "Paused while out of sight.");
		const latest = isWatched && await ask("clients", { ...name && { name }, sort: chosenMeasure() }, timeoutMs);

		if (latest && run === self)
			showAnswer(latest);
		await new Promise(resolve => setTimeout(resolve, pauseMs));
	}
}

function start() {
	const self = run = {};

	poll(self).catch(error => {
		if (run !== self)
			return;
		choose({ count: "" }, "clients");
		setNote(error.message, "bad");
	});
}

function update() {
	if (Boolean(choice("count")) === Boolean(run))
		return;
	run = null;
	result.hidden = true;
	setNote("");
	form.querySelector("button").textContent = choice("count") ? "Stop" : "Count";
	if (choice("count"))
		start();
}

export function offerClientScopes({ services, backends }) {
	const names = [...services.slice(0, suggestionsMax).map(serviceName),
		...backends.slice(0, suggestionsMax).map(backendName)];

	replace(form.elements.of.list, names.map(value => make("option", { value })));
}

export function openClients() {
	bind(form.elements, "clients");
	// The table must not pass for the answer to another question.
	form.addEventListener("input", () => choose({ count: "" }, "clients"));
	form.onsubmit = event => {
		event.preventDefault();
		choose({ count: run ? "" : "1" }, "clients");
	};
	onChoice(update);
	onChoice(drawTable);
}
