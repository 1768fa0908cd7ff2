// An axis of the decision map. It has numbers from low to high, or a few values side by side: words, or whole
// numbers such as classes.
import { number } from "./dom.js";

const most = 10; // values side by side

function choices({ values, min = 0, max = 0, typical = 0 }) {
  if (values) return values.length <= most ? values : [];
  const whole = [min, max, typical].every(Number.isInteger) && max - min < most;
  return whole ? Array.from({ length: max - min + 1 }, (_, i) => min + i) : [];
}

/** tidy rounds a value to the digits that people would type in a column. */
export function tidy({ min = 0, max = 0, typical = 0 }, x) {
  if ([min, max, typical].every(Number.isInteger)) return Math.round(x);
  const unit = 10 ** Math.floor(Math.log10((max - min) / 200 || 0.001));
  return Number((Math.round(x / unit) * unit).toPrecision(15));
}

/** hasSteps reports whether a column has only a few values. */
export const hasSteps = (column) => choices(column).length > 1;

/** canBeAxis reports whether the map can show a column. */
export const canBeAxis = (column) => !column.date && (hasSteps(column) || (column.max ?? 0) > (column.min ?? 0));

/** makeAxis returns the value at a place from 0 to 1, the place of a value, and the ticks. now is the value in the form. */
export function makeAxis(column, now) {
  const all = choices(column), n = all.length;
  if (n > 1) {
    return {
      at: (place) => all[Math.min(Math.floor(place * n), n - 1)],
      place: (value) => (all.includes(value) ? (all.indexOf(value) + 0.5) / n : null),
      ticks: all.map((value, i) => ({ text: String(value), place: (i + 0.5) / n })),
    };
  }
  const { min = 0, max = 0 } = column;
  const low = Math.min(min, now ?? min), high = Math.max(max, now ?? max);
  const place = (value) => (value === null ? null : (value - low) / (high - low));
  return {
    at: (share) => Math.min(Math.max(tidy(column, low + (high - low) * share), low), high),
    place,
    ticks: roundTicks(low, high).map((value) => ({ text: short(value), place: place(value) })),
  };
}

const thousands = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 4 });

/** short writes 250000 as 250K, so that the ticks have room. Years stay as they are. */
const short = (x) => (Math.abs(x) < 10_000 ? number(x) : thousands.format(x));

/** roundTicks returns about five round numbers from low to high. */
export function roundTicks(low, high) {
  const power = 10 ** Math.floor(Math.log10((high - low) / 5));
  const step = power * [1, 2, 5, 10].find((m) => m * power >= (high - low) / 6);
  const all = [];
  for (let i = Math.ceil(low / step); i * step <= high; i++) all.push(i * step || 0); // not -0
  return all;
}
