// Numbers, times and sentences, as the page writes them.
import { store } from "../store/store.js";

const digits = new Intl.NumberFormat("en", { maximumSignificantDigits: 4, useGrouping: false });

/** @type {(x: number) => string} */
export const number = (x) => (Number.isInteger(x) ? String(x) : digits.format(x));

/** @type {(x: number, decimals?: number) => string} rounds a half to the even side, as the node does */
export const percent = (x, decimals = 0) =>
  `${(100 * x).toLocaleString("en", /** @type {{}} */ ({ maximumFractionDigits: decimals, roundingMode: "halfEven", useGrouping: false }))}%`;

/** @type {(n: number) => string} */
export const count = (n) => n.toLocaleString("en");

/** @type {(n: number) => string} */
export const rowCount = (n) => `${count(n)} ${n === 1 ? "row" : "rows"}`;

/** @param {number} bytes */
export function fileSize(bytes) {
  if (bytes < 1e3) return `${bytes}\u00a0bytes`;
  const [unit, name] = bytes < 1e6 ? [1e3, "kB"] : bytes < 1e9 ? [1e6, "MB"] : [1e9, "GB"];
  return `${number(Number((bytes / unit).toPrecision(2)))}\u00a0${name}`;
}

/**
 * rounded writes a number with the digits that an error allows: 182,000 for 182034.27 if that is 18,400 off.
 * @param {number} x
 * @param {number} off
 */
export function rounded(x, off) {
  const unit = 10 ** (Math.floor(Math.log10(off || Math.abs(x) / 1000 || 1)) - 1);
  return Number((Math.round(x / unit) * unit).toPrecision(12)).toLocaleString("en", { maximumFractionDigits: 12 });
}

/** @type {(text: string) => string} writes the text of a number for people: 182,000 */
export const grouped = (text) => text.replace(/\d+/, (whole) => whole.replace(/\B(?=(\d{3})+$)/g, ","));

/**
 * timeOrDay shows the time if it is today, and else the date.
 * @param {string} text
 */
export function timeOrDay(text) {
  const date = new Date(text);
  if (date.toDateString() !== new Date().toDateString()) return date.toLocaleDateString("en", { month: "short", day: "numeric" });
  return date.toLocaleTimeString("en", { hour: "2-digit", minute: "2-digit", hourCycle: "h23" });
}

/**
 * sentence makes one of the node's short texts. The name of a member, a column, a file or a hyperparameter stays as it is at its beginning.
 * @param {string} text
 * @param {{name: string}[]} [moreNamed] members that a guest knows only from their votes
 */
export function sentence(text, moreNamed = []) {
  const { card, team, uploads } = store;
  const named = [[card], card.columns, card.others, team?.members, team?.absent, uploads, moreNamed];
  const isName = /^\w+_/.test(text) || named.some((some) => some?.some(({ name }) => text.startsWith(name) && !/^[\w-]/.test(text.slice(name.length))));
  return (isName ? text.slice(0, 1) : text.slice(0, 1).toUpperCase()) + text.slice(1) + (/[.!?]$/.test(text) ? "" : ".");
}

/**
 * capitalised begins a text of the node as a sentence. It may end with a command, so it gets no full stop.
 * @param {string} text
 * @param {{name: string}[]} [moreNamed]
 */
export const capitalised = (text, moreNamed) => sentence(text, moreNamed).slice(0, text.length);

/** @type {(items: string[]) => string} a, b and c */
export const listed = (items) => new Intl.ListFormat("en-GB").format(items);
