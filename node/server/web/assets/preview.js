// An upload as Caucus reads it. Here people choose the target, and the columns to use.
import { clearOutcome, message, noteList, outcome, showProblem, showProgress } from "./outcome.js";
import { change } from "./settings.js";
import { call } from "./store/api.js";
import { store } from "./store/store.js";
import { teamTarget } from "./teamtask.js";
import { byId, el, fill } from "./ui/dom.js";
import { count, rowCount } from "./ui/format.js";
import { hintsIn, notesOf } from "./ui/notes.js";
import { term } from "./ui/terms.js";
import { share } from "./ui/widgets.js";
import { pathOf } from "./upload.js";

/**
 * A Preview is the reply of GET /files/NAME.
 * @typedef {object} Preview
 * @property {string[] | null} columns
 * @property {string[][] | null} rows
 * @property {number} count
 * @property {string} label
 * @property {{name: string, rows: number}[] | null} labels
 * @property {boolean} pictures
 * @property {string[] | null} unused
 * @property {string[] | null} notes
 * @property {import("./advice.js").NoteDetail[]} [note_details]
 * @property {string} problem
 */

/** @typedef {{data: string, label: string, as: string, sheet: string, "hand-out"?: boolean}} Reading */

const mostLabels = 6; // in the line beside the column

/** @type {Reading} */
let reading; // what the person has chosen
/** @type {import("./settings.js").Settings} the node's; its dropped names may be those of an earlier table or an invitation */
let saved = {};
/** @type {Map<string, boolean>} the boxes that the person has changed, by column */
const ticks = new Map();
let requests = 0;
/** @type {string[]} */
let shownColumns = [];
let shownCells = ""; // the columns and first rows, as JSON
/** @type {HTMLElement | undefined} */
let opener;

const label = el("select", { id: "preview-label", onchange: () => read({ label: label.value, as: "" }) });
const as = el("select", { id: "preview-as", onchange: () => read({ as: as.value }) },
  el("option", { value: "" }, "Automatic"), el("option", { value: "labels" }, "Classification"), el("option", { value: "number" }, "Regression"));
const sheet = el("input", { id: "preview-sheet", placeholder: "The first one", onchange: readSheet, onkeydown: (/** @type {KeyboardEvent} */ event) => {
  if (event.key !== "Enter") return;
  event.preventDefault(); // people want to see the sheet, and not yet learn from it
  readSheet();
} });

const goesOn = el("input", { id: "preview-hand-out", type: "checkbox", onchange: () => {
  reading["hand-out"] = goesOn.checked;
  showWhereItStays(reading);
} });
const goesOnLabel = el("label", { class: "inline of-table" }, goesOn, "Hand out this file in place of the other one. Rows that are hidden stay hidden.");

/** previewPart makes the part of the page. While it shows, the others of its tab are hidden. */
export const previewPart = () => el("section", { id: "preview", hidden: true, "aria-labelledby": "preview-title" },
  el("form", { class: "stack", onsubmit: learn },
    el("div", { class: "inline" }, el("h2", { id: "preview-title", class: "whole", tabindex: "-1" }), el("span", { id: "preview-count", class: "muted" })),
    el("div", { class: "inline of-table" },
      el("label", { class: "inline" }, el("strong", null, term("Target column")), label),
      el("span", { id: "preview-labels", class: "muted small" })),
    el("p", { class: "of-table" }, el("strong", null, "Ticked columns are used."), " Untick personal data, and anything that is unknown at prediction time."),
    el("div", { id: "preview-rows", class: "of-table small" }),
    el("ul", { id: "preview-pictures", "aria-label": "Images per class" }),
    el("div", { id: "preview-notes" }),
    el("details", { class: "small" }, el("summary", null, "Import options"),
      el("div", { class: "inline" },
        el("label", { class: "inline" }, "Task", as),
        el("label", { class: "inline" }, "Excel sheet", sheet))),
    goesOnLabel,
    el("div", { id: "preview-problem", role: "status" }),
    el("div", { class: "actions" },
      el("button", { id: "learn", class: "primary" }, "Train"),
      el("button", { type: "button", class: "cancel", onclick: cancel }, "Cancel"),
      el("span", { id: "preview-stays", class: "muted small" })),
    outcome("preview-outcome")));

/** @param {string} column */
const isKept = (column) => ticks.get(column) ?? !isAmong(saved.drop ?? [], column);

/** @param {string} column */
const isTicked = (column) => column === reading.label || isKept(column);

const untickedColumns = () => shownColumns.filter((column) => !isTicked(column));

/**
 * isAmong compares names as the node does: without case and punctuation, unless they are two columns of this table.
 * @param {string[]} names
 * @param {string} name
 */
