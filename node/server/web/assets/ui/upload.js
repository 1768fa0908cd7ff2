// Bringing a file or a folder to the node: chosen with a button, or dropped.
import { put } from "../store/api.js";
import { byId, el } from "./dom.js";
import { clearOutcomes, showProblem, showProgress } from "./outcome.js";
import { fieldOf } from "./render.js";

/**
 * A Choice is one file, or a folder. The files of a folder come with their paths inside it.
 * @typedef {File | {name: string, files: [string, File][]}} Choice
 */

// The node refuses more without reading it, and then some browsers don't show its reason.
export const mostBytes = 2 * 2 ** 30;
const tooLarge = "Uploads are limited to 2 GB. Use a sample, or name the file in a terminal: caucus serve FILE";

/** @param {string} name of an upload */
export const pathOf = (name) => `/files/${encodeURIComponent(name)}`;

/**
 * chooser makes two buttons, for a table and for a folder. Their ids are ID-table and ID-folder.
 * @param {string} id
 * @param {[string, string]} texts
 * @param {(choice: Choice) => void} onChosen
 * @param {string} [tableClass] for the first button
 */
export function chooser(id, texts, onChosen, tableClass) {
  return ["table", "folder"].map((what, i) => {
    const fieldId = `${id}-${what}-field`;
    /** @param {Event} event */
    const onchange = (event) => {
      const files = [...fieldOf(event).files ?? []];
      fieldOf(event).value = ""; // so that the same file can be chosen again
      if (files.length) onChosen(what === "folder" ? chosenFolder(files) : files[0]);
    };
    return [
      el("button", { id: `${id}-${what}`, type: "button", class: i === 0 && tableClass, onclick: () => byId(fieldId).click() }, texts[i]),
      el("input", { id: fieldId, type: "file", webkitdirectory: what === "folder", hidden: true, onchange }),
    ];
  });
}

/**
 * @param {File[]} files
 * @returns {Choice}
 */
function chosenFolder(files) {
  const [name] = files[0].webkitRelativePath.split("/");
  return { name, files: files.map((file) => [file.webkitRelativePath.slice(name.length + 1), file]) };
}

/**
 * dropped reads what was dropped. Several things, such as the folders cat and dog, are one folder.
 * @param {import("../shell/drops.js").Drop} drop
 * @returns {Promise<Choice>}
 */
export async function dropped({ files: [first], entries }) {
  if (entries.length <= 1 && !entries[0]?.isDirectory) return first;
  const files = (await Promise.all(entries.map(filesIn))).flat();
  if (entries.length > 1) return { name: "pictures", files };
  const { name } = entries[0];
  return { name, files: files.map(([path, file]) => [path.slice(name.length + 1), file]) };
}

/**
 * filesIn returns a file, or all files below a folder, with their paths.
 * @param {FileSystemEntry} entry
 * @returns {Promise<[string, File][]>}
 */
async function filesIn(entry) {
  if (entry.isFile) {
    const file = await new Promise((resolve, reject) => { /** @type {FileSystemFileEntry} */ (entry).file(resolve, reject); });
    return [[entry.fullPath.slice(1), file]];
  }
  const reader = /** @type {FileSystemDirectoryEntry} */ (entry).createReader(), found = [];
  for (;;) { // it gives some at a time, and at last none
    const more = await new Promise((resolve, reject) => { reader.readEntries(resolve, reject); });
    if (!more.length) return found.flat();
    found.push(...await Promise.all(more.map(filesIn)));
  }
}

/**
 * upload gives the node a copy, and returns its name there. If that fails, it shows why and returns nothing.
 * @param {Choice | Promise<Choice>} chosen
 * @param {string} outcome the id of the element for the progress, or for a problem
 * @returns {Promise<string | undefined>}
 */
export async function upload(chosen, outcome) {
  try {
    showProgress(outcome, "Opening");
    const choice = await chosen;
    const files = choice instanceof File ? [choice] : choice.files.map(([, file]) => file);
    if (files.reduce((bytes, file) => bytes + file.size, 0) > mostBytes) throw new Error(tooLarge);
    const { name } = await put(pathOf(choice.name), choice instanceof File ? choice : asForm(choice.files),
      (part) => showProgress(outcome, `Opening ${choice.name}`, part));
    clearOutcomes(outcome);
    return name;
  } catch (problem) {
    showProblem(outcome, problem);
    return undefined;
  }
}

/**
 * asForm leaves out what people don't see in their folder, such as .DS_Store.
 * @param {[string, File][]} files
 */
export function asForm(files) {
  const visible = files.filter(([path]) => !/(^|\/)\./.test(path)), form = new FormData();
  if (!visible.length) throw new Error("This folder is empty.");
  for (const [path, file] of visible) form.append(path.replaceAll("%", "%25"), file); // the browser makes %22 of a quote
  return form;
}
