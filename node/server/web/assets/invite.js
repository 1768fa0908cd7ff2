// The ways in: a line for teammates, an address for phones, and the password for the owner.
import { call, forgetPassword, keepPassword } from "./store/api.js";
import { byId, el, fill } from "./ui/dom.js";
import { copyBox } from "./ui/widgets.js";

const isLocal = (url) => url.startsWith("http://127.");

/** showInvitation takes the reply of GET /members. */
export function showInvitation({ join_link: link, invitation, invitation_note: note, members }) {
  showPhone(members[0].url).catch(console.error); // the next news tries again
  const command = `caucus serve ${invitation}`;
  if (byId("invite-line").textContent.startsWith(command)) return; // perhaps somebody is copying it
  fill("invite-line", copyBox(command), note && el("p", { class: "small" }, note));
  if (byId("invitation").open) byId("invite-line").querySelector("button").click(); // or the clipboard keeps the old line
  fill("reach", isLocal(link) ? "on this computer only" : "in your own network");
  byId("elsewhere").hidden = !link.startsWith("http:");
}

/** showPhone shows where phones can ask this node, if its address has changed. */
async function showPhone(address) {
  byId("phone-part").hidden = isLocal(address);
  if (isLocal(address) || byId("phone").textContent === address) return;
  const { url, qr } = await call("/phone");
  fill("phone", el("img", { src: `data:image/png;base64,${qr}`, alt: "QR code", width: 180, height: 180 }), el("code", null, url));
}

byId("invite").onclick = () => {
  byId("invitation").showModal();
  byId("invite-line").querySelector("button")?.click();
  call("/members").then(showInvitation, console.error); // a change of settings may just have renewed the link
};

byId("unlock").onclick = () => byId("login").showModal();
byId("login-form").onsubmit = async (event) => {
  event.preventDefault();
  keepPassword(encodeURI(byId("password").value.trim().replace(/.*#password=/, ""))); // the whole link is fine, too
  try {
    await call("/members");
    location.reload();
  } catch (problem) {
    forgetPassword();
    event.target.reset();
    fill("refused", problem.status === 401 ? "This is not the password of this node. If several nodes run there, add --node NAME to the command." : problem.message);
  }
};

if (location.hash.startsWith("#join=")) { // the token stays here: browsers send nothing behind #
  byId("join").hidden = false;
  fill("join-command", copyBox(`caucus serve --join "${location.href}"`));
}
