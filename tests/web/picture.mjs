// Watches the demo's cluster at URL while two shell commands drain web/be1 and kill web/be2. Then it
// takes a picture of the page, down to the chart.
import { execSync } from "node:child_process";
import { end, makePage, takePicture } from "./browser.mjs";

const [drain, kill] = process.argv.slice(2);
const width = 1280;
const page = await makePage("picture", width);

// Until the chart covers so many seconds.
function watchUntil(seconds) {
	return page.waitForFunction(least =>
		document.querySelector(".plot").ariaLabel.match(/(\d+) s/)?.[1] >= least, seconds, { polling: 500 });
}

await page.goto(process.env.URL);
await page.locator("#rates select").selectOption("new connections by backend");
await page.locator("#rates input").fill("web");
await page.locator("#rates input").blur();
await page.locator("#rates .legend li", { hasText: /web\/be1\s*\d/ }).waitFor();
await watchUntil(30);
execSync(drain);
await watchUntil(55);
execSync(kill);
await watchUntil(90);
await page.locator("#problems", { hasText: "be2 is down" }).waitFor();
await page.locator("#decisions", { hasText: "web/be1: drain" }).waitFor();

await page.evaluate(() => window.scrollTo(0, 0));
const top = await page.locator(".columns").last().boundingBox();

await page.setViewportSize({ width, height: Math.floor(top.y + top.height) });
await takePicture(page, "demo");
await end();
