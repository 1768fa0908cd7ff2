// An axis of the decision map. It has numbers from low to high, or a few values side by side: categories, or whole
// numbers such as ranks.
import { number } from "../ui/format.js";

/**
 * @typedef {import("../store/types.js").Column} Column
 * @typedef {import("./input.js").Value} Value
 *
 * @typedef {object} Axis A place on it is from 0 to 1.
 * @property {Column} column
 * @property {(place: number) => Value} at
 * @property {(value: Value) => number | null} place null for a value that is not on it
 * @property {{text: string, place: number}[]} ticks
 */

const mostSteps = 10; // values side by side

/** @type {(column: Column) => boolean} */
const isWhole = ({ min = 0, max = 0, typical = 0 }) => [min, max, typical].every(Number.isInteger);

/**
 * @param {Column} column
 * @returns {Value[]}
 */
function steps(column) {
  const { values, min = 0, max = 0 } = column;
  if (values) return values.length <= mostSteps ? values : [];
  return isWhole(column) && max - min < mostSteps ? Array.from({ length: max - min + 1 }, (_, i) => min + i) : [];
}

/**
 * tidy rounds a value to the digits that people would type in a column.
 * @param {Column} column
 * @param {number} x
 */
export function tidy(column, x) {
  if (isWhole(column)) return Math.round(x);
  const unit = 10 ** Math.floor(Math.log10(((column.max ?? 0) - (column.min ?? 0)) / 200 || 0.001));
  return Number((Math.round(x / unit) * unit).toPrecision(15));
}

/** @type {(column: Column) => boolean} whether it has only a few values */
export const hasSteps = (column) => steps(column).length > 1;

/** @type {(column: Column) => boolean} */
export const canBeAxis = (column) => !column.date && (hasSteps(column) || (column.max ?? 0) > (column.min ?? 0));

/**
 * bare returns a value such as $1250 or 6% as a number on the scale of its column, and any other as it is.
 * @param {Column} column
 * @param {Value} value
 */
function bare(column, value) {
  if (typeof value !== "string" || column.values) return value;
  const x = Number(value.replace(/[\p{Sc}%\s]/gu, ""));
  const isFraction = value.includes("%") && !column.form?.percent && (column.max ?? 0) <= 1;
  if (Number.isNaN(x)) return value;
  return isFraction ? x / 100 : x;
}

/**
 * @param {Column} column
 * @param {Value} given the predicted row's value. A range grows to include it
 * @returns {Axis}
 */
export function makeAxis(column, given) {
  const all = steps(column), n = all.length;
  if (n > 1) {
    return {
      column,
      at: (place) => all[Math.min(Math.floor(place * n), n - 1)],
      place: (value) => (all.includes(bare(column, value)) ? (all.indexOf(bare(column, value)) + 0.5) / n : null),
      ticks: all.map((value, i) => ({ text: String(value), place: (i + 0.5) / n })),
    };
  }
  const ends = [column.min ?? 0, column.max ?? 0, bare(column, given)].flatMap((x) => (typeof x === "number" ? x : []));
  const low = Math.min(...ends), high = Math.max(...ends);
  const placeOf = (/** @type {number} */ x) => (x - low) / (high - low);
  return {
    column,
    at: (place) => Math.min(Math.max(tidy(column, low + (high - low) * place), low), high),
    place: (value) => {
      const x = bare(column, value);
      return typeof x === "number" && x >= low && x <= high ? placeOf(x) : null;
    },
    ticks: roundTicks(low, high).map((x) => ({ text: short(x), place: placeOf(x) })),
  };
}

const thousands = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 4 });

/** @type {(x: number) => string} writes 250000 as 250K, so that the ticks have room. Years stay as they are. */
const short = (x) => (Math.abs(x) < 10_000 ? number(x) : thousands.format(x));

/**
 * roundTicks returns about five round numbers.
 * @param {number} low
 * @param {number} high
 */
export function roundTicks(low, high) {
  const power = 10 ** Math.floor(Math.log10((high - low) / 5));
  const step = power * ([1, 2, 5].find((m) => m * power >= (high - low) / 6) ?? 10);
  const all = [];
  for (let i = Math.ceil(low / step); i * step <= high; i++) all.push(i * step || 0); // not -0
  return all;
}
