// A student's submissions with their scores, and a button that restores each.
import { watchBoard } from "./board.js";
import { outcome } from "./outcome.js";
import { change, watchSetup } from "./settings.js";
import { call } from "./store/api.js";
import { store, watchParts } from "./store/store.js";
import { el, fill } from "./ui/dom.js";
import { percent, rounded, sentence } from "./ui/format.js";
import { bar } from "./ui/widgets.js";

/**
 * A Try is an item of GET /tries, as in node/api/student.go.
 * @typedef {object} Try
 * @property {number} number
 * @property {{model: string, params: Record<string, string>, ignore: string[], drop: string[]}} settings
 * @property {string[]} [only] the model's columns, if it ignores most
 * @property {number} figure the cross-validated score on the training table
 * @property {{figure: number, text: string, reason?: string}} [mark] on the hidden test
 * @property {boolean} is_current
 * @property {boolean} is_on_board
 * @property {boolean} is_outdated
 * @property {boolean} is_best
 */

const mostNames = 6; // of columns in one line

let requests = 0;
let shown = ""; // the tries, as JSON

export function triesPart() {
  const section = el("section", { id: "my-tries", class: "stack", hidden: true },
    el("h2", null, "Your submissions"),
    el("p", { id: "tries-hint", role: "status" }),
    el("div", { id: "tries" }),
    el("p", { class: "muted small" }, "The leaderboard shows your latest submission, not your best."),
    outcome("tries-outcome"));
  const update = () => section.hidden || load().catch(console.error);
  watchSetup(({ taken }) => {
    section.hidden = !taken;
    update();
  });
  watchBoard(update);
  watchParts(["connections"], update);
  return section;
}

async function load() {
  const mine = ++requests;
  /** @type {Try[]} */
  const tries = await call("/tries");
  if (mine !== requests || JSON.stringify(tries) === shown) return;
  shown = JSON.stringify(tries);
  const fullBar = store.ownCard?.number ? Math.max(...tries.map(({ mark }) => mark?.figure ?? 0)) || 1 : 1;
  const figure = store.ownCard?.number ? "MAE" : "accuracy";
  const heads = ["No.", "Model", el("span", { title: "Cross-validated on the training table" }, `CV ${figure}`), `Test ${figure}`, el("span", { class: "visually-hidden" }, "Action")];
  const hasOutdated = tries.some((one) => one.is_outdated && one.mark?.text);
  const bestLabel = (tries.filter((one) => one.is_best).length > 1 ? "tied best" : "best") + (hasOutdated ? " since change" : "");
  fill("tries-hint", hint(tries, hasOutdated));
  fill("tries", el("table", { "aria-label": "Your submissions" },
    el("thead", null, el("tr", null, heads.map((head) => el("th", { scope: "col" }, head)))),
    el("tbody", null, tries.reverse().map((one) => drawTry(one, fullBar, bestLabel)))));
}

/**
 * hint compares the current submission with the best one.
 * @param {Try[]} tries
 * @param {boolean} hasOutdated some scores are from an earlier table or test
 */
function hint(tries, hasOutdated) {
  const now = tries.find((one) => one.is_current), best = tries.filter((one) => one.is_best);
  if (tries.length === 1 && !hasOutdated) return "Can another model type, or fewer features, beat this submission?";
  const onBoard = tries.find((one) => one.is_on_board);
  if (onBoard && onBoard !== now) return `The leaderboard still shows submission ${onBoard.number}. This model is scored when your teacher\u2019s node is online.`;
  if (now?.is_outdated) return "The hidden test has changed, so your scores are outdated. Train again to get a new one.";
  if (now?.mark && hasOutdated) return "The table or hidden test has changed. Outdated scores are not comparable: restore a submission to score it again.";
  if (!now?.mark?.text || best.length === 0) return "This model has no test score yet.";
  const numbers = new Intl.ListFormat("en-GB").format(best.map(({ number }) => String(number)));
  if (best.length > 1 && now.is_best) return `Submissions ${numbers} tie after rounding. Their exact scores may differ, and only your teacher sees those.`;
  if (best.length > 1) return `Submissions ${numbers} scored better. Try something else, or restore one before you leave.`;
  if (now.is_best) return "This is your best submission so far.";
  return `Submission ${numbers} scored better. Try something else, or restore it before you leave.`;
}

/**
 * @param {Try} one
 * @param {number} fullBar the figure that fills a bar
 * @param {string} bestLabel marks the submissions with the best score
 */
function drawTry(one, fullBar, bestLabel) {
  const { number, settings: { model, params, ignore, drop }, only, figure, mark } = one;
  const columns = only ?? [...ignore, ...drop];
  const details = [
    ...Object.entries(params).map(([name, value]) => `${name}=${value}`),
    columns.length > 0 && `${only ? "only" : "without"} ${columns.length > mostNames ? `${columns.length} features` : columns.join(", ")}`,
    mark?.reason && sentence(mark.reason),
  ];
  return el("tr", { id: `try-${number}`, "aria-current": one.is_current && "true", class: one.is_outdated && "muted" },
    el("th", { scope: "row" }, String(number)),
    el("td", null, el("strong", null, model), one.is_best && el("span", { class: "pill good" }, bestLabel),
      one.is_outdated && el("span", { class: "pill", title: "From before the table or hidden test changed" }, "outdated"),
      el("small", { class: "muted", title: columns.join(", ") }, details.filter(Boolean).join(" \u00b7 "))),
    el("td", null, store.ownCard?.number ? rounded(figure, figure) : percent(figure)),
    el("td", null, mark?.text ? [el("strong", null, mark.text), bar([[mark.figure / fullBar, one.is_outdated ? "grey" : "accent"]])] : "\u2013"),
    el("td", null, one.is_current ? el("small", null, "In use")
      : el("button", { id: `back-${number}`, class: "chip", "aria-label": `Restore submission ${number}`, onclick: () => goBack(one) }, "Restore")));
}

/** @type {string[]} dropped names that the table lacks: they are no part of a submission, and must stay stored */
let notDropped = [];
watchSetup((setup) => { notDropped = setup.not_dropped ?? []; });

/** @param {Try} one */
function goBack({ number, settings, is_outdated: isOutdated }) {
  const text = isOutdated
    ? `Retrained submission ${number} on the current table. Its new score replaces the outdated one.` : `Restored submission ${number}.`;
  const drop = [...settings.drop, ...notDropped];
  change({ ...settings, drop }, "tries-outcome", () => ({ outcome: "tries-outcome", focus: "tries-outcome", text }));
}
