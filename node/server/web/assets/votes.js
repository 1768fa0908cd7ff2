// Who said what, and how much it counted.
import { el, groupBy, member, memberColour, share, table, tag } from "./dom.js";
import { grouped } from "./number.js";
import { term } from "./terms.js";

const longName = 15; // letters; a longer one gets a line of its own
const few = 5; // members keep their places; of more, those who count most come first
const mostShown = 12; // votes, until people ask for all

let showsAll = false;

/**
 * weightOf returns a vote's weight. In regression the owner sees that before trimming, which gives most votes 0%.
 * @param {{weight?: number, untrimmed_weight?: number}} vote
 */
const weightOf = (vote) => vote.untrimmed_weight ?? vote.weight ?? 0;

/** voteTable shows votes. One without an outcome is still on its way. Weights are final only when all are counted. */
export function voteTable(votes, counted) {
  const sorted = votes.toSorted((a, b) => a.name.localeCompare(b.name));
  if (votes.length > few) sorted.sort((a, b) => weightOf(b) - weightOf(a));
  const layout = votes.length > few ? "dense" : votes.some((vote) => vote.name.length > longName) ? "long" : "";
  const isFolded = votes.length > mostShown && !showsAll;
  return el("div", { class: `votes ${layout} ${isFolded ? "folded" : ""}`, id: "votes" }, table("Votes", votes.length === 1 ? ["Model", "Prediction", el("span", { class: "visually-hidden" }, "Weight")] : ["Member", "Prediction", term("Weight")], sorted.map((vote) => [
    [member(vote.name), !vote.name.includes(vote.model) && (layout !== "dense" || vote.name.length <= longName) && below(vote.model)],
    says(vote),
    counted && votes.length > 1 && vote.outcome === "ok" && [
      share(weightOf(vote), memberColour(vote.name)),
      vote.trimmed ? below("trimmed") : vote.lacks ? below(`did not get ${vote.lacks.join(", ")}`)
        : vote.knows >= 1.5 / votes.length && below("has similar rows"), // clearly more than the others
    ],
  ])), votes.length > mostShown && foldButton(votes.length));
}

/**
 * foldButton shows all votes, or only those that count most.
 * @param {number} count of the votes
 */
function foldButton(count) {
  const text = () => (showsAll ? "Show fewer" : `Show all ${count} votes`);
  return el("button", { type: "button", class: "chip on-page", onclick: ({ target }) => {
    showsAll = !showsAll;
    target.parentElement.classList.toggle("folded", !showsAll);
    target.textContent = text();
  } }, text());
}

const below = (text) => el("small", { class: "muted whole", title: text }, text);

function says({ outcome, needed, down, skipped, label, prediction, probabilities }) {
  if (!outcome) return el("span", { class: "muted" }, "waiting\u2026");
  if (needed === false) return el("span", { class: "muted", title: "It cannot change the prediction." }, "not needed");
  if (outcome === "not asked") return el("span", { class: "muted" }, outcome);
  if (outcome !== "ok") return el("span", { class: "bad-text" }, down ? "down" : skipped ? "skipped as slow" : outcome);
  if (prediction !== undefined) return grouped(label);
  return [tag(label), probabilities && below(`p=${(probabilities[label] ?? 0).toFixed(2)}`)];
}

/** silences says why members did not vote, each reason once, and only a few. */
export function silences(votes) {
  const silent = votes.filter((vote) => vote.outcome !== "ok" && vote.needed !== false && vote.reason);
  return [...groupBy(silent, (vote) => vote.reason)].slice(0, few).map(([reason, same]) =>
    el("p", { class: "small" }, same.length > 1 && "Each of ",
      `${same.length > few ? `${same.length} members` : same.map((vote) => vote.name).join(", ")}: ${reason}`));
}
