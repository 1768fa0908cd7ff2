// The line below the logo, which describes the team.
import { el, fill } from "./dom.js";

let size = 0; // unknown until the first members or votes arrive
let target = "";

/**
 * showTeam updates the line.
 * @param {{size?: number, target?: string}} news size counts the members that can vote, with this node
 */
export function showTeam(news) {
  size = news.size ?? size;
  target = news.target ?? target;
  const team = ["The team", "One node"][size] ?? `Team of ${size}`;
  fill("node", team, " ", el("span", { id: "task" }, target && `predicts ${target}`));
}
