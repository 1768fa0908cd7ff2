// The scores and diagnostics of a model, as its node has measured them.
import { listed, percent, rounded } from "./format.js";

/** @typedef {import("../store/types.js").Facts} Facts */

/**
 * scoreFormat returns a function that writes errors with equal decimals: three digits for the smallest of these.
 * @param {(number | undefined)[]} errors
 * @returns {(error: number) => string}
 */
export function scoreFormat(errors) {
  const smallest = Math.min(...errors.map((error) => error || Infinity));
  const decimals = Math.min(Math.max(2 - Math.floor(Math.log10(smallest)), 0), 12);
  return (error) => error.toLocaleString("en", { minimumFractionDigits: decimals, maximumFractionDigits: decimals });
}

/**
 * baselineName says what the baseline predicts. Only a classifier has "always".
 * @param {Facts} facts
 */
export const baselineName = ({ always }) => `always ${always ?? "the median"}`;

/**
 * factWarnings returns one short sentence for each fact of a model card that limits its score.
 * @param {Facts} [facts]
 */
export function factWarnings(facts) {
  if (!facts) return [];
  const { always, no_better: noBetter, give_away: giveAway, alone = 0, rare } = facts;
  return [
    noBetter && "The model is not clearly better than the baseline.",
    giveAway && `Suspected leakage: with only ${listed(giveAway)}, ${always ? `accuracy is ${percent(alone)}` : `R\u00b2 is ${alone.toFixed(2)}`}.`,
    rare && `Recall of the rare class \u201c${rare.label}\u201d: ${rare.found} of ${rare.rows} checked rows.`,
  ].flatMap((text) => text || []);
}

/**
 * factLines returns the most important features, and the warnings.
 * @param {Facts} [facts]
 */
export const factLines = (facts) =>
  [...facts?.relies ? [`Top features: ${listed(facts.relies.map(({ column }) => column))}.`] : [], ...factWarnings(facts)];

/**
 * aboutModel gives the score of this node's model, or nothing.
 * @param {import("../store/types.js").Card} card
 */
export function aboutModel({ facts, accuracy = 0, number }) {
  if (!facts) return "";
  const score = (/** @type {number} */ x) => (facts.always ? percent(x) : rounded(x, x));
  return [
    (accuracy || number) && `This node\u2019s model: ${number ? `MAE ${score(number.error ?? 0)}` : `accuracy ${percent(accuracy)}`}.`, // a notebook may have none
    `Baseline (${baselineName(facts)}): ${score(facts.fixed)}.`,
    ...factLines(facts),
  ].filter(Boolean).join(" ");
}
