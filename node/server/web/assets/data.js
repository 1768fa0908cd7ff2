// The data of the node: what it learns from, and the way to other data.
import { rowsPart } from "./columns.js";
import { byId, el, fill } from "./dom.js";
import { noteList, outcome } from "./outcome.js";
import { openPreview, whereItStays } from "./preview.js";
import { saveOnClick } from "./report.js";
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
    rowsPart(),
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
    setup.taken ? el("details", { class: "small" }, el("summary", null, `Notes (${setup.notes?.length})`), noteList(setup.notes)) : noteList(setup.notes),
    el("div", { class: "actions" },
      setup.taken && saveOnClick(el("button", { id: "data-save", class: "chip" }, "Save the table"), "/table.csv", "table.csv", "data-outcome"),
      el("button", { id: "data-ask", class: setup.taken || settings["hand-out"] ? "chip" : "primary", onclick: goToQuestion }, "Ask a question"),
      data && el("button", { id: "data-edit", class: "chip", onclick: () => chooseColumns(data, uploads) }, "Choose columns"),
      el("button", { id: "data-other", class: "chip", onclick: offerData }, "Use other data"),
      !setup.taken && el("button", { id: "data-stop", class: "chip", onclick: stop }, "Stop using it")));
}

/**
 * @param {string} data
 * @param {import("./settings.js").Upload[]} uploads
 */
function chooseColumns(data, uploads) {
  if (uploads.some(({ name }) => name === data)) {
    openPreview(data, settings);
    return;
  }
  offerData();
  fill("data-outcome", el("p", null, `The page cannot open a file that was named in a terminal. Choose ${data} here once more.`));
}

function goToQuestion() {
  showTab(byId("to-ask"));
  byId("to-ask").focus();
}

function stop() {
  change({ data: "", test: "", "hand-out": false }, "data-outcome", ({ taken }) =>
    ({ outcome: "data-outcome", text: taken ? `Your model has learnt from the table of ${taken}.` : "Your node has the flowers again." }));
}
