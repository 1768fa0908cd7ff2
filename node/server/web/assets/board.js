// The leaderboard: how good each member is on a test that one of them keeps.
import { call, listen, untilVisible } from "./api.js";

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

// A tunnel counts each request, so a guest without a stream tries ever more rarely.
const firstPause = 1000; // ms
const longestPause = 120_000;

/** @type {Watcher[]} */
const watchers = [];
/** @type {Board | null | undefined} */
let current; // undefined until the first reply

/**
 * watchBoard calls back with the leaderboard as soon as it is known, and whenever it changes. It gives null if there is none.
 * @param {Watcher} callback
 */
export function watchBoard(callback) {
  watchers.push(callback);
  if (current !== undefined) callback(current);
}

/**
 * setBoard takes a leaderboard that the node has sent.
 * @param {Board | null} board
 */
export function setBoard(board) {
  if (JSON.stringify(board) === JSON.stringify(current)) return;
  current = board;
  for (const watcher of watchers) watcher(board);
}

/** followAsGuest keeps the leaderboard up to date on a page without the password. The last one stays while the node is away. */
export async function followAsGuest() {
  for (let pause = firstPause; ; pause = Math.min(2 * pause, longestPause)) {
    await untilVisible();
    let needsBoard = true; // also if a proxy holds the stream back until it ends
    try {
      for await (const [, board] of listen("/board/events")) {
        setBoard(board);
        pause = firstPause;
        needsBoard = false;
      }
    } catch (problem) {
      const { status } = /** @type {{status?: number}} */ (problem);
      if (status === 401) setBoard(null); // the node is for members only by now
      needsBoard = status === 429; // too many guests have a stream
    }
    if (needsBoard && !document.hidden) {
      await call("/board").then(setBoard, console.error);
      pause = longestPause;
    }
    if (!document.hidden) await new Promise((done) => setTimeout(done, pause));
  }
}
