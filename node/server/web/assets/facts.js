// What a model is worth, as its node has measured it.
import { percent } from "./dom.js";
import { rounded } from "./number.js";

const list = (names) => new Intl.ListFormat("en-GB").format(names);

/**
 * offBy writes a mean absolute error.
 * @param {number} error
 */
export const offBy = (error) => `off by ${rounded(error, error)} on average`;

/** factLines returns one short sentence for each fact of a card. Only a model of labels has "always". */
export function factLines(facts) {
  if (!facts) return [];
  const { always, fixed, no_better: noBetter, relies, give_away: giveAway, alone, rare } = facts;
  return [
    always ? `Answering \u201c${always}\u201d for every row would be right in ${percent(fixed)} of them.` : `Answering the median for every row would be ${offBy(fixed)}.`,
    noBetter && "The model is not clearly better than that.",
    relies && `It relies most on ${list(relies.map(({ column }) => column))}.`,
    giveAway && `With only ${list(giveAway)}, ${always ? `it gets ${percent(alone)}` : `R\u00b2 is ${alone.toFixed(2)}`}: will you know that when you ask?`,
    rare && `It finds ${rare.found} of ${rare.rows} rare cases (\u201c${rare.label}\u201d).`,
  ].filter(Boolean);
}

/** aboutModel says what the model of this node is worth, or nothing. */
export function aboutModel({ facts, accuracy = 0, number }) {
  if (!facts || !(accuracy || number)) return factLines(facts).join(" "); // a notebook may have facts, and no accuracy
  const figure = number ? `is ${offBy(number.error)}` : `has an accuracy of ${percent(accuracy)}`;
  return [`The model of this node ${figure}.`, ...factLines(facts)].join(" ");
}
