// Removes a member, after a dialog that asks whether the offline members stay.
import { call } from "../store/api.js";
import { store } from "../store/store.js";
import { agrees } from "../ui/confirm.js";
import { el } from "../ui/dom.js";
import { showDone, showProblem } from "../ui/outcome.js";
import { everybody } from "./roster.js";

/**
 * @typedef {import("../store/types.js").MemberKey} MemberKey
 * @typedef {{keep_offline: boolean, shown: MemberKey[]}} RemoveOptions
 * @typedef {{name: string, unconfirmed?: string[], kept?: string[], locked_out?: string[], incompatible?: string[],
 *   note?: string, warning?: string}} Removed
 */

/**
 * outOfReach warns that a removal misses the members with another protocol.
 * @param {string[]} names
 * @param {string} removed
 */
const outOfReach = (names, removed) => `The removal does not reach members with an incompatible version: ${names.join(", ")}. ` +
  `Until they have the same version as this node, they may still serve ${removed}, and cannot use the new link.`;

/**
 * confirmRemoval returns the chosen options, or null after Cancel or Escape.
 * @param {MemberKey} member
 * @param {MemberKey[]} offline
 * @param {string} warning
 * @returns {Promise<RemoveOptions | null>}
 */
async function confirmRemoval(member, offline, warning) {
  const keep = el("input", { id: "keep-offline", type: "checkbox" });
  const keys = offline.map(({ id, name }) => `${name} (${id.slice(0, 4)})`).join(", ");
  const isAgreed = await agrees({
    title: `Remove ${member.name}?`,
    text: `It can come back only with a new join link.\n${warning}`,
    yes: "Remove",
    more: offline.length > 0 && [
      el("label", null, keep, ` Keep the offline members: ${keys}`),
      el("p", { class: "muted" }, "Otherwise they need the new link, too. Keep them only if you know them all."),
    ],
  });
  return isAgreed ? { keep_offline: keep.checked, shown: offline } : null;
}

/** @param {Removed} reply */
function describeRemoval({ name, unconfirmed, kept, locked_out: lockedOut, incompatible, note, warning }) {
  let text = `${name} is removed.`;
  if (note) text += ` ${note}`;
  if (warning) { // without the relay, the new link may not get them in
    if (kept?.length) text += ` These stay in the team: ${kept.join(", ")}.`;
    if (unconfirmed?.length) text += ` These were not reached: ${unconfirmed.join(", ")}.`;
    text += ` ${warning}`;
  } else {
    if (kept?.length) text += ` ${kept.join(", ")} will get the new join link automatically.`;
    if (unconfirmed?.length) text += ` Send the new join link to ${unconfirmed.join(", ")}: they did not get it.`;
  }
  if (lockedOut?.length) text += ` These stay locked out: ${lockedOut.join(", ")}. Send the new link to any whom a teammate has invited again.`;
  if (incompatible?.length) text += ` ${outOfReach(incompatible, name)}`;
  return text;
}

/** @param {MemberKey} member */
export async function remove(member) {
  const place = "members-outcome";
  try {
    /** @type {import("../store/types.js").Team} */
    const team = await call(`/members?removing=${encodeURIComponent(member.id)}`);
    const incompatible = everybody(team).filter((m) => m.incompatible && m.id !== member.id).map((m) => m.name);
    const warnings = [incompatible.length > 0 && outOfReach(incompatible, member.name), team.removal_warning];
    const offline = (team.keepable ?? []).filter(({ id }) => id !== member.id);
    const options = await confirmRemoval(member, offline, warnings.filter(Boolean).join("\n"));
    if (!options) return;
    const text = describeRemoval(await call(`/members/${encodeURIComponent(member.id)}/remove`, options));
    showDone({ place, text, focus: place, holds: () => !store.team?.members.some((m) => m.id === member.id && !m.from_file) });
  } catch (problem) {
    showProblem(place, problem);
  }
}
