// Requests for many made-up rows around a predicted one. The press of that prediction covers them.
import { call } from "../store/api.js";
import { changeSince } from "../store/press.js";
import { makeAxis } from "./axis.js";

/**
 * @typedef {import("./prediction.js").Prediction} Prediction
 * @typedef {import("./input.js").Value} Value
 *
 * @typedef {object} Plane what a map varies
 * @property {string[]} names of the horizontal and the vertical feature
 * @property {boolean} keepsRest the other features are as in the row, and not missing
 *
 * @typedef {object} Grid n times n points, which begin at the top left
 * @property {Plane} plane
 * @property {number} n
 * @property {import("./axis.js").Axis[]} axes
 * @property {Value[][]} rows
 */

/** A region of the map is faint below this part of the votes, by their weight. */
export const agreed = 0.75;

const mostBytes = 800_000; // in one request; without the password a node takes a megabyte

/** @type {(value: unknown) => number} */
const bytesOf = (value) => new Blob([JSON.stringify(value)]).size;

/** @type {(prediction: Prediction, values: Value[]) => number} how many rows like this one a request may have */
export const rowsThatFit = ({ row }, values) => Math.floor((mostBytes - bytesOf(row.columns.map(({ name }) => name))) / (bytesOf(values) + 12));

/**
 * @param {Prediction} prediction
 * @param {Plane} plane
 * @param {number} most points in each direction
 * @returns {Grid}
 */
export function gridOf(prediction, plane, most) {
  const { columns, values } = prediction.row;
  const [x, y] = plane.names.map((name) => columns.findIndex((column) => column.name === name));
  const axes = [x, y].map((i) => makeAxis(columns[i], values[i]));
  const rest = values.map((value) => (plane.keepsRest ? value : null));
  /** @type {(across: number, up: number) => Value[]} */
  const at = (across, up) => rest.with(x, axes[0].at(across)).with(y, axes[1].at(up));
  const n = Math.min(most, Math.floor(Math.sqrt(rowsThatFit(prediction, at(1, 1)))));
  return { plane, n, axes, rows: Array.from({ length: n * n }, (_, i) => at((i % n) / (n - 1), 1 - Math.floor(i / n) / (n - 1))) };
}

/** @type {(prediction: Prediction) => boolean} whether its row may be sent again without a press. An example has nothing of hers. */
export const isCovered = ({ isExample, press }) => isExample || !changeSince(press);

/** Uncovered ends a map whose press no longer holds. */
export class Uncovered extends Error {}

/**
 * askRows predicts rows that have the columns of a prediction's row.
 * @param {Prediction} prediction
 * @param {Value[][]} instances
 * @param {Record<string, unknown>} options
 * @returns {Promise<import("../store/types.js").Batch>}
 */
export async function askRows(prediction, instances, options) {
  const { press, row } = prediction;
  if (!isCovered(prediction)) throw new Uncovered();
  return call("/consensus", { columns: row.columns.map(({ name }) => name), instances, show: true, ...press.options, ...options });
}

/** @type {(reply: import("../store/types.js").Batch) => boolean} whether a member has missed its timeout */
export const isLate = ({ votes }) => votes.some(({ outcome }) => outcome === "timeout" || outcome === "busy");
