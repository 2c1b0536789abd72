// Events as they come, the newest first. One that several nodes report is shown once.
import { follow } from "./api.js";
import { make, prose, when } from "./dom.js";

const kept = 300;
const warning = 4; // and below it: syslog's levels
const retryMs = 3000;
const sameEventMs = 5000;
const namesMax = 4; // of nodes in a row
const shown = []; // the oldest first: each event's first report, its nodes, and its row
const list = document.querySelector("#events ol");
const known = new Set(); // after a new connection the last ones come again

function keyOf(event) {
	return [event.node, event.program, event.number, event.at_ms].join(" ");
}

function show(event) {
	const at = new Date(event.at_ms);
	const level = event.level < warning ? "bad" : event.level === warning ? "doubtful" : "plain";
	const words = { bad: "error ", doubtful: "warning ", plain: null };

	return make("li", { class: level },
		make("time", { datetime: at.toISOString(), title: at.toLocaleString() },
			when(event.at_ms)),
		make("span", { class: "source" }),
		make("span", null, words[level] && make("b", null, words[level]), prose(event.text)));
}

// The rule of lbctl/client/merged_events.h.
function isSameEvent({ first, nodes }, event) {
	return Math.abs(event.at_ms - first.at_ms) <= sameEventMs && !nodes.includes(event.node) &&
		["program", "level", "text"].every(field => event[field] === first[field]);
}

function addRow(event) {
	const merged = { first: event, nodes: [], row: show(event) };

	shown.push(merged);
	list.prepend(merged.row);
	return merged;
}

function addReport(event) {
	const { nodes, row } = shown.find(merged => isSameEvent(merged, event)) ?? addRow(event);
	const source = row.querySelector(".source");

	nodes.push(event.node);
	nodes.sort((a, b) => a.localeCompare(b, "en", { numeric: true }));
	const more = nodes.length > namesMax ? ` and ${nodes.length - namesMax} more` : "";

	source.textContent = `${nodes.slice(0, namesMax).join(", ")}${more} ${event.program}`;
	source.title = nodes.join(", ");
}

function take(events) {
	for (const event of events.filter(e => !known.has(keyOf(e)))) {
		known.add(keyOf(event));
		addReport(event);
	}
	while (shown.length > kept)
		shown.shift().row.remove();
}

export async function followEvents() {
	document.querySelector("#events input").onchange = event =>
		list.classList.toggle("short", event.target.checked);
	for (;;) {
		await follow("events", take).catch(() => null); // the page says already that nobody answers
		await new Promise(resolve => setTimeout(resolve, retryMs));
	}
}
