// The address bar holds the view: its query has the choices, and its fragment the section.

const listeners = [];

export function choice(name) {
	return new URLSearchParams(location.search).get(name) ?? "";
}

// The address of this view with other choices. Empty ones are left out.
export function linkTo(changes, section) {
	const query = new URLSearchParams(location.search);

	for (const [name, value] of Object.entries(changes))
		value ? query.set(name, value) : query.delete(name);
	return `?${query}#${section}`;
}

function notify() {
	for (const listener of listeners)
		listener();
}

export function choose(changes, section) {
	history.replaceState(null, "", linkTo(changes, section));
	notify();
}

// Calls the listener now, and whenever a choice may have changed.
export function onChoice(listener) {
	listeners.push(listener);
	listener();
}

function valueOf(control) {
	return control.type === "checkbox" ? (control.checked ? "1" : "") : control.value;
}

function setValue(control, value) {
	if (control.type === "checkbox")
		control.checked = Boolean(value);
	else if (control.value !== value)
		control.value = control.options && ![...control.options].some(o => o.value === value) ? "" : value;
}

// Makes each control show and set the choice of its name.
export function bind(controls, section) {
	for (const control of [...controls].filter(control => control.name)) {
		control.oninput = () => choose({ [control.name]: valueOf(control) }, section);
		onChoice(() => setValue(control, choice(control.name)));
	}
}

// The browser has gone to the section before those above it had their content.
export function goToSection() {
	const section = document.getElementById(location.hash.slice(1));

	document.querySelector("main").classList.toggle("linked", Boolean(section));
	section?.scrollIntoView();
}

// A link to another view loads no page, so that the charts keep their past.
document.addEventListener("click", event => {
	const link = event.target.closest("a[href^='?']");

	if (!link || event.ctrlKey || event.metaKey || event.shiftKey)
		return;
	event.preventDefault();
	history.pushState(null, "", link.href);
	notify();
	goToSection();
	document.getElementById(location.hash.slice(1)).focus({ preventScroll: true });
});
window.addEventListener("popstate", notify);
window.addEventListener("hashchange", goToSection);
