// A file or folder that waits for a press. Only the owner's workbook goes to her node before that, which lists its sheets.
import { call, messageOf } from "../store/api.js";
import { predictsImages, redraw, store } from "../store/store.js";
import { el } from "./dom.js";
import { count, fileSize, sentence } from "./format.js";
import { fieldOf } from "./render.js";
import { asForm, chooser, mostBytes } from "./upload.js";
import { whole } from "./widgets.js";

/** @typedef {import("./upload.js").Choice} Choice */

const mostGuestBytes = 32 << 20; // as in node/addon/batch/upload_routes.go

export class FileChoice {
  /** @type {Choice | undefined} */
  chosen;
  /** @type {string[]} */
  sheets = [];
  sheet = "";
  problem = "";
  isOpening = false;

  /**
   * @param {string} id of the field for a file
   * @param {() => void} onChange
   */
  constructor(id, onChange) {
    this.id = id;
    this.onChange = onChange;
  }

  get isReady() {
    return Boolean(this.chosen) && !this.problem && !this.isOpening;
  }

  /** @param {Choice} choice */
  async take(choice) {
    const problem = refusal(choice);
    const isOpening = !problem && store.isOwner && choice instanceof File && /\.xls[xm]$/i.test(choice.name);
    Object.assign(this, { chosen: choice, sheets: [], sheet: "", problem, isOpening });
    this.onChange();
    redraw();
    if (!isOpening) return;
    const found = await call(`/sheets/${encodeURIComponent(choice.name)}`, choice).then(
      (reply) => ({ sheets: reply.names ?? [], sheet: reply.default ?? "" }),
      (failure) => ({ problem: messageOf(failure) }));
    if (this.chosen === choice) Object.assign(this, found, { isOpening: false });
    redraw();
  }

  /**
   * request returns the path and the body that send the choice to a route.
   * @param {string} route
   * @param {Record<string, string | boolean>} options
   * @returns {Promise<[path: string, body: File | FormData]>}
   */
  async request(route, options) {
    const choice = /** @type {Choice} */ (this.chosen);
    const query = new URLSearchParams(Object.entries({ ...options, sheet: this.sheet }).flatMap(([name, value]) => (value ? [[name, String(value)]] : [])));
    const path = `${route}/${encodeURIComponent(choice.name)}?${query}`;
    if (!(choice instanceof File)) return [path, asForm(choice.files)];
    await choice.slice(0, 1).arrayBuffer().catch(() => Promise.reject(new Error("The file has changed since you chose it. Choose it again.")));
    return [path, choice];
  }

  view() {
    const { chosen, id } = this;
    const [file, folder] = chooser(id, [chosen ? "Choose another file" : "Choose a file", "Choose a folder"], (choice) => this.take(choice));
    const formats = !store.isOwner ? "CSV, or another text table" : predictsImages() ? "A folder of images" : "CSV, Excel or Parquet";
    const about = chosen && (chosen instanceof File ? fileSize(chosen.size) : `${count(chosen.files.length)} files`);
    return [
      el("div", { class: "zone" },
        el("p", { id: `${id}-chosen`, role: "status" },
          el("strong", null, chosen ? whole(chosen.name) : "Drop a file here"), el("br", null), el("span", { class: "muted small" }, about ?? formats)),
        el("div", { class: "actions" }, file, store.isOwner && folder)),
      this.problem && el("p", { class: "banner bad", role: "alert" }, sentence(this.problem)),
      this.sheets.length > 1 && el("label", { class: "sheet inline" }, "Sheet ",
        el("select", { id: `${id}-sheet`, onchange: (/** @type {Event} */ event) => this.chooseSheet(fieldOf(event).value) },
          this.sheets.map((name) => el("option", { value: name, selected: name === this.sheet }, name)))),
    ];
  }

  /** @param {string} name */
  chooseSheet(name) {
    this.sheet = name;
    this.onChange();
    redraw();
  }
}

/**
 * refusal says why the node would refuse a choice unread. A browser might then not show the node's own reason.
 * @param {Choice} choice
 */
function refusal(choice) {
  const files = choice instanceof File ? [choice] : choice.files.map(([, file]) => file);
  const bytes = files.reduce((sum, file) => sum + file.size, 0);
  if (store.isOwner) return bytes > mostBytes ? "An upload is limited to 2 GB. Split the file." : "";
  if (!(choice instanceof File)) return "A folder needs the node\u2019s password.";
  return bytes > mostGuestBytes ? "A file over 32 MB needs the node\u2019s password." : "";
}
