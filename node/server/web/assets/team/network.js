// The network diagram of the tab "Team": a ring of the members, their links, and the last rounds on those links.
import { store, watchParts } from "../store/store.js";
import { colour } from "../ui/classes.js";
import { byId, el, styled, svg } from "../ui/dom.js";
import { grouped, percent, rowCount, timeOrDay } from "../ui/format.js";
import { render } from "../ui/render.js";
import { swatch, whole } from "../ui/widgets.js";
import { isLinked, layOut, route } from "./layout.js";
import { peersOf, versionStatus } from "./roster.js";

/**
 * @typedef {import("./roster.js").Peer} Peer
 * @typedef {import("./activity.js").NodeEvent} NodeEvent
 * @typedef {import("./layout.js").Place} Place
 * @typedef {{prediction: NodeEvent, votes: Map<string, NodeEvent>}} Round one of this node; the votes are by member id
 */

const travelTime = 900; // ms, of the fastest vote; the slowest takes half as long again
const reducedMotion = matchMedia("(prefers-reduced-motion: reduce)");

/** @type {Peer[]} */
let peers = []; // this node first
/** @type {Round | undefined} */
let round;
/** @type {NodeEvent | undefined} */
let arrival; // of a teammate's round
/** @type {import("./layout.js").Layout | undefined} */
let layout; // none while the tab is hidden
let isLive = true; // the node's events arrive

export function startNetwork() {
  new ResizeObserver(() => requestAnimationFrame(draw)).observe(byId("network-width"));
  watchParts(["team", "card", "keepsHere"], draw);
  watchParts(["weights"], draw);
}

/**
 * showTraffic marks the last round of this node, and the last one of a teammate. What is new travels along its link.
 * @param {Round} [ownRound]
 * @param {NodeEvent} [gossip]
 */
export function showTraffic(ownRound, gossip) {
  const isNewRound = ownRound !== round;
  const isNewArrival = gossip !== arrival;
  if (!isNewRound && !isNewArrival) return;
  round = ownRound;
  arrival = gossip;
  draw();
  if (isNewRound && round) sendVotes([...round.votes.values()]);
  if (isNewArrival && arrival && !byId("packets").querySelector(".diamond")) send("diamond", arrival.peer_id, travelTime);
}

/**
 * showConnection greys out the diagram while the node sends no events.
 * @param {boolean} isConnected
 */
export function showConnection(isConnected) {
  if (isConnected === isLive) return;
  isLive = isConnected;
  draw();
}

const rem = () => parseFloat(getComputedStyle(document.documentElement).fontSize);

function draw() {
  peers = store.team ? peersOf(store.team) : [];
  const width = byId("network-width").clientWidth / rem();
  layout = width > 0 && peers.length > 0 ? layOut(peers, width) : undefined;
  if (!layout) return;
  const { height, isNarrow, isDense, places } = layout;
  const placeOf = (/** @type {Peer} */ m) => /** @type {Place} */ (places.get(m.id));
  const diagram = byId("network");
  diagram.style.height = `${height}rem`;
  diagram.classList.toggle("is-narrow", isNarrow);
  diagram.classList.toggle("is-dense", isDense);
  diagram.classList.toggle("is-stale", !isLive);
  render("network-caption", caption());
  diagram.setAttribute("aria-label", describe());
  byId("links").setAttribute("viewBox", `0 0 ${width} ${height}`);
  render("links", drawMesh(places), peers.map((m) => drawLink(m, placeOf(m), places.get(placeOf(m).next ?? ""))));
  render("peers", peers.map((m) => drawPeer(m, placeOf(m))));
  render("network-result", round && peers.length > 1 && el("span", { class: "peer-result" }, "ensemble prediction", drawVote(round.prediction)));
}

/** Weights depend on the row, so the votes on one row are shown with their own. */
const hasRoundWeights = () => [...round?.votes.values() ?? []].some(({ weight }) => weight !== undefined);

/** caption says which moment the diagram shows. */
function caption() {
  if (!isLive) return "This node is not responding. The diagram shows its last known state.";
  if (peers.length === 1) return "";
  if (!round) return "Weights are averages over rows.";
  const { round: id = "", time } = round.prediction;
  const name = `this node\u2019s round ${id.slice(0, 4)} (${timeOrDay(time)})`;
  return hasRoundWeights() ? `Votes and weights of ${name}.` : `Votes of ${name}, and average weights.`;
}

/** describe sums up the diagram for a screen reader. The table and the activity have the details. */
function describe() {
  const linked = peers.slice(1).filter(isLinked);
  const relayed = linked.filter((m) => m.via).length;
  return `The team as a ring of equal members. This node\u2019s links: ${linked.length - relayed} direct, ${relayed} relayed.`;
}

/** @param {Place} place */
const coordinates = ({ x, y }) => `${x.toFixed(2)},${y.toFixed(2)}`;

/**
 * drawMesh joins the online teammates. Each pair keeps a session, but this node sees it only if one relays the other.
 * @param {Map<string, Place>} places
 */
