// The state of the form: what she has typed or chosen. A feature that she cannot see is unknown.
import { redraw } from "../store/store.js";
import { readings } from "../ui/numberfield.js";
import { Whose } from "../ui/whose.js";
import { hasTime, isList, layout, typical } from "./columns.js";

/**
 * @typedef {import("./columns.js").Column} Column
 * @typedef {string | number | null} Value
 * @typedef {{columns: Column[], values: Value[]}} Row
 * @typedef {{file: Blob, url: string}} Image
 */

export const input = {
  /** @type {Map<string, string>} by keyOf. A field without an entry has its typical value, if it is a main one. */
  typed: new Map(),
  showsAll: false,
  showsProblems: false,
  whose: new Whose(),
  /** @type {Image | undefined} */
  image: undefined,
};

/** @type {(column: Column) => string} a text does not outlast a change of its field's type */
const keyOf = (column) => JSON.stringify([column.name, column.text, Boolean(column.date), hasTime(column)]);

/** @type {(column: Column) => boolean} */
export const isNumeric = (column) => !column.text && !column.date && !column.values;

/** @type {(column: Column) => boolean} */
const isMain = (column) => layout().main.includes(column);

/** shownColumns returns those that have a field. */
export const shownColumns = () => layout().columns.filter((column) => input.showsAll || isMain(column) || input.typed.has(keyOf(column)));

/** @type {(column: Column) => string} */
const exampleText = (column) => (isMain(column) ? typical(column) : "");

/**
 * textOf returns what the field of a column shows.
 * @param {Column} column
 */
export function textOf(column) {
  const text = input.typed.get(keyOf(column)) ?? exampleText(column);
  return isList(column) && !column.values?.includes(text) ? "" : text;
}

/**
 * @param {Column} column
 * @param {Value} value
 */
export function type(column, value) {
  input.typed.set(keyOf(column), String(value ?? ""));
  redraw();
}

/** @type {(column: Column) => boolean} whether its text is no number, or may be two */
export const isUnclear = (column) => isNumeric(column) && textOf(column).trim() !== "" && readings(textOf(column)).length !== 1;

/**
 * @param {Column} column
 * @param {string} text
 * @returns {Value}
 */
function valueOf(column, text) {
  if (text.trim() === "") return null;
  if (!isNumeric(column)) return text;
  const [plain = text, other] = readings(text);
  const losesDigits = /^0\d{2,}$|^\d{16,}$/.test(plain); // a postcode or a long id
  if (other) return text;
  return Number.isFinite(Number(plain)) && !losesDigits ? Number(plain) : plain;
}

/** @type {(text: (column: Column) => string) => Row} */
const rowOf = (text) => ({ columns: layout().columns, values: layout().columns.map((column) => valueOf(column, text(column))) });

export const typedRow = () => rowOf(textOf);

/** exampleRow is the row of an untouched form. It has nothing but the card's values. */
export const exampleRow = () => rowOf(exampleText);

/**
 * featuresOf returns a row by name. Of the features that only teammates use, it has the known ones.
 * @param {Row} row
 * @returns {Record<string, Value>}
 */
export const featuresOf = ({ columns, values }) =>
  Object.fromEntries(columns.flatMap(({ name, isOthers }, i) => (isOthers && values[i] === null ? [] : [[name, values[i]]])));
