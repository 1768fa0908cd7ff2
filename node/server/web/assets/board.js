// The leaderboard: how good each member is on a test that one of them keeps.
import { watchParts } from "./store/store.js";

/**
 * An Entry is one member on a leaderboard, as in node/api/board.go.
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

/**
 * watchBoard calls back with the leaderboard as soon as it is known, and whenever it changes. It gives null if there is none.
 * @param {Watcher} callback
 */
export const watchBoard = (callback) => watchParts(["board"], ({ board }) => callback(board));
