// The tabs. The URL names the open one, so Back and reload work.
import { changeCount, predictsImages, store, update, watch } from "../store/store.js";
import { byId } from "../ui/dom.js";

/** @type {Record<string, string>} the URL's fragment for each tab, by the stem of its ids */
const fragments = { ask: "#/ask", file: "#/batch", test: "#/scores", team: "#/team", setup: "#/my-node", recent: "#/recent", privacy: "#/privacy" };
const names = Object.keys(fragments);

/** @param {string} tab */
function isOffered(tab) {
  if (store.isOwner || tab === "ask") return true;
  return tab === "file" ? !predictsImages() : tab === "test" && Boolean(store.board);
}

/** openTab returns the tab that is shown. */
export const openTab = () => (store.wantedTab && isOffered(store.wantedTab) ? store.wantedTab : "ask");

/**
 * showTab opens a tab at once, so that its elements can get the focus.
 * @param {string} tab
 */
export function showTab(tab) {
  if (tab !== openTab()) history.pushState(null, "", fragments[tab]);
  update({ wantedTab: tab });
  drawTabs();
}

/**
 * whenShown calls back whenever a tab is opened, and soon if it is open.
 * @param {string} tab
 * @param {() => void} callback
 */
export function whenShown(tab, callback) {
  let wasOpen = false;
  watch(() => {
    const isNews = openTab() === tab && !wasOpen;
    wasOpen = openTab() === tab;
    if (isNews) callback();
  });
}

/**
 * watchTab runs a tab's view after each change. While the tab is closed, typing in another one does not count.
 * @param {string} tab
 * @param {() => void} view
 */
export function watchTab(tab, view) {
  let drawn = -1;
  watch(() => {
    if (openTab() === tab || drawn !== changeCount()) view();
    drawn = changeCount();
  });
}

export function startTabs() {
  const readURL = () => update({ wantedTab: names.find((tab) => fragments[tab] === location.hash) ?? "" });
  addEventListener("hashchange", () => (/^#(password|join)=/.test(location.hash) ? location.reload() : readURL()));
  readURL();
  for (const tab of names) {
    byId(`to-${tab}`).onclick = () => showTab(tab);
    byId(`to-${tab}`).onkeydown = moveByKey;
  }
  watch(drawTabs);
}

function drawTabs() {
  for (const tab of names) {
    const button = byId(`to-${tab}`), isOpen = tab === openTab();
    button.hidden = !isOffered(tab);
    button.tabIndex = isOpen ? 0 : -1;
    button.setAttribute("aria-selected", String(isOpen));
    byId(`${tab}-tab`).toggleAttribute("hidden", !isOpen);
  }
}

/** @param {KeyboardEvent} event */
function moveByKey(event) {
  const offered = names.filter(isOffered), i = offered.indexOf(openTab());
  const to = { ArrowLeft: i - 1, ArrowRight: (i + 1) % offered.length, Home: 0, End: -1 }[event.key];
  if (to === undefined || event.altKey) return; // Alt+Left is Back
  event.preventDefault();
  const tab = offered.at(to) ?? "ask";
  showTab(tab);
  byId(`to-${tab}`).focus();
}
