// The question of a team of pictures: people choose, take, drop or paste one.
import { byId, el, fill } from "./dom.js";
import { setRow } from "./form.js";

const mostBytes = 20 << 20; // that a node takes
const mostPixels = 65e6; // that it decodes
const unreadable = /heic|heif|avif|tiff/; // types that only a browser may know
const mostSide = 1024; // pixels; the node passes on no more

let last = 0; // file; an older one is no longer asked
/** @type {Blob | undefined} */
let chosen;

/** makePhotoBox puts two buttons in the place of the fields. */
export function makePhotoBox() {
  const button = (id, text, classes, capture) => {
    const field = el("input", { id, type: "file", accept: "image/*", capture, hidden: true, onchange: () => {
      askAbout(field.files[0]);
      field.value = ""; // so that the same file can be chosen again
    } });
    return [field, el("button", { type: "button", class: classes, onclick: () => field.click() }, text)];
  };
  document.body.classList.add("of-pictures");
  byId("fields").before(el("div", { id: "photo-box", class: "stack" },
    button("camera", "Take a photo", "primary camera", "environment"),
    button("photo", "Choose an image", "primary"),
    el("p", { class: "muted small" }, "Or drop or paste one. No node keeps it, but a member\u2019s model server can.")));
  fill("answer", el("p", { class: "muted" }, "Choose an image.", el("span", { class: "in-team" }, " Every member votes, and you see each vote here.")));
  addEventListener("paste", (event) => askAbout(event.clipboardData.files[0]));
}

/** askAbout asks the team about a file. */
export async function askAbout(file) {
  if (!file) return;
  const mine = ++last;
  const sent = await convert(file).catch(() => file.slice(0, mostBytes)); // then the node says what is wrong with it
  const reader = new FileReader();
  reader.onload = () => {
    if (mine !== last) return;
    const answer = byId("answer").closest("section");
    if (answer.offsetTop > byId("form").offsetTop) answer.scrollIntoView(); // on a phone it is below the form
    chosen = sent;
    setRow([reader.result]);
  };
  reader.readAsDataURL(sent);
}

/** askAgain asks about a copy of a picture that the node has refused. It returns false if the browser can make none. */
export async function askAgain() {
  const mine = last;
  const copy = chosen instanceof File && await convert(chosen, true).catch(() => false); // a copy is no File
  if (copy && mine === last) askAbout(copy);
  return Boolean(copy);
}

/**
 * asSent returns a question as the node gets it. About a picture, that is a form with its file.
 * @param {{for: string, show: boolean, why: boolean}} question
 * @returns {object | FormData}
 */
export function asSent(question) {
  if (!chosen) return question;
  const form = new FormData();
  form.set("file", chosen, "picture");
  for (const setting of ["for", "show", "why"]) form.set(setting, question[setting]);
  return form;
}

/**
 * convert makes a JPEG file of one that a node would refuse. Others stay as they are: only the node shrinks them,
 * so the page and the terminal get the same answer.
 * @param {File} file
 * @param {boolean} [isRefused] the node has refused it already
 * @returns {Promise<Blob>}
 */
async function convert(file, isRefused) {
  const photo = await createImageBitmap(file, { colorSpaceConversion: "none" });
  if (!isRefused && file.size <= mostBytes && photo.width * photo.height <= mostPixels && !unreadable.test(file.type)) return file;
  const part = Math.min(1, mostSide / Math.max(photo.width, photo.height));
  const canvas = el("canvas", { width: Math.ceil(part * photo.width), height: Math.ceil(part * photo.height) });
  const pen = Object.assign(canvas.getContext("2d"), { fillStyle: "white", imageSmoothingQuality: "high" });
  pen.fillRect(0, 0, canvas.width, canvas.height);
  pen.drawImage(photo, 0, 0, canvas.width, canvas.height);
  return new Promise((done) => canvas.toBlob(done, "image/jpeg", 0.88));
}
