// An upload as Caucus reads it. Here people choose the target, and the columns to use.
import { change, isChanging } from "../store/settings.js";
import { afterDrawing, privacySentence, redraw } from "../store/store.js";
import { byId, el } from "../ui/dom.js";
import { count, listed, rowCount } from "../ui/format.js";
import { hintsIn, notesOf } from "../ui/notes.js";
import { clearOutcomes, outcome, showProblem, showProgress } from "../ui/outcome.js";
import { fieldOf, onSubmit } from "../ui/render.js";
import { term } from "../ui/terms.js";
import { message, noteList, share, whole } from "../ui/widgets.js";
import { Reading } from "./reading.js";

/** @typedef {import("./reading.js").Preview} Preview */

const mostLabels = 6; // in the line beside the column
const tasks = Object.entries({ "": "Automatic", labels: "Classification", number: "Regression" });

/** @type {Reading | undefined} */
let shown;
/** @type {Reading | undefined} */
let opening;
let opener = ""; // the id of the element that had the focus

/** @param {string} name of an upload */
export async function openPreview(name) {
  if (!shown) opener = document.activeElement?.id ?? "";
  closePreview();
  const reading = opening = new Reading(name);
  showProgress("data-outcome", `Reading ${name}`);
  try {
    await reading.open();
  } catch (problem) {
    if (reading === opening) showProblem("data-outcome", problem);
    return;
  }
  if (reading !== opening) return;
  reading.handsOut = reading.replacesHandOut && reading.isCorrection; // then its hidden test goes on by default
  shown = reading;
  clearOutcomes("data-outcome", "preview-outcome");
  afterDrawing(() => {
    byId("preview-title").focus({ preventScroll: true });
    scrollTo(0, 0);
  });
}

export function closePreview() {
  shown = opening = undefined;
  redraw();
}

function cancel() {
  closePreview();
  afterDrawing(() => (byId(opener) ?? byId("to-setup")).focus());
}

/** @param {Promise<unknown>} request for a new preview */
const report = (request) => request.then(() => isChanging() || clearOutcomes("preview-outcome"), (problem) => showProblem("preview-outcome", problem));

/** @param {import("../store/types.js").Setup} setup */
export function previewView(setup) {
  const reading = shown, preview = shown?.preview;
  if (!reading || !preview) return undefined;
  if (!isChanging() && reading.followSettings()) report(reading.read());
  const handsOut = reading.replacesHandOut ? reading.handsOut : setup.settings["hand-out"];
  const ifReplacing = handsOut ? "Hand out, and keep the hidden test" : "Train, and stop the hidden test";
  return el("section", { id: "preview", "aria-labelledby": "preview-title" },
    el("form", { class: "stack", ...onSubmit(() => train(reading)) },
      el("div", { class: "inline" },
        el("h2", { id: "preview-title", class: "whole", tabindex: "-1" }, reading.name),
        el("span", { id: "preview-count", class: "muted" }, preview.count && (preview.pictures ? `${count(preview.count)} images` : rowCount(preview.count)))),
      reading.isTable && tableView(reading, preview),
      preview.pictures && imageCounts(preview.labels ?? []),
      notesView(reading, preview),
      !preview.pictures && importOptions(reading),
      reading.replacesHandOut && reading.isTable && handOutBox(reading),
      el("div", { id: "preview-problem", role: "status" }, preview.problem && message("bad", preview.problem, named(reading))),
      el("div", { class: "actions" },
        el("button", { id: "learn", class: "primary", "aria-describedby": "preview-stays" }, reading.replacesHandOut ? ifReplacing : "Train"),
        el("button", { type: "button", class: "cancel", onclick: cancel }, "Cancel"),
        el("span", { id: "preview-stays", class: "muted small" }, privacySentence(handsOut ? "hand out" : `${reading.name === setup.settings.data ? "same" : "other"} table`))),
      outcome("preview-outcome")));
}

/** @param {Reading} reading */
const named = (reading) => reading.columns.map((name) => ({ name }));

/**
 * @param {Reading} reading
 * @param {Partial<Reading["choices"]>} choice
 */
function choose(reading, choice) {
  Object.assign(reading.choices, choice);
  report(choice.sheet === undefined ? reading.read() : reading.open());
}

/**
 * @param {Reading} reading
 * @param {Preview} preview
 */
function tableView(reading, preview) {
  const onchange = (/** @type {Event} */ event) => choose(reading, { label: fieldOf(event).value, as: "" });
  return [
    el("div", { class: "inline" },
      el("label", { class: "inline" }, el("strong", null, term("Target column")),
        el("select", { id: "preview-label", onchange }, reading.columns.map((name) => el("option", { value: name, selected: name === reading.choices.label }, name)))),
      el("span", { id: "preview-labels", class: "muted small" }, !preview.problem && labelLine(preview.labels ?? []))),
    el("p", null, el("strong", null, "Ticked columns are used."), " Untick personal data, and anything that is unknown at prediction time."),
    el("div", { id: "preview-rows", class: "small", "aria-busy": String(reading.isBusy) }, firstRows(reading, preview)),
  ];
}

