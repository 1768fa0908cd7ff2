// What surrounds the tabs: the title, the line below the logo, and the state of the connection.
import { hasCard, isAlone, store, watch, watchParts } from "../store/store.js";
import { byId, dialogOf, el, showDialog } from "../ui/dom.js";
import { render } from "../ui/render.js";

export function startFrame() {
  watch(drawFrame);
  let wasLocked = false;
  watchParts(["connection"], ({ connection }) => {
    if (connection === "locked" && byId("join").hidden) showDialog("login");
    if (connection === "online" && wasLocked) dialogOf("login").close();
    wasLocked = connection === "locked";
  });
}

function drawFrame() {
  const { card, connection, isOwner } = store;
  const isLocked = connection === "locked";
  const states = { guest: !isOwner, locked: isLocked, loading: !hasCard() && !isLocked, alone: isAlone() };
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
