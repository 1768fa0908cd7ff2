// The switches that decide what leaves the node. One that lets more leave asks first, in the node's words.
import { keepHere } from "../store/connection.js";
import { change } from "../store/settings.js";
import { privacySentence, redraw, savedSettings, store } from "../store/store.js";
import { offerInvitation } from "../team/invite.js";
import { everybody } from "../team/roster.js";
import { agrees } from "../ui/confirm.js";
import { el } from "../ui/dom.js";
import { sentence } from "../ui/format.js";
import { outcome } from "../ui/outcome.js";
import { fieldOf } from "../ui/render.js";
import { message } from "../ui/widgets.js";

/** @typedef {import("../store/types.js").Switch} Switch */

/** @type {Record<Switch, string>} */
const titles = {
  "hand-out": "Hand out my table",
  lend: "Lend my model",
  "send-rows": "Send my rows",
  tunnel: "Open a tunnel to the Internet",
  here: "Predict locally",
  "members-only": "Members only",
};

/**
 * The switches that only restrict have these short texts, and the node's sentence as their tooltip.
 * @type {Partial<Record<Switch, string>>}
 */
const restrictions = { here: "Never send inputs to teammates.", "members-only": "Guests need the password." };

let wantsAdmin = true;

/** @param {Switch} name */
const titleOf = (name) => (name === "lend" && store.setup?.lends_answers ? "Lend my predictions" : titles[name]);

/** isOnlyInBrowser reports whether "Predict locally" is on only by the box of the tab "Ask". */
const isOnlyInBrowser = () => store.keepsHere && !savedSettings().here;

/**
 * switchView makes a switch with the id PLACE-NAME. It moves only when the node has changed.
 * @param {Switch} name
 * @param {string} place
 */
export function switchView(name, place) {
  const id = `${place}-${name}`, about = sentence(store.setup?.switches[name] ?? "");
  const isOn = Boolean(savedSettings()[name]) || name === "here" && store.keepsHere;
  const onchange = () => {
    redraw();
    flip(name, id, !isOn);
  };
  return [
    el("div", { id, class: "switch stack" },
      el("div", null,
        el("label", null, el("input", { type: "checkbox", role: "switch", checked: isOn, "aria-describedby": `${id}-about ${id}-state`, onchange }), titleOf(name)),
        el("p", { id: `${id}-about`, class: "muted small", title: restrictions[name] && about }, restrictions[name] ?? about)),
      el("div", { id: `${id}-state`, class: "state-line", role: "status" }, stateOf(name, id)),
      name === "hand-out" && isOn && el("button", { id: `${id}-invite`, class: "primary", "aria-haspopup": "dialog", onclick: offerInvitation }, "Invite your class"),
      outcome(`${id}-outcome`)),
    name === "hand-out" && !isOn && mayBecomeAdmin() && adminOffer(`${place}-admin`),
  ];
}

/**
 * stateOf says how the node's real state differs from what its switch suggests.
 * @param {Switch} name
 * @param {string} id
 */
function stateOf(name, id) {
  const problem = store.team?.tunnel_problem;
  if (name === "tunnel") return problem && message("bad", `The tunnel is not open: ${problem}\nYour node keeps trying.`);
  if (name !== "here") return privacySentence(name) && message("warn", privacySentence(name));
  return isOnlyInBrowser() && el("div", { class: "banner actions" },
    el("p", null, privacySentence("here in a browser")),
    el("button", { id: `${id}-node`, class: "chip", onclick: () => flip(name, id, true) }, "Turn on for the whole node"));
}

/**
 * @param {Switch} name
 * @param {string} id
 * @param {boolean} on
 */
async function flip(name, id, on) {
  if (name === "here" && !on && isOnlyInBrowser()) {
    if (await agrees({ ...questionFor(name, on), text: privacySentence("here off in a browser") })) keepHere(false);
    return;
  }
  const handsOut = name === "hand-out" && on;
  change({ [name]: on, admin: handsOut && mayBecomeAdmin() && wantsAdmin || undefined }, `${id}-outcome`, {
    question: questionFor(name, on),
    done() {
      if (name === "here" && !on) keepHere(false);
      return { focus: handsOut ? `${id}-invite` : undefined };
    },
  });
}

/**
 * @param {Switch} name
 * @param {boolean} on
 */
function questionFor(name, on) {
  const title = `Turn ${on ? "on" : "off"} \u201c${titleOf(name)}\u201d?`;
  if (restrictions[name]) return on ? undefined : { title, text: privacySentence(`${name} off`), yes: "Turn off" };
  const { team } = store;
  const areEquals = name === "hand-out" && team && everybody(team).length > 1 && !team.admin;
  const text = `${store.setup?.switches[name]}${areEquals ? "\nThe team has no administrator, so any member can remove you." : ""}`;
  return on ? { title, text, yes: "Turn on" } : undefined;
}

/** mayBecomeAdmin reports whether she is about to start a class. Only a team's founder can become its administrator. */
function mayBecomeAdmin() {
  const { team, setup } = store;
  return Boolean(team && everybody(team).length === 1 && !team.admin && !team.join_problem && !setup?.flowers);
}

/** @param {string} id */
function adminOffer(id) {
  const onchange = (/** @type {Event} */ event) => {
    wantsAdmin = fieldOf(event).checked;
    redraw();
  };
  const title = "You become the team\u2019s administrator. That makes a new join link, so it is possible only before anybody has joined.";
  return el("label", { class: "admin-offer", title },
    el("input", { id, type: "checkbox", checked: wantsAdmin, onchange }), "Once I hand it out, only I can remove members (makes a new join link)");
}
