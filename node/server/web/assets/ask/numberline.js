// The votes of a regression on one line, with the ensemble prediction and its interval.
import { memberColour } from "../ui/classes.js";
import { el, place, styled } from "../ui/dom.js";
import { grouped, rounded } from "../ui/format.js";
import { term } from "../ui/terms.js";

/** @param {import("../store/types.js").Consensus} answer */
export function numberLine({ votes, prediction, interval = [] }) {
  const voted = votes.flatMap(({ name, label = "", prediction: x }) => (x === undefined ? [] : [{ name, label, x }])).sort((a, b) => a.x - b.x);
  const joint = prediction ?? 0, all = [joint, ...interval, ...voted.map(({ x }) => x)];
  const low = Math.min(...all), width = Math.max(...all) - low;
  const at = (/** @type {number} */ x) => (width ? 0.08 + (0.84 * (x - low)) / width : 0.5);
  const [from, to] = interval, hasInterval = interval.length > 0;
  const text = (/** @type {number} */ x) => rounded(x, to - from);
  const isCrowded = voted.some(({ x }, i) => i > 0 && at(x) - at(voted[i - 1].x) < 0.025);
  const dots = voted.map(({ name, label, x }, i) => place(
    el("span", { class: `swatch dot ${memberColour(name, votes)}`, title: `${name}: ${grouped(label)}` }),
    at(x), isCrowded ? 0.25 * (1 + (i % 3)) : 0.5));
  return el("div", null,
    el("div", { class: "number-line", "aria-hidden": "true" },
      hasInterval && styled(place(el("span", { class: "band" }), at((from + to) / 2), 0.5), { width: `${100 * (at(to) - at(from))}%` }),
      place(el("span", { class: "joint" }), at(joint), 0.5),
      dots,
      at(to) - at(from) > 0.2 && interval.map((x) => place(el("span", { class: "tick across" }, text(x)), at(x), 1))),
    hasInterval && el("p", { class: "small" }, term("90% prediction interval"), `: ${text(from)} to ${text(to)}`));
}
