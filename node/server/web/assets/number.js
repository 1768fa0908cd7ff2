// What is different if the team predicts a number. Then answers have no shares of labels.
import { el, memberColour, place } from "./dom.js";
import { numberField, typedNumber } from "./numberfield.js";
import { term } from "./terms.js";

/** isNumber reports whether an ensemble prediction is a number. */
export const isNumber = ({ prediction, shares }) => prediction !== null && Object.keys(shares).length === 0;

/** rounded writes a number with the digits that an error allows: 182,000 for 182034.27 if that is 18,400 off. */
export function rounded(x, off) {
  const unit = 10 ** (Math.floor(Math.log10(off || Math.abs(x) / 1000 || 1)) - 1);
  return Number((Math.round(x / unit) * unit).toPrecision(12)).toLocaleString("en", { maximumFractionDigits: 12 });
}

/** grouped writes the text of a number for people: 182,000. */
export const grouped = (text) => text.replace(/\d+/, (whole) => whole.replace(/\B(?=(\d{3})+$)/g, ","));

/** numberLine shows the votes on one line, with the ensemble prediction and its interval. */
export function numberLine({ votes, prediction, interval = [] }) {
  const voted = votes.filter((vote) => vote.prediction !== undefined).sort((a, b) => a.prediction - b.prediction);
  const all = [prediction, ...interval, ...voted.map((vote) => vote.prediction)];
  const low = Math.min(...all), width = Math.max(...all) - low;
  const at = (x) => (width ? 0.08 + (0.84 * (x - low)) / width : 0.5);
  const [from, to] = interval, text = (x) => rounded(x, to - from);
  const band = interval.length > 0 && place(el("span", { class: "band" }), at((from + to) / 2), 0.5);
  if (band) band.style.width = `${100 * (at(to) - at(from))}%`;
  const crowded = voted.some((vote, i) => i > 0 && at(vote.prediction) - at(voted[i - 1].prediction) < 0.025);
  return el("div", null,
    el("div", { class: "number-line", "aria-hidden": "true" }, band,
      place(el("span", { class: "joint" }), at(prediction), 0.5),
      voted.map((vote, i) => place(el("span", { class: `swatch dot ${memberColour(vote.name)}`, title: `${vote.name}: ${grouped(vote.label)}` }),
        at(vote.prediction), crowded ? 0.25 * (1 + (i % 3)) : 0.5)),
      at(to) - at(from) > 0.2 && interval.map((x) => place(el("span", { class: "tick across" }, text(x)), at(x), 1))),
    band && el("p", { class: "small" }, term("90% prediction interval"), `: ${text(from)} to ${text(to)}`));
}

/** askNumber lets people type the right number. */
export const askNumber = (give) => el("form", { class: "inline", onsubmit: (event) => {
  event.preventDefault();
  give(typedNumber(event.target.elements.right)).then((done) => { if (done) event.target.replaceChildren("Saved."); });
} }, numberField({ name: "right", required: true, "aria-label": "True value" }), el("button", { class: "chip" }, "Save"));

const steps = 8;

/** inSteps returns the kinds of a map of numbers, which are ranges, the layer of the ensemble prediction, and a function for that of a vote. */
export function inSteps({ results }) {
  const numbers = results.map((result) => result.prediction), all = numbers.filter((x) => x !== null);
  const low = Math.min(...all), width = (Math.max(...all) - low) / steps;
  const middle = (k) => low + (k + 0.5) * width;
  const layer = (values) => ({
    points: values.map((x) => (x === null ? -1 : Math.min(Math.max(Math.floor((x - low) / (width || 1)), 0), steps - 1))),
    score: (i, k) => (k < 0 ? NaN : -((values[i] - middle(k)) ** 2)),
  });
  return {
    kinds: Array.from({ length: steps }, (_, k) => ({ text: rounded(middle(k), 3 * width), colour: `shade shade-${k}` })),
    joint: layer(numbers),
    layerOf: (vote) => layer(vote.predictions),
  };
}
