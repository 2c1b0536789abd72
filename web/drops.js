// Packets that are dropped, and why. Each node counts them by reason. Only on request they are shown one
// by one, as `lbctl trace --drops` has them: that takes the nodes some time for each packet, ends any
// other trace, and is not for readers, since it shows clients' addresses.
import { follow } from "./api.js";
import { make, number, prose, replace, when } from "./dom.js";

const kept = 100;
const recentMs = 60000;
const root = document.querySelector("#drops");
const button = root.querySelector("button");
const note = root.querySelector("[role=status]");
const counts = root.querySelector("ul");
const list = root.querySelector("ol");
const counted = new Map(); // by node and reason: packets until now, the rate, and when it was not 0
const openedAt = Date.now();
let lookedAt = 0; // by the server's clock, in ms
let watching = null;

function countDrop({ node, reason, packets }, seconds) {
	const key = `${node} ${reason}`;
	const before = counted.get(key) ?? { packets: lookedAt ? 0 : packets, grownAt: 0 };
	const more = packets - before.packets;

	counted.set(key, { node, reason, packets, rate: more > 0 ? more / seconds : 0,
		grownAt: more > 0 ? Date.now() : before.grownAt });
}

function showCount({ node, reason, rate, grownAt }) {
	const now = rate ? `${number(Math.ceil(rate))} a second` : `the last at ${when(grownAt)}`;

	return make("li", { class: "plain", "data-key": `${node} ${reason}` }, make("b", null, `${node}: `), prose(reason),
		make("small", null, `, ${now}`));
}

// What was dropped within a minute, the most first.
export function showDrops({ drops, at_ms: at }) {
	for (const count of counted.values())
		count.rate = 0; // of nodes that are silent, too
	for (const drop of drops)
		countDrop(drop, (at - lookedAt) / 1000);
	lookedAt = at;
	const recent = [...counted.values()].filter(c => c.grownAt > Date.now() - recentMs)
		.sort((a, b) => b.rate - a.rate || b.grownAt - a.grownAt);

	replace(counts, recent.length ? recent.map(showCount)
		: [make("li", { class: "plain" }, `None since ${when(Math.max(openedAt, Date.now() - recentMs))}.`)]);
}

function endOf(address, port) {
	return port ? `${address.includes(":") ? `[${address}]` : address}:${port}` : address;
}

function show(packet) {
	const way = packet.error ? null
		: `${endOf(packet.source, packet.source_port)} → ${endOf(packet.destination, packet.destination_port)} ${packet.kind}`;

	return make("li", { class: packet.error ? "doubtful" : "bad" },
		make("time", null, when(packet.error ? Date.now() : packet.at_us / 1000)),
		make("span", { class: "source" }, packet.node),
		make("span", null, make("b", null, prose(packet.error ?? packet.reason)), " ", way));
}

function take(packets) {
	list.prepend(...packets.map(show).reverse());
	while (list.children.length > kept)
		list.lastChild.remove();
}

async function watch() {
	watching = new AbortController();
	button.textContent = "Stop";
	note.textContent = "Watching all nodes.";
	const why = await follow("drops", take, watching.signal).catch(error => error.message);

	note.textContent = watching.signal.aborted ? "" : `It has ended: ${why ?? "the server has closed the connection"}`;
	button.textContent = "Show each";
	watching = null;
}

export function openDrops() {
	button.onclick = () => watching ? watching.abort() : watch();
}
