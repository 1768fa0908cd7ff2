// Leaving the team. The node then has a team of its own, with a new invitation.
import { showTab } from "../shell/tabs.js";
import { call } from "../store/api.js";
import { privacySentence, store, until } from "../store/store.js";
import { agrees } from "../ui/confirm.js";
import { el } from "../ui/dom.js";
import { sentence } from "../ui/format.js";
import { showDone, showProblem, showProgress } from "../ui/outcome.js";
import { everybody } from "./roster.js";

/** hasTeam reports whether there is a team to leave, or a join to give up. A member from a file is no teammate. */
function hasTeam() {
  const { team } = store;
  return Boolean(team && (team.join_problem || team.link_outdated || everybody(team).slice(1).some((m) => m.url || !m.from_file)));
}

/**
 * leaveButton has the id PLACE-leave, and shows what happens in PLACE-outcome.
 * @param {string} place
 * @param {string} look a CSS class
 */
export const leaveButton = (place, look) => hasTeam() && el("button", { id: `${place}-leave`, class: look, "aria-haspopup": "dialog",
  onclick: async () => await agrees({ title: "Leave your team?", text: privacySentence("leave"), yes: "Leave team" }) && leave(`${place}-outcome`),
}, "Leave team");

/** startAfresh is for a node that was removed. */
export async function startAfresh() {
  if (!await agrees({ title: "Start a new team?", text: privacySentence("leave"), yes: "Start a new team" })) return;
  showTab("team");
  await leave("members-outcome");
}

/** @param {string} place of the outcome */
async function leave(place) {
  showProgress(place, "Leaving");
  try {
    /** @type {import("../store/types.js").Team} */
    const { join_link: link, leave_note: note } = await call("/leave", {});
    const holds = () => store.team?.join_link === link && !hasTeam();
    await until(() => !hasTeam() || store.connection !== "online");
    showDone({ place, focus: place, holds, text: ["You have left the team. To start a new one, press Invite.", note && sentence(note)].filter(Boolean).join("\n") });
  } catch (problem) {
    showProblem(place, problem);
  }
}
