// The problems of `lbctl status`, each with its remedy.
import { count, make, mark, prose, replace, when } from "./dom.js";
import { choice, choose, onChoice } from "./view.js";

const problemsMost = 8;
const alikeMost = 2; // of problems with the same code
const grades = { outage: "bad", fault: "bad", maintenance: "planned", doubt: "doubtful" };
const root = document.querySelector("#problems");
const more = root.querySelector("button");
let status = null;

// A remedy is a sentence if it begins with a capital (lib/base/text.h). "on lb2: ..." says where to type a command.
function showRemedy(remedy) {
	if (/^[A-Z]/.test(remedy))
		return make("p", { class: "remedy" }, prose(remedy));
	const [, where, command] = remedy.match(/^(on \S+: )(.*)/) ?? [null, "", remedy];

	return make("p", { class: "remedy" }, `try ${where}`, make("code", null, command));
}

// The key has the remedy, so that a selected command never turns into another one.
function showProblem({ code, severity, nodes, backend, text, since, remedy }) {
	return make("li", { class: grades[severity], "data-key": `${code} ${backend} ${remedy}` },
		make("p", null, mark({ name: severity, grade: grades[severity] }), " ",
			nodes.length ? make("b", null, `${nodes.join(", ")}: `) : null, prose(text), " ",
			since ? make("small", null, `since ${when(since)}`) : null),
		remedy ? showRemedy(remedy) : null);
}

// The worst come first. Many of one kind, such as backends that are down, must not hide the others.
function chooseProblems(problems) {
	const alike = new Map();

	if (problems.length <= problemsMost)
		return problems;
	return problems.filter(({ code }) => {
		alike.set(code, (alike.get(code) ?? 0) + 1);
		return alike.get(code) <= alikeMost;
	}).slice(0, problemsMost);
}

// Null if all run the same.
function showVersions(versions) {
	const parts = versions.map(({ version, nodes }) => `${version} on ${nodes.join(", ")}`);

	return parts.length > 1
		? make("p", null, `Nodes run different versions; expected during an upgrade: ${parts.join("; ")}.`) : null;
}

// Null if the promise holds for all pools.
function showLargePools(pools) {
	const names = pools.filter(pool => pool.too_large).map(pool => pool.name);

	return names.length
		? make("p", null, `The promise holds for pools of up to 256 backends. Larger: ${names.join(", ")}.`) : null;
}

function draw() {
	const { state, problems, nodes, versions, pools } = status;
	const few = chooseProblems(problems);
	const isWhole = choice("problems.all");

	replace(root.querySelector("div"), [
		problems.length ? make("ul", { class: "list" }, (isWhole ? problems : few).map(showProblem))
			: state === "fine" ? make("p", { class: "well" }, `Nothing is wrong on ${count(nodes.length, "node")}.`)
				: make("p", null, "The state of the cluster is unknown."),
		showVersions(versions), showLargePools(pools)]);
	more.hidden = problems.length === few.length;
	more.textContent = isWhole ? "Show fewer" : `Show ${problems.length - few.length} more`;
}

export function showProblems(latest) {
	status = latest;
	draw();
}

more.onclick = () => choose({ "problems.all": choice("problems.all") ? "" : "1" }, "problems");
onChoice(() => status && draw());
