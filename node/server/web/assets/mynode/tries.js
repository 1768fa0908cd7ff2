// The models that she has tried, with their scores, and a button that restores each. A student's are her submissions.
import { change } from "../store/settings.js";
import { store } from "../store/store.js";
import { el, svg } from "../ui/dom.js";
import { scoreFormat } from "../ui/facts.js";
import { listed, percent, sentence } from "../ui/format.js";
import { outcome } from "../ui/outcome.js";
import { term } from "../ui/terms.js";
import { bar, line } from "../ui/widgets.js";

/**
 * @typedef {import("../store/types.js").Try} Try
 * @typedef {import("../store/types.js").Setup} Setup
 * @typedef {[head: unknown, cell: (one: Try) => unknown]} Column
 */

const mostNames = 6; // of columns in one line

/** @param {Setup} setup */
export function triesView(setup) {
  const { tries = [] } = store, isStudent = Boolean(setup.taken);
  if (tries.length < (isStudent ? 1 : 2)) return undefined;
  const title = isStudent ? "Your submissions" : "Models that you have tried";
  const hasOutdated = tries.some((one) => one.is_outdated && (one.mark?.text || !isStudent));
  const bestLabel = (tries.filter((one) => one.is_best).length > 1 ? "tied best" : "best") + (hasOutdated ? " since change" : "");
  /** @type {Column[]} */
  const columns = [
    ["Model", (one) => modelCell(one, bestLabel)],
    ...(isStudent ? testColumns : ownColumns)(tries, Boolean(setup.model.is_number)),
    [el("span", { class: "visually-hidden" }, "Action"), (one) => action(one, setup)],
  ];
  return el("section", { id: "my-tries", class: "stack" },
    el("h2", null, title),
    el("p", { id: "tries-hint", role: "status" }, isStudent ? testHint(tries, hasOutdated) : ownHint(tries)),
    el("div", { id: "tries" }, el("table", { "aria-label": title },
      el("thead", null, el("tr", null, ["No.", ...columns.map(([head]) => head)].map((head) => el("th", { scope: "col" }, head)))),
      el("tbody", null, [...tries].reverse().map((one) => el("tr", { id: `try-${one.number}`, "aria-current": one.is_current && "true", class: one.is_outdated && "muted" },
        el("th", { scope: "row" }, String(one.number)), columns.map(([, cell]) => el("td", null, cell(one)))))))),
    isStudent && el("p", { class: "muted small" }, "The leaderboard shows your latest submission, not your best."),
    outcome("tries-outcome"));
}

/** @type {(tries: Try[], isNumber: boolean) => (score: number) => string} */
const formatFor = (tries, isNumber) => (isNumber ? scoreFormat(tries.map(({ figure }) => figure)) : (score) => `${(100 * score).toFixed(1)}%`);

/** @type {(isNumber: boolean) => HTMLElement} */
const validationHead = (isNumber) => el("span", { title: "Cross-validated on the training table" }, `CV ${isNumber ? "MAE" : "accuracy"}`);

/**
 * ownColumns have each score with its interval, also as a dot on a line.
 * @param {Try[]} tries
 * @param {boolean} isNumber
 * @returns {Column[]}
 */
function ownColumns(tries, isNumber) {
  const format = formatFor(tries, isNumber);
  const ends = tries.flatMap((one) => (one.is_outdated ? [] : one.interval ?? []));
  const low = Math.min(...ends), span = Math.max(...ends) - low || 1;
  const x = (/** @type {number} */ score) => 0.05 + 0.9 * (score - low) / span;
  const plot = (/** @type {Try} */ { figure, interval, is_outdated: isOutdated }) => interval && !isOutdated &&
    svg("svg", { class: "estimate", "aria-hidden": "true" },
      line(x(interval[0]), 0.5, x(interval[1]), 0.5), svg("circle", { cx: `${100 * x(figure)}%`, cy: "50%", r: 4.5 }));
  return [
    [validationHead(isNumber), ({ figure, interval }) => (interval ? el("strong", null, format(figure)) : "\u2013")],
    [term("95% CI"), (one) => el("span", { class: "interval" }, el("span", null, one.interval?.map(format).join(" to ")), plot(one))],
  ];
}

/**
 * testColumns have the score on the hidden test.
 * @param {Try[]} tries
 * @param {boolean} isNumber
 * @returns {Column[]}
 */
function testColumns(tries, isNumber) {
  const format = isNumber ? formatFor(tries, true) : percent;
  const fullBar = isNumber ? Math.max(...tries.map(({ mark }) => mark?.figure ?? 0)) || 1 : 1;
  return [
    [validationHead(isNumber), ({ figure, interval }) =>
      [format(figure), interval && el("small", { class: "muted", title: "95% CI" }, interval.map((end) => format(end)).join(" to "))]],
    [`Test ${isNumber ? "MAE" : "accuracy"}`, ({ mark, is_outdated: isOutdated }) =>
      (mark?.text ? [el("strong", null, mark.text), bar([[mark.figure / fullBar, isOutdated ? "grey" : "accent"]])] : "\u2013")],
  ];
}

