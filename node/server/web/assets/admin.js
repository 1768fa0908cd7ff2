// The team's administrator: the offer to become it, the warnings about it, and the recent removals.
import { watchSetup } from "./settings.js";
import { el, fill } from "./ui/dom.js";
import { timeOrDay } from "./ui/format.js";
import { banner, warnings } from "./ui/widgets.js";

/**
 * These fields are those of Members in node/api/team.go.
 * @typedef {object} Administration
 * @property {{id: string, name: string}} [admin]
 * @property {string[]} [admin_notes]
 * @property {{time: string, text: string, refused?: boolean}[]} [removals]
 * @property {string} [join_problem]
 *
 * @typedef {import("./members.js").Team} Team
 */

let areEquals = false; // the node has teammates, and no administrator

/** equalsNote warns a teacher whose class has begun without an administrator. */
export const equalsNote = () => (areEquals ? " The team has no administrator, so any member can remove you." : "");

/**
 * mayRemove reports whether this node's removals count.
 * @param {Team} [team]
 */
export const mayRemove = (team) => !team?.admin || team.admin.id === team.self;

/**
 * showAdmin takes the reply of GET /members.
 * @param {Team} team
 */
export function showAdmin(team) {
  const { members, absent = [], admin, admin_notes: notes = [], removals = [], join_problem: joinProblem } = team;
  const isAlone = members.length + absent.length === 1;
  document.body.classList.toggle("may-found", isAlone && !admin && !joinProblem);
  areEquals = !isAlone && !admin;
  document.body.classList.toggle("cannot-remove", !mayRemove(team));
  fill("admin-notes", banner(warnings(notes)));
  fill("removals", removals.length > 0 && [
    el("h3", null, "Recent removals"),
    el("ol", { class: "events" }, removals.map(({ time, text, refused }) =>
      el("li", { class: Boolean(refused) && "warn" }, el("time", { datetime: time }, timeOrDay(time)), el("span", null, text)))),
  ]);
}

/**
 * adminOffer makes a ticked checkbox for a teacher who is about to start a class. Only a team's founder can become its
 * administrator, so it is hidden once the node has teammates.
 * @param {string} id
 * @returns {{element: HTMLElement, isAccepted: () => boolean}}
 */
export function adminOffer(id) {
  const box = el("input", { id, type: "checkbox", checked: true });
  const title = "You become the team\u2019s administrator. That makes a new join link, so it is possible only before anybody has joined.";
  const element = el("label", { class: "admin-offer", title }, box, "Once I hand it out, only I can remove members (makes a new join link)");
  watchSetup(({ settings, flowers }) => { element.hidden = flowers || Boolean(settings["hand-out"]); });
  return { element, isAccepted: () => box.checked && element.offsetParent !== null };
}
