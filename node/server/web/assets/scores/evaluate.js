// The part of the tab "Scores" that scores the members on a file with true labels.
import { openTab } from "../shell/tabs.js";
import { unfold } from "../ui/folds.js";
import { call, download, messageOf } from "../store/api.js";
import { changeSince, press, recipients } from "../store/press.js";
import { isAlone, redraw, store } from "../store/store.js";
import { byId, el } from "../ui/dom.js";
import { FileChoice } from "../ui/filechoice.js";
import { sentence } from "../ui/format.js";
import { hintsIn, warningsIn } from "../ui/notes.js";
import { onEdit } from "../ui/render.js";
import { Whose } from "../ui/whose.js";
import { dropped } from "../ui/upload.js";
import { banner, prose } from "../ui/widgets.js";
import { leaderboard, notesOn } from "./chart.js";
import { errorCharts } from "./confusion.js";

/**
 * @typedef {object} Evaluation
 * @property {import("../store/press.js").Press} press
 * @property {string} target
 * @property {import("../store/types.js").Evaluation} [reply]
 * @property {string} [problem]
 */

/** @type {Evaluation | undefined} */
let evaluation;
const file = new FileChoice("test", () => { evaluation = undefined; });
const whose = new Whose();
let target = "";

/** @type {import("../shell/drops.js").Taker} */
export function takeTestFile(drop) {
  if (!store.isOwner || openTab() !== "test") return false;
  unfold(byId("evaluation"));
  byId("evaluation").scrollIntoView({ block: "nearest" });
  dropped(drop).then((choice) => file.take(choice));
  return true;
}

async function evaluate() {
  /** @type {Evaluation} */
  const mine = { press: press(whose.value), target };
  evaluation = mine;
  redraw();
  try {
    mine.reply = await call(...await file.request("/evaluate", { ...mine.press.options, label: target, report: true }));
    mine.press.revision = store.card.revision; // the node has waited for the weights
  } catch (problem) {
    mine.problem = messageOf(problem);
  }
  redraw();
}

export const evaluationView = () => el("section", { id: "on-file" }, el("details", null,
  el("summary", null, el("h2", { id: "test-title" }, "Evaluate on a file")),
  el("div", { id: "evaluation", class: "stack" }, formView())));

const formView = () => [
  el("p", { class: "muted" }, "The file needs the target column", !isAlone() && ", which no teammate gets", "."),
  file.view(),
  el("div", { class: "inline" },
    el("label", { class: "inline" }, "Target column ", el("input", { id: "column", placeholder: store.card.target, value: target, ...onEdit((text) => { target = text; }) })),
    whose.view("test-for", "Are these rows from the same place as your table?", "inline")),
  el("div", { class: "press inline" },
    el("button", { id: "test-evaluate", class: !evaluation?.reply && "primary", disabled: !file.isReady, "aria-describedby": "test-recipients", onclick: evaluate }, "Evaluate"),
    el("span", { id: "test-recipients", class: "muted small" }, recipients())),
  el("div", { id: "tested", class: "stack" }, evaluation && resultView(evaluation)),
];

/** @param {Evaluation} shown */
function resultView(shown) {
  const { reply, problem } = shown;
  if (problem) return el("p", { class: "banner bad", role: "alert" }, sentence(problem));
  if (!reply) return el("p", { class: "muted" }, "Evaluating\u2026");
  const hasOtherOptions = shown.target !== target || shown.press.options.for !== whose.value;
  const change = changeSince(shown.press) || (hasOtherOptions && "your choices above have changed");
  return [
    change && el("p", { id: "test-outdated", class: "banner warn", role: "status" }, `Outdated: ${change}. Evaluate again to update this result.`),
    reply.verdict && el("p", { class: "headline", role: "status" }, prose(sentence(reply.verdict))),
    (reply.about || reply.joint.counted > 0) && leaderboard(reply),
    banner(warningsIn(notesOn(reply))),
    el("div", { class: "chart-foot" }, hintsIn(notesOn(reply)), reply.report &&
      el("button", { id: "save-tested", class: "chip", onclick: () => download(new Blob([reply.report ?? ""]), "file-report.html") }, "Export report")),
    !reply.joint.number && reply.joint.counted > 0 && errorCharts(reply),
  ];
}