function isAmong(names, name) {
  const key = (/** @type {string} */ text) => text.toLowerCase().replace(/[^\p{L}\p{N}]/gu, "") || text;
  const isOtherColumn = (/** @type {string} */ other) => other !== name && shownColumns.includes(other) && shownColumns.includes(name);
  return names.some((other) => key(other) === key(name) && !isOtherColumn(other));
}

/**
 * openPreview shows an upload. If the node learns from it already, its settings are the start.
 * @param {string} name
 * @param {import("./settings.js").Settings} settings of the node
 */
export async function openPreview(name, settings) {
  /** @type {import("./settings.js").Settings} */
  const from = name === settings.data ? settings : {};
  reading = { data: name, label: from.label ?? "", as: from.as ?? "", sheet: from.sheet ?? "" };
  saved = settings;
  ticks.clear();
  if (settings["hand-out"] && name !== settings.data) reading["hand-out"] = false; // nobody has agreed to hand out another file
  if (byId("preview").hidden && document.activeElement instanceof HTMLElement) opener = document.activeElement;
  byId("preview").hidden = true;
  showProgress("data-outcome", `Reading ${name}`);
  const named = reading.label, replaces = reading["hand-out"] === false;
  if (!await read({}, "data-outcome", [])) return;
  // A file with most of the model's features is a corrected table, so its hidden test goes on by default.
  const features = store.card.columns;
  const isCorrection = replaces && 2 * features.filter((feature) => shownColumns.includes(feature.name)).length > features.length;
  if (isCorrection) reading["hand-out"] = true;
  if (!named) preselectTarget();
  const isNew = reading.label !== named || untickedColumns().length > 0; // the notes of a guess tell how to name a column in a terminal
  if (isNew && !await read({}, "data-outcome")) return;
  clearOutcome("data-outcome");
  fill("preview-title", name);
  goesOn.checked = isCorrection;
  goesOnLabel.hidden = !replaces;
  showWhereItStays({ ...settings, ...reading });
  byId("preview").hidden = false;
  byId("preview-title").focus({ preventScroll: true });
  scrollTo(0, 0);
}

/**
 * preselectTarget replaces the guessed target by the team's, or else the node's own, if the table has that column.
 * It never leaves a dropped column as the target, because that would lift the drop.
 */
function preselectTarget() {
  const find = (name = "") => name && shownColumns.find((column) => isAmong([name], column) && isKept(column));
  const ofTeam = find(teamTarget());
  const own = saved.data && find(saved.label); // not that of the Iris example
  const guess = isKept(reading.label) ? reading.label : ""; // the node then guesses again, without that column
  reading.label = ofTeam || own || guess;
  if (own && reading.label === own) reading.as = saved.as ?? "";
}

/** @param {import("./settings.js").Settings} settings as they would be */
function showWhereItStays(settings) {
  fill("preview-stays", whereItStays(settings));
  const ifReplacing = goesOn.checked ? "Hand out, and keep the hidden test" : "Train, and stop the hidden test";
  fill("learn", goesOnLabel.hidden ? "Train" : ifReplacing);
}

/**
 * whereItStays says who gets the data of a node.
 * @param {import("./settings.js").Settings} settings
 */
export function whereItStays(settings) {
  if (settings["hand-out"]) return "You hand out this table: your team gets its ticked columns.";
  if (settings["send-rows"]) return "While “Send my rows” is on, your team gets the features of up to 1,000 rows.";
  return "Your data stays on this machine.";
}

/**
 * read asks the node how it reads the upload after one more choice. It reports whether the reply is shown.
 * @param {Partial<Reading>} choice
 * @param {string} [problems] the id of the element for them
 * @param {string[]} [drop] by default the unticked columns; empty for a file or sheet whose columns are not known yet
 */
async function read(choice, problems = "preview-outcome", drop) {
  reading = { ...reading, ...choice };
  drop ??= untickedColumns();
  const mine = ++requests;
  const query = new URLSearchParams({ label: reading.label, as: reading.as, sheet: reading.sheet, drop: drop.map(quoted).join(",") });
  byId("preview-rows").ariaBusy = "true";
  try {
    /** @type {Preview} */
    const preview = await call(`${pathOf(reading.data)}?${query}`);
    if (mine === requests) show(preview);
    return mine === requests;
  } catch (problem) {
    if (mine === requests) showProblem(problems, problem);
    return false;
  } finally {
    if (mine === requests) byId("preview-rows").ariaBusy = "false";
  }
}

async function readSheet() {
  if (sheet.value === reading.sheet) return;
  const isShown = await read({ sheet: sheet.value, label: "" }, "preview-outcome", []);
  if (!isShown) return;
  preselectTarget();
  await read({});
}

