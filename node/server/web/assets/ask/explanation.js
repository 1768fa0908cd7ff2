// Shapley values, as a sum that leads from the base value to the prediction.
import { colour } from "../ui/classes.js";
import { el, svg } from "../ui/dom.js";
import { rounded, sentence } from "../ui/format.js";
import { term } from "../ui/terms.js";
import { line, table, whole } from "../ui/widgets.js";

/**
 * @typedef {{column: string, value?: string | number, effect: number}} Contribution
 * @typedef {{class?: string, base: number, output: number, contributions: Contribution[], without?: string[]}} Explanation
 */

const shownContributions = 10;

/**
 * explanationOf draws the reply to a request with the option why.
 * @param {{because?: string, explanation?: Explanation, notes?: string[] | null}} reply
 * @param {string[]} [shownNotes] those that the page has already
 */
export function explanationOf({ because, explanation, notes }, shownNotes = []) {
  return [
    el("p", null, because ?? "The row has no values to explain."),
    explanation && contributionTable(explanation),
    notes?.filter((note) => !shownNotes.includes(note)).map((note) => el("p", { class: "muted small" }, sentence(note))),
  ];
}

/** @param {Explanation} explanation */
function contributionTable({ class: label, base, output, contributions, without }) {
  const shown = withRestSummed(contributions);
  const largest = Math.max(label ? 0.1 : 0, ...shown.map(({ effect }) => Math.abs(effect)));
  /** @type {(x: number) => string} */
  const format = (x) => (label ? `${(100 * Math.abs(x)).toFixed(1)}%` : rounded(x, largest / 5));
  /** @type {(x: number) => string} */
  const signed = (x) => {
    const size = format(Math.abs(x));
    return size === format(0) ? size : `${x < 0 ? "\u2212" : "+"}${size}`;
  };
  /** @type {(text: string, bar?: Element) => HTMLElement} */
  const cell = (text, bar) => el("span", { class: "contribution" }, bar, el("span", { class: "figure" }, text));
  return table("Why this prediction", ["Feature", term("Shapley value")], [
    [term("Base value"), cell(format(base))],
    ...shown.map(({ column, value, effect }) => [
      [whole(`${column} `), el("small", { class: "muted" }, String(value ?? ""))],
      cell(signed(effect), signedBar(effect / (largest || 1), label)),
    ]),
    [[label ? `Probability of ${label}` : "Prediction", without && `, without ${without.join(", ")}`], cell(format(output))],
  ]);
}

/**
 * withRestSummed merges the smallest contributions, so that the table stays short and still adds up.
 * @param {Contribution[]} contributions
 * @returns {Contribution[]}
 */
function withRestSummed(contributions) {
  if (contributions.length <= shownContributions) return contributions;
  const rest = contributions.slice(shownContributions - 1);
  const effect = rest.reduce((sum, other) => sum + other.effect, 0);
  return [...contributions.slice(0, shownContributions - 1), { column: `${rest.length} other features`, effect }];
}

/**
 * @param {number} x from -1, the left end, to 1
 * @param {string} [label] the explained class, whose colour marks what supports it
 */
function signedBar(x, label) {
  const place = { x: `${50 + 50 * Math.min(x, 0)}%`, width: `${50 * Math.abs(x)}%`, height: "100%" };
  return svg("svg", { class: "bar", "aria-hidden": "true" },
    svg("rect", { class: x < 0 ? "fill lowers" : `fill ${label ? colour(label) : "accent"}`, ...place }), line(0.5, 0, 0.5, 1));
}
