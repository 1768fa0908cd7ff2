// Files as people have them.
import { call, hasPassword } from "./api.js";
import { byId, el } from "./dom.js";
import { asForm, chooser, dropped } from "./upload.js";

const mostRows = 5000; // in a piece
const mostText = 200_000;

/**
 * takeChoices calls use with each file that a field gets. With the password it takes folders, too, as upload.js has them.
 * It returns a function that calls use again with the last choice.
 * When "Predict locally" changes, it calls discard with a notice to replace the result. A rerun could send private rows.
 * After other changes of the node, the result stays, below a warning.
 */
export function takeChoices(id, use, discard) {
  let last;
  const field = byId(id);
  const outdated = el("p", { id: `${id}-outdated`, class: "banner warn", hidden: true },
    "The node has changed or restarted since this result. To update it, choose the file again.");
  for (const name of ["restarted", "settings-changed"]) addEventListener(name, () => { outdated.hidden = !last; });
  const take = (choice) => {
    if (choice) outdated.hidden = true;
    last = choice ?? last;
    showName(field, last?.name);
    if (choice) use(choice);
  };
  addEventListener("here-changed", () => {
    if (last) discard(el("p", { class: "muted" }, `\u201cPredict locally\u201d has changed. Choose ${last.name} again.`));
    last = undefined;
    outdated.hidden = true;
    showName(field);
  });
  field.onchange = () => take(field.files[0]);
  field.after(el("p", { class: "private" }, chooser(id, ["", "Choose a folder"], take)[1]), outdated);
  addEventListener("dropped", (event) => {
    const isFolder = event.detail.entries[0]?.isDirectory;
    if (event.defaultPrevented || !hasPassword() || field.closest("[role=tabpanel]").hidden) return;
    if (!isFolder && !document.body.classList.contains("of-pictures")) return; // app.js puts a table into the field
    event.preventDefault();
    dropped(event.detail).then(take);
  });
  return () => take(last);
}

/**
 * showName puts an empty file of that name into a field. If it held the real one, choosing that again after an edit
 * would fire no change event.
 * @param {HTMLInputElement} field
 * @param {string} [name]
 */
function showName(field, name) {
  const transfer = new DataTransfer();
  if (name) transfer.items.add(new File([], name));
  field.files = transfer.files;
}

/** send posts a file or a folder as it is. The node reads it as the terminal would. */
export const send = (route, choice, query = "") =>
  call(`${route}/${encodeURIComponent(choice.name)}${query}`, choice instanceof File ? choice : asForm(choice.files));

/** read returns a table as clean CSV, with what the node found out about the whole file. */
export async function read(file) {
  try {
    if (hasPassword()) return await send("/table", file);
  } catch (problem) {
    if (problem.status !== 413 || !/\.(csv|tsv|txt)$/i.test(file.name)) throw problem; // only a text can be cut here
  }
  return { csv: await decode(file) }; // the node reads each piece on its own
}

/** decode returns the text of a file in UTF-8, or in UTF-16 with a byte order mark. It refuses any other. */
async function decode(file) {
  const bytes = new Uint8Array(await file.arrayBuffer());
  const encoding = { "255,254": "utf-16le", "254,255": "utf-16be" }[bytes.subarray(0, 2).join()] ?? "utf-8";
  let text;
  try {
    text = new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    const [valid] = new TextDecoder(encoding).decode(bytes).split("\ufffd", 1);
    throw new Error(`Line ${valid.split(/\r\n?|\n/).length} is not UTF-8. In Excel, save the file as "CSV UTF-8".`);
  }
  return text.includes("\n") ? text : text.replaceAll("\r", "\n"); // of an old Mac program
}

/**
 * pieces cuts a table into smaller ones, and says after each how much of the text is done, from 0 to 1.
 * @param {string} text
 * @param {number} [most] rows in a piece
 * @param {number} [size] rows in the first piece; each next one has twice as many
 */
export function* pieces(text, most = mostRows, size = most) {
  // A line break in quotes does not end a row. With tabs, a quote is just a character.
  const row = text.slice(0, text.indexOf("\n")).includes("\t") ? /[^\n]*\n?/y : /(?:[^"\n]+|"[^"]*"?)*\n?/y;
  const next = () => row.exec(text)[0];
  const header = next();
  if (!text.slice(row.lastIndex).trim()) yield [header, 1]; // the node says what is wrong with it
  while (row.lastIndex < text.length) {
    const start = row.lastIndex;
    for (let rows = 0; rows < Math.min(size, most) && row.lastIndex < Math.min(start + mostText, text.length); rows++) next();
    size *= 2;
    const piece = text.slice(start, row.lastIndex);
    if (piece.trim()) yield [header + piece, row.lastIndex / text.length];
  }
}
