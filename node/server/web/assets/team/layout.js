// Where the network diagram has its members and links. All lengths are in rem.
//
// No member is special, so all lie on one ring, clockwise from this node, with their labels outside it. A small team
// is a regular polygon. In a large one, the ring grows downwards, by one row for each pair of labels.

/**
 * @typedef {import("../store/types.js").Member} Member
 * @typedef {{x: number, y: number}} Point
 *
 * @typedef {object} Place
 * @property {number} x of the member's dot
 * @property {number} y
 * @property {"top" | "left" | "right"} side of the ring
 * @property {number} width of its label
 * @property {number} lift how far its label is moved up, to stay clear of the ring
 * @property {string} [next] the id of the next member on its way to this node; none without a connection
 *
 * @typedef {{width: number, height: number, isNarrow: boolean, isDense: boolean, places: Map<string, Place>}} Layout
 */

const narrowWidth = 52;
const mostRoomy = 13; // members; more get smaller labels
const mostRegular = 8; // members of a regular polygon; more would crowd at its top and bottom
const resultHeight = 2; // of the ensemble prediction, below the ring
const labelGap = 0.9; // from the middle of a dot

/**
 * layOut places the members, by their ids.
 * @param {Member[]} members this node first
 * @param {number} width
 * @returns {Layout}
 */
export function layOut(members, width) {
  const count = members.length;
  const isNarrow = width < narrowWidth;
  const isDense = count > mostRoomy;
  const rowHeight = isNarrow ? 3.4 : isDense ? 1.6 : 2.9;
  const heights = count <= mostRegular ? polygonHeights(count) : rowHeights(count);
  const leastStep = Math.min(2, ...heights.slice(1).map((y, i) => y - heights[i]));
  const widest = isNarrow ? Math.max(0.15 * width, width / 2 - 12) : width / 2 - (isDense ? 21 : 16);
  const radiusY = Math.max(Math.min(widest, 7), rowHeight / leastStep);
  const radiusX = Math.min(widest, 1.25 * radiusY);

  /** @type {(sign: number, height: number) => Place} */
  const beside = (sign, height) => {
    const out = radiusX * Math.sqrt(1 - height ** 2);
    const side = sign < 0 ? "left" : "right";
    return { x: width / 2 + sign * out, y: radiusY * height, side, width: width / 2 - out - labelGap, lift: -0.3 * rowHeight * height };
  };
  const right = heights.map((height) => beside(1, height));
  const left = heights.map((height) => beside(-1, height)).reverse();
  const ring = count % 2 ? [above(right[0], width, radiusY, rowHeight), ...right, ...left] : [...left.slice(-1), ...right, ...left.slice(0, -1)];

  const top = Math.min(...ring.map(({ y, lift }) => y - lift - rowHeight / 2));
  const bottom = Math.max(...ring.map(({ y, lift }) => Math.max(y + labelGap, y - lift + rowHeight / 2)));
  const places = new Map(members.map((m, i) => [m.id, { ...ring[i], y: ring[i].y - top, next: nextHop(m, members)?.id }]));
  return { width, height: bottom - top + (count > 1 ? resultHeight : 0), isNarrow, isDense, places };
}

/**
 * polygonHeights returns the heights of the corners on one side of a regular polygon, from -1 (top) to 1.
 * @param {number} count of all corners; if it is odd, one more corner is at the top
 */
function polygonHeights(count) {
  const first = count % 2 ? 1 : 0.5;
  return Array.from({ length: Math.floor(count / 2) }, (_, i) => -Math.cos(2 * Math.PI * (first + i) / count));
}

/**
 * rowHeights is like polygonHeights, with equal steps.
 * @param {number} count
 */
function rowHeights(count) {
  const rows = Math.floor(count / 2);
  const before = count % 2 ? 0.6 : 0.2; // rows
  const after = 0.2;
  return Array.from({ length: rows }, (_, i) => 2 * (before + i) / (before + rows - 1 + after) - 1);
}

/**
 * above returns the place at the top of the ring.
 * @param {Place | undefined} neighbour whose label it must not cover
 * @param {number} width of the diagram
 * @param {number} radius
 * @param {number} rowHeight
 * @returns {Place}
 */
function above(neighbour, width, radius, rowHeight) {
  const clearance = neighbour ? rowHeight + neighbour.lift - (neighbour.y + radius) : 0;
  return { x: width / 2, y: -radius, side: "top", width: Math.min(width, 26), lift: Math.max(clearance, 0.6 + rowHeight / 2) };
}

/** @param {Member} m */
export const isLinked = (m) => m.state !== "offline";

/**
 * nextHop returns the relay of a member, or else this node.
 * @param {Member} m
 * @param {Member[]} members this node first
 */
function nextHop(m, [self, ...others]) {
  if (m === self || !isLinked(m)) return undefined;
  return others.find((relay) => relay.name === m.via && !relay.via && isLinked(relay)) ?? self;
}

/**
 * route returns the way from a member to this node, through its relay if it has one. Without a link, it has one point.
 * @param {Layout} layout
 * @param {string} [id]
 * @returns {Point[]}
 */
export function route(layout, id = "") {
  const place = layout.places.get(id);
  return place ? [place, ...route(layout, place.next)] : [];
}
