// A whole file: every row gets an ensemble prediction.
import { call } from "./api.js";
import { parse, pieces, read, takeChoices } from "./csv.js";
import { banner, bar, byId, count, el, fill, labels, prose, rowCount, sentence, table, tag, task, warnings, whole } from "./dom.js";
import { grouped } from "./number.js";

const large = 50e6; // bytes; with 60 MB, the browser needed 500 MB of memory
const picturesAtOnce = 16;
const firstExternalRows = 500; // a model server may need a minute for a full piece; fewer rows cannot show wrong ids
const shownRows = 10;
const shownNotes = 12;

let last = 0; // file; an older one is no longer shown

/** makeFileBox scores the file that people choose, or drop on the field. */
export function makeFileBox() {
  byId("file-for").onchange = takeChoices("file", score);
}

async function score(file) {
  byId("large").hidden = !(file.size >= large); // a folder has no size
  const mine = ++last;
  const result = { parts: [], rows: 0, toCheck: 0, differ: 0, doubts: [], silent: new Map(), reasons: {} };
  fill("scored", el("p", { class: "muted" }, "Predicting\u2026"));
  try {
    const { csv: text, forms, mark, notes, pictures } = await read(file);
    Object.assign(result, { notes: notes ?? [], parts: mark ? ["\ufeff"] : [] });
    for (const [csv, done] of pieces(text, pictures && picturesAtOnce, task.external ? firstExternalRows : undefined)) {
      const theirs = pictures?.slice(result.rows, result.rows + picturesAtOnce);
      const reply = await call("/consensus/table", { csv, forms, pictures: theirs, members: result.members, patient: true, for: byId("file-for").value });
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

/** add takes the answers for some rows. They end with the prediction, the agreement, and the votes. */
function add(result, { header, rows, members, votes, notes, doubts, number, differ = 0 }) {
  const [, separator] = header.match(/(.)prediction\1agreement/);
  if (!result.members) {
    Object.assign(result, { members, number, header: parse(header, separator)[0] });
    result.parts.push(header);
  }
  result.parts.push(new Blob([rows])); // the browser may keep it on the disk
  result.notes = [...new Set([...result.notes, ...(notes ?? [])])].slice(0, shownNotes);
  const lines = parse(rows, separator);
  for (const doubt of doubts ?? []) result.doubts.push({ ...doubt, row: result.rows + doubt.row + 1, cells: lines[doubt.row] });
  result.rows += lines.length;
  result.toCheck += doubts?.length ?? 0;
  result.differ += differ;
  for (const cells of lines) {
    cells.slice(-members.length).forEach((answer, i) => {
      if (!answer) result.silent.set(members[i], (result.silent.get(members[i]) ?? 0) + 1);
    });
  }
  result.doubts = result.doubts.sort((a, b) => a.sure - b.sure).slice(0, shownRows);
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
  const { rows, members, toCheck, differ, doubts, silent, reasons, problem } = result;
  if (!rows) return fill("scored", el("p", { class: "banner bad", role: "alert" }, sentence(problem)));
  fill("scored",
    problem && el("p", { class: "banner bad", role: "alert" }, `It stopped after ${rowCount(rows)}. In the next part: ${problem}`),
    banner(warnings(result.notes)),
    el("p", { class: "headline", role: "status" }, `${rowCount(rows)}: ${unflagged(result)}${count(toCheck)} to check`),
    bar([[1 - toCheck / rows, "accent"]]),
    differ > 0 && el("p", { class: "banner" }, `These predictions are for rows like your own. For anyone\u2019s, the ensemble predicts something else in ${rowCount(differ)}.`),
    silent.size > 0 && el("p", null, [...silent].map(([member, n]) => `${member} did not vote on ${rowCount(n)}. `),
      "A member does not vote while it is offline, or on rows far outside its training data."),
    Object.entries(reasons).map(([member, reason]) => el("p", null, `${member} did not vote: ${reason}.`)),
    el("p", null, el("a", { class: "primary", download: file.replace(/(\.\w+)?$/, "-answers.csv"), href: URL.createObjectURL(new Blob(result.parts)) }, "Download predictions")),
    doubts.length > 0 && [el("h3", null, doubts.length < toCheck ? `The ${shownRows} least confident rows` : "Rows to check"), doubtTable(result)]);
}

/** doubtTable shows rows with their answer, the reason to check it, and the columns of the file. */
function doubtTable({ doubts, header, members }) {
  const own = header.length - 2 - members.length;
  const answer = (text) => tag(labels.length || text.includes(",") ? text : grouped(text));
  return el("div", { class: "doubts", tabindex: 0, role: "region", "aria-label": "Rows to check" },
    table("Rows to check", ["Row", "Prediction", "Reason", ...header.slice(0, own).map(whole)], doubts.map(({ row, why, cells }) =>
      [count(row), cells[own] ? answer(cells[own]) : "none", prose(why), ...cells.slice(0, own).map(whole)])));
}
