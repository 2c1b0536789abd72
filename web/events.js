// Events as they come, the newest first. One that several nodes report is shown once.
import { follow } from "./api.js";
import { make, prose, replace, when } from "./dom.js";
import { bind, choice, onChoice } from "./view.js";

const kept = 300;
const warning = 4; // and below it: syslog's levels
const retryMs = 3000;
const sameEventMs = 5000;
const namesMax = 4; // of nodes in a row
const shown = []; // the oldest first: each event's first report, its nodes, and its row
const list = document.querySelector("#events ol");
const note = document.querySelector("#events [role=status]");
const known = new Set(); // after a new connection the last ones come again

function keyOf(event) {
	return [event.node, event.program, event.number, event.at_ms].join(" ");
}

function show(event) {
	const at = new Date(event.at_ms);
	const level = event.is_change ? "planned"
		: event.level < warning ? "bad" : event.level === warning ? "doubtful" : "plain";
	const words = { bad: "error ", doubtful: "warning ", planned: "change ", plain: null };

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

	if (!event.is_change) // the API has only one node's report of it
		source.textContent = `${nodes.slice(0, namesMax).join(", ")}${more} ${event.program}`;
	source.title = nodes.join(", ");
}

function take(events) {
	replace(note, []);
	for (const event of events.filter(e => !known.has(keyOf(e)))) {
		known.add(keyOf(event));
		addReport(event);
	}
	while (shown.length > kept)
		shown.shift().row.remove();
}

// A browser opens six connections to a server at most, so background tabs give theirs up.
export async function followEvents() {
	let stream = null;

	bind(document.querySelectorAll("#events input"), "events");
	onChoice(() => list.classList.toggle("short", Boolean(choice("events.short"))));
	document.addEventListener("visibilitychange", () => document.hidden && stream?.abort());
	for (;;) {
		while (document.hidden)
			await new Promise(resolve => document.addEventListener("visibilitychange", resolve, { once: true }));
		stream = new AbortController();
		const why = await follow("events", take, stream.signal).catch(error => error.message);

		if (stream.signal.aborted)
			continue;
		replace(note, [`New events do not arrive: ${why ?? "the server has closed the connection"}.`]);
		await new Promise(resolve => setTimeout(resolve, retryMs));
	}
}
