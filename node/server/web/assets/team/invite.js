// The dialog "Invite": a line for teammates, and an address for phones.
import { asksForName, nameForm } from "../mynode/name.js";
import { Fetched } from "../store/fetched.js";
import { afterDrawing, canChange, store, watch } from "../store/store.js";
import { byId, dialogOf, el, showDialog } from "../ui/dom.js";
import { render } from "../ui/render.js";
import { copyBox } from "../ui/widgets.js";
import { startAfresh } from "./leave.js";

/** @typedef {import("../store/types.js").Team} Team */

/** @type {Fetched<{url: string, qr: string}>} */
const phone = new Fetched("/phone");
let copied = ""; // the invitation that the open dialog has copied

/** @param {string} url */
const isLocal = (url) => url.startsWith("http://127.");

export function startInvitation() {
  byId("invite").onclick = offerInvitation;
  watch(() => {
    const { team } = store;
    if (!team) return;
    render("invite-part", team.link_outdated ? outdated() : invitation(team));
    render("invite-reach", !team.link_outdated && reach(team), phonePart(team));
    byId("get-caucus").hidden = Boolean(team.link_outdated);
    if (!dialogOf("invitation").open || copied === team.invitation) return;
    copied = team.invitation; // also a new one, or the clipboard keeps the old line
    byId("invite-line")?.querySelector("button")?.click();
  });
}

export function offerInvitation() {
  copied = "";
  showDialog("invitation");
  afterDrawing(() => byId("invite-name-field")?.focus());
}

/** @param {Team} team */
const invitation = (team) => [
  asksForName() && nameForm("invite", "invite-close"),
  el("p", null, "Send this line to your teammate. They paste it into a terminal, or into their web UI under ",
    el("b", null, "My\u00a0node\u00a0> Join\u00a0a\u00a0team"), ". Anyone who has it can join."),
  el("div", { id: "invite-line" }, copyBox(`caucus serve ${team.invitation}`), team.invitation_note && el("p", { class: "small" }, team.invitation_note)),
];

function outdated() {
  const onclick = () => {
    dialogOf("invitation").close();
    startAfresh();
  };
  return [
    el("p", null, "You are no longer in your team, so your invitation does not work."),
    el("button", { id: "invite-afresh", class: "primary", onclick }, "Start a new team"),
  ];
}

/** @param {Team} team */
const reach = ({ join_link: link }) => link.startsWith("http:") && el("p", { id: "elsewhere" },
  `This line works ${isLocal(link) ? "on this computer only" : "in your own network"}. For other networks, `,
  canChange()
    ? ["switch on the tunnel under ", el("b", null, "Privacy"), ", and send the new line."]
    : ["start a node with a tunnel: ", el("code", null, "caucus serve --tunnel srv.us"), "."],
  " Then the whole Internet can query that node. Caucus also detects a running ngrok.");

/** @param {Team} team */
function phonePart({ members: [{ url: address }] }) {
  const code = !isLocal(address) && dialogOf("invitation").open && phone.get(address);
  return code && el("div", { id: "phone-part" },
    el("h2", null, "Predict from a phone"),
    el("p", null, "Anyone who reaches this address can get predictions, and sees each vote with its member\u2019s name. It lets nobody join."),
    el("div", { id: "phone", class: "inline" },
      el("img", { src: `data:image/png;base64,${code.qr}`, alt: "QR code", width: 180, height: 180 }), el("code", null, code.url)));
}
