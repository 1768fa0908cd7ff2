// What follows from the store about the team's members.
import { store } from "../store/store.js";
import { sentence } from "../ui/format.js";

/**
 * @typedef {import("../store/types.js").Team} Team
 * @typedef {import("../store/types.js").Member} Member
 * @typedef {Member & {weight?: number, isMuted: boolean}} Peer
 */

/** @type {(team: Team) => Member[]} this node first. For a removed one, the old team only seems to be offline */
export const everybody = ({ members, absent = [], link_outdated: isRemoved }) =>
  [...members, ...absent].filter((m) => !isRemoved || m.state !== "offline" || hasLent(m));

/** @type {(m: Member) => boolean} */
const hasLent = (m) => Boolean(m.copy || m.from_file || m.lent_answers);

/** @type {(m: Member) => boolean} whether "Predict locally" keeps it from voting */
export const isNotAsked = (m) => (store.keepsHere || Boolean(store.card.here)) && m.state === "online" && m.id !== store.team?.self && !hasLent(m);

/** @type {(team: Team) => string} */
export const onlineCount = (team) => `${everybody(team).filter((m) => m.state !== "offline" || m.from_file).length} of ${everybody(team).length} online`;

/** @type {(m: Member) => boolean} whether it votes now, itself or by what it has lent */
export const canVote = (m) => !m.excluded && !isNotAsked(m) && (m.state === "online" || (m.state === "offline" && hasLent(m)));

/** @type {(team: Team) => boolean} whether this node's removals count */
export const mayRemove = ({ admin, self }) => !admin || admin.id === self;

/** @type {(m: Member) => string | undefined} the status of a member with another protocol */
export const versionStatus = ({ incompatible }) => incompatible && { older: "must update", newer: "newer version" }[incompatible];

/**
 * peersOf adds the weights to the members. Their mean shares are known only if there are rows to measure on.
 * @param {Team} team
 * @returns {Peer[]}
 */
export function peersOf(team) {
  const weighted = store.weights?.members ?? [];
  const hasShares = weighted.some(({ counts }) => counts > 0), byNode = new Map(weighted.map((entry) => [entry.node, entry]));
  const weightOf = (/** @type {Member} */ m) => (canVote(m) ? byNode.get(m.id)?.[hasShares ? "counts" : "weight"] : undefined);
  const all = everybody(team), total = all.some(isNotAsked) ? all.reduce((sum, m) => sum + (weightOf(m) ?? 0), 0) : 1;
  return all.map((m) => {
    const weight = weightOf(m);
    return { ...m, weight: weight && weight / total, isMuted: Boolean(byNode.get(m.id)?.muted) };
  });
}

/**
 * nobodyVotes says that no teammate votes with this node although some are running, or returns "".
 * @param {Team} team
 * @param {boolean} isExplained the page says elsewhere how their tables differ
 */
export function nobodyVotes({ members: [, ...others] }, isExplained) {
  const unfit = others.find((m) => m.state !== "offline" && !canVote(m));
  if (!unfit || others.some(canVote)) return "";
  if (isNotAsked(unfit)) return "No teammate votes: \u201cPredict locally\u201d is on, and none has lent a model.";
  const reason = !isExplained && unfit.reason ? ` ${unfit.name}: ${sentence(unfit.reason)}` : "";
  return `No teammate can vote on ${store.card.target || "your target"}.${reason}`;
}
