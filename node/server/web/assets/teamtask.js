// The banner of a node that still runs the Iris example in a team with another task.
import { watchSetup } from "./settings.js";
import { byId, el } from "./ui/dom.js";
import { sentence } from "./ui/format.js";

/**
 * As in node/api/team_task.go.
 * @typedef {{target?: string, features?: string[], url?: string, problem: string, bring: string}} TeamTask
 */

const namedFeatures = 8; // in the node's sentence

const text = el("div");
const banner = el("div", { id: "team-task", class: "banner warn actions", role: "status", hidden: true }, text);

/** @type {TeamTask | undefined} */
let task;
let hasFlowers = false;

/** teamTarget returns the target column that the teammates of such a node predict. */
export const teamTarget = () => task?.target;

/**
 * offerTeamTask adds the banner to the page.
 * @param {() => void} offerData opens the place for a table
 */
export function offerTeamTask(offerData) {
  banner.append(el("button", { id: "team-task-data", class: "primary", onclick: offerData }, "Add my data"));
  byId("welcome").before(banner);
  watchSetup(({ flowers }) => {
    hasFlowers = flowers;
    show();
  });
}

/**
 * tellOfTeamTask takes the task from the reply of GET /members.
 * @param {TeamTask} [news]
 */
export function tellOfTeamTask(news) {
  if (JSON.stringify(news) === JSON.stringify(task)) return; // or screen readers would repeat it
  task = news;
  show();
}

function show() {
  banner.hidden = !task || !hasFlowers;
  if (!task) return;
  const { problem, bring, features = [], url } = task;
  text.replaceChildren(el("div", null,
    el("p", null, el("strong", null, problem)),
    el("p", null, sentence(bring)),
    features.length > namedFeatures && el("details", null, el("summary", null, `All ${features.length} features`), features.join(", ")),
    url && el("p", null, `Without data, you can get predictions at ${url}`)));
}
