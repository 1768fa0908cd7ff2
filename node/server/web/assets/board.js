// The board: how good each member is on a test that one of them keeps.
import { call } from "./api.js";

/**
 * An Entry is one member on a board, as in node/api/board.go.
 * @typedef {object} Entry
 * @property {string} node its id
 * @property {string} name
 * @property {string} model
 * @property {number} [rank]
 * @property {number} tries
 * @property {number} figure the accuracy, or the mean absolute error
 * @property {string} text the figure for people
 * @property {string} [reason] why it has no rank
 * @property {string} [note] on its figure
 * @property {boolean} [away]
 * @property {boolean} [own]
 */

/** @typedef {{keeper: string, target: string, rows: number, is_number: boolean, is_main: boolean, entries: Entry[], note?: string, together?: Reference, always?: Reference}} Board */
/** @typedef {{name: string, figure: number, text: string, models?: number, answer?: string}} Reference */
/** @typedef {(board: Board | null) => void} Watcher */

const pause = 2000; // ms between two requests

/** @type {Watcher[]} */
const watchers = [];
/** @type {Board | null | undefined} */
let current; // undefined until the first reply

/**
 * watchBoard calls back with the board as soon as it is known, and whenever it changes. It gives null if there is none.
 * @param {Watcher} callback
 */
export function watchBoard(callback) {
  watchers.push(callback);
  if (watchers.length === 1) poll();
  else if (current !== undefined) callback(current);
}

/**
 * afterFailure returns the last board while the node is away, and none if it is for members only by now.
 * @param {{status?: number}} problem
 */
const afterFailure = (problem) => (problem.status === 401 ? null : current);

async function poll() {
  /** @type {Board | null} */
  const board = document.hidden && current !== undefined ? current : await call("/board").catch(afterFailure);
  setTimeout(poll, pause);
  if (JSON.stringify(board) === JSON.stringify(current)) return;
  current = board;
  for (const watcher of watchers) watcher(board);
}
