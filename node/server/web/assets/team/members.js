// The table of the tab "Team". A row opens to show the details of its member.
import { redraw, store } from "../store/store.js";
import { el } from "../ui/dom.js";
import { baselineName, factLines, scoreFormat } from "../ui/facts.js";
import { count, percent, rowCount, sentence, timeOrDay } from "../ui/format.js";
import { term } from "../ui/terms.js";
import { whole } from "../ui/widgets.js";
import { remove } from "./remove.js";
import { canVote, isNotAsked, mayRemove, versionStatus } from "./roster.js";

/**
 * @typedef {import("./roster.js").Peer} Member
 * @typedef {import("../store/types.js").Team} Team
 * @typedef {(score: number) => string} Format
 */

const none = "\u2013";

/** @type {Set<string>} */
const opened = new Set(); // ids

/**
 * @param {Team} team
 * @param {Member[]} all this node first
 */
export function membersTable(team, all) {
  const format = scoreFormat(all.map(({ error }) => error)), ownBaseline = baseline(all[0], format);
  const heads = ["Name", "Model", "Status", "URL", "Latency", store.card.number ? "MAE" : "Accuracy", "Weight"];
  const exception = all.some((m) => m.labelled_score) ? ", or if underlined, on your labelled rows" : "";
  const hasScores = all.some((m) => m.error || m.accuracy || m.labelled_score);
  return [
    el("div", { id: "members" }, el("table", { "aria-labelledby": "members-title" },
      el("thead", null, el("tr", null, heads.map((head) => el("th", { scope: "col" }, term(head))))),
      el("tbody", null, all.map((m) => [drawRow(team, m, format), opened.has(m.id) && drawDetails(team, m, format, ownBaseline)])))),
    el("p", { id: "baseline", class: "muted small" },
      hasScores ? `Each member is scored on its own data${exception}. ` : "No member reports a score of its own: see the tab Scores. ",
      ownBaseline && [term("Baseline"), ` on yours ${ownBaseline}.`]),
  ];
}

/**
 * baseline returns a text such as "(always setosa): 33%", or none.
 * @param {Member} m
 * @param {Format} format
 */
const baseline = ({ facts }, format) => (facts ? `(${baselineName(facts)}): ${facts.always ? percent(facts.fixed) : format(facts.fixed)}` : "");

/**
 * @param {Team} team
 * @param {Member} m
 * @param {Format} format
 */
function drawRow(team, m, format) {
  const isOpen = opened.has(m.id), { weight } = m;
  const isOn = !m.excluded && ((m.state === "online" && !m.down) || m.from_file);
  const toggle = (/** @type {Event} */ { target }) => {
    if (getSelection()?.toString() && !(target instanceof Element && target.closest("button"))) return; // somebody is selecting the URL
    if (!opened.delete(m.id)) opened.add(m.id);
    redraw();
  };
  return el("tr", { id: `row-${m.id}`, class: canVote(m) ? "member" : "member muted", onclick: toggle },
    el("th", { scope: "row" },
      el("button", { id: `member-${m.id}`, class: "opener", "aria-expanded": String(isOpen) }, whole(m.name)),
      m.id === team.self && el("span", { class: "pill" }, "this node"),
      m.id === team.admin?.id && el("span", { class: "pill", title: "The administrator: only it can remove members" }, "admin"),
      Boolean(m.notes?.length) && el("span", { class: "pill warn" }, m.isMuted ? "muted" : "note")),
    el("td", null, whole(m.model || none)),
    el("td", null, el("span", { class: isOn ? "state is-on" : "state" }, status(m)), m.asks && el("small", { class: "muted" }, `sends rows to ${m.asks}`)),
    el("td", { class: "muted" }, whole(m.url || none)),
    el("td", null, latency(m)),
    el("td", null, m.state === "other task" ? none : m.error ? format(m.error) : m.accuracy ? percent(m.accuracy) : labelledScore(m, format)),
    el("td", null, weight === undefined ? none : percent(weight)));
}

/**
 * labelledScore shows how a member without a score of its own did on this node's labelled rows.
 * @param {Member} m
 * @param {Format} format
 */
function labelledScore({ labelled_score: score }, format) {
  if (!score) return none;
  const figure = score.error === undefined ? percent(score.accuracy ?? 0) : format(score.error);
  const bound = score.error === undefined ? "\u2264" : "\u2265";
  return el("abbr", { title: `Measured on labelled rows: ${count(score.rows)}` }, score.is_bound && bound, figure);
}

/** @param {Member} m */
const status = (m) => (m.excluded ? "excluded" : m.from_file ? "from a file" : m.down ? "down" : isNotAsked(m) ? "not asked" : versionStatus(m) ?? m.state);

/**
 * lastSeen shows no time if it is midnight in UTC: after a restart, a node knows only the day.
 * @param {string} since
 */
const lastSeen = (since) => (since.endsWith("T00:00:00Z")
  ? new Date(since).toLocaleDateString("en", { month: "short", day: "numeric", timeZone: "UTC" }) : timeOrDay(since));

/** @param {Member} m */
const latency = ({ ms, state }) => (!ms || state !== "online" ? none : `${ms < 1 ? "<1" : count(Math.round(ms))} ms`);

/**
 * @param {Team} team
 * @param {Member} m
 * @param {Format} format
 * @param {string} ownBaseline it is below the table, so members that have the same one do not repeat it
 */
function drawDetails(team, m, format, ownBaseline) {
  const { accuracy = 0, balanced_accuracy: balanced = accuracy, accuracy_range: range, later } = m;
  /** @type {[string, string | false | undefined][]} */
  const values = [
    ["Model", m.model],
    ["URL", m.url],
    ["Latency", latency(m) !== none && latency(m)],
    ["95% CI", range?.map((end) => percent(end)).join(" to ")],
    ["Balanced accuracy", balanced < accuracy - 0.05 && percent(balanced)],
    ["On later dates", later && (later.error ? format(later.error) : percent(later.accuracy ?? 0))],
    ["Baseline", baseline(m, format) !== ownBaseline && baseline(m, format)],
    ["Last seen", m.state === "offline" && !m.from_file && Date.parse(m.since) > 0 && lastSeen(m.since)],
    ["Shares its vote with", m.copy_of],
    ["Relay", m.via],
    ["Version", m.program],
    ["Administrator\u2019s key", m.id === team.admin?.id && m.id.slice(0, 16)],
  ];
  const notes = [
    m.reason,
    m.lent_answers ? `It has lent its predictions for ${rowCount(m.lent_answers)}` : m.state === "offline" && !m.from_file && m.copy && "Its lent model votes",
    ...m.notes ?? [],
    ...factLines(m.facts),
  ];
  const canRemove = mayRemove(team) && m.id !== team.self && m.id !== team.teacher && !(m.from_file && !m.url);
  return el("tr", { id: `details-${m.id}`, class: "member-details" }, el("td", { colspan: "7" }, el("div", { class: "stack" },
    el("dl", null, values.map(([name, value]) => value && el("div", null, el("dt", null, term(name)), el("dd", null, value)))),
    notes.map((note) => note && el("p", null, sentence(note))),
    canRemove && el("button", { id: `remove-${m.id}`, class: "chip remove", "aria-label": `Remove ${m.name}`, onclick: () => remove(m) }, "Remove"))));
}
