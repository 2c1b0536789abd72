// Events as they come, the newest first.
import { follow } from "./api.js";
import { make, prose, when } from "./dom.js";

const kept = 300;
const warning = 4; // and below it: syslog's levels
const retryMs = 3000;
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
		make("span", { class: "source" }, `${event.node} ${event.program}`),
		make("span", null, words[level] && make("b", null, words[level]), prose(event.text)));
}

function take(events) {
	for (const event of events.filter(e => !known.has(keyOf(e)))) {
		known.add(keyOf(event));
		list.prepend(show(event));
	}
	while (list.children.length > kept)
		list.lastChild.remove();
}

export async function followEvents() {
	document.querySelector("#events input").onchange = event =>
		list.classList.toggle("short", event.target.checked);
	for (;;) {
		await follow("events", take).catch(() => null); // the page says already that nobody answers
		await new Promise(resolve => setTimeout(resolve, retryMs));
	}
}
