// The node's privacy report.
import { openTab } from "../shell/tabs.js";
import { Fetched } from "../store/fetched.js";
import { canChange, redraw, store } from "../store/store.js";
import { mayRemove } from "../team/roster.js";
import { el } from "../ui/dom.js";
import { fold } from "../ui/folds.js";
import { message, prose, table } from "../ui/widgets.js";

/** @typedef {import("../store/types.js").SheetLine} Line */

const mostRows = 13; // of a table that is not folded, with its titles
const openAnswers = 3; // of the summary, if it has room

/** @type {Fetched<{sections: {title: string, lines: Line[]}[]}>} */
const report = new Fetched("/privacy/page");
let isUnfolded = false;

/**
 * summary folds each line under the question with which it begins.
 * @param {Line[]} lines
 * @param {boolean} hasRoom
 */
export const summary = (lines, hasRoom) => el("div", { id: "in-short" }, el("section", null, el("h2", null, "What leaves this node"),
  lines.map((line, i) => {
    const text = store.keepsHere && line.if_here || line.text, end = text.indexOf("? ") + 1;
    return Object.assign(fold(`in-short-${i}`, text.slice(0, end), el("p", null, prose(text.slice(end)))), { open: hasRoom && i < openAnswers });
  })));

/** @param {Event} event */
function ontoggle(event) {
  isUnfolded = /** @type {HTMLDetailsElement} */ (event.currentTarget).open;
  redraw();
}

/**
 * sections are loaded only while they show, since a wide table makes them large. The first one is the summary.
 * @param {string} revision
 */
const sections = (revision) => isUnfolded && openTab() === "privacy" && [
  report.get(revision)?.sections.slice(1).map(({ title, lines }) => el("section", { class: "stack" }, el("h2", null, title), lines.map(lineView))),
  report.problem && message("bad", report.problem),
];

/** @param {string} revision of the report */
export const fullReport = (revision) => el("details", { id: "whole-sheet", ontoggle },
  el("summary", null, "Full privacy report"),
  el("p", { class: "muted" },
    canChange() && ["To share less, use the settings above. Under ", el("b", null, "My\u00a0node"), " you can drop columns, or stop a hidden test. "],
    "Under ", el("b", null, "Team"), store.team && mayRemove(store.team) ? " you can leave, or remove a member." : " you can leave."),
  el("div", { id: "sheet" }, sections(revision)),
  el("p", { class: "muted small" }, "To keep this as a file: ", el("code", null, "caucus privacy --save privacy.html")));

/** @param {Line} line */
function lineView({ text, stop, table: rows, long }) {
  const values = rows && el("div", { class: "list small" }, table(text, rows[0], rows.slice(1)));
  return el("div", null,
    el("p", null, prose(text)),
    rows && (long || rows.length > mostRows) ? el("details", null, el("summary", { class: "small" }, "Show the table"), values) : values,
    stop && el("details", { class: "stop small" }, el("summary", null, "How to stop this in a terminal"), el("p", null, el("code", null, stop))));
}
