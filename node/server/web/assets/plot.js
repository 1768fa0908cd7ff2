// Drawing a map from a grid of n times n points, which begins at the top left.
//
// A layer has a kind for each point: a label or a member, by its place in a list, or -1 for none. Its
// score(point, kind) says how well a kind fits a point. A border runs where two kinds fit equally well.
import { el, percent, place, svg } from "./dom.js";

/** plot draws the regions of a layer. Each kind has a text and a colour. Where faint(point) is above 0, it is faint. */
export function plot(title, layer, kinds, faint) {
  const n = Math.sqrt(layer.points.length);
  const shown = [...new Set(layer.points)].filter((k) => k >= 0);
  const sizes = shown.map((k) => `${kinds[k].text} on ${percent(layer.points.filter((other) => other === k).length / n ** 2)}`);
  const veil = { points: layer.points.map((_, i) => Number(faint(i) > 0)), score: (i, k) => k * faint(i) };
  return el("div", { class: "plot" },
    svg("svg", { viewBox: `0 0 ${n - 1} ${n - 1}`, preserveAspectRatio: "none", role: "img", "aria-label": `${title}: ${sizes.join(", ")}` },
      shown.map((k) => svg("path", { class: `region ${kinds[k].colour}`, d: region(n, layer, k) })),
      svg("path", { class: "faint", d: region(n, veil, 1) })),
    el("span", { class: "marker", hidden: true }));
}

/** region returns the path of one kind: its part of each square between four points (marching squares). */
function region(n, { points, score }, kind) {
  const at = (i) => [i % n, Math.floor(i / n)];
  const border = (i, j) => {
    const [here, there] = [i, j].map((point) => score(point, points[i]) - score(point, points[j]));
    const part = here >= 0 && there <= 0 && here > there ? here / (here - there) : 0.5;
    return at(i).map((x, d) => (x + part * (at(j)[d] - x)).toFixed(2));
  };
  let path = "";
  for (let first = 0; first < n * (n - 1); first++) {
    const corners = [first, first + 1, first + n + 1, first + n], kinds = corners.map((i) => points[i]);
    if (first % n === n - 1 || !kinds.includes(kind)) continue;
    const middle = new Set(kinds).size > 2 ? [at(first).map((x) => x + 0.5)] : []; // where three regions meet
    path += `M${corners.flatMap((i, c) => {
      const j = corners[(c + 1) % 4];
      if (points[i] !== kind) return points[j] === kind ? [border(i, j)] : [];
      return points[j] === kind ? [at(i)] : [at(i), border(i, j), ...middle];
    }).join(" ")}z`;
  }
  return path;
}

/** names puts the text of each kind into the largest square that has only this kind, unless another text is there. */
export function names(points, kinds) {
  const n = Math.sqrt(points.length), sizes = [], best = new Map(), placed = [];
  points.forEach((k, i) => {
    const around = i % n > 0 && i >= n ? [i - 1, i - n, i - n - 1] : [];
    const same = around.length > 0 && around.every((j) => points[j] === k);
    const size = sizes[i] = 1 + (same ? Math.min(...around.map((j) => sizes[j])) : 0);
    if (k >= 0 && size > (best.get(k)?.size ?? n / 10)) best.set(k, { k, size, x: ((i % n) + 1 - size / 2) / n, y: (Math.floor(i / n) + 1 - size / 2) / n });
  });
  for (const name of [...best.values()].sort((a, b) => b.size - a.size)) {
    if (placed.every(({ x, y }) => Math.abs(x - name.x) > 0.25 || Math.abs(y - name.y) > 0.12)) placed.push(name);
  }
  return placed.map(({ k, x, y }) => place(el("strong", { class: "name whole", "aria-hidden": "true" }, kinds[k].text), x, y));
}

/** mark shows the question on all plots. null is a value that is not on them. */
export function mark(across, up) {
  for (const marker of document.querySelectorAll(".plot .marker")) {
    marker.hidden = across === null || up === null;
    place(marker, across, 1 - up);
    marker.parentElement.querySelectorAll(".name").forEach((name) => makeWay(name, marker, up));
  }
}

/** makeWay moves a name towards the middle if the marker would lie on it. */
function makeWay(name, marker, up) {
  name.style.marginTop = 0;
  const [a, b] = [name, marker].map((element) => element.getBoundingClientRect());
  if (a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom) {
    name.style.marginTop = `${up > 0.5 ? b.bottom - a.top + 3 : b.top - a.bottom - 3}px`;
  }
}

/** explore lets people move over a plot, with a pointer or with keys. tell(point) returns the lines to show. */
export function explore(drawing, n, tell, choose) {
  const cursor = el("span", { class: "cursor", hidden: true }), tip = el("div", { class: "tip", hidden: true });
  let x = n >> 1, y = n >> 1;
  const move = (...to) => {
    [x, y] = to.map((value) => Math.min(Math.max(Math.round(value), 0), n - 1));
    tip.replaceChildren(...tell(y * n + x).map((text) => el("p", { class: "whole" }, text)));
    for (const element of [cursor, tip]) place(element, x / (n - 1), y / (n - 1)).hidden = false;
  };
  drawing.append(cursor, tip);
  drawing.onpointerleave = drawing.onblur = () => { cursor.hidden = tip.hidden = true; };
  drawing.onmousemove = ({ clientX, clientY }) => {
    const { left, top, width, height } = drawing.getBoundingClientRect();
    move(((n - 1) * (clientX - left)) / width, ((n - 1) * (clientY - top)) / height);
  };
  drawing.onclick = (event) => {
    drawing.onmousemove(event);
    choose(y * n + x);
  };
  drawing.onkeydown = (event) => {
    const step = { ArrowLeft: [-2, 0], ArrowRight: [2, 0], ArrowUp: [0, -2], ArrowDown: [0, 2], Enter: [0, 0] }[event.key];
    if (!step) return;
    event.preventDefault();
    move(x + step[0], y + step[1]);
    if (event.key === "Enter") choose(y * n + x);
    else document.getElementById("map-said").textContent = tell(y * n + x).join(". ");
  };
}