/** @param {{name: string, rows: number}[]} labels */
function labelLine(labels) {
  if (!labels.length) return "Numeric target: regression.";
  const first = labels.slice(0, mostLabels).map(({ name, rows }) => el("span", { class: "pill whole" }, el("strong", null, `${name}:`), ` ${rowCount(rows)}`));
  return [first, labels.length > mostLabels && ` and ${labels.length - mostLabels} more`];
}

/**
 * firstRows shows what becomes of each column. One that the model skips can be unticked, too: else it would be handed out.
 * @param {Reading} reading
 * @param {Preview} preview
 */
function firstRows(reading, { rows, unused }) {
  const skipped = new Set(unused);
  const uses = reading.columns.map((name) => {
    if (name === reading.choices.label) return "predicted";
    if (!reading.isTicked(name)) return "dropped";
    return skipped.has(name) ? "unused" : "used";
  });
  const heads = reading.columns.map((name, i) => {
    const onchange = (/** @type {Event} */ event) => {
      reading.ticks.set(name, fieldOf(event).checked);
      choose(reading, {});
    };
    return el("th", { id: `column-${i}`, scope: "col", class: uses[i] }, whole(name),
      el("label", null, el("input", { id: `keep-${i}`, type: "checkbox", checked: uses[i] !== "dropped", "aria-label": `Use ${name}`, onchange }), " use"),
      el("small", null, { predicted: "target", unused: "not a feature: untick if private", dropped: "", used: "" }[uses[i]]));
  });
  return el("table", null,
    el("caption", { class: "visually-hidden" }, "The first rows"),
    el("thead", null, el("tr", null, heads)),
    el("tbody", null, rows?.map((row) => el("tr", null, row.map((cell, i) => el("td", { class: `cell ${uses[i]}` }, el("span", { class: "whole" }, cell)))))));
}

/** @param {{name: string, rows: number}[]} labels */
function imageCounts(labels) {
  const most = Math.max(...labels.map(({ rows }) => rows));
  return el("ul", { id: "preview-pictures", "aria-label": "Images per class" },
    labels.map(({ name, rows }) => el("li", null, whole(name), share(rows / most, "accent", count(rows)))));
}

/**
 * @param {Reading} reading
 * @param {Preview} preview
 */
function notesView(reading, preview) {
  const notes = notesOf(preview), { not_dropped: missing } = preview;
  return el("div", { id: "preview-notes", class: "stack" },
    missing && message("warn", `You have dropped ${listed(missing)}, which this table lacks. If a column has another name here, untick it.`),
    noteList(notes.filter(({ isHint }) => !isHint).map(({ text }) => text), named(reading)),
    hintsIn(notes));
}

/** @param {Reading} reading */
function importOptions(reading) {
  const readSheet = (/** @type {Event} */ event) => {
    const sheet = fieldOf(event).value;
    if (sheet !== reading.choices.sheet) choose(reading, { sheet, label: "" });
  };
  const onkeydown = (/** @type {KeyboardEvent} */ event) => {
    if (event.key !== "Enter") return;
    event.preventDefault(); // people want to see the sheet, and not yet learn from it
    readSheet(event);
  };
  const isTyping = document.activeElement?.id === "preview-sheet";
  return el("details", { class: "options small" }, el("summary", null, "Import options"),
    el("div", { class: "inline" },
      el("label", { class: "inline" }, "Task",
        el("select", { id: "preview-as", onchange: (/** @type {Event} */ event) => choose(reading, { as: fieldOf(event).value }) },
          tasks.map(([value, text]) => el("option", { value, selected: value === reading.choices.as }, text)))),
      el("label", { class: "inline" }, "Excel sheet",
        el("input", { id: "preview-sheet", placeholder: "The first one", value: !isTyping && reading.choices.sheet, onchange: readSheet, onkeydown }))));
}

/** @param {Reading} reading */
function handOutBox(reading) {
  const onchange = (/** @type {Event} */ event) => {
    reading.handsOut = fieldOf(event).checked;
    redraw();
  };
  return el("label", { class: "inline" }, el("input", { id: "preview-hand-out", type: "checkbox", checked: reading.handsOut, onchange }),
    "Hand out this file in place of the other one. Rows that are hidden stay hidden.");
}

/** @param {Reading} reading */
const train = (reading) => change(reading.settings, "preview-outcome", {
  done({ about, table_edits: edits }) {
    closePreview();
    const text = edits ? `You now hand out ${reading.name}.\n${edits}` : `Your model is trained on ${reading.name}.`;
    return { place: "data-outcome", text, spoken: about?.[0], focus: "data-outcome" };
  },
});