/**
 * ownHint compares the model in use with the best one.
 * @param {Try[]} tries
 */
function ownHint(tries) {
  const fresh = tries.filter((one) => !one.is_outdated && one.interval);
  const now = fresh.find((one) => one.is_current), best = now?.is_best ? now : fresh.find((one) => one.is_best);
  if (!now || !best || fresh.length < 2) return "Outdated scores are from another table, or used a column that you have dropped. Train such a model again to compare it.";
  const [low, high] = best.interval ?? [];
  const overlaps = (/** @type {Try} */ one) => one !== best && Math.max(low, one.interval?.[0] ?? 0) <= Math.min(high, one.interval?.[1] ?? 0);
  const isClose = now === best ? fresh.some(overlaps) : overlaps(now);
  const verdict = now === best ? "The model in use has the best score" : `Model ${best.number} (${best.settings.model}) scored better than the one in use`;
  return isClose ? `${verdict}, but the intervals overlap: on other rows, the order may differ.` : `${verdict}.`;
}

/**
 * testHint compares the current submission with the best one.
 * @param {Try[]} tries
 * @param {boolean} hasOutdated some scores are from an earlier table or test
 */
function testHint(tries, hasOutdated) {
  const now = tries.find((one) => one.is_current), best = tries.filter((one) => one.is_best);
  if (tries.length === 1 && !hasOutdated) return "Can another model type, or fewer features, beat this submission?";
  const onBoard = tries.find((one) => one.is_on_board);
  if (onBoard && onBoard !== now) return `The leaderboard still shows submission ${onBoard.number}. This model is scored when your teacher\u2019s node is online.`;
  if (now?.is_outdated) return "The hidden test has changed, so your scores are outdated. Train again to get a new one.";
  if (now?.mark && hasOutdated) return "The table or hidden test has changed. Outdated scores are not comparable: restore a submission to score it again.";
  if (!now?.mark?.text || best.length === 0) return "This model has no test score yet.";
  const numbers = listed(best.map(({ number }) => String(number)));
  if (best.length > 1 && now.is_best) return `Submissions ${numbers} tie after rounding. Their exact scores may differ, and only your teacher sees those.`;
  if (best.length > 1) return `Submissions ${numbers} scored better. Try something else, or restore one before you leave.`;
  if (now.is_best) return "This is your best submission so far.";
  return `Submission ${numbers} scored better. Try something else, or restore it before you leave.`;
}

/**
 * @param {Try} one
 * @param {string} bestLabel marks the models with the best score
 */
function modelCell(one, bestLabel) {
  const { settings: { model, params, ignore, drop }, only, mark } = one;
  const columns = only ?? [...ignore, ...drop];
  const details = [
    ...Object.entries(params).map(([name, value]) => `${name}=${value}`),
    columns.length > 0 && `${only ? "only" : "without"} ${columns.length > mostNames ? `${columns.length} features` : columns.join(", ")}`,
    mark?.reason && sentence(mark.reason),
  ];
  return [
    el("strong", null, model),
    one.is_best && el("span", { class: "pill good" }, bestLabel),
    one.is_outdated && el("span", { class: "pill", title: "From before the table, its dropped columns or the hidden test changed" }, "outdated"),
    el("small", { class: "muted", title: columns.join(", ") }, details.filter(Boolean).join(" \u00b7 ")),
  ];
}

/**
 * action restores a model. It lifts no drop, so one that used a dropped column is trained again without that.
 * @param {Try} one
 * @param {Setup} setup
 */
function action({ number, settings, is_current: isCurrent, is_outdated: isOutdated }, { taken, not_dropped: absent = [], settings: { drop = [] } }) {
  if (isCurrent) return el("small", null, "In use");
  const name = `${taken ? "submission" : "model"} ${number}`;
  const lost = drop.filter((column) => !settings.drop.includes(column) && !absent.includes(column));
  const restored = isOutdated ? `Retrained ${name} on the current table. Its new score replaces the outdated one.` : `Restored ${name}.`;
  const text = lost.length ? `Retrained ${name} without ${listed(lost)}, which you have dropped since.` : restored;
  const known = taken ? settings.drop : settings.drop.filter((column) => store.setup?.model.features?.includes(column)); // the table may be another one
  const restore = () => change({ ...settings, drop: [...new Set([...known, ...drop])] }, "tries-outcome", { done: () => ({ focus: "tries-outcome", text }) });
  const verb = lost.length || isOutdated && !taken ? "Retrain" : "Restore";
  return el("button", { id: `back-${number}`, class: "chip", "aria-label": `${verb} ${name}`, onclick: restore }, verb);
}
