// The tab "My node": its data, its model and its team, in three steps.
import { isWelcoming } from "../shell/banners.js";
import { openTab, showTab, watchTab } from "../shell/tabs.js";
import { canChange, redraw, store, watch } from "../store/store.js";
import { byId, el } from "../ui/dom.js";
import { sentence } from "../ui/format.js";
import { render } from "../ui/render.js";
import { dropped } from "../ui/upload.js";
import { prose } from "../ui/widgets.js";
import { bringData, dataStep } from "./data.js";
import { joinForm } from "./join.js";
import { modelStep } from "./model.js";
import { previewView } from "./preview.js";
import { teamStep } from "./team.js";
import { bringTest } from "./test.js";
import { triesView } from "./tries.js";

/** @typedef {"" | "data" | "test"} DropTarget */

/** @type {DropTarget} what a file would become that is being dragged */
let dropTarget = "";
let wasOverTest = false;

export function startMyNode() {
  watchTab("setup", () => render("setup-tab", tabView()));
  watch(() => canChange() && render("joining", joinForm()));
  addEventListener("dragover", ({ target, dataTransfer }) => {
    wasOverTest = target instanceof Node && Boolean(byId("my-test")?.contains(target));
    if (dataTransfer?.types.includes("Files")) markDropTarget(wasOverTest ? "test" : "data");
  });
  addEventListener("dragleave", ({ relatedTarget }) => relatedTarget || markDropTarget(""));
  addEventListener("drop", () => markDropTarget(""));
}

/** @param {DropTarget} target */
function markDropTarget(target) {
  if (target !== dropTarget) redraw();
  dropTarget = target;
}

/**
 * takeOwnData takes what is dropped on the tab, or beside the welcome. On the part for the test, it is the test.
 * @type {import("../shell/drops.js").Taker}
 */
export function takeOwnData(drop) {
  if (!canChange() || (openTab() !== "setup" && !isWelcoming())) return false;
  showTab("setup");
  (wasOverTest ? bringTest : bringData)(dropped(drop));
  return true;
}

function tabView() {
  const { setup, team, sharing } = store;
  if (!setup || !team || !sharing) return undefined;
  if (setup.fixed) return el("section", { class: "stack" }, el("h2", null, "This node is read-only here"), el("p", null, prose(sentence(setup.fixed))));
  return [
    previewView(setup), // while it shows, the others are hidden
    step("my-data", 1, "Data", dataStep(setup), dropTarget === "data"),
    step("my-model", 2, "Model", modelStep(setup)),
    step("my-team", 3, "Team", teamStep(setup, team, dropTarget === "test")),
    triesView(setup),
  ];
}

/**
 * @param {string} id
 * @param {number} number
 * @param {string} title
 * @param {unknown[]} children
 * @param {boolean} [isDropTarget]
 */
const step = (id, number, title, children, isDropTarget) =>
  el("section", { id, class: `step stack ${isDropTarget ? "dropping" : ""}`, "aria-labelledby": `${id}-title` },
    el("h2", { id: `${id}-title` }, el("span", { class: "step-number" }, String(number)), " ", title), children);
