// The scoreboard: how good each member is, and all together.
import { call } from "./api.js";
import { banner, bar, byId, count, el, fill, line, percent, prose, sentence, table, warnings, whole } from "./dom.js";
import { rounded } from "./number.js";

let last = 0; // request; the reply to an older one is no longer shown

/** showOwnScoreboard shows it for the rows of this node, if its tab is open. */
export async function showOwnScoreboard() {
  if (byId("test-tab").hidden) return;
  const mine = ++last;
  if (!byId("scoreboard").firstChild) fill("scoreboard", el("p", { class: "muted" }, "Measuring\u2026"));
  try {
    const reply = await call("/evaluate");
    if (mine === last) fill("scoreboard", scoreboard(reply), banner(warnings(otherNotes(reply))));
  } catch (problem) {
    if (mine === last) fill("scoreboard", el("p", { class: "banner bad", role: "alert" }, sentence(problem.message)));
  }
}

/**
 * rareNotes returns the notes about rare labels.
 * @param {{findings?: {code: string, text: string}[]}} reply
 * @returns {string[]}
 */
const rareNotes = (reply) => (reply.findings ?? []).filter((found) => found.code === "rare_label").map((found) => found.text);

/** otherNotes returns the notes that the scoreboard does not show by itself. */
export const otherNotes = (reply) => (reply.notes ?? []).filter((note) => !rareNotes(reply).includes(note));

/** scoreboard draws a reply of /evaluate. */
export function scoreboard(reply) {
  const members = (reply.members ?? []).toSorted((a, b) => (a.rank ?? 1e6) - (b.rank ?? 1e6));
  return [
    reply.verdict && el("p", { class: "headline", role: "status" }, prose(sentence(reply.verdict))),
    reply.joint.counted > 0 && scores(reply, members),
    el("p", { class: "muted small" }, reply.about, reply.joint.counted > 0 && " With other rows, the figures would be different. The thin line on each bar shows by how much.",
      reply.joint.counted > 0 && members.length > 1 && " \u201cCounts\u201d is how much a member\u2019s vote weighs in the joint answer.",
      members.length > 1 && members[0].counts_anyone !== undefined && " \u201cFor anyone\u201d is the same for other people\u2019s rows."),
    rareNotes(reply).map((note) => el("p", null, `${note}.`)),
    [...Map.groupBy(members.filter((m) => m.note), (m) => m.note)].map(([note, who]) =>
      el("p", { class: "small" }, prose(`${who.map((m) => m.name).join(", ")}: ${note}.`))),
    reply.unasked && el("p", { class: "small" }, "To send them your rows, and measure them, too, choose your table below."),
  ];
}

function scores(reply, members) {
  const { joint, anyone, mean, always } = reply, isTeam = members.length > 1;
  const hasJoint = members.filter((member) => member.counted > 0).length > 1; // else it is the one who was measured
  const hasAnyone = isTeam && members[0].counts_anyone !== undefined;
  const { heads, cells, ends } = joint.number ? ofNumbers(reply) : ofLabels(reply);
  const lines = [
    hasJoint && [{ ...joint, name: anyone ? "Together, for your rows" : "Together" }, "accent all"],
    hasJoint && anyone && [{ ...anyone, name: "Together, for anyone\u2019s" }, "accent all"],
    ...members.map((member) => [member, "accent"]),
    mean && cells(mean)[0] !== cells(joint)[0] && [mean, "grey"],
    always.counted > 0 && [always, "grey"],
  ].filter(Boolean);
  const row = ([score, colour]) => {
    const isMeasured = score.counted > 0, [length, low, high] = isMeasured ? ends(score) : [0];
    const figures = isMeasured ? cells(score) : heads.map((_, i) => (i ? "" : "\u2013"));
    if (colour === "grey") figures[1] = "";
    return [
      el("span", { class: colour }, whole(score.name), score.model && score.model !== score.name && el("small", { class: "muted" }, whole(score.model)),
        isMeasured && score.counted !== joint.counted && el("small", { class: "muted" }, `${count(score.counted)} rows`)),
      bar([[length, colour]], figures[1] ? [line(low, 0.5, high, 0.5)] : []),
      ...figures,
      ...(isTeam ? [members.includes(score) ? percent(score.counts ?? 0) : ""] : []),
      ...(hasAnyone ? [members.includes(score) ? percent(score.counts_anyone) : ""] : []),
    ];
  };
  const titles = ["Name", joint.number ? "Less is better" : "", ...heads, ...(isTeam ? ["Counts"] : []), ...(hasAnyone ? ["For anyone"] : [])];
  return el("div", { class: "scores" }, table("Scoreboard", titles, lines.map(row)));
}

function ofLabels({ joint }) {
  const hasRange = Boolean(joint.auc_range);
  const auc = ({ auc, auc_range: range }) => (range ? `${auc.toFixed(3)} (${range[0].toFixed(2)} to ${range[1].toFixed(2)})` : "");
  return {
    heads: ["Right", "Likely", ...(hasRange ? ["AUC"] : [])],
    cells: (s) => [percent(s.accuracy, joint.counted < 1000 ? 0 : 1), `${Math.round(100 * s.low)} to ${percent(s.high)}`, ...(hasRange ? [auc(s)] : [])],
    ends: (s) => [s.accuracy, s.low, s.high],
  };
}

function ofNumbers({ joint, anyone, members, always }) {
  const text = (off) => rounded(off, joint.number.error / 10);
  const longest = Math.max(...[joint, anyone, always, ...members].map((s) => s?.number?.high ?? 0)) || 1;
  return {
    heads: ["Usually off by", "Likely", "RMSE", "R\u00b2"],
    cells: ({ number: n }) => [text(n.error), `${text(n.low)} to ${text(n.high)}`, text(n.rmse), n.r2.toFixed(2)],
    ends: ({ number: n }) => [n.error, n.low, n.high].map((off) => off / longest),
  };
}
