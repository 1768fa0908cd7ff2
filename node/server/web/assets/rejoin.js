// The banner of a node whose team has a new link: it was removed, or was offline during a removal.
import { offerJoining } from "./join.js";
import { byId, el } from "./ui/dom.js";

const why = el("span");
const banner = el("div", { id: "link-outdated", class: "banner bad actions", role: "alert", hidden: true },
  el("div", null,
    el("p", null, el("strong", null, "You are no longer in your team."), " ", why),
    el("p", null, "Ask a teammate to press Invite and send you the line. Your table, model and scores are kept.")),
  el("button", { id: "rejoin", class: "primary", "aria-haspopup": "dialog", onclick: offerJoining }, "Join again"));

byId("welcome").before(banner);

/**
 * offerRejoining shows or hides the banner.
 * @param {boolean} isOutdated
 * @param {string} [remover] who has removed this node, if it was told
 */
export function offerRejoining(isOutdated, remover) {
  why.textContent = remover ? `${remover} removed you.` : "A member removed you, or removed somebody else while you were offline.";
  if (isOutdated && banner.hidden && document.fullscreenElement) document.exitFullscreen(); // the leaderboard would cover it
  banner.hidden = !isOutdated;
  document.body.classList.toggle("link-outdated", isOutdated);
}
