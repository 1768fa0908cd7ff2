// Chooses the two features of the map. The page finds them by asking, so it works with every kind of model.
import { classes } from "../ui/classes.js";
import { groupBy } from "../ui/dom.js";
import { canBeAxis, hasSteps } from "./axis.js";
import { knowsSomeClasses, random } from "./columns.js";
import { agreed, askRows, gridOf, isLate, rowsThatFit } from "./grid.js";

/**
 * @typedef {import("./prediction.js").Prediction} Prediction
 * @typedef {import("./grid.js").Plane} Plane
 * @typedef {{chances: number[], says: number[]}} Sample a random row, and the ensemble's output for it
 */

const mostRows = 1200;
const parts = 5; // into which a column is cut
const coarse = 12; // points in each direction, to try a plane
const leastVariety = 0.1; // the part of a good map that is outside its largest class

/**
 * planeFromCard is like choosePlane, but sends no request.
 * @param {import("./columns.js").Column[]} columns
 * @returns {Plane}
 */
export function planeFromCard(columns) {
  const best = columns.filter(canBeAxis).sort((a, b) => (b.tells ?? 0) - (a.tells ?? 0));
  return { names: best.slice(0, 2).map(({ name }) => name), keepsRest: true };
}

/**
 * choosePlane returns the best two features whose map is not nearly all one class. The row's other values can hide the
 * classes that only teammates know, so it may leave them out.
 * @param {Prediction} prediction
 * @returns {Promise<Plane>}
 */
export async function choosePlane(prediction) {
  const order = await tellingFeatures(prediction), isPartial = knowsSomeClasses();
  const pairs = order.flatMap((y, k) => order.slice(0, k).map((x) => [x, y]));
  if (classes().length === 0) return { names: pairs[0], keepsRest: true };
  const tried = [];
  for (const plane of pairs.flatMap((names) => (isPartial ? [true, false] : [true]).map((keepsRest) => ({ names, keepsRest })))) {
    const map = await sketch(prediction, plane);
    const isGood = map.variety > leastVariety && (!isPartial || map.found === classes().length);
    if (isGood || map.isLate) return plane; // each further try would wait again
    tried.push(map);
  }
  if (!isPartial) tried.push(await sketch(prediction, { names: pairs[0], keepsRest: false })); // many others outweigh two
  return tried.sort((a, b) => (isPartial ? b.found - a.found : 0) || b.variety - a.variety)[0].plane;
}

/**
 * sketch counts the classes on a coarse map.
 * @param {Prediction} prediction
 * @param {Plane} plane
 */
async function sketch(prediction, plane) {
  const reply = await askRows(prediction, gridOf(prediction, plane, coarse).rows, { no_external: true });
  const regions = [...groupBy(reply.results.filter(({ label }) => label), ({ label }) => label).values()];
  const sizes = regions.map((same) => sum(same.map(({ agreement }) => (agreement >= agreed ? 1 : 1 / 3)))); // a faint region shows less
  return { plane, isLate: isLate(reply), found: sizes.length, variety: (sum(sizes) - Math.max(0, ...sizes)) / coarse ** 2 };
}

/** @type {(numbers: number[]) => number} */
const sum = (numbers) => numbers.reduce((total, x) => total + x, 0);

/**
 * tellingFeatures returns the names of a few features for the axes, the best one first. Numbers come before categories.
 * @param {Prediction} prediction
 */
async function tellingFeatures(prediction) {
  const { columns, values } = prediction.row, samples = await sample(prediction);
  const known = columns.filter((column, i) => canBeAxis(column) && values[i] !== null);
  const candidates = new Set(known.length >= 2 ? known : columns.filter(canBeAxis)); // a row without a value is not on the map
  // Random rows overrate what real rows do not need. A table that has all classes knows what each feature tells.
  const usable = columns.flatMap((column, i) =>
    (candidates.has(column) ? [{ column, effect: effectOf(samples, i) * (knowsSomeClasses() ? 1 : column.tells ?? 1) }] : []));
  const [strongest] = usable.toSorted((a, b) => b.effect - a.effect);
  const ranked = usable.map(({ column, effect }) => ({
    name: column.name,
    isGoodNumber: Number(!column.text && effect > strongest.effect / 200),
    worth: effect / (hasSteps(column) ? 4 : 1), // a few steps make a coarse map
  })).sort((a, b) => b.isGoodNumber - a.isGoodNumber || b.worth - a.worth);
  return [...new Set([...ranked.slice(0, 3).map(({ name }) => name), strongest.column.name])]; // a category may say more than all numbers
}

/**
 * @param {Prediction} prediction
 * @returns {Promise<Sample[]>}
 */
async function sample(prediction) {
  const { columns, values } = prediction.row;
  let seed = 1; // the same team always gets the same map
  const next = () => {
    seed = (seed * 48271) % 2147483647;
    return seed / 2147483647;
  };
  /** @type {(chances: number[]) => import("./input.js").Value[]} */
  const vary = (chances) => columns.map((column, i) => (canBeAxis(column) && !column.empty ? random(column, chances[i]) : values[i]));
  const length = Math.min(mostRows, rowsThatFit(prediction, vary(values.map(next))));
  const chances = Array.from({ length }, () => values.map(next));
  const { results } = await askRows(prediction, chances.map(vary), { no_external: true, for: "anyone" });
  return results.flatMap(({ prediction: x, shares }, k) => (x === null ? [] : [{ chances: chances[k], says: shares?.length ? shares : [x] }]));
}

/**
 * effectOf says how much the mean output differs between the parts of a column.
 * @param {Sample[]} samples
 * @param {number} column
 */
function effectOf(samples, column) {
  if (samples.length === 0) return 0;
  const mean = (/** @type {Sample[]} */ some) => some[0].says.map((_, k) => sum(some.map(({ says }) => says[k])) / some.length);
  const overall = mean(samples);
  const groups = [...groupBy(samples, ({ chances }) => Math.floor(parts * chances[column])).values()];
  return sum(groups.map((part) => part.length * Math.hypot(...mean(part).map((x, k) => x - overall[k])) ** 2));
}
