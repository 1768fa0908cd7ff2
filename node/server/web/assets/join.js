// The team of the node: joining with the line of a teammate, inviting, and handing out a table.
import { byId, el } from "./dom.js";
import { nameForm } from "./name.js";
import { clearOutcome, outcome } from "./outcome.js";
import { change, watchSetup } from "./settings.js";
import { switchFor } from "./switches.js";
import { showTab } from "./tabs.js";

const line = el("input", { id: "join-line", required: true, autofocus: true, autocomplete: "off", spellcheck: "false", placeholder: "caucus serve --join \u2026" });
const name = el("input", { id: "join-name", autocomplete: "off", autocapitalize: "off", spellcheck: "false" });

const dialog = el("dialog", { id: "joining", class: "narrow", "aria-labelledby": "joining-title" },
  el("form", { class: "stack", onsubmit: join },
    el("h2", { id: "joining-title" }, "Join a team"),
    el("label", { class: "above" }, "Paste the line that your teacher or teammate sent you", line),
    el("label", { class: "above" }, "Your name, as the others will see it", name),
    el("div", { class: "actions" },
      el("button", { id: "join-now", class: "primary" }, "Join"),
      el("button", { type: "button", class: "cancel", onclick: () => dialog.close() }, "Cancel")),
    outcome("join-outcome")));

export function teamPart() {
  document.body.append(dialog);
  watchSetup(({ settings, flowers, taken }) => {
    name.placeholder = settings.name ?? "";
    byId("team-hand-out").hidden = flowers || Boolean(taken);
    byId("team-invite").hidden = Boolean(settings["hand-out"]); // that switch has its own button
  });
  return el("section", { id: "my-team", class: "stack" },
    el("h2", null, "Your team"),
    el("div", { class: "actions" },
      el("p", { class: "muted" }, el("span", { class: "if-alone" }, "No teammate is online."), el("span", { class: "in-team" }, "Your node is in a team.")),
      el("button", { id: "team-join", "aria-haspopup": "dialog", onclick: offerJoining }, "Join ", el("span", { class: "if-alone" }, "a"), el("span", { class: "in-team" }, "another"), " team"),
      el("button", { id: "team-invite", "aria-haspopup": "dialog", onclick: () => byId("invite").click() }, "Invite")),
    nameForm("team"),
    switchFor("hand-out", "team"),
    outcome("team-outcome"));
}

/** offerJoining asks for the line and a name. */
export function offerJoining() {
  if (!byId("join-outcome").querySelector("progress")) clearOutcome("join-outcome");
  dialog.showModal();
}

/** @param {Event} event */
async function join(event) {
  event.preventDefault();
  const hasJoined = await change({ join: line.value.trim(), name: name.value.trim() || undefined }, "join-outcome", (setup) => {
    dialog.close();
    byId("preview").hidden = true;
    showTab(byId("to-setup"));
    return welcomeToTeam(setup);
  });
  if (hasJoined) line.value = "";
  else if (!dialog.open && byId("join-outcome").textContent) dialog.showModal(); // it was closed meanwhile, and has the problem
}

/**
 * @param {import("./settings.js").Setup} setup
 * @returns {import("./outcome.js").Done}
 */
function welcomeToTeam({ taken, flowers }) {
  if (taken) return { outcome: "data-outcome", focus: "data-outcome", text: `You are in the team. The table of ${taken} has arrived, and your model has learnt from it.` };
  if (flowers) return { outcome: "data-outcome", focus: "data-table", text: "You are in the team. No table was handed out, so you can bring your own data." };
  return { outcome: "team-outcome", focus: "team-outcome", text: "You are in the team." };
}
