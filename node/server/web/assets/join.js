// Step 3, the team: joining with the line of a teammate, inviting, and handing out a table.
import { mailPart } from "./mail.js";
import { teamSize } from "./members.js";
import { nameForm } from "./name.js";
import { clearOutcome, outcome } from "./outcome.js";
import { change, watchSetup } from "./settings.js";
import { showTab } from "./shell/tabs.js";
import { fold, step } from "./steps.js";
import { switchFor } from "./switches.js";
import { byId, el, fill } from "./ui/dom.js";
import { testPart } from "./uploads.js";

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
    byId("team-hand-out").hidden = flowers;
    byId("hand-out-later").hidden = !flowers;
    byId("hidden-test").hidden = Boolean(taken);
    byId("team-invite").hidden = Boolean(settings["hand-out"]); // that switch has its own button
    byId("team-invite").classList.toggle("primary", !flowers);
    byId("team-ask").classList.toggle("primary", !taken && !settings["hand-out"]);
    fill("team-self", `You are ${settings.name}.`);
  });
  return step("my-team", 3, "Team",
    el("div", null, teamSize, el("p", { id: "team-self", class: "muted" })),
    el("div", { class: "actions" },
      el("button", { id: "team-ask", class: "in-team", onclick: goToAsk }, "Get a prediction"),
      el("button", { id: "team-invite", "aria-haspopup": "dialog", onclick: () => byId("invite").click() }, "Invite", el("span", { class: "if-alone" }, " a teammate")),
      el("button", { id: "team-join", class: "link", "aria-haspopup": "dialog", onclick: offerJoining },
        "Join ", el("span", { class: "if-alone" }, "a"), el("span", { class: "in-team" }, "another"), " team")),
    outcome("team-outcome"),
    el("div", { id: "hidden-test", class: "stack" },
      el("div", null, el("h3", null, "Hidden test"),
        el("p", { class: "muted small" }, "Ranks the team on a leaderboard.", el("span", { id: "hand-out-later" }, " To hand one out, first add your data in step 1."))),
      switchFor("hand-out", "team")),
    el("div", { class: "folds" }, fold("my-name", "Change your name", nameForm("team")), testPart(), mailPart()));
}

function goToAsk() {
  showTab("ask");
  byId("to-ask").focus();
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
    showTab("setup");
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
  if (taken) return { outcome: "data-outcome", focus: "data-outcome", text: `You are in the team. The table from ${taken} has arrived.` };
  if (flowers) return { outcome: "data-outcome", focus: "data-table", text: "You are in the team. No table was handed out, so your model is still trained on Iris." };
  return { outcome: "team-outcome", focus: "team-outcome", text: "You are in the team." };
}
