// Step 1, the data: what the model is trained on, what of it leaves, and the way to other data.
import { showTab } from "../shell/tabs.js";
import { save } from "../store/api.js";
import { change, isChanging } from "../store/settings.js";
import { afterDrawing, privacySentence, store } from "../store/store.js";
import { byId, el } from "../ui/dom.js";
import { fold } from "../ui/folds.js";
import { rowCount } from "../ui/format.js";
import { outcome, progressBar, showProblem } from "../ui/outcome.js";
import { chooser, upload } from "../ui/upload.js";
import { noteList } from "../ui/widgets.js";
import { closePreview, openPreview } from "./preview.js";
import { takenRows } from "./taken.js";
import { uploadsFold } from "./uploads.js";

/** @typedef {import("../store/types.js").Setup} Setup */

let zoneOpenedAt = ""; // the revision of the settings at which she has asked for other data

/**
 * bringData uploads a table or a folder, and shows how it is read.
 * @param {import("../ui/upload.js").Choice | Promise<import("../ui/upload.js").Choice>} choice
 */
export async function bringData(choice) {
  closePreview();
  const name = await upload(choice, "data-outcome");
  if (name) await openPreview(name);
}

/** offerData opens the place for a table or a folder. */
export function offerData() {
  zoneOpenedAt = store.setup?.revision ?? "";
  showTab("setup");
  afterDrawing(() => byId("data-table").focus());
}

/** @param {Setup} setup */
export function dataStep(setup) {
  const { flowers, taken, notes, progress, settings: { data } } = setup;
  return [
    el("div", { id: "data-now", class: "stack" },
      el("div", null,
        el("p", { class: "headline" }, flowers ? "Iris example" : taken ? `Table from ${taken}` : data),
        el("p", { id: "data-size", class: "muted" }, size(setup.model))),
      !flowers && !taken && el("p", { id: "data-leaves", class: "small" }, privacySentence("rows"))),
    taken && takenRows(setup),
    !flowers && el("div", { id: "data-actions", class: "actions" },
      taken && el("button", { id: "data-save", onclick: download }, "Download"),
      data && setup.model.features && el("button", { id: "data-edit", onclick: () => openPreview(data) }, "Choose columns"),
      el("button", { id: "data-other", class: "link", onclick: offerData }, "Use other data")),
    (flowers || zoneOpenedAt === setup.revision) && zone(setup),
    outcome("data-outcome", progress && !isChanging() && progressBar(progress)),
    el("div", { class: "folds" },
      !flowers && notes?.length && fold("data-notes", `Notes (${notes.length})`, noteList(notes)),
      uploadsFold()),
  ];
}

/** @param {import("../store/types.js").OwnModel} model */
const size = ({ rows, features, target }) => [
  rows && rowCount(rows),
  features && `${features.length} ${features.length === 1 ? "feature" : "features"}`,
  target && `target\u00a0${target}`,
].filter(Boolean).join(" \u00b7 ");

/** @param {Setup} setup */
const zone = ({ flowers, taken }) => el("div", { id: "data-zone", class: "zone" },
  el("p", null, el("strong", null, "Drop your own data here"), el("br", null),
    el("span", { class: "muted small" }, "CSV, Excel, Parquet, or images in one folder per class")),
  el("div", { class: "actions" }, chooser("data", ["Choose a table", "Choose a folder"], bringData, "primary")),
  el("p", { id: "data-promise", class: "muted small" }, "You see a preview first."),
  !flowers && !taken && el("button", { id: "data-stop", class: "link", onclick: stop }, "Stop using my data"));

const download = () => save("/table.csv", "table.csv").catch((problem) => showProblem("data-outcome", problem));

const stop = () => change({ data: "", test: "", "hand-out": false }, "data-outcome", {
  done: ({ taken }) => ({ text: taken ? `Your model is trained on the table from ${taken}.` : "Your node uses the Iris example again." }),
});
