// The parts of the page: one is shown at a time.
import { hasPassword } from "./api.js";
import { byId } from "./dom.js";

const tabs = [...byId("tabs").children];

/** showTab shows the part that belongs to a button at the top. */
export function showTab(chosen) {
  for (const tab of tabs) {
    tab.setAttribute("aria-selected", tab === chosen);
    tab.tabIndex = tab === chosen ? 0 : -1;
    byId(tab.getAttribute("aria-controls")).hidden = tab !== chosen;
  }
  sessionStorage.setItem("tab", chosen.id);
}

/**
 * whenShown calls back whenever a part of the page is opened, and at once if it is open.
 * @param {string} id
 * @param {() => void} callback
 */
export function whenShown(id, callback) {
  const check = () => byId(id).hidden || callback();
  new MutationObserver(check).observe(byId(id), { attributeFilter: ["hidden"] });
  check();
}

for (const tab of tabs) {
  tab.onclick = () => showTab(tab);
  tab.onkeydown = (event) => {
    const shown = tabs.filter((other) => other.offsetParent), i = shown.indexOf(tab);
    const to = { ArrowLeft: i - 1, ArrowRight: (i + 1) % shown.length, Home: 0, End: -1 }[event.key];
    if (to === undefined) return;
    event.preventDefault();
    showTab(shown.at(to));
    shown.at(to).focus();
  };
}
const kept = tabs.find((tab) => tab.id === sessionStorage.getItem("tab")); // over a reload
showTab(kept && (hasPassword() || !kept.classList.contains("private")) ? kept : tabs[0]);
