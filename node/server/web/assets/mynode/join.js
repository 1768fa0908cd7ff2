// The dialog for joining a team with the line of a teammate. The node lists what an invitation changes, and asks first.
import { showTab } from "../shell/tabs.js";
import { change, isChanging } from "../store/settings.js";
import { afterDrawing, isAlone, savedSettings, store } from "../store/store.js";
import { byId, dialogOf, el, showDialog } from "../ui/dom.js";
import { clearOutcomes, outcome } from "../ui/outcome.js";
import { onEdit, onSubmit } from "../ui/render.js";
import { closePreview } from "./preview.js";

const form = { line: "", name: "" };

export function offerJoining() {
  if (!isChanging()) clearOutcomes("join-outcome");
  showDialog("joining");
}

export const joinForm = () => el("form", { class: "stack", ...onSubmit(join) },
  el("h2", { id: "joining-title" }, "Join a team"),
  el("label", { class: "above" }, "Paste the line that your teacher or teammate sent you",
    field("line", { required: true, autofocus: true, placeholder: "caucus serve --join \u2026" })),
  el("label", { class: "above" }, "Your name, as the others will see it", field("name", { autocapitalize: "off", placeholder: savedSettings().name })),
  el("div", { class: "actions" },
    el("button", { id: "join-now", class: "primary" }, "Join"),
    el("button", { type: "button", class: "cancel", onclick: () => dialogOf("joining").close() }, "Cancel")),
  outcome("join-outcome"));

/** @type {(key: keyof form, attributes: Record<string, unknown>) => HTMLElement} */
const field = (key, attributes) =>
  el("input", { id: `join-${key}`, value: form[key], autocomplete: "off", spellcheck: "false", ...attributes, ...onEdit((text) => { form[key] = text; }) });

async function join() {
  const hasJoined = await change({ join: form.line.trim(), name: form.name.trim() || undefined }, "join-outcome", {
    done(setup) {
      form.line = "";
      dialogOf("joining").close();
      closePreview();
      showTab("setup");
      return { ...welcome(setup), holds: () => !isAlone() && !store.team?.link_outdated };
    },
  });
  if (!hasJoined) afterDrawing(() => byId("join-outcome").textContent && showDialog("joining")); // it may have been closed, and has the problem
}

/** @param {import("../store/types.js").Setup} setup */
function welcome({ taken, flowers }) {
  if (taken) return { place: "data-outcome", focus: "data-outcome", text: `You are in the team. The table from ${taken} has arrived.` };
  if (flowers) return { place: "data-outcome", focus: "data-table", text: "You are in the team. No table was handed out, so your model is still trained on Iris." };
  return { place: "team-outcome", focus: "team-outcome", text: "You are in the team." };
}
