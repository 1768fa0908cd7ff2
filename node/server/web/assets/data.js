// The data of the node: what it learns from, and the way to other data.
import { byId, el, fill } from "./dom.js";
import { noteList, outcome } from "./outcome.js";
import { openPreview, whereItStays } from "./preview.js";
import { change, watchSetup } from "./settings.js";
import { showTab } from "./tabs.js";
import { chooser, upload } from "./upload.js";

/** @type {import("./settings.js").Settings} */
let settings = {};

export function dataPart() {
  watchSetup(show);
  return el("section", { id: "my-data", class: "stack" },
    el("h2", null, "Your data"),
    el("div", { id: "data-now", class: "stack" }),
    el("div", { id: "data-zone", class: "zone" },
      el("p", { class: "headline" }, "Drop a table here, or a folder of pictures"),
      el("div", { class: "actions" }, chooser("data", ["Choose a table", "Choose a folder"], bringData)),
      el("p", { class: "muted small" }, "CSV, Excel or Parquet. Pictures need one folder for each label.", el("br", null), whereItStays({}))),
    outcome("data-outcome"));
}

/**
 * bringData uploads a table or a folder, and shows how it is read.
 * @param {import("./upload.js").Choice | Promise<import("./upload.js").Choice>} choice
 */
export async function bringData(choice) {
  byId("preview").hidden = true;
  const name = await upload(choice, "data-outcome");
  if (name) await openPreview(name, settings);
}

/** offerData opens the place for a table or a folder. */
export function offerData() {
  showTab(byId("to-setup"));
  byId("data-zone").hidden = false;
  byId("data-table").focus();
}

/** @type {import("./settings.js").Watcher} */
function show(setup, uploads) {
  settings = setup.settings;
  byId("data-zone").hidden = !setup.flowers;
  byId("data-table").classList.add("primary");
  if (setup.flowers) {
    fill("data-now", el("p", { class: "muted" }, "Your node has only an example: the Iris flowers."));
    return;
  }
  const { data = "" } = settings;
  fill("data-now",
    el("div", null,
      el("p", { class: "headline" }, setup.taken ? `The table of ${setup.taken}` : data),
      el("p", { class: "muted" }, setup.taken ? "It was handed out to your team." : whereItStays(settings))),
    noteList(setup.notes),
    el("div", { class: "actions" },
      el("button", { id: "data-ask", class: setup.taken || settings["hand-out"] ? "chip" : "primary", onclick: goToQuestion }, "Ask a question"),
      uploads.some(({ name }) => name === data) && el("button", { id: "data-edit", class: "chip", onclick: () => openPreview(data, settings) }, "Choose columns"),
      el("button", { id: "data-other", class: "chip", onclick: offerData }, "Use other data"),
      !setup.taken && el("button", { id: "data-stop", class: "chip", onclick: stop }, "Stop using it")));
}

function goToQuestion() {
  showTab(byId("to-ask"));
  byId("to-ask").focus();
}

function stop() {
  change({ data: "", test: "", "hand-out": false }, "data-outcome", ({ taken }) =>
    ({ outcome: "data-outcome", text: taken ? `Your model has learnt from the table of ${taken}.` : "Your node has the flowers again." }));
}