function drawMesh(places) {
  const online = [...places].filter(([, place]) => place.next);
  const lines = online.flatMap(([id, from], i) => online.slice(0, i)
    .filter(([otherID, to]) => from.next !== otherID && to.next !== id)
    .map(([, to]) => `M${coordinates(from)}L${coordinates(to)}`));
  const opacity = Math.min(0.55, 4.5 / online.length);
  return lines.length > 0 && svg("path", { class: "mesh", d: lines.join(""), opacity });
}

/**
 * @param {Peer} m
 * @param {Place} from
 * @param {Place} [to] its relay, or this node
 */
function drawLink(m, from, to) {
  const vote = round?.votes.get(m.id);
  const classes = ["link-line", m.via && "is-relayed", vote && hasTravelled(vote) && `has-vote ${ink(vote)}`];
  return to && svg("polyline", { class: classes.filter(Boolean).join(" "), "data-name": m.name, points: [to, from].map(coordinates).join(" ") });
}

/** @param {NodeEvent} vote */
const hasTravelled = (vote) => vote.outcome === "ok" && !vote.lent;

/** @param {NodeEvent} event */
const ink = (event) => colour(event.label ?? "") || "accent";

/**
 * @param {Peer} m
 * @param {Place} place
 */
function drawPeer(m, { x, y, side, width, lift }) {
  const isRelay = peers.some((other) => isLinked(other) && other.via === m.name);
  const role = m === peers[0] ? "this node" : isRelay && "relay";
  const [mark, status] = condition(m);
  const vote = round?.votes.get(m.id);
  const weight = hasRoundWeights() ? vote?.weight : m.weight;
  const isSilenced = m.isMuted && percent(vote?.weight ?? 0) === "0%"; // a majority vote counts muted members, too
  const hasWeight = weight !== undefined && peers.length > 1 && !isSilenced && !m.down;
  const peer = el("div", { class: `peer at-${side} ${mark}`, "data-name": m.name },
    el("span", { class: `peer-dot ${mark}` }),
    el("span", { class: "peer-name" },
      whole(m.name),
      role && el("span", { class: "peer-role" }, role),
      arrival?.peer_id === m.id && el("span", { class: "diamond", title: arrival.text })),
    el("span", { class: "peer-about" },
      m.model && whole(m.model),
      status && el("span", { class: "peer-status" }, status),
      hasWeight && el("span", { class: "peer-weight", title: "Weight" }, percent(weight))),
    vote && drawVote(vote));
  return styled(peer, { left: `${x}rem`, top: `${y - lift}rem`, "max-width": `${width}rem`, "--lift": `${lift}rem` });
}

/**
 * condition returns the class of a member's dot, and a word for it unless all is well.
 * @param {Peer} m
 * @returns {[string, string?]}
 */
function condition(m) {
  if (m.from_file) return ["is-offline", "from a file"];
  if (m.state === "offline") return ["is-offline", versionStatus(m) ?? "offline"];
  if (m.excluded) return ["is-muted", "excluded"];
  if (m.down) return ["is-down", "down"];
  if (m.isMuted) return ["is-muted", "muted"];
  return m.state === "online" ? ["is-online"] : ["is-muted", m.state];
}

/** @param {NodeEvent} event a vote or a prediction */
function drawVote(event) {
  const { kind, outcome, label, count = 1, lent, text } = event;
  const isMissing = kind === "vote" ? outcome !== "ok" : !label && count === 1;
  if (isMissing && outcome === "offline") return undefined; // the member says so already
  if (isMissing) return el("span", { class: "peer-vote is-missing", title: text }, el("span", { class: "whole" }, kind === "vote" ? outcome : "none"));
  const value = !label ? rowCount(count) : colour(label) ? label : grouped(label);
  return el("span", { class: `peer-vote ${ink(event)}`, title: text }, swatch(""), el("span", { class: "whole" }, lent && "lent: ", value));
}

/**
 * sendVotes lets the votes return, the slowest last. It skips a round while the votes of another are on their way.
 * @param {NodeEvent[]} votes
 */
function sendVotes(votes) {
  if (byId("packets").querySelector(".swatch")) return;
  const returned = votes.filter(hasTravelled);
  const slowest = Math.max(1, ...returned.map(({ ms = 0 }) => ms));
  for (const vote of returned) send(`swatch ${ink(vote)}`, vote.member_id, travelTime * (1 + (vote.ms ?? 0) / slowest / 2));
}

/**
 * send moves a mark from a member to this node.
 * @param {string} classes
 * @param {string | undefined} id of the member
 * @param {number} duration in ms
 */
function send(classes, id, duration) {
  const points = layout ? route(layout, id) : [];
  if (points.length < 2 || reducedMotion.matches) return;
  let length = 0;
  const distances = points.map(({ x, y }, i) => (length += i && Math.hypot(x - points[i - 1].x, y - points[i - 1].y)));
  const frames = points.map(({ x, y }, i) => ({ translate: `${x}rem ${y}rem`, offset: distances[i] / length }));
  const packet = el("span", { class: classes });
  byId("packets").append(packet);
  const animation = packet.animate(frames, { duration, easing: "ease-in-out" });
  animation.onfinish = () => packet.remove();
}
