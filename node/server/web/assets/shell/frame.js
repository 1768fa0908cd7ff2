// What surrounds the tabs: the title, the line below the logo, and the state of the connection.
import { hasCard, isAlone, predictsImages, store, watch, watchParts } from "../store/store.js";
import { byId, el } from "../ui/dom.js";
import { render } from "../ui/render.js";

export function startFrame() {
  watch(drawFrame);
  let wasLocked = false;
  watchParts(["connection"], ({ connection }) => {
    const login = /** @type {HTMLDialogElement} */ (byId("login"));
    if (connection === "locked" && byId("join").hidden && !login.open) login.showModal();
    if (connection === "online" && wasLocked) login.close();
    wasLocked = connection === "locked";
  });
}

function drawFrame() {
  const { card, connection, isOwner } = store;
  const isLocked = connection === "locked";
  const states = { guest: !isOwner, locked: isLocked, loading: !hasCard() && !isLocked, alone: isAlone(), "of-pictures": predictsImages() };
  for (const [name, isOn] of Object.entries(states)) document.body.classList.toggle(name, isOn);
  document.title = hasCard() ? `${card.name} \u2013 Caucus` : "Caucus";
  render("node", isLocked ? "Members only" : hasCard() && teamLine());
  render("trouble", connection === "offline" && "There is no connection to this node. What you see may be old. Trying again\u2026");
  byId("trouble").hidden = connection !== "offline";
}

function teamLine() {
  const { voters, target } = store.card;
  return [voters > 1 ? `Team of ${voters} ` : "One node ", el("span", { id: "task" }, target && `predicts ${target}`)];
}
