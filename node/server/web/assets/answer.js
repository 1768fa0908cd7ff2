// The ensemble prediction: each vote as it comes, then the label and how far to trust it.
import { call, hasPassword, stream } from "./api.js";
import { picker, truthName } from "./cluster.js";
import { addLabels, banner, bar, byId, colour, el, fill, keepNames, percent, prose, sentence, tag, task } from "./dom.js";
import { explanationOf } from "./explanation.js";
import { columns, namingOrder, question } from "./form.js";
import { showTeam } from "./header.js";
import { hintsIn, notesOf, warningsIn } from "./notes.js";
import { grouped, isNumber, numberLine } from "./number.js";
import { askAgain, asSent } from "./photo.js";
import { offerPicture } from "./picture.js";
import { term } from "./terms.js";
import { silences, voteTable } from "./votes.js";

/** A region of the map is faint below this part of the votes, by their weight. */
export const agreed = 0.75;

const shownValues = 4; // of the question; a saved picture has more
const mostValues = 30;
const shownShares = 3;
const moment = 400; // ms; an answer that comes sooner takes the place of the last one in a single step

let last = 0; // question; an older one is no longer shown
let voters = []; // of the last answer

/** ask asks all members about a row, shows what they say, and returns it. The last answer keeps its room until then. */
export async function ask(row, unlisted) {
  const mine = ++last;
  const body = { features: question(row), show: true, why: byId("why").open, for: byId("for").value, unlisted };
  const votes = new Map(voters.map(({ node, name, model, weight }) => [node, { name, model, weight }]));
  let slow = false;
  const showVotes = () => {
    if (mine !== last) return;
    slow = true;
    offerPicture(false);
    byId("votes")?.replaceWith(voteTable([...votes.values()]));
  };
  const timer = setTimeout(showVotes, moment);
  if (!byId("votes")) fill("answer", el("div", { class: "result muted" }, "Predicting\u2026"), voteTable([]));
  byId("answer").ariaBusy = byId("truth").inert = true;
  try {
    for await (const [name, data] of stream("/consensus", asSent(body))) {
      if (mine !== last) return;
      if (name === "problem") throw new Error(data.error);
      if (name === "answer") {
        show(data, row);
        explain(data, body);
        return data;
      }
      votes.set(data.node, { ...data, weight: votes.get(data.node)?.weight }); // it keeps its place
      if (slow) showVotes();
    }
    throw new Error("The node stopped before it had a prediction. Try again.");
  } catch (problem) {
    if (mine === last && problem.status === 400 && await askAgain()) return;
    if (mine === last) fail(sentence(problem.message));
  } finally {
    clearTimeout(timer);
    if (mine === last) byId("answer").ariaBusy = byId("truth").inert = false;
  }
}

function fail(why) {
  fill("answer", banner([["bad", "No prediction.", why]]));
  fill("said", `No prediction. ${why}`);
  fill("truth");
  byId("why").hidden = true;
  offerPicture(false);
}

function show(answer, row) {
  voters = answer.votes;
  if (!hasPassword()) { // guests get no news of the members
    document.body.classList.toggle("alone", answer.invited === 1);
    showTeam({ size: answer.invited });
  }
  addLabels(Object.keys(answer.shares));
  keepNames(voters);
  const [first, ...others] = judge(answer), judgement = first && banner([first]);
  fill("answer",
    el("div", { class: "result" },
      asked(row),
      el("p", { class: "decided", id: "decided" }, answer.label
        ? [task.target && el("span", { class: "muted" }, `${task.target}: `), el("span", { class: colour(answer.label) }, prose(said(answer, answer.label)))]
        : "No prediction"),
      answer.label && !answer.clear && el("span", { class: "pill warn on-phones", "aria-hidden": "true" }, "Low confidence"),
      answer.label && (isNumber(answer) ? numberLine(answer) : shares(answer)),
      (answer.invited > 1 || !answer.label) && el("p", { class: "summary" }, prose(sentence(answer.summary)))),
    voteTable(voters, true),
    judgement);
  fill("more",
    banner(others),
    silences(voters),
    answer.counted > 1 && el("p", { class: "muted small" }, prose(sentence(answer.reason)),
      answer.uncalibrated > 0 && [` The votes\u2019 weighted mean is ${percent(answer.uncalibrated)}, `,
        term("calibrated"), ` to ${percent(answer.shares[answer.label])}.`],
      isTrimmed(answer) && " Extreme votes are trimmed, so that an outlier does no harm."),
    hintsIn(notesOf(answer)));
  fill("said", [`${byId("decided").textContent}.`, sentence(answer.summary), judgement?.lastChild.textContent].join(" "));
  fill("truth", hasPassword() && answer.counted > 0 && [el("span", { class: "muted" }, `${truthName()}:`), picker(answer.round)]);
  offerPicture(true);
}

