// What follows from the store about the team's members.
import { store } from "../store/store.js";
import { sentence } from "../ui/format.js";

/**
 * @typedef {import("../store/types.js").Team} Team
 * @typedef {import("../store/types.js").Member} Member
 * @typedef {Member & {weight?: number, isMuted: boolean}} Peer
 */

/** @type {(team: Team) => Member[]} this node first */
export const everybody = ({ members, absent = [] }) => [...members, ...absent];

/** @type {(team: Team) => string} */
export const onlineCount = (team) => `${everybody(team).filter((m) => m.state !== "offline" || m.from_file).length} of ${everybody(team).length} online`;

/** @type {(m: Member) => boolean} whether it votes now, itself or by what it has lent */
export const canVote = (m) => !m.excluded && (m.state === "online" || (m.state === "offline" && Boolean(m.copy || m.from_file || m.lent_answers)));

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
  return everybody(team).map((m) => {
    const entry = byNode.get(m.id);
    return { ...m, weight: canVote(m) ? entry?.[hasShares ? "counts" : "weight"] : undefined, isMuted: Boolean(entry?.muted) };
  });
}

/**
 * nobodyVotes says why no teammate votes with this node although some are running, or returns "".
 * @param {Team} team
 */
export function nobodyVotes({ members: [, ...others] }) {
  const unfit = others.find((m) => m.state !== "offline" && !canVote(m));
  if (!unfit || others.some(canVote)) return "";
  return `No teammate can vote on ${store.card.target || "your target"}. ${unfit.name}: ${sentence(unfit.reason ?? "it predicts something else")}`;
}
