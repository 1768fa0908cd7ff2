// The tab "Batch": an ensemble prediction for each row of a file.
import { showTab } from "../shell/tabs.js";
import { changeSince, recipients } from "../store/press.js";
import { hasCard, redraw, watch } from "../store/store.js";
import { el } from "../ui/dom.js";
import { FileChoice } from "../ui/filechoice.js";
import { rowCount, sentence } from "../ui/format.js";
import { hintsIn, notesOf, warningsIn } from "../ui/notes.js";
import { render } from "../ui/render.js";
import { dropped } from "../ui/upload.js";
import { Whose } from "../ui/whose.js";
import { banner, bar, prose } from "../ui/widgets.js";
import { Job } from "./job.js";
import { predictionTable } from "./predictions.js";

const file = new FileChoice("file", discardJob);
const whose = new Whose();
/** @type {Job | undefined} */
let job;

export const startBatch = () => watch(() => hasCard() && render("file-tab", batchView()));

/** @type {import("../shell/drops.js").Taker} */
export function takeFile(drop) {
  showTab("file");
  dropped(drop).then((choice) => file.take(choice));
  return true;
}

function discardJob() {
  job?.discard();
  job = undefined;
  redraw();
}

function predict() {
  discardJob();
  job = new Job(whose.value);
  job.run(file);
}

const batchView = () => el("section", { class: "stack" },
  el("h2", null, "Batch prediction"),
  el("p", { class: "muted" }, "Each row of a file gets an ensemble prediction, and low-confidence rows are listed."),
  file.view(),
  whose.view("file-for", "Are these rows from the same place as your table?", "inline"),
  el("div", { class: "press inline" },
    job?.isRunning
      ? el("button", { id: "file-cancel", onclick: discardJob }, "Cancel")
      : el("button", { id: "file-predict", class: !job?.rows && "primary", disabled: !file.isReady, "aria-describedby": "file-recipients", onclick: predict }, "Predict all rows"),
    el("span", { id: "file-recipients", class: "muted small" }, recipients())),
  el("div", { id: "scored", class: "stack" }, job && (job.isRunning ? progressView(job) : outputView(job))));

/** @param {Job} running */
const progressView = ({ rows, done }) => el("p", { class: "inline" },
  el("progress", { value: rows > 0 && done, "aria-label": "Progress" }),
  rows > 0 ? rowCount(rows) : "Reading the file\u2026");

/** @param {Job} ended */
function outputView({ rows, problem, result, press, urls }) {
  if (rows === 0) return el("p", { class: "banner bad", role: "alert" }, prose(sentence(problem)));
  const change = changeSince(press) || (press.options.for !== whose.value && "your choice above has changed");
  const name = `${file.chosen?.name.replace(/(\.\w+)?(\.gz)?$/, "")}-answers.csv`;
  const notes = notesOf(result ?? {});
  return [
    change && el("p", { id: "file-outdated", class: "banner warn", role: "status" }, `Outdated: ${change}. Predict again to update this result.`),
    problem && el("p", { class: "banner bad", role: "alert" }, prose(sentence(`It stopped after ${rowCount(rows)}: ${problem}`))),
    banner(warningsIn(notes)),
    result && summaryView(result),
    hintsIn(notes),
    el("p", { class: "downloads inline" },
      el("a", { id: "download", class: "primary", download: name, href: urls.full }, problem ? `Download the first ${rowCount(rows)}` : "Download predictions"),
      el("a", { id: "download-plain", class: "small", download: name, href: urls.plain }, "Without the confidence columns")),
    result && rowTables(result),
  ];
}

/** @param {import("./job.js").PredictedFile} result */
const summaryView = ({ summary, rows, to_check: toCheck, differ, silent = [] }) => [
  el("p", { class: "headline", role: "status" }, summary),
  bar([[1 - toCheck / rows, "accent"]]),
  differ && el("p", { class: "banner" }, `These predictions are for rows like your own. For anyone\u2019s, the ensemble predicts something else in ${rowCount(differ)}.`),
  silent.map((line) => el("p", null, prose(line.endsWith(".") ? line : `${line}.`))),
];

/** @param {import("./job.js").PredictedFile} result */
function rowTables(result) {
  const { rows, first = [], least_confident: doubts = [], to_check: toCheck } = result;
  const hasMoreDoubts = toCheck > first.filter(({ why }) => why).length;
  return [
    predictionTable("first-rows", first.length < rows ? `The first ${first.length} rows` : "Predictions", first, result),
    hasMoreDoubts && predictionTable("doubts", doubts.length < toCheck ? `The ${doubts.length} least confident rows` : "Rows to check", doubts, result),
  ];
}
