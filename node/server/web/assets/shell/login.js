// The two links that open a page: one with the password, and an invitation.
import { call, forgetPassword, keepPassword, messageOf, statusOf } from "../store/api.js";
import { watch } from "../store/store.js";
import { byId, showDialog } from "../ui/dom.js";
import { onSubmit, render } from "../ui/render.js";
import { copyBox } from "../ui/widgets.js";

export function startLogin() {
  byId("unlock").onclick = () => showDialog("login");
  Object.assign(byId("login-form"), onSubmit(logIn));
  if (!location.hash.startsWith("#join=")) return;
  const command = `caucus serve --join "${location.href}"`; // the token stays here: browsers send nothing behind #
  byId("join").hidden = false;
  watch(() => render("join-command", copyBox(command)));
}

async function logIn() {
  const field = /** @type {HTMLInputElement} */ (byId("password"));
  keepPassword(encodeURI(field.value.trim().replace(/.*#password=/, ""))); // the whole link is fine, too
  try {
    await call("/members");
    location.reload();
  } catch (problem) {
    forgetPassword();
    field.value = "";
    const isWrong = statusOf(problem) === 401;
    render("refused", isWrong ? "This is not the password of this node. If several nodes run there, add --node NAME to the command." : messageOf(problem));
  }
}
