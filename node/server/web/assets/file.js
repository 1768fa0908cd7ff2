// A whole file: every row gets an ensemble prediction.
import { call } from "./api.js";
import { pieces, read, takeChoices } from "./csv.js";
import { banner, bar, byId, count, el, fill, rowCount, sentence, task } from "./dom.js";
import { hintsIn, notesOf, warningsIn } from "./notes.js";
import { predictionTable } from "./predictions.js";

const large = 50e6; // bytes; with 60 MB, the browser needed 500 MB of memory
const picturesAtOnce = 16;
const firstExternalRows = 500; // a model server may need a minute for a full piece; fewer rows cannot show wrong ids
const shownRows = 10;
const shownNotes = 12;

let last = 0; // file; an older one is no longer shown

/** makeFileBox scores the file that people choose, or drop on the field. */
export function makeFileBox() {
  byId("file-for").onchange = takeChoices("file", score, (notice) => {
    last++;
    fill("scored", notice);
  });
}

async function score(file) {
  byId("large").hidden = !(file.size >= large); // a folder has no size
  const mine = ++last;
  const result = { parts: [], rows: 0, toCheck: 0, differ: 0, first: [], doubts: [], silent: new Map(), reasons: {} };
  fill("scored", el("p", { class: "muted" }, "Predicting\u2026"));
  try {
    const { csv: text, forms, mark, notes, pictures } = await read(file);
    if (mine !== last) return;
    Object.assign(result, { notes: notesOf({ notes }), parts: mark ? ["\ufeff"] : [] });
    for (const [csv, done] of pieces(text, pictures && picturesAtOnce, task.external ? firstExternalRows : undefined)) {
      const theirs = pictures?.slice(result.rows, result.rows + picturesAtOnce);
      const reply = await call("/consensus/table", { csv, forms, pictures: theirs, members: result.members, patient: true, preview: true, own_spelling: true, for: byId("file-for").value });
      if (mine !== last) return;
      if (reply.rows) add(result, reply);
      fill("scored", el("p", null, el("progress", { value: done, "aria-label": "Progress" }), ` ${rowCount(result.rows)}`));
    }
    if (!result.rows) throw new Error("The file has no rows below its first line.");
  } catch (problem) {
    if (mine !== last) return;
    result.problem = problem.message;
  }
  show(result, file.name);
}

/** add takes the reply for some rows. Its CSV is only for the download. */
function add(result, reply) {
  const { header, rows, preview, members, votes, doubts, number, differ = 0 } = reply;
  if (!result.members) {
    Object.assign(result, { members, number, columns: preview.columns });
    result.parts.push(header);
  }
  result.parts.push(new Blob([rows])); // the browser may keep it on the disk
  const isNew = (note) => !result.notes.some(({ text }) => text === note.text);
  result.notes = [...result.notes, ...notesOf(reply).filter(isNew)].slice(0, shownNotes);
  const inFile = (some = []) => some.map((shown) => ({ ...shown, row: result.rows + shown.row }));
  result.first = [...result.first, ...inFile(preview.first)].slice(0, shownRows);
  result.doubts = [...result.doubts, ...inFile(preview.least_confident)].sort((a, b) => a.sure - b.sure).slice(0, shownRows);
  result.rows += preview.rows;
  result.toCheck += doubts.length;
  result.differ += differ;
  preview.unvoted.forEach((n, i) => {
    const isAsked = !votes.some(({ name, outcome }) => name === members[i] && outcome === "not asked");
    if (n > 0 && isAsked) result.silent.set(members[i], (result.silent.get(members[i]) ?? 0) + n);
  });
  for (const { name, reason } of votes) if (reason) result.reasons[name] = reason;
}

/**
 * unflagged describes the rows that need no check. Numbers on which the models agree can still be far off.
 * @param {{rows: number, toCheck: number, members: string[], number?: boolean}} result
 */
function unflagged({ rows, toCheck, members, number }) {
  if (!number) return `${count(rows - toCheck)} confident, `;
  return members.length > 1 && toCheck < rows ? `the models agree on ${count(rows - toCheck)}, ` : "";
}

function show(result, file) {
  const { rows, members, toCheck, differ, first, doubts, silent, reasons, problem } = result;
  if (!rows) return fill("scored", el("p", { class: "banner bad", role: "alert" }, sentence(problem)));
  fill("scored",
    problem && el("p", { class: "banner bad", role: "alert" }, `It stopped after ${rowCount(rows)}. In the next part: ${problem}`),
    banner(warningsIn(result.notes)),
    el("p", { class: "headline", role: "status" }, `${rowCount(rows)}: ${unflagged(result)}${count(toCheck)} to check`),
    bar([[1 - toCheck / rows, "accent"]]),
    differ > 0 && el("p", { class: "banner" }, `These predictions are for rows like your own. For anyone\u2019s, the ensemble predicts something else in ${rowCount(differ)}.`),
    silent.size > 0 && el("p", null, [...silent].map(([member, n]) => `${member} did not vote on ${rowCount(n)}. `),
      "A member does not vote while it is offline, or on rows that are unreadable or far outside its training data."),
    Object.entries(reasons).map(([member, reason]) => el("p", null, `${member} did not vote: ${reason}.`)),
    hintsIn(result.notes),
    el("p", null, el("a", { class: "primary", download: file.replace(/(\.\w+)?$/, "-answers.csv"), href: URL.createObjectURL(new Blob(result.parts)) }, "Download predictions")),
    predictionTable("first-rows", first.length < rows ? `The first ${shownRows} rows` : "Predictions", first, result),
    toCheck > first.filter(({ why }) => why).length &&
      predictionTable("doubts", doubts.length < toCheck ? `The ${shownRows} least confident rows` : "Rows to check", doubts, result));
}
