// What the map shows of a reply: the ensemble's prediction, who has most weight, and each member's vote.
import { store } from "../store/store.js";
import { colour, inFull, memberColour } from "../ui/classes.js";
import { groupBy } from "../ui/dom.js";
import { percent, rounded } from "../ui/format.js";
import { agreed } from "./grid.js";
import { namesOf, trace } from "./plot.js";

/**
 * @typedef {import("../store/types.js").Batch} Batch
 * @typedef {import("../store/types.js").BatchVote} BatchVote
 * @typedef {import("./plot.js").Layer} Layer
 * @typedef {import("./plot.js").Kind} Kind
 *
 * @typedef {object} Figure
 * @property {string} title
 * @property {string | false} note
 * @property {import("./plot.js").Plot} plot
 * @property {import("./plot.js").Name[]} names
 *
 * @typedef {object} Figures
 * @property {Figure & {legend: Kind[], scale?: string}} [joint] absent if it would have one colour. A scale names its quantity
 * @property {Figure} [leaders] absent if it would have one colour
 * @property {{note: string | false, plots: {name: string, plot: import("./plot.js").Plot}[]}} [each]
 * @property {(point: number) => string | false} leaderAt
 *
 * @typedef {object} Colouring
 * @property {Kind[]} kinds
 * @property {Layer} layer
 * @property {(vote: BatchVote) => Layer} [layerOf]
 * @property {string} [scale]
 * @property {string} [title]
 */

const shades = 8; // in style.css
const leastSpread = 0.05; // of the probabilities on a map that shows them
const nearlyAll = 0.95; // of a map
const mostMembers = 12; // with a map of their own

/**
 * @param {import("./grid.js").Grid} grid
 * @param {Batch} reply
 * @returns {Figures}
 */
export function figuresOf(grid, reply) {
  const voters = reply.votes.filter(({ outcome }) => outcome === "ok").sort((a, b) => a.name.localeCompare(b.name));
  const colouring = reply.classes?.length ? byClass(reply) : byValue(reply);
  const { figure: leaders, leaderAt, isEven } = leadersOf(reply, voters);
  return {
    joint: colouring && jointOf(colouring, reply, grid.plane.keepsRest),
    leaders,
    each: colouring && eachOf(colouring, voters, isEven),
    leaderAt,
  };
}

/**
 * byClass colours the classes. If only one wins anywhere, it shades the probability of that one.
 * @param {Batch} reply
 * @returns {Colouring | undefined}
 */
function byClass({ classes, results }) {
  const names = classes ?? [], points = results.map(({ prediction }) => prediction ?? -1);
  const winners = [...new Set(points)].filter((k) => k >= 0);
  if (winners.length > 1) {
    return {
      kinds: names.map((label) => ({ text: inFull(label), colour: colour(label) })),
      layer: { points, score: (i, k) => results[i].shares?.[k] ?? NaN },
      layerOf: (vote) => ({ points: vote.labels, score: () => 0 }),
    };
  }
  const [only] = winners;
  const probabilities = results.map(({ prediction, shares }) => (prediction === null ? null : shares?.[only] ?? null));
  const shading = shadingOf(probabilities, leastSpread, (x) => percent(x));
  return shading && { kinds: shading.kinds, layer: shading.layerOf(probabilities), scale: "Probability", title: `Probability of ${inFull(names[only])}` };
}

/**
 * @param {Batch} reply of a regression
 * @returns {Colouring | undefined}
 */
function byValue({ results }) {
  const values = results.map(({ prediction }) => prediction);
  const shading = shadingOf(values, 0, (x, step) => rounded(x, 3 * step));
  return shading && { kinds: shading.kinds, layer: shading.layerOf(values), layerOf: (vote) => shading.layerOf(vote.predictions), scale: store.card.target ?? "" };
}

