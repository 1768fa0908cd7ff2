// The scoreboard: how good each member is, and all together.
import { call } from "./api.js";
import { banner, bar, byId, count, el, fill, line, prose, sentence, table, task, whole } from "./dom.js";
import { hintsIn, notesOf, warningsIn } from "./notes.js";
import { term } from "./terms.js";

/** @typedef {{kind: string, name: string, label?: string, model?: string, text: Record<string, string>, bar: number[], optional?: boolean}} CellLine */
/** @typedef {{columns: {title: string, label?: string, optional?: boolean}[], lines: CellLine[]}} Cells */

/** @type {Record<string, string>} CSS classes by the kind of line */
const COLOURS = { joint: "accent all", anyone: "accent all", member: "accent", baseline: "grey" };

let last = 0; // request; the reply to an older one is no longer shown

byId("scores").ontoggle = () => task.role === "student" && showOwnScoreboard();

/** showOwnScoreboard shows it for the rows of this node, if its tab is open. A student must unfold it, too. */
export async function showOwnScoreboard() {
  if (byId("test-tab").hidden || (task.role === "student" && !byId("scores").open)) return;
  const mine = ++last;
  if (!byId("scoreboard").firstChild) fill("scoreboard", el("p", { class: "muted" }, "Evaluating\u2026"));
  try {
    const reply = await call("/evaluate");
    if (mine === last) fill("scoreboard", scoreboard(reply));
  } catch (problem) {
    if (mine === last) fill("scoreboard", el("p", { class: "banner bad", role: "alert" }, sentence(problem.message)));
  }
}

/** scoreboard draws a reply of /evaluate. */
export function scoreboard(reply) {
  const titles = shownTitles(reply.cells);
  return [
    reply.verdict && el("p", { class: "headline", role: "status" }, prose(sentence(reply.verdict))),
    reply.joint.counted > 0 && scores(reply, titles),
    el("p", { class: "muted small" }, reply.about, reply.joint.counted > 0 && " The line on each bar is its 95% CI."),
    (reply.cells.remarks ?? []).map((remark) => el("p", { class: "small" }, prose(remark))),
    reply.unasked && el("p", { class: "small" }, "To send them your rows and evaluate them too, choose your table below."),
    banner(warningsIn(notesOf(reply))),
    hintsIn(notesOf(reply)),
  ];
}

/**
 * shownTitles chooses the page's columns. The number of rows has no column: it goes beside the name.
 * @param {Cells} cells
 * @returns {string[]}
 */
const shownTitles = ({ columns }) => columns.filter((c) => c.title === "weight" || (!c.optional && c.title !== "rows")).map((c) => c.title);

/**
 * scores lays out the cells of a reply as a table with bars.
 * @param {{cells: Cells, joint: {counted: number, number?: object}, anyone?: object}} reply
 * @param {string[]} titles
 * @returns {HTMLElement}
 */
function scores({ cells, joint, anyone }, titles) {
  const rows = cells.lines.filter(({ optional }) => !optional).map(({ kind, name, label, model, text, bar: [length, low, high] }) => {
    const likely = kind === "baseline" ? "" : text.likely, answered = Number(text.rows ?? joint.counted);
    const figures = titles.map((title) => (title === "likely" ? likely : text[title]) ?? "");
    return [
      el("span", { class: COLOURS[kind] }, whole(`${label ?? name}${anyone && kind === "joint" ? " (for your rows)" : ""}`), model && model !== name && el("small", { class: "muted" }, whole(model)),
        answered !== joint.counted && el("small", { class: "muted" }, answered === 1 ? "1 row" : `${count(answered)} rows`)),
      bar([[length, COLOURS[kind]]], likely ? [line(low, 0.5, high, 0.5)] : []),
      ...figures.map((figure) => (figure === "-" ? "\u2013" : figure)),
    ];
  });
  const heads = cells.columns.filter(({ title }) => titles.includes(title)).map(({ title, label = title }) =>
    term(label[0].toUpperCase() + label.slice(1)));
  return el("div", { class: "scores" }, table("Scores", ["Name", joint.number ? "Lower is better" : el("span", { class: "visually-hidden" }, "Chart"), ...heads], rows));
}
