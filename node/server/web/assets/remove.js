// Removes a member, after a dialog that asks whether the offline members stay.
import { call } from "./api.js";
import { byId, el, sentence } from "./dom.js";

/**
 * These types are those of node/api/team.go.
 * @typedef {{id: string, name: string}} MemberKey
 * @typedef {{keep_offline: boolean, shown: MemberKey[]}} RemoveOptions
 * @typedef {{name: string, unconfirmed?: string[], kept?: string[], note?: string}} Removed
 */

/**
 * confirmRemoval returns the chosen options, or null after Cancel or Escape.
 * @param {MemberKey} member
 * @param {MemberKey[]} offline
 * @returns {Promise<RemoveOptions | null>}
 */
function confirmRemoval(member, offline) {
  const keep = el("input", { id: "keep-offline", type: "checkbox" });
  const keys = offline.map(({ id, name }) => `${name} (${id.slice(0, 4)})`).join(", ");
  const labels = { "aria-labelledby": "removal-title", "aria-describedby": "removal-text" };
  const dialog = el("dialog", { id: "removal", class: "stack narrow", role: "alertdialog", ...labels },
    el("h2", { id: "removal-title" }, `Remove ${member.name}?`),
    el("p", { id: "removal-text" }, "It can come back only with a new join link."),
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
function describeRemoval({ name, unconfirmed, kept, note }) {
  let text = `${name} is removed.`;
  if (note) text += ` ${note}`;
  if (kept?.length) text += ` ${kept.join(", ")} will get the new join link automatically, with Caucus 0.10.0 or later.`;
  if (unconfirmed?.length) text += ` Send the new join link to ${unconfirmed.join(", ")}: they did not get it.`;
  return text;
}

/** @param {MemberKey} member */
export async function remove(member) {
  let text;
  try {
    /** @type {{keepable?: MemberKey[]}} */
    const { keepable = [] } = await call(`/members?removing=${encodeURIComponent(member.id)}`);
    const options = await confirmRemoval(member, keepable.filter(({ id }) => id !== member.id));
    if (!options) return;
    text = describeRemoval(await call(`/members/${encodeURIComponent(member.id)}/remove`, options));
  } catch (problem) {
    text = sentence(/** @type {Error} */ (problem).message);
  }
  byId("removed").textContent = text;
  byId("removed").focus(); // the button is gone
}
