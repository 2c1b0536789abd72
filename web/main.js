// Asks every two seconds, also in a background tab, and has each part of the page show its own.
import { ask } from "./api.js";
import { showDecisions, updateHistory } from "./changes.js";
import { offerClientScopes, openClients } from "./clients.js";
import { duration, rate, replace } from "./dom.js";
import { openDrops, showDrops } from "./drops.js";
import { followEvents } from "./events.js";
import { openExplain, updateExplain } from "./explain.js";
import { drawPicture } from "./picture.js";
import { showProblems } from "./problems.js";
import { addPast, addSample, drawRates, openRates, smoothNodeRates } from "./rates.js";
import { showTables } from "./tables.js";
import { goToSection } from "./view.js";

const lookMs = 2000;
const staleMs = 8000; // longer than an answer takes while nodes hang
const find = selector => document.querySelector(selector);
let cluster = "Holdfast";
let answeredAt = Date.now();
let failure = null; // why the last request has failed

function showState({ name, grade }) {
	replace(find("#cluster"), [cluster]);
	replace(find("#state"), [name]);
	find("#state").className = `state ${grade}`;
	document.title = `${name}: ${cluster}`;
}

// Of all services together, once two answers can be compared.
function showConnections(rates) {
	const known = [...rates.values()].filter(value => value !== null);

	replace(find("#connections b"), [known.length ? rate(known.reduce((a, b) => a + b)) : "?"]);
}

function show(totals) {
	const { status } = totals;

	smoothNodeRates(status.nodes);
	const rates = addSample(status, totals);

	cluster = status.cluster || "cluster";
	showState(status.condition);
	document.body.classList.toggle("reader", !totals.root);
	replace(find("#asked"), [`seen from ${status.asked || "this node"} at ${new Date().toLocaleTimeString("en-GB")}`]);
	showConnections(rates.newAtService);
	showProblems(status);
	showTables(totals, rates);
	showDecisions(totals.decisions);
	drawPicture(status, totals);
	drawRates(false);
	showDrops(totals);
	updateExplain(totals);
	offerClientScopes(totals);
}

// An old state must not pass for the present one, whatever has kept the next one: an error, a
// request that hangs, a missing token, or a browser that has slept.
function checkAge() {
	const age = Date.now() - answeredAt;
	const isStale = Boolean(failure) || age > staleMs;
	const why = find("#token").hidden ? failure ?? "the request is still open" : "the server wants a token";

	document.body.classList.toggle("old", isStale);
	find("#silence").hidden = !isStale;
	if (!isStale)
		return;
	showState({ name: "no answer", grade: "bad" });
	replace(find("#silence"), [`No answer for ${duration(age / 1000)}: ${why}. The data below is that old.`]);
}

async function look() {
	try {
		show(await ask("totals"));
		answeredAt = Date.now();
		failure = null;
	} catch (error) {
		failure = error.message;
	}
	checkAge();
}

async function repeat(step) {
	for (;;) {
		await new Promise(resolve => setTimeout(resolve, lookMs));
		await step();
	}
}

setInterval(checkAge, 1000);
document.addEventListener("visibilitychange", checkAge);
// A browser may freeze a background tab, whose title then stays.
document.addEventListener("freeze", () => showState({ name: "paused", grade: "neutral" }));
openRates();
openExplain();
openDrops();
followEvents();
addPast();
await Promise.all([look(), updateHistory()]);
goToSection();
openClients();
repeat(look);
repeat(() => document.hidden || updateHistory());