/** @param {{method: string, counted: number}} answer with fixed weights, its method is "soft". The owner's table marks such votes. */
const isTrimmed = (answer) => !hasPassword() && isNumber(answer) && answer.counted > 2 && answer.method === "auto";

const said = (answer, label) => (isNumber(answer) ? grouped(label) : label);

/** asked begins the sentence that the answer ends. */
function asked(row) {
  if (columns[0].picture) return el("img", { class: "photo", src: row[0], alt: "The input image" });
  const values = namingOrder().flatMap((i) => ((row[i] ?? null) === null ? [] : [[columns[i].name, String(row[i])]]));
  const first = (n, where) => el("p", { class: `asked muted ${where}` }, "For ",
    values.slice(0, n).map(([name, value], i) => [i > 0 && ", ", `${name}\u00a0`, el("b", null, value)]),
    values.length > n && ` and ${values.length - n} more`, ":");
  return values.length > 0 && [first(shownValues, "on-page"), first(mostValues, "on-poster")];
}

/** shares shows how likely the labels are, on one bar. */
function shares(answer) {
  const sorted = Object.entries(answer.shares).sort((a, b) => b[1] - a[1]);
  return el("div", { class: "likely" },
    bar(sorted.map(([label, x]) => [x, colour(label)])),
    el("ul", { class: "legend" }, sorted.slice(0, shownShares).map(([label, x]) => el("li", { class: "label" }, tag(label), el("span", { class: "muted figure" }, `(${percent(x)})`)))));
}

/** judge says how far to trust an answer, the most important thing first. The node decides what is clear. */
function judge(answer) {
  const { status, clear, doubt, close } = answer, all = warningsIn(notesOf(answer));
  if (answer.expert) return [["warn", "The member that was trained on similar rows is missing.", `Try again when ${answer.expert} is back.`], ...all];
  if (status === "unsure") return all;
  if (status === "minority") return [["bad", "Low confidence:", `${doubt}.`], ...all];
  const isExcluded = (vote) => status === "ok" && vote.outcome === "not asked"; // its fixed weight is 0
  if (answer.votes.some((vote) => vote.outcome !== "ok" && vote.needed !== false && !isExcluded(vote))) {
    return [["warn", "Not all members voted.", clear ? "" : `Low confidence: ${doubt}.`], ...all];
  }
  if (isNumber(answer) && answer.anyone && !clear) return [["warn", "Low confidence:", `${doubt}.`], ...all];
  if (!clear) return [...all, ["warn", "Low confidence:", `${doubt}.`]];
  if (status === "single") return all;
  return all.length > 0 || (isNumber(answer) && !close) ? all : [["good", close ? "The models agree." : "Confident prediction.", ""]];
}

/** explain says which values decide, as soon as "Why this prediction?" is open. */
function explain(answer, body) {
  const mine = last;
  byId("why").hidden = false;
  fill("reasons");
  byId("why").ontoggle = async () => {
    if (!answer.label || !byId("why").open || byId("reasons").textContent) return;
    fill("reasons", el("p", { class: "muted" }, "Predicting\u2026"));
    try {
      const reply = answer.because ? answer : await call("/consensus", asSent({ ...body, why: true }));
      if (mine === last) fill("reasons", explanationOf(reply, answer.notes));
    } catch (problem) {
      if (mine === last) fill("reasons", el("p", { class: "bad-text", role: "alert" }, sentence(problem.message)));
    }
  };
  byId("why").ontoggle();
}
