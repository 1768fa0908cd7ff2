// The scores on this node's own table. They open the tab, unless the team has a hidden test.
import { openTab, whenShown } from "../shell/tabs.js";
import { Fetched } from "../store/fetched.js";
import { isAlone, redraw, store } from "../store/store.js";
import { el } from "../ui/dom.js";
import { sentence } from "../ui/format.js";
import { hintsIn, warningsIn } from "../ui/notes.js";
import { outcome } from "../ui/outcome.js";
import { banner } from "../ui/widgets.js";
import { leaderboard, notesOn } from "./chart.js";
import { exportButton } from "./export.js";
import { gainsChart } from "./gains.js";
import { remedyView } from "./remedy.js";
import { bestView, restOfVerdict, worthView } from "./verdict.js";

/** @type {Fetched<import("../store/types.js").Evaluation>} */
const evaluation = new Fetched("/evaluate");

// In a class, evaluating costs the teacher's tunnel, so a change of models waits for a press.
let presses = 0;
let evaluatedModels = "";

function ask() {
  presses++;
  redraw();
}

export const startOwnTable = () => whenShown("test", ask);

/** @param {Event} event */
const ontoggle = (event) => event.target === document.getElementById("scores") && ask();

function reply() {
  const { scores, team, card } = store, part = document.getElementById("scores");
  const isFolded = store.board && !(part instanceof HTMLDetailsElement && part.open);
  if (openTab() !== "test" || isFolded || !scores) return evaluation.value;
  const wasLoading = evaluation.isLoading;
  evaluation.get(presses, scores.results, !card.role && scores.models, !card.role && team?.absent?.map(({ name }) => name).join());
  if (evaluation.isLoading && !wasLoading) evaluatedModels = scores.models;
  return evaluation.value;
}

export function ownTableView() {
  const { board, test } = store, content = contentView(reply());
  return el("section", { id: "own-table", "aria-label": "Scores on your own table" }, board
    ? el("details", { id: "scores", open: !test && !board.is_main, ontoggle }, el("summary", null, el("h2", { id: "scores-title" }, "On your own table")), content)
    : el("div", { id: "scores" }, content));
}

/** @param {import("../store/types.js").Evaluation} [all] */
function contentView(all) {
  const { weights, card, scores } = store;
  const own = store.test ? undefined : all; // a hidden test takes the place of the table in the reply
  const isOutdated = all && card.role && evaluatedModels !== scores?.models;
  const notes = own ? [...restOfVerdict(own), ...notesOn(own)] : [];
  return [
    el("div", { id: "verdicts" }, weights?.worth && weights.members.length > 1 && worthView(weights.worth, own), own && bestView(own)),
    !isAlone() && !store.team?.removed_by && remedyView(evaluation.isOfThisNode ? all?.advice : []),
    el("div", { id: "scoreboard", class: "stack", "aria-busy": evaluation.isLoading && openTab() === "test" && "true" },
      evaluation.problem && el("p", { class: "banner bad", role: "alert" }, sentence(evaluation.problem)),
      !all && evaluation.isLoading && el("p", { class: "muted" }, "Evaluating\u2026"),
      isOutdated && el("div", { id: "scores-outdated", class: "banner warn" },
        el("p", null, "Outdated: the team or its models have changed."), el("button", { class: "chip", onclick: ask }, "Evaluate again")),
      own && leaderboard(own),
      banner(warningsIn(notes)),
      all?.gains && gainsChart(all.gains, all.cells.gains ?? []),
      el("div", { class: "chart-foot" }, hintsIn(notes),
        !store.board && own?.joint.counted && exportButton("save-report", "Export report", { path: "/report", name: "report.html", place: "report-saved" }))),
    outcome("report-saved"),
  ];
}
