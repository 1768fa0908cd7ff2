// Removes a member, after a dialog that asks whether the offline members stay.
import { call } from "./store/api.js";
import { byId, el } from "./ui/dom.js";
import { sentence } from "./ui/format.js";

/**
 * These types are those of node/api/team.go.
 * @typedef {{id: string, name: string}} MemberKey
 * @typedef {{keep_offline: boolean, shown: MemberKey[]}} RemoveOptions
 * @typedef {{name: string, unconfirmed?: string[], kept?: string[], incompatible?: string[], note?: string}} Removed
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
 * @param {string[]} incompatible
 * @returns {Promise<RemoveOptions | null>}
 */
function confirmRemoval(member, offline, incompatible) {
  const keep = el("input", { id: "keep-offline", type: "checkbox" });
  const keys = offline.map(({ id, name }) => `${name} (${id.slice(0, 4)})`).join(", ");
  const labels = { "aria-labelledby": "removal-title", "aria-describedby": "removal-text" };
  const dialog = el("dialog", { id: "removal", class: "stack narrow", role: "alertdialog", ...labels },
    el("h2", { id: "removal-title" }, `Remove ${member.name}?`),
    el("p", { id: "removal-text" }, "It can come back only with a new join link."),
    incompatible.length > 0 && el("p", null, outOfReach(incompatible, member.name)),
    offline.length > 0 && [
      el("label", null, keep, ` Keep the offline members: ${keys}`),
      el("p", { class: "muted" }, "Otherwise they need the new link, too. Keep them only if you know them all."),
    ],
    el("form", { method: "dialog", class: "actions" },
      el("button", { class: "primary", value: "yes" }, "Remove"),
      el("button", { autofocus: true }, "Cancel")));
  document.body.append(dialog);
  dialog.showModal();
  return new Promise((resolve) => {
    dialog.onclose = () => {
      dialog.remove();
      resolve(dialog.returnValue === "yes" ? { keep_offline: keep.checked, shown: offline } : null);
    };
  });
}

/** @param {Removed} reply */
function describeRemoval({ name, unconfirmed, kept, incompatible, note }) {
  let text = `${name} is removed.`;
  if (note) text += ` ${note}`;
  if (kept?.length) text += ` ${kept.join(", ")} will get the new join link automatically.`;
  if (unconfirmed?.length) text += ` Send the new join link to ${unconfirmed.join(", ")}: they did not get it.`;
  if (incompatible?.length) text += ` ${outOfReach(incompatible, name)}`;
  return text;
}

/** @param {MemberKey} member */
export async function remove(member) {
  let text;
  try {
    /** @type {import("./members.js").Team & {keepable?: MemberKey[]}} */
    const { members, absent = [], keepable = [] } = await call(`/members?removing=${encodeURIComponent(member.id)}`);
    const incompatible = [...members, ...absent].filter((m) => m.incompatible && m.id !== member.id).map((m) => m.name);
    const options = await confirmRemoval(member, keepable.filter(({ id }) => id !== member.id), incompatible);
    if (!options) return;
    text = describeRemoval(await call(`/members/${encodeURIComponent(member.id)}/remove`, options));
  } catch (problem) {
    text = sentence(/** @type {Error} */ (problem).message);
  }
  byId("removed").textContent = text;
  byId("removed").focus(); // the button is gone
}
