// What leaves this node: its privacy report, and its labelled rows.
import { openTab, whenShown } from "./shell/tabs.js";
import { fold } from "./steps.js";
import { call } from "./store/api.js";
import { watchParts } from "./store/store.js";
import { byId, el, fill } from "./ui/dom.js";
import { rowCount, sentence } from "./ui/format.js";
import { prose, table } from "./ui/widgets.js";

const mostRows = 13; // of a table that is not folded, with its titles
const openAnswers = 3; // of the summary, on a node without switches

let requests = 0; // the reply to an older one is no longer shown
let hasChangedLabels = false; // since the tab was opened

/** makePrivacy prepares the tab. */
export function makePrivacy() {
  whenShown("privacy", () => {
    hasChangedLabels = false;
    showSheet();
  });
  watchParts(["connections", "card", "labels"], () => openTab() === "privacy" && showSheet());
  byId("share-labels").onclick = share;
  byId("undo-labels").onclick = () => change("/labels/undo");
  byId("clear-labels").onclick = () => confirm("Delete all labelled rows of this node? This cannot be undone.") && change("/labels/clear");
}

/** share asks the node's question, and then shares the rows that it was about. */
async function share() {
  try {
    /** @type {{question: string, version: string}} */
    const { question, version } = await call("/labels/share");
    if (!question || confirm(question)) await change(`/labels/share?version=${version}`);
  } catch (problem) {
    byId("labels-changed").textContent = sentence(problem.message);
  }
}

async function change(path) {
  try {
    await call(path, {});
    hasChangedLabels = true;
    await showSheet();
  } catch (problem) {
    byId("labels-changed").textContent = sentence(problem.message);
  }
}

/**
 * showLabelled offers to take labelled rows back, and to share them.
 * @param {{node: string, given: Record<string, number>, withheld?: number, shared?: number, shareable?: number}} labels the reply of GET /labels
 * @param {boolean} hasChanged people have just done either
 */
function showLabelled({ node, given, withheld = 0, shared = 0, shareable = 0 }, hasChanged) {
  const rows = given[node] ?? 0;
  byId("labelled").hidden = rows === 0 && !hasChanged;
  byId("undo-labels").hidden = byId("clear-labels").hidden = rows === 0;
  byId("share-labels").hidden = shareable === 0;
  fill("labels-changed", hasChanged && "Done. ", `You have labelled ${rowCount(rows)}.`,
    shared > 0 && ` Members can fetch ${rowCount(shared)} with the targets.`,
    withheld > 0 && ` Your node withholds ${rowCount(withheld)} that you labelled under “Predict locally”.`);
}

async function showSheet() {
  const mine = ++requests;
  try {
    const [{ sections: [inShort, ...sections] }, labels] = await Promise.all([call("/privacy"), call("/labels")]);
    if (mine !== requests) return;
    const section = ({ title, lines }) => el("section", { class: "stack" }, el("h2", null, title), lines.map(showLine));
    const open = Array.from(byId("in-short").querySelectorAll("details"), (part) => part.open);
    const hasRoom = document.body.classList.contains("read-only"); // it has no switches
    fill("in-short", el("section", null, el("h2", null, "What leaves this node"), inShort.lines.map((line, i) => showAnswer(line, i, open[i] ?? (hasRoom && i < openAnswers)))));
    fill("sheet", sections.map(section));
    showLabelled(labels, hasChangedLabels);
  } catch (problem) {
    if (mine !== requests) return;
    fill("sheet");
    fill("in-short", el("section", { class: "bad-text", role: "alert" }, sentence(problem.message)));
  }
}

/**
 * showAnswer folds a line of the summary under the question with which it begins.
 * @param {{text: string}} line
 * @param {number} i its place
 * @param {boolean} open
 */
function showAnswer({ text }, i, open) {
  const end = text.indexOf("? ") + 1;
  if (!end) return el("p", null, prose(text));
  return Object.assign(fold(`in-short-${i}`, text.slice(0, end), el("p", null, prose(text.slice(end)))), { open });
}

/**
 * howToStop folds away the command that stops a line of the sheet.
 * @param {string} command
 */
const howToStop = (command) => el("details", { class: "small stop" },
  el("summary", null, "How to stop this in a terminal"),
  el("p", null, el("code", null, command)));

function showLine({ text, stop, table: rows, long }) {
  const values = rows && el("div", { class: "list small" }, table(text, rows[0], rows.slice(1)));
  return el("div", null,
    el("p", null, prose(text)),
    long || rows?.length > mostRows ? el("details", null, el("summary", { class: "small" }, "Show the table"), values) : values,
    stop && howToStop(stop));
}
