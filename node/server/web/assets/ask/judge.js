// How far to trust an ensemble prediction. The node decides what is confident.
import { notesOf, warningsIn } from "../ui/notes.js";

/**
 * @typedef {import("../store/types.js").Consensus} Consensus
 * @typedef {import("../ui/widgets.js").Judgement} Judgement
 */

/** @type {(answer: Consensus) => boolean} whether it is of a regression, and so has no probabilities */
export const isNumber = ({ prediction, shares }) => prediction !== null && Object.keys(shares).length === 0;

/**
 * judge returns the lines below a prediction, and those for its fold. Low confidence is never folded.
 * @param {Consensus} answer
 * @returns {{shown: Judgement[], folded: Judgement[]}}
 */
export function judge(answer) {
  const { label, clear, close, doubt, status } = answer;
  const [first, ...folded] = [...absences(answer), ...warningsIn(notesOf(answer))];
  const shown = first ? [first] : [];
  if (label && !clear) {
    shown.unshift([status === "minority" ? "bad" : "warn", "Low confidence:", `${doubt}.`]);
  } else if (label && !first && status !== "single" && (close || !isNumber(answer))) {
    shown.push(["good", close ? "The models agree." : "Confident prediction.", ""]);
  }
  return { shown, folded };
}

/**
 * @param {Consensus} answer
 * @returns {Judgement[]}
 */
function absences({ expert, status, votes }) {
  if (expert) return [["warn", "The member that was trained on similar rows is missing.", `Try again when ${expert} is back.`]];
  if (status === "unsure" || status === "minority") return []; // the summary or the doubt says so
  const isMissed = (/** @type {import("../store/types.js").Vote} */ { outcome, needed }) => {
    const isExcluded = status === "ok" && outcome === "not asked"; // its fixed weight is 0
    return outcome !== "ok" && needed !== false && !isExcluded;
  };
  return votes.some(isMissed) ? [["warn", "Not all members voted.", ""]] : [];
}
