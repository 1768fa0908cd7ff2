// The node's events, for the diagram and the activity of the tab "Team". However many come, it keeps a fixed number,
// and draws at a fixed rate.
import { repeatedQuestion } from "../ask/prediction.js";
import { openTab } from "../shell/tabs.js";
import { call, listen, messageOf, statusOf, untilVisible } from "../store/api.js";
import { recipients } from "../store/press.js";
import { watch } from "../store/store.js";
import { byId, el } from "../ui/dom.js";
import { sentence } from "../ui/format.js";
import { render } from "../ui/render.js";
import { showConnection, showTraffic } from "./network.js";

/**
 * A NodeEvent is an Event of node/api/event.go.
 * @typedef {object} NodeEvent
 * @property {string} kind
 * @property {string} time
 * @property {string} level
 * @property {string} text
 * @property {boolean} [past]
 * @property {string} [member_id]
 * @property {string} [peer_id]
 * @property {string} [round]
 * @property {string} [label]
 * @property {string} [outcome]
 * @property {number} [weight]
 * @property {boolean} [lent]
 * @property {number} [ms]
 * @property {number} [count]
 *
 * @typedef {object} Seen what one stream has brought
 * @property {NodeEvent[]} notices the newest first
 * @property {NodeEvent[]} traffic the newest first
 * @property {Map<string | undefined, Map<string, NodeEvent>>} votes of the rounds without a prediction yet
 * @property {import("./network.js").Round} [round]
 * @property {NodeEvent} [gossip]
 * @property {number} [timer] of the next drawing
 */

const listed = 8; // events in each list
const mostOpenRounds = 32; // the votes of concurrent rounds interleave
const drawPause = 200; // ms
const retryPause = 1000; // ms

/** Traffic has its own list, so that it pushes no notice out of sight. */
const trafficKinds = new Set(["vote", "prediction", "gossip", "repair", "repair-sent", "weights", "dropped"]);

/** After these, the last round no longer shows who votes. */
const membershipKinds = new Set(["join", "recovery", "new-model", "failure", "shutdown", "leave", "removal"]);

/** startActivity follows the events while the tab "Team" is shown: a watched node does more work. */
export function startActivity() {
  /** @type {AbortController | undefined} */
  let shown;
  watch(() => {
    render("network-recipients", recipients());
    if ((openTab() === "team") === Boolean(shown)) return;
    shown?.abort();
    shown = shown ? undefined : new AbortController();
    if (shown) follow(shown.signal);
  });
  byId("network-predict").onclick = predict;
}

/**
 * follow reads the events until the signal aborts. Each stream begins with the recent ones, so it replaces the lists.
 * @param {AbortSignal} signal
 */
async function follow(signal) {
  for (await untilVisible(); !signal.aborted; await untilVisible()) {
    /** @type {Seen} */
    const seen = { notices: [], traffic: [], votes: new Map() };
    try {
      for await (const [, event] of listen("/monitor", signal)) {
        showConnection(true);
        note(seen, event);
        drawSoon(seen);
      }
    } catch (problem) { // the top of the page says what is wrong
      if (statusOf(problem) === 401) return;
    } finally {
      if (!signal.aborted && !document.hidden) showConnection(false);
    }
    if (!document.hidden) await new Promise((done) => setTimeout(done, retryPause));
  }
}

/**
 * @param {Seen} seen
 * @param {NodeEvent} event
 */
function note(seen, event) {
  const list = trafficKinds.has(event.kind) ? seen.traffic : seen.notices;
  if (list.unshift(event) > listed) list.pop();
  if (event.past) return;
  if (membershipKinds.has(event.kind)) seen.round = undefined;
  if (event.kind === "gossip") seen.gossip = event;
  if (event.kind === "vote") {
    seen.votes.set(event.round, (seen.votes.get(event.round) ?? new Map()).set(event.member_id, event));
    if (seen.votes.size > mostOpenRounds) seen.votes.delete(seen.votes.keys().next().value);
  }
  if (event.kind === "prediction") {
    seen.round = { prediction: event, votes: seen.votes.get(event.round) ?? new Map() };
    seen.votes.delete(event.round);
  }
}

/** @param {Seen} seen */
function drawSoon(seen) {
  seen.timer ??= setTimeout(() => {
    seen.timer = undefined;
    drawList("notices", seen.notices);
    drawList("traffic", seen.traffic);
    showTraffic(seen.round, seen.gossip);
  }, drawPause);
}

const clock = new Intl.DateTimeFormat("en", { timeStyle: "medium", hourCycle: "h23" });
const calendar = new Intl.DateTimeFormat("en", { month: "short", day: "numeric" });

/**
 * drawList shows events. It is no live region, which would read out each vote.
 * @param {string} id
 * @param {NodeEvent[]} events
 */
function drawList(id, events) {
  const items = events.map(({ kind, time, level, text }) => {
    const date = new Date(time);
    const isToday = date.toDateString() === new Date().toDateString();
    return el("li", { class: level === "warn" && "warn", "data-kind": kind },
      el("time", { datetime: time }, (isToday ? clock : calendar).format(date)),
      el("span", null, level === "warn" && el("strong", null, "Warning: "), kind === "weights" && "weights ", text));
  });
  render(id, items);
}

/** predict repeats the last request of the tab "Ask", so it sends nothing that was only typed. Its votes come back as events. */
async function predict() {
  render("network-said");
  render("network-problem");
  try {
    const { summary } = await call("/consensus?wait=all", repeatedQuestion()); // also for votes that are not needed
    render("network-said", sentence(summary));
  } catch (problem) {
    render("network-problem", sentence(messageOf(problem)), " The row is the last one of Ask, or its example.");
  }
}
