// Of what runs in browsers (web/). Without imports: eslint is not installed beside these files.
const browser = ["AbortController", "AbortSignal", "CSS", "ResizeObserver", "TextDecoderStream", "URLSearchParams", "document", "fetch",
	"getComputedStyle", "getSelection", "history", "location", "matchMedia", "sessionStorage", "setInterval", "setTimeout", "uPlot",
	"window"];

export default [{
	languageOptions: { globals: Object.fromEntries(browser.map(name => [name, "readonly"])) },
	rules: {
		"eqeqeq": "error",
		"no-const-assign": "error",
		"no-dupe-keys": "error",
		"no-redeclare": "error",
		"no-undef": "error",
		"no-unreachable": "error",
		"no-unused-vars": "error",
		"no-var": "error",
		"prefer-const": "error",
	},
}];
