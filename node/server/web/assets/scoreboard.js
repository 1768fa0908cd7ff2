// The scoreboard: how good each member is, and all together.
import { addFootRow, chartTitle, gainsChart } from "./gains.js";
import { call } from "./store/api.js";
import { store } from "./store/store.js";
import { byId, el, fill } from "./ui/dom.js";
import { count, sentence } from "./ui/format.js";
import { hintsIn, notesOf, warningsIn } from "./ui/notes.js";
import { term } from "./ui/terms.js";
import { banner, bar, line, prose, table, whole } from "./ui/widgets.js";
import { offerAction } from "./worth.js";

/**
 * @typedef {import("./ui/notes.js").Note} Note
 * @typedef {{kind: string, name: string, label?: string, model?: string, text: Record<string, string>, bar: number[], optional?: boolean}} CellLine
 * @typedef {{columns: {title: string, label?: string, optional?: boolean}[], lines: CellLine[], remarks?: string[]}} Cells
 * @typedef {{text: string, severity: string}} Finding
 */

/** @type {Record<string, string>} CSS classes by the kind of line */
const COLOURS = { joint: "accent all", anyone: "accent all", member: "accent", baseline: "grey" };

let last = 0; // request; the reply to an older one is no longer shown

byId("scores").ontoggle = () => store.card.role === "student" && showOwnScoreboard();

/** showOwnScoreboard shows it for the rows of this node, if its tab is open. A student must unfold it, too. */
export async function showOwnScoreboard() {
  if (byId("test-tab").hidden || (store.card.role === "student" && !byId("scores").open)) return;
  const mine = ++last;
  if (!byId("scoreboard").firstChild) fill("scoreboard", el("p", { class: "muted" }, "Evaluating\u2026"));
  try {
    const reply = await call("/evaluate");
    if (mine !== last) return;
    offerAction(reply.advice ?? []);
    fill("scoreboard", charts(reply, verdictOf(reply))); // the tab's verdict is that of worth.js
  } catch (problem) {
    if (mine === last) fill("scoreboard", el("p", { class: "banner bad", role: "alert" }, sentence(problem.message)));
  }
}

/** scoreboard draws a reply of /evaluate for a file. */
export const scoreboard = (reply) => [
  reply.verdict && el("p", { class: "headline", role: "status" }, prose(sentence(reply.verdict))),
  charts(reply, []),
];

/**
 * charts draws the leaderboard with its warnings, the members' own reports, and the folded hints.
 * @param {any} reply of /evaluate
 * @param {Note[]} moreNotes
 */
function charts(reply, moreNotes) {
  const notes = [...moreNotes, ...remarksOf(reply), ...notesOf(reply)];
  const hasScores = reply.joint.counted > 0;
  const direction = reply.joint.number && " Lower is better.";
  return [
    hasScores && el("div", null, chartTitle("Leaderboard", reply.about, direction), scores(reply, shownTitles(reply.cells))),
    !hasScores && el("p", { class: "muted" }, reply.about),
    banner(warningsIn(notes)),
    reply.gains && gainsChart(reply.gains, reply.cells.gains),
    hintsIn(notes),
  ];
}

/**
 * verdictOf returns the sentences of the leaderboard's verdict.
 * @param {{verdict: string, findings?: Finding[]}} reply
 * @returns {Note[]}
 */
const verdictOf = ({ verdict, findings = [] }) =>
  findings.filter(({ text }) => verdict.includes(text)).map(({ text, severity }) => ({ text, isHint: severity === "hint" }));

/**
 * remarksOf returns the sentences about members. Each ends with the text of a finding, which has its severity.
 * @param {{cells: Cells, findings?: Finding[]}} reply
 * @returns {Note[]}
 */
const remarksOf = ({ cells, findings = [] }) => (cells.remarks ?? []).map((remark) => ({
  text: remark,
  isHint: findings.some(({ text, severity }) => severity === "hint" && remark.endsWith(`: ${text}.`)),
}));

/**
 * shownTitles chooses the page's columns. The number of rows has no column: it goes beside the name.
 * @param {Cells} cells
 * @returns {string[]}
 */
const shownTitles = ({ columns }) => columns.filter((c) => c.title === "weight" || (!c.optional && c.title !== "rows")).map((c) => c.title);

/**
 * scores lays out the cells of a reply as a table with bars. Members without a score share its last row.
 * @param {{cells: Cells, joint: {counted: number}, anyone?: object}} reply
 * @param {string[]} titles
 * @returns {HTMLElement}
 */
function scores({ cells, joint, anyone }, titles) {
  const lines = cells.lines.filter(({ optional }) => !optional);
  const unscored = lines.filter(({ kind, text }) => kind === "member" && text[titles[0]] === "-");
  const rows = lines.filter((one) => !unscored.includes(one)).map(({ kind, name, label, model, text, bar: [length, low, high] }) => {
    const likely = kind === "baseline" ? "" : text.likely, answered = Number(text.rows ?? joint.counted);
    return [
      el("span", { class: COLOURS[kind] }, whole(`${label ?? name}${anyone && kind === "joint" ? " (for your rows)" : ""}`), model && model !== name && el("small", { class: "muted" }, whole(model)),
        kind === "member" && !text.weight && el("small", { class: "muted" }, "offline"),
        answered !== joint.counted && el("small", { class: "muted" }, answered === 1 ? "1 row" : `${count(answered)} rows`)),
      bar([[length, COLOURS[kind]]], likely ? [line(low, 0.5, high, 0.5)] : []),
      ...titles.map((title) => (title === "likely" ? likely : text[title]) ?? ""),
    ];
  });
  const heads = cells.columns.filter(({ title }) => titles.includes(title)).map(({ title, label = title }) =>
    term(label[0].toUpperCase() + label.slice(1)));
  const chart = table("Scores", ["Name", "Line: 95%\u00a0CI", ...heads], rows);
  if (unscored.length > 0) {
    addFootRow(chart, "not scored", unscored.map(({ name, text }) => [name, el("small", null, text.weight ? ` (weight\u00a0${text.weight})` : " (offline)")]));
  }
  return el("div", { class: "scores" }, chart);
}
