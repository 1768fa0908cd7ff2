// The features of the form, and values for them that come from the card.
import { store } from "../store/store.js";
import { number } from "../ui/format.js";
import { tidy } from "./axis.js";

/** @typedef {import("../store/types.js").Column & {isOthers?: boolean}} Column isOthers: only teammates use it */

const day = 86_400_000; // ms; the node counts dates in days since 1970
const fewCategories = 12; // of more, the most common one is no good guess
const longWord = 14; // letters

/**
 * @typedef {object} Layout
 * @property {Column[]} columns first those of the node's model
 * @property {Column[]} byImportance
 * @property {Column[]} main those that are shown until people ask for all
 * @property {boolean} hasLongNames
 * @property {boolean} isRoomy each field has a line of its own
 * @property {string} task changes with the target and the node's own features
 */

/** @type {WeakMap<object, Layout>} by card */
const layouts = new WeakMap();

/** layout describes the form for the node's card. */
export function layout() {
  const known = layouts.get(store.card) ?? layOut(store.card);
  layouts.set(store.card, known);
  return known;
}

/**
 * @param {import("../store/types.js").Card} card
 * @returns {Layout}
 */
function layOut({ columns: own, others = [], facts, target }) {
  /** @type {Column[]} */
  const columns = [...own, ...others.map((column) => ({ ...column, isOthers: true }))];
  const losses = new Map(facts?.relies?.map(({ column, loss }) => [column, loss]));
  const loss = (/** @type {Column} */ { name }) => losses.get(name) ?? 0;
  const byImportance = columns.toSorted((a, b) => loss(b) - loss(a) || (b.tells ?? 0) - (a.tells ?? 0));
  const hasLongNames = columns.some(({ name }) => name.split(" ").some((word) => word.length > longWord));
  const isRoomy = columns.length <= 6 || hasLongNames;
  const fit = isRoomy ? 6 : 8; // on a laptop's screen
  const main = columns.length > fit + 4 ? byImportance.slice(0, fit) : columns;
  return { columns, byImportance, main, hasLongNames, isRoomy, task: JSON.stringify([target, own.map(({ name }) => name)]) };
}

/** knowsSomeClasses reports whether teammates have classes that this node's model lacks. */
export const knowsSomeClasses = () => (store.card.labels?.length ?? Infinity) < (store.card.classes?.length ?? 0);

/** @type {(column: Column) => boolean} */
export const hasRange = (column) => column.min !== undefined || column.max !== undefined;

/** @type {(column: Column) => boolean} */
export const hasTime = (column) => Boolean(column.date?.includes(":"));

/** @type {(column: Column) => boolean} whether its field takes nothing but its listed categories */
export const isList = (column) => Boolean(column.values) && !(column.text && column.hidden);

/** @type {(column: Column, x?: number) => string} the text of a number or a date in a field */
export const write = (column, x = 0) => (column.date ? new Date(Math.round(x * day)).toISOString().slice(0, hasTime(column) ? 16 : 10) : number(x));

/**
 * typical returns the text with which a field begins: none if most rows have none.
 * @param {Column} column
 */
export function typical(column) {
  if (column.empty) return "";
  if (column.values) return column.isOthers || column.values.length <= fewCategories ? column.values[0] ?? "" : "";
  return hasRange(column) ? write(column, column.typical) : "";
}

/**
 * random returns a value like those of the training rows, or null if the card tells nothing of them.
 * @param {Column} column
 * @param {number} chance from 0 to 1
 */
export function random(column, chance) {
  if (column.values) return column.values[Math.floor(chance * column.values.length)] ?? null;
  if (!hasRange(column)) return null;
  // Half are below the typical value, so rare large ones stay rare. But that of a few classes is not the team's.
  const { min = 0, max = 0, typical: middle = 0 } = column;
  const skew = knowsSomeClasses() ? 1 : Math.min(Math.max(Math.log2((max - min) / (middle - min)) || 1, 1), 6);
  const x = min + chance ** skew * (max - min);
  return column.date ? write(column, x) : tidy(column, x);
}
