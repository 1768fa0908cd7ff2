// A table that a teammate has handed out while this node runs.
import { outcome } from "./outcome.js";
import { change, watchSetup } from "./settings.js";
import { showTab } from "./shell/tabs.js";
import { byId, el } from "./ui/dom.js";

const text = el("p", { role: "status" });
const offer = el("section", { id: "new-table", class: "stack", hidden: true },
  el("div", { class: "actions" }, text, el("button", { id: "take-table", class: "primary", onclick: take }, "Train on it now")),
  outcome("new-table-outcome"));

let news = "";
let hasFlowers = false;
let hasTried = false;

/** offerNewTables offers each table that waits. A node with only the Iris example has nothing to lose, and takes it at once. */
export function offerNewTables() {
  byId("welcome").before(offer);
  watchSetup(({ flowers }) => {
    hasFlowers = flowers;
    show();
  });
}

/**
 * tellOfTable takes the node's notice of a table that waits, with its summary of the changes.
 * @param {string} [notice]
 */
export function tellOfTable(notice = "") {
  news = notice;
  show();
}

function show() {
  text.textContent = news;
  offer.hidden = !news;
  if (news && hasFlowers && !hasTried) take();
}

function take() {
  hasTried = true;
  change({}, "new-table-outcome", ({ taken }) => {
    showTab("setup");
    return { outcome: "data-outcome", focus: "data-outcome", text: `The table of ${taken} has arrived, and your model is trained on it.` };
  });
}
