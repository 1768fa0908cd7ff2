// The geometry of a map, from a grid of n times n points that begins at the top left.
import { percent } from "../ui/format.js";

/**
 * @typedef {{text: string, colour: string}} Kind a class, a range of values, or a member
 *
 * @typedef {object} Layer
 * @property {number[]} points the index of each one's kind, or -1 for none
 * @property {(point: number, kind: number) => number} score how well a kind fits. A border runs where two fit equally well
 *
 * @typedef {{n: number, label: string, regions: {colour: string, path: string}[], veil: string}} Plot
 * @typedef {{text: string, x: number, y: number}} Name its place is from 0 to 1
 */

/**
 * trace returns the regions of a layer.
 * @param {string} title
 * @param {Layer} layer
 * @param {Kind[]} kinds
 * @param {(point: number) => number} faint where it is above 0, a veil covers the map
 * @returns {Plot}
 */
export function trace(title, layer, kinds, faint) {
  const { points } = layer, n = Math.sqrt(points.length);
  const shown = [...new Set(points)].filter((k) => k >= 0);
  const sizes = shown.map((k) => `${kinds[k].text} on ${percent(points.filter((other) => other === k).length / points.length)}`);
  return {
    n,
    label: `${title}: ${sizes.join(", ")}`,
    regions: shown.map((k) => ({ colour: kinds[k].colour, path: region(n, layer, k) })),
    veil: region(n, { points: points.map((_, i) => Number(faint(i) > 0)), score: (i, k) => k * faint(i) }, 1),
  };
}

/**
 * region returns the SVG path of one kind: its part of each square between four points (marching squares).
 * @param {number} n
 * @param {Layer} layer
 * @param {number} kind
 */
function region(n, { points, score }, kind) {
  const at = (/** @type {number} */ i) => [i % n, Math.floor(i / n)];
  /** @type {(i: number, j: number) => string} */
  const border = (i, j) => {
    const [here, there] = [i, j].map((point) => score(point, points[i]) - score(point, points[j]));
    const part = here >= 0 && there <= 0 && here > there ? here / (here - there) : 0.5;
    return at(i).map((x, d) => (x + part * (at(j)[d] - x)).toFixed(2)).join();
  };
  let path = "";
  for (let first = 0; first < n * (n - 1); first++) {
    const corners = [first, first + 1, first + n + 1, first + n], kinds = corners.map((i) => points[i]);
    if (first % n === n - 1 || !kinds.includes(kind)) continue;
    const middle = new Set(kinds).size > 2 ? [at(first).map((x) => x + 0.5).join()] : []; // where three regions meet
    const outline = corners.flatMap((i, c) => {
      const j = corners[(c + 1) % 4];
      if (points[i] !== kind) return points[j] === kind ? [border(i, j)] : [];
      return points[j] === kind ? [at(i).join()] : [at(i).join(), border(i, j), ...middle];
    });
    path += `M${outline.join(" ")}z`;
  }
  return path;
}

/**
 * namesOf puts the text of each kind into the largest square that has only this kind, unless another text is there.
 * @param {number[]} points
 * @param {Kind[]} kinds
 */
export function namesOf(points, kinds) {
  const n = Math.sqrt(points.length);
  /** @type {number[]} of the square that ends at each point */
  const sizes = [];
  /** @type {Map<number, Name & {size: number}>} */
  const best = new Map();
  points.forEach((k, i) => {
    const around = i % n > 0 && i >= n ? [i - 1, i - n, i - n - 1] : [];
    const isInside = around.length > 0 && around.every((j) => points[j] === k);
    const size = 1 + (isInside ? Math.min(...around.map((j) => sizes[j])) : 0);
    sizes.push(size);
    if (k < 0 || size <= (best.get(k)?.size ?? n / 10)) return;
    best.set(k, { text: kinds[k].text, size, x: ((i % n) + 1 - size / 2) / n, y: (Math.floor(i / n) + 1 - size / 2) / n });
  });
  /** @type {Name[]} */
  const placed = [];
  for (const name of [...best.values()].sort((a, b) => b.size - a.size)) {
    if (placed.every(({ x, y }) => Math.abs(x - name.x) > 0.25 || Math.abs(y - name.y) > 0.12)) placed.push(name);
  }
  return placed;
}
