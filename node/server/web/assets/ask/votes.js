// Who said what, and how much it counted.
import { redraw } from "../store/store.js";
import { member, memberColour, tag } from "../ui/classes.js";
import { el, groupBy } from "../ui/dom.js";
import { grouped } from "../ui/format.js";
import { term } from "../ui/terms.js";
import { share, table } from "../ui/widgets.js";

/** @typedef {import("../store/types.js").Vote} Vote */

const longName = 15; // letters; a longer one gets a line of its own
const few = 5; // members keep their places; of more, those who count most come first
const mostShown = 12; // votes, until people ask for all

let showsAll = false;

/** @type {(vote: Vote) => number} In regression the owner sees the weight before trimming, which gives most votes 0%. */
const weightOf = (vote) => vote.untrimmed_weight ?? vote.weight ?? 0;

/** @param {string} text */
const below = (text) => el("small", { class: "muted whole", title: text }, text);

/**
 * @param {Vote[]} votes
 * @param {boolean} isFinal the weights are known only when all votes are counted
 */
export function voteTable(votes, isFinal) {
  const isDense = votes.length > few, isTeam = votes.length !== 1;
  const sorted = votes.toSorted((a, b) => a.name.localeCompare(b.name));
  if (isDense) sorted.sort((a, b) => weightOf(b) - weightOf(a));
  const layout = isDense ? "dense" : votes.some(({ name }) => name.length > longName) ? "long" : "";
  const heads = isTeam ? ["Member", "Prediction", term("Weight")] : ["Model", "Prediction", el("span", { class: "visually-hidden" }, "Weight")];
  const rows = sorted.map((vote) => {
    const hasRoom = !isDense || vote.name.length <= longName;
    return [
      [member(vote.name, votes), !vote.name.includes(vote.model) && hasRoom && below(vote.model)],
      saysView(vote),
      isFinal && isTeam && vote.outcome === "ok" && weightView(vote, votes),
    ];
  });
  const canFold = votes.length > mostShown;
  return el("div", { id: "votes", class: `votes ${layout} ${canFold && !showsAll ? "folded" : ""}` },
    table("Votes", heads, rows),
    canFold && el("button", { type: "button", class: "chip on-page", onclick: toggleAll }, showsAll ? "Show fewer" : `Show all ${votes.length} votes`));
}

function toggleAll() {
  showsAll = !showsAll;
  redraw();
}

/** @param {Vote} vote */
function saysView({ outcome, needed, down, skipped, label = "", prediction, probabilities }) {
  if (!outcome) return el("span", { class: "muted" }, "waiting\u2026");
  if (needed === false) return el("span", { class: "muted", title: "It cannot change the prediction." }, "not needed");
  if (outcome === "not asked") return el("span", { class: "muted" }, outcome);
  if (outcome !== "ok") return el("span", { class: "bad-text" }, down ? "down" : skipped ? "skipped as slow" : outcome);
  if (prediction !== undefined) return grouped(label);
  return [tag(label), probabilities && below(`p=${(probabilities[label] ?? 0).toFixed(2)}`)];
}

/**
 * @param {Vote} vote
 * @param {Vote[]} votes
 */
function weightView(vote, votes) {
  const weight = share(weightOf(vote), memberColour(vote.name, votes));
  if (vote.trimmed) return [weight, below("trimmed")];
  if (vote.lacks?.length === 3) return [weight, below(`did not get several features, such as ${vote.lacks[0]}`)]; // the list ends at 3
  if (vote.lacks) return [weight, below(`did not get ${vote.lacks.join(", ")}`)];
  return [weight, (vote.knows ?? 0) >= 1.5 / votes.length && below("has similar rows")]; // clearly more than the others
}

/**
 * silences says why members did not vote, each reason once, and only a few.
 * @param {Vote[]} votes
 */
export function silences(votes) {
  const silent = votes.filter(({ outcome, needed, reason }) => outcome !== "ok" && needed !== false && reason);
  return [...groupBy(silent, ({ reason }) => reason)].slice(0, few).map(([reason, same]) => {
    const names = same.length > few ? `${same.length} members` : same.map(({ name }) => name).join(", ");
    return el("p", { class: "small" }, same.length > 1 && "Each of ", `${names}: ${reason}`);
  });
}