/**
 * shadingOf cuts the range of some values into steps. It returns undefined unless that is wider than least.
 * @param {(number | null)[]} values
 * @param {number} least
 * @param {(x: number, step: number) => string} write
 */
function shadingOf(values, least, write) {
  const known = values.flatMap((x) => x ?? []), low = Math.min(...known), high = Math.max(...known);
  const noise = 1e-9 * Math.abs(low);
  if (!(high - low > Math.max(least, noise))) return undefined;
  const step = (high - low) / shades, middle = (/** @type {number} */ k) => low + (k + 0.5) * step;
  return {
    kinds: Array.from({ length: shades }, (_, k) => ({ text: write(middle(k), step), colour: `shade shade-${k}` })),
    /** @type {(some: (number | null)[]) => Layer} */
    layerOf: (some) => ({
      points: some.map((x) => (x === null ? -1 : Math.min(Math.max(Math.floor((x - low) / step), 0), shades - 1))),
      score: (i, k) => (k < 0 ? NaN : -(((some[i] ?? NaN) - middle(k)) ** 2)),
    }),
  };
}

/**
 * @param {Colouring} colouring
 * @param {Batch} reply
 * @param {boolean} keepsRest
 */
function jointOf({ kinds, layer, scale, title: given }, { results, votes }, keepsRest) {
  const title = given ?? (votes.length > 1 ? "Ensemble prediction" : "Prediction");
  const canFade = scale === undefined; // a faint shade would look like another one
  const split = (/** @type {number} */ i) => (canFade && results[i].counted > 1 ? agreed - results[i].agreement : -1);
  return {
    title: keepsRest ? title : `${title} from two features`,
    note: results.some((_, i) => split(i) > 0) && "Faded: members disagree",
    plot: trace(title, layer, kinds, split),
    names: namesOf(layer.points, kinds),
    legend: kinds.filter((_, k) => layer.points.includes(k)),
    scale,
  };
}

/**
 * @param {Batch} reply
 * @param {BatchVote[]} voters
 */
function leadersOf({ results, votes }, voters) {
  const team = voters.map(({ name }) => ({ text: name, colour: memberColour(name, votes) }));
  const weights = results.map((_, i) => voters.map((vote) => vote.weights[i]));
  const heaviest = weights.map((all) => (all.some(Boolean) ? all.indexOf(Math.max(...all)) : -1));
  const evenness = (/** @type {number} */ i) => 1.3 / voters.length - Math.max(...weights[i]); // above 0: hardly more than the others
  const leaders = heaviest.map((k, i) => (evenness(i) > 0 ? -1 : k)), names = namesOf(leaders, team);
  const title = "Who has most weight";
  const varies = names.length > 0 && [...groupBy(leaders, (k) => k).values()].every(({ length }) => length < nearlyAll * leaders.length);
  /** @type {Layer} */
  const layer = { points: heaviest, score: (i, k) => weights[i][k] };
  return {
    figure: varies ? { title, note: leaders.includes(-1) && "Faded: all the same", plot: trace(title, layer, team, evenness), names } : undefined,
    leaderAt: (/** @type {number} */ i) => leaders[i] >= 0 && `${team[leaders[i]].text} has ${percent(weights[i][leaders[i]])} of the weight`,
    isEven: leaders.every((k) => k < 0),
  };
}

/**
 * @param {Colouring} colouring
 * @param {BatchVote[]} voters
 * @param {boolean} isEven
 */
function eachOf({ kinds, layerOf }, voters, isEven) {
  if (!layerOf || voters.length < 2) return undefined;
  const little = 0.5 / voters.length, fades = voters.some(({ weights }) => weights.some((weight) => weight < little));
  return {
    note: fades ? "Faded: its vote has little weight there" : isEven && "All have about the same weight",
    plots: voters.slice(0, mostMembers).map((vote) => ({ name: vote.name, plot: trace(vote.name, layerOf(vote), kinds, (i) => little - vote.weights[i]) })),
  };
}
