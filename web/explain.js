// The path of a packet, from each node that a router may send it to. The path is that of the time
// of the question, and the conditions on it are those of now.
import { ask } from "./api.js";
import { make, mark, prose, replace, when } from "./dom.js";
import { backendName, serviceName } from "./rates.js";
import { bind, choice, choose, goToSection, onChoice } from "./view.js";

const patienceMs = 60000; // a node may load its program first
const unknown = { name: "not listed", grade: "neutral" };
const form = document.querySelector("#explain form");
const paths = document.querySelector("#explain .paths");
let totals = null;
let asked = null; // the last question; with `at` and `answer` once that has come

function conditionOf(list, nameOf, name) {
	return list.find(entry => nameOf(entry) === name)?.condition ?? unknown;
}

function why(step) {
	const reasons = step.counters.filter(c => c.name !== "forwarded");

	return (reasons.find(c => c.name.startsWith("drop_")) ?? reasons[0])?.text;
}

function box(title, remark, grade = "plain", condition = null) {
	return make("span", { class: `hop ${grade}` }, make("b", null, title), condition && " ",
		condition && mark(condition), remark ? make("small", null, remark) : null);
}

// Where the packet ends.
function boxOfEnd(step) {
	if (step.error)
		return box("not known", step.error, "doubtful");
	if (step.counters.some(c => c.name === "clients_held"))
		return box("the sticky client's backend", "after asking other nodes");
	if (step.verdict === "drop" || step.verdict === "aborted")
		return box("dropped", why(step) ?? "the program aborted", "bad");
	if (step.verdict === "pass")
		return box("the node's kernel", why(step));
	if (!step.to_backend)
		return box(step.to);
	const condition = conditionOf(totals.backends, backendName, step.to_backend);

	return box(step.to_backend, step.to, condition.grade, condition);
}

function boxOfNode(step) {
	const condition = conditionOf(totals.status.nodes, n => n.name, step.node);
	const remark = step.pin ? `pinned to ${step.pin}` : step.error ? null : "no pin";

	return condition.grade === "good" ? box(step.node, remark) : box(step.node, remark, condition.grade, condition);
}

function arrow(text) {
	return make("span", { class: "arrow" }, make("small", null, text ?? ""), "→");
}

function drawWay(way) {
	const hops = way.flatMap((step, i) => [arrow(i ? "second chance" : null), boxOfNode(step)]);

	return make("li", null, box("client"), hops, arrow(), boxOfEnd(way.at(-1)));
}

function describeMissingService({ destination, ways }) {
	const address = destination.replace(/:\d+$/, "");
	const others = totals.services.map(serviceName).filter(name => name.startsWith(`${address}:`));

	if (ways.flat().every(step => step.error))
		return ["No node has answered."];
	return [others.length ? `No service has this port and protocol. This VIP has ${others.slice(0, 10).join(", ")}.`
		: "No service has this address, protocol and port."];
}

function describeService(answer) {
	const step = answer.ways.flat().find(s => s.service);

	if (!step)
		return describeMissingService(answer);
	const [address, protocol, ports] = step.service.split(" ");
	const name = serviceName({ address, protocol, port: ports });
	const condition = conditionOf(totals.services, serviceName, name);

	return [`Service ${name}, pool ${step.pool}: `, mark(condition),
		...prose(condition.reason ? ` (${condition.reason})` : ""),
		`. New flows of this slot go to ${step.choice || "no backend, because none may serve"}`,
		step.former_choice ? `, before that to ${step.former_choice}.` : "."];
}

function draw() {
	const { answer, at } = asked ?? {};

	if (answer && totals)
		replace(paths, [
			make("p", { class: "faint" }, `${answer.source} → ${answer.destination}/${answer.protocol}, as asked at ${when(at)}`),
			make("p", null, describeService(answer)), make("ul", null, answer.ways.map(drawWay))]);
}

async function explain() {
	const names = ["client", "vip", "protocol", "syn"].filter(name => choice(name));
	const question = asked = {};

	replace(paths, [make("p", { class: "faint" }, "Asking each node. The first time takes seconds.")]);
	try {
		question.answer = await ask("explain", names.map(name => [name, choice(name)]), patienceMs);
		question.at = Date.now();
		draw();
	} catch (error) {
		if (asked === question)
			replace(paths, [make("p", { class: "bad" }, prose(error.message))]);
	}
}

// An answer must not pass for that to another question.
export function openExplain() {
	bind(form.elements, "explain");
	form.addEventListener("input", () => choose({ explain: "" }, "explain"));
	form.onsubmit = event => {
		event.preventDefault();
		asked = null;
		choose({ explain: "1" }, "explain");
		goToSection();
	};
	onChoice(() => {
		if (!choice("explain")) {
			asked = null;
			replace(paths, []);
		} else if (!asked) {
			explain();
		}
	});
}

export function updateExplain(latest) {
	totals = latest;
	replace(document.querySelector("#vips"), totals.services.map(s => make("option", { value: serviceName(s) })));
	draw();
}
