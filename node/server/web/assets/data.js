// Step 1, the data: what the model is trained on, and the way to other data.
import { rowsPart } from "./columns.js";
import { noteList, outcome } from "./outcome.js";
import { openPreview, whereItStays } from "./preview.js";
import { saveOnClick } from "./report.js";
import { change, watchCard, watchSetup } from "./settings.js";
import { showTab } from "./shell/tabs.js";
import { fold, step } from "./steps.js";
import { byId, el, fill } from "./ui/dom.js";
import { rowCount } from "./ui/format.js";
import { chooser, upload } from "./upload.js";
import { uploadsPart } from "./uploads.js";

/** @type {import("./settings.js").Settings} */
let settings = {};

export function dataPart() {
  watchSetup(show);
  watchCard(showSize);
  return step("my-data", 1, "Data",
    el("div", { id: "data-now", class: "stack" }),
    rowsPart(),
    el("div", { id: "data-actions", class: "actions" }),
    el("div", { id: "data-zone", class: "zone" },
      el("p", null, el("strong", null, "Drop your own data here"), el("br", null), el("span", { class: "muted small" }, "CSV, Excel, Parquet, or images in one folder per class")),
      el("div", { class: "actions" }, chooser("data", ["Choose a table", "Choose a folder"], bringData)),
      el("p", { id: "data-promise", class: "muted small" }),
      el("button", { id: "data-stop", class: "link", onclick: stop }, "Stop using my data")),
    outcome("data-outcome"),
    el("div", { class: "folds" }, fold("data-notes", "Notes", el("div", { id: "data-note-list" })), uploadsPart()));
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
  showTab("setup");
  byId("data-zone").hidden = false;
  byId("data-table").focus();
}

/** @type {import("./settings.js").Watcher} */
function show(setup, uploads) {
  settings = setup.settings;
  byId("data-zone").hidden = !setup.flowers;
  byId("data-table").classList.add("primary");
  fill("data-promise", settings["hand-out"] ? "You choose next whether to hand it out." : whereItStays(settings));
  byId("data-stop").hidden = setup.flowers || Boolean(setup.taken);
  byId("data-notes").hidden = setup.flowers || !setup.notes?.length;
  fill("data-notes-title", `Notes (${setup.notes?.length})`);
  fill("data-note-list", noteList(setup.notes));
  const { data = "" } = settings;
  const [name, about] = setup.flowers ? ["Iris example", ""]
    : setup.taken ? [`Table from ${setup.taken}`, ""] : [data, whereItStays(settings)];
  fill("data-now", el("div", null, el("p", { class: "headline" }, name), el("p", { id: "data-size", class: "muted" })), about && el("p", { class: "small" }, about));
  fill("data-actions", !setup.flowers && [
    setup.taken && saveOnClick(el("button", { id: "data-save" }, "Download"), "/table.csv", "table.csv", "data-outcome"),
    data && el("button", { id: "data-edit", onclick: () => chooseColumns(data, uploads) }, "Choose columns"),
    el("button", { id: "data-other", class: "link", onclick: offerData }, "Use other data")]);
}

/** @param {import("./settings.js").Card} card */
function showSize({ rows, columns, target }) {
  const features = !columns[0]?.picture && `${columns.length} ${columns.length === 1 ? "feature" : "features"}`;
  fill("data-size", [rows && rowCount(rows), features, target && `target\u00a0${target}`].filter(Boolean).join(" \u00b7 "));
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
  fill("data-outcome", el("p", null, `The web UI cannot open a file that was named in a terminal. Choose ${data} here once more.`));
}

function stop() {
  change({ data: "", test: "", "hand-out": false }, "data-outcome", ({ taken }) =>
    ({ outcome: "data-outcome", text: taken ? `Your model is trained on the table from ${taken}.` : "Your node uses the Iris example again." }));
}