/**
 * quoted writes a name as in a line of CSV.
 * @param {string} name
 */
const quoted = (name) => (/[",\n]/.test(name) ? `"${name.replaceAll('"', '""')}"` : name);

/** @param {Preview} preview */
function show(preview) {
  const columns = preview.columns ?? [], labels = preview.labels ?? [];
  const isTable = !preview.pictures && columns.length > 0;
  shownColumns = columns;
  if (isTable) reading.label ||= preview.label;
  byId("preview").classList.toggle("no-table", !isTable);
  fill("preview-count", preview.count > 0 && (preview.pictures ? `${count(preview.count)} images` : rowCount(preview.count)));
  const cells = JSON.stringify([columns, preview.rows]);
  if (cells !== shownCells) { // else a click that is under way would be lost
    shownCells = cells;
    label.replaceChildren(...columns.map((name) => el("option", { value: name }, name)));
    fill("preview-rows", firstRows(columns, preview.rows ?? []));
  }
  markColumns(columns, preview.unused ?? []);
  label.value = reading.label;
  as.value = reading.as;
  sheet.value = reading.sheet;
  fill("preview-labels", !preview.problem && labelLine(labels));
  const most = Math.max(...labels.map(({ rows }) => rows));
  fill("preview-pictures", preview.pictures && labels.map(({ name, rows }) =>
    el("li", null, el("span", { class: "whole" }, name), share(rows / most, "accent", count(rows)))));
  const notes = notesOf(preview), named = columns.map((name) => ({ name }));
  fill("preview-notes", noteList(notes.filter(({ isHint }) => !isHint).map(({ text }) => text), named), hintsIn(notes));
  fill("preview-problem", preview.problem && message("bad", preview.problem, named));
  clearOutcome("preview-outcome");
}

/** @param {{name: string, rows: number}[]} labels */
function labelLine(labels) {
  if (!labels.length) return "Numeric target: regression.";
  const first = labels.slice(0, mostLabels).map(({ name, rows }) => el("span", { class: "pill whole" }, el("strong", null, `${name}:`), ` ${rowCount(rows)}`));
  return [first, labels.length > mostLabels && ` and ${labels.length - mostLabels} more`];
}

/**
 * @param {string[]} columns
 * @param {string[][]} rows
 */
function firstRows(columns, rows) {
  const heads = columns.map((name, i) => {
    const box = el("input", { id: `keep-${i}`, type: "checkbox", "aria-label": `Use ${name}`, onchange: () => {
      ticks.set(name, box.checked);
      read({});
    } });
    return el("th", { scope: "col" }, el("span", { class: "whole", title: name }, name), el("label", null, box, " use"), el("small", null));
  });
  return el("table", null,
    el("caption", { class: "visually-hidden" }, "The first rows"),
    el("thead", null, el("tr", null, heads)),
    el("tbody", null, rows.map((row) => el("tr", null, row.map((cell) => el("td", null, el("span", { class: "whole" }, cell)))))));
}

/**
 * markColumns shows what becomes of each column. One that the model skips can be unticked, too: else it would be handed out.
 * @param {string[]} columns
 * @param {string[]} unused
 */
function markColumns(columns, unused) {
  const uses = columns.map((name) => {
    if (name === reading.label) return "predicted";
    if (!isTicked(name)) return "dropped";
    return unused.includes(name) ? "unused" : "used";
  });
  const rows = byId("preview-rows");
  for (const { cells } of rows.querySelectorAll("tr")) {
    for (const cell of cells) cell.className = uses[cell.cellIndex];
  }
  rows.querySelectorAll("input").forEach((box, i) => { box.checked = uses[i] !== "dropped"; });
  rows.querySelectorAll("small").forEach((text, i) => { text.textContent = { predicted: "target", unused: "not a feature: untick if private", dropped: "", used: "" }[uses[i]]; });
}

/** @param {Event} event */
function learn(event) {
  event.preventDefault();
  const { data } = reading;
  const absent = (saved.drop ?? []).filter((name) => !isAmong(shownColumns, name)); // a later table may have them again
  const drop = [...untickedColumns(), ...absent];
  change({ ...reading, drop }, "preview-outcome", ({ about, table_edits: edits }) => {
    byId("preview").hidden = true;
    const text = edits ? `You now hand out ${data}.\n${edits}` : `Your model is trained on ${data}.`;
    return { outcome: "data-outcome", text, spoken: about?.[0], focus: "data-outcome" };
  });
}

function cancel() {
  byId("preview").hidden = true;
  (opener?.isConnected ? opener : byId("to-setup")).focus();
}
