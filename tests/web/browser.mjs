// Chromium, and what each look at the page must be like. PACKAGES has npm's, CHROMIUM the browser,
// PICTURES is where pictures go.
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";

const require = createRequire(`${process.env.PACKAGES}/`);
const { chromium } = require("playwright-core");
const axe = readFileSync(require.resolve("axe-core/axe.min.js"), "utf8");
const lookMs = 2000; // main.js
const faults = [];
const browser = await chromium.launch({ executablePath: process.env.CHROMIUM, timeout: 120000 });

export function expect(name, isSo, what) {
	if (!isSo)
		faults.push(`${name}: ${what}`);
}

// A new page, before it loads anything.
export async function makePage(name, width = 1600) {
	const page = await browser.newPage({ viewport: { width, height: 1000 }, ignoreHTTPSErrors: true });

	page.setDefaultTimeout(120000); // the machine may be busy
	page.on("pageerror", error => expect(name, false, `script: ${error.message}`));
	page.on("console", message => message.type() === "error" &&
		!message.text().startsWith("Failed to load") && expect(name, false, message.text()));
	return page;
}

// Has the page ask so many times more, by a clock that nobody waits for.
export async function askAgain(page, times, everyMs = lookMs) {
	for (let i = 0; i < times; i++) {
		const before = await page.locator("#asked").textContent();

		await page.clock.runFor(everyMs);
		await page.waitForFunction(text => document.querySelector("#asked").textContent !== text, before,
			{ polling: 50 }); // and not at each frame
	}
}

// Texts that their box cuts, unless one can scroll to them.
function findCut() {
	return [...document.querySelectorAll("main *, header *")].filter(element => {
		const style = getComputedStyle(element);

		return style.overflowX === "hidden" && element.clientWidth && element.innerText?.trim() &&
			element.scrollWidth > element.clientWidth + 1;
	}).map(element => element.innerText.slice(0, 60));
}

// Contrast, names, roles: what people with bad eyes, or only a keyboard, need.
async function checkAccess(page, name) {
	if (!await page.evaluate(() => window.axe))
		await page.evaluate(axe);
	const { violations } = await page.evaluate(() => window.axe.run());

	for (const v of violations)
		expect(name, false, `axe: ${v.id}: ${v.help}: ${v.nodes.slice(0, 3)
			.map(n => `${n.target} ${n.any[0]?.message}`).join("; ")}`);
}

export async function checkLook(page, name) {
	await checkAccess(page, name);
	expect(name, await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth),
		"the page is wider than the screen");
	for (const text of await page.evaluate(findCut))
		expect(name, false, `a text is cut: ${text}`);
	await takePicture(page, name, true);
}

export async function takePicture(page, name, isWhole) {
	await page.screenshot({ path: `${process.env.PICTURES}/${name}.png`, fullPage: isWhole });
}

export async function end() {
	await browser.close();
	console.log(faults.join("\n") || `the page is fine; pictures: ${process.env.PICTURES}`);
	process.exit(faults.length ? 1 : 0);
}
