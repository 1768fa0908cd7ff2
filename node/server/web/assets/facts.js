// The scores and diagnostics of a model, as its node has measured them.
import { percent, rounded } from "./ui/format.js";

const list = (names) => new Intl.ListFormat("en-GB").format(names);

/**
 * scoreFormat returns a function that writes errors with equal decimals: three digits for the smallest of these.
 * @param {(number | undefined)[]} errors
 * @returns {(error: number) => string}
 */
export function scoreFormat(errors) {
  const decimals = Math.min(Math.max(2 - Math.floor(Math.log10(Math.min(...errors.filter(Boolean)))), 0), 12);
  return (error) => error.toLocaleString("en", { minimumFractionDigits: decimals, maximumFractionDigits: decimals });
}

/**
 * baselineName says what the baseline predicts. Only a classifier has "always".
 * @param {{always?: string}} facts
 */
export const baselineName = ({ always }) => `always ${always ?? "the median"}`;

/**
 * factWarnings returns one short sentence for each fact of a model card that limits its score.
 * @returns {string[]}
 */
export function factWarnings(facts) {
  if (!facts) return [];
  const { always, no_better: noBetter, give_away: giveAway, alone, rare } = facts;
  return [
    noBetter && "The model is not clearly better than the baseline.",
    giveAway && `Suspected leakage: with only ${list(giveAway)}, ${always ? `accuracy is ${percent(alone)}` : `R\u00b2 is ${alone.toFixed(2)}`}.`,
    rare && `Recall of the rare class \u201c${rare.label}\u201d: ${rare.found} of ${rare.rows} checked rows.`,
  ].filter(Boolean);
}

/** factLines returns the most important features, and the warnings. */
export const factLines = (facts) => [facts?.relies && `Top features: ${list(facts.relies.map(({ column }) => column))}.`, ...factWarnings(facts)].filter(Boolean);

/** aboutModel gives the score of this node's model, or nothing. */
export function aboutModel({ facts, accuracy = 0, number }) {
  if (!facts) return "";
  const score = (x) => (facts.always ? percent(x) : rounded(x, x));
  return [
    (accuracy || number) && `This node\u2019s model: ${number ? `MAE ${rounded(number.error, number.error)}` : `accuracy ${percent(accuracy)}`}.`, // a notebook may have none
    `Baseline (${baselineName(facts)}): ${score(facts.fixed)}.`,
    ...factLines(facts),
  ].filter(Boolean).join(" ");
}
