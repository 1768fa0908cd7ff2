// The state of the map: two features vary, and one request asks all members about every point.
import { messageOf, statusOf } from "../store/api.js";
import { redraw, store } from "../store/store.js";
import { canBeAxis } from "./axis.js";
import { figuresOf } from "./figures.js";
import { askRows, gridOf, isLate, Uncovered } from "./grid.js";
import { choosePlane, planeFromCard } from "./plane.js";

/**
 * @typedef {import("./prediction.js").Prediction} Prediction
 * @typedef {import("./grid.js").Plane} Plane
 *
 * @typedef {object} Drawn
 * @property {Prediction} prediction
 * @property {string} key equal for maps with equal points and votes
 * @property {import("./grid.js").Grid} grid
 * @property {import("../store/types.js").Batch} reply
 * @property {import("./figures.js").Figures} figures
 */

const finest = 48; // points in each direction
const budgeted = 10; // the same, with an external model: a remote one takes at most 100 rows at once

export const map = {
  /** @type {Plane | undefined} by people, also with a click on the map */
  chosen: undefined,
  /** @type {{team: string, plane: Plane} | undefined} by the page */
  automatic: undefined,
  /** @type {Drawn | undefined} */
  drawn: undefined,
  /** @type {Prediction | undefined} whose map is next */
  queued: undefined,
  isLoading: false,
  problem: "",
};

/** whyOnRequest says why the map is drawn only on request, or returns "". */
export function whyOnRequest() {
  if (store.card.external) return `Each map sends ${budgeted ** 2} rows to the external models, so it is drawn only on request.`;
  if (store.card.role) return "It queries the whole class, so it is drawn only on request.";
  return map.drawn && isLate(map.drawn.reply) ? "A member is slow, so the map is drawn only on request." : "";
}

/**
 * fitting returns a plane if some columns have both of its features.
 * @param {Plane | undefined} plane
 * @param {import("./columns.js").Column[]} columns
 */
export const fitting = (plane, columns) =>
  (plane?.names.every((name) => columns.some((column) => column.name === name && canBeAxis(column))) ? plane : undefined);

/** @param {Prediction} prediction */
export function loadMapIfCheap(prediction) {
  if (!whyOnRequest() && !prediction.image) loadMap(prediction);
}

/**
 * loadMap asks for only one map at a time: on a busy machine, predictions come faster than maps.
 * @param {Prediction} prediction
 */
export async function loadMap(prediction) {
  if (prediction.row.columns.filter(canBeAxis).length < 2) return;
  map.queued = prediction;
  if (map.isLoading) return;
  map.isLoading = true;
  redraw();
  while (map.queued) {
    const next = map.queued;
    Object.assign(map, { queued: undefined, problem: "" });
    await load(next).catch(fail);
  }
  map.isLoading = false;
  redraw();
}

/** @param {unknown} problem */
function fail(problem) {
  const hasNewExternal = statusOf(problem) === 409; // the next card says so
  if (problem instanceof Uncovered || hasNewExternal) return;
  Object.assign(map, { drawn: undefined, problem: messageOf(problem) });
}

/** @param {Prediction} prediction */
async function load(prediction) {
  const { external } = prediction.press.card;
  const grid = gridOf(prediction, await planeFor(prediction), external ? budgeted : finest);
  if (map.queued) return;
  const key = JSON.stringify([prediction.press.revision, prediction.press.options, grid.plane, grid.n, grid.rows[0], grid.rows.at(-1)]);
  const last = map.drawn;
  if (last?.key === key && last.reply.votes.every(({ outcome }) => outcome === "ok")) {
    map.drawn = { ...last, prediction };
    return;
  }
  const reply = await askRows(prediction, grid.rows, external ? { timeout: "60s" } : { no_external: true });
  map.drawn = { prediction, key, grid, reply, figures: figuresOf(grid, reply) };
}

/** @param {Prediction} prediction */
async function planeFor(prediction) {
  const { row: { columns }, press: { card } } = prediction;
  const team = JSON.stringify([card.voters, columns]);
  if (!fitting(map.chosen, columns) && map.automatic?.team !== team) {
    map.automatic = { team, plane: card.external ? planeFromCard(columns) : await choosePlane(prediction) };
  }
  return fitting(map.chosen, columns) ?? map.automatic?.plane ?? planeFromCard(columns); // people may have chosen meanwhile
}
