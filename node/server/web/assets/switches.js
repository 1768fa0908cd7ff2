// The switches that decide what leaves the node. The node has the sentence for each.
import { adminOffer, equalsNote } from "./admin.js";
import { centroidsPart } from "./centroids.js";
import { message, outcome } from "./outcome.js";
import { change, watchSetup } from "./settings.js";
import { byId, el } from "./ui/dom.js";
import { sentence } from "./ui/format.js";

/** @typedef {import("./settings.js").Switch} Switch */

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
 * The switches that only restrict need no consent, so the node's sentence is their tooltip, and the page shows these.
 * @type {Partial<Record<Switch, string>>}
 */
const shortTexts = { here: "Never send inputs to teammates.", "members-only": "Guests need the password." };

const closed = el("div", { id: "tunnel-closed", role: "status" });

/**
 * showTunnel says why the tunnel is not open, although it is switched on.
 * @param {string} [problem]
 */
export const showTunnel = (problem) =>
  closed.replaceChildren(problem ? message("bad", `The tunnel is not open: ${problem}\nYour node keeps trying.`) : "");

/** @param {Switch[]} [names] */
export const switchesPart = (names = /** @type {Switch[]} */ (Object.keys(titles))) => [
  el("h2", null, "Sharing settings"),
  el("div", { class: "switches" }, names.map((name) => switchFor(name, "switch"))),
  centroidsPart(),
];

/**
 * switchFor makes a switch with the id PLACE-NAME. It moves only when the node has changed. The one that starts a class
 * comes with the offer to administer it.
 * @param {Switch} name
 * @param {string} place
 */
export function switchFor(name, place) {
  const id = `${place}-${name}`, about = el("p", { id: `${id}-about`, class: "muted small" });
  const box = el("input", { type: "checkbox", role: "switch", "aria-describedby": about.id, onclick: flip });
  const title = document.createTextNode(titles[name]);
  const invite = name === "hand-out" && el("button", { id: `${id}-invite`, class: "primary", "aria-haspopup": "dialog", onclick: () => byId("invite").click() }, "Invite your class");
  const offer = name === "hand-out" ? adminOffer(`${place}-admin`) : undefined;

  /** @param {Event} event */
  function flip(event) {
    event.preventDefault();
    const on = box.checked; // until the event ends
    const admin = on && offer?.isAccepted() ? true : undefined;
    const note = on && offer ? equalsNote() : "";
    change({ [name]: on, admin }, `${id}-outcome`, () =>
      ({ outcome: `${id}-outcome`, text: `\u201c${title.data}\u201d is switched ${on ? "on" : "off"}.${note}`, focus: on && invite ? invite.id : undefined }));
  }

  watchSetup(({ settings, switches, lends_answers: lendsAnswers }) => {
    title.data = name === "lend" && lendsAnswers ? "Lend my predictions" : titles[name];
    box.checked = Boolean(settings[name]);
    about.textContent = shortTexts[name] ?? sentence(switches[name]);
    if (shortTexts[name]) about.title = sentence(switches[name]);
    if (invite) invite.hidden = !box.checked;
  });
  return [
    el("div", { id, class: "switch stack" }, el("div", null, el("label", null, box, title), about), invite, name === "tunnel" && closed, outcome(`${id}-outcome`)),
    offer?.element,
  ];
}
