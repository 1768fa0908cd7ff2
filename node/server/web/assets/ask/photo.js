// The input of a team that classifies images: people choose, take, drop or paste one, and then press Predict.
import { showTab } from "../shell/tabs.js";
import { predictsImages, redraw, store } from "../store/store.js";
import { byId, el } from "../ui/dom.js";
import { fieldOf } from "../ui/render.js";
import { input } from "./input.js";

const mostBytes = 20 << 20; // that a node takes
const mostPixels = 65e6; // that it decodes
const unreadable = /heic|heif|avif|tiff/; // types that only a browser may know
const mostSide = 1024; // pixels; the node passes on no more

/** @type {File | undefined} an earlier one may still be converted */
let latest;

export const photoBox = () => el("div", { id: "photo-box", class: "stack" },
  input.image && el("img", { id: "chosen-photo", src: input.image.url, alt: "The chosen image" }),
  chooser("camera", "Take a photo", "environment"),
  chooser("photo", "Choose an image"),
  el("p", { class: "muted small" }, "Or drop or paste one. No node keeps it, but a member\u2019s model server can."));

/**
 * @param {string} id
 * @param {string} text
 * @param {string} [capture]
 */
function chooser(id, text, capture) {
  /** @param {Event} event */
  const onchange = (event) => {
    choose(fieldOf(event).files?.[0]);
    fieldOf(event).value = ""; // so that the same file can be chosen again
  };
  return [
    el("input", { id, type: "file", accept: "image/*", capture, hidden: true, onchange }),
    el("button", { type: "button", class: `from-${id} ${input.image ? "" : "primary"}`, onclick: () => byId(id).click() }, text),
  ];
}

/** @type {import("../shell/drops.js").Taker} */
export function takeImage({ files, entries }) {
  const isOneFile = files.length === 1 && !entries[0]?.isDirectory;
  const isForBatch = store.isOwner && (!isOneFile || store.wantedTab === "file");
  if (!predictsImages() || isForBatch) return false;
  showTab("ask");
  choose(files[0]);
  return true;
}

/** @param {ClipboardEvent} event */
export const takePastedImage = (event) => choose(event.clipboardData?.files[0]);

/** @param {File} [file] */
async function choose(file) {
  if (!file) return;
  latest = file;
  const sent = await (await isReadable(file) ? Promise.resolve(file) : asJPEG(file)).catch(() => file.slice(0, mostBytes)); // then the node says what is wrong
  const reader = new FileReader();
  reader.onload = () => {
    if (file === latest) input.image = { file: sent, url: String(reader.result) };
    redraw();
  };
  reader.readAsDataURL(sent);
}

/** @param {Blob} file */
const decode = (file) => createImageBitmap(file, { colorSpaceConversion: "none" });

/**
 * isReadable reports whether a node takes a file as it is. Only the node then shrinks it, so the page and the terminal get
 * the same prediction.
 * @param {File} file
 */
async function isReadable(file) {
  if (file.size > mostBytes || unreadable.test(file.type)) return false;
  return decode(file).then(({ width, height }) => width * height <= mostPixels, () => true);
}

/**
 * asJPEG returns a small copy of an image. It fails if the browser cannot read that.
 * @param {Blob} file
 * @returns {Promise<Blob>}
 */
export async function asJPEG(file) {
  const photo = await decode(file);
  const part = Math.min(1, mostSide / Math.max(photo.width, photo.height));
  const canvas = el("canvas", { width: Math.ceil(part * photo.width), height: Math.ceil(part * photo.height) });
  const pen = /** @type {CanvasRenderingContext2D} */ (canvas.getContext("2d"));
  Object.assign(pen, { fillStyle: "white", imageSmoothingQuality: "high" });
  pen.fillRect(0, 0, canvas.width, canvas.height);
  pen.drawImage(photo, 0, 0, canvas.width, canvas.height);
  return new Promise((done, fail) => canvas.toBlob((copy) => (copy ? done(copy) : fail(new Error("no JPEG"))), "image/jpeg", 0.88));
}
