// A picture of the prediction and its map. It is made of these two alone, so it has no address, token or password.
import { download } from "../store/api.js";
import { redraw } from "../store/store.js";
import { byId, el } from "../ui/dom.js";

const sharpness = 2; // pixels of the picture for one of the page

/** @type {Record<string, string | undefined>} what each button says for a moment after its press, by its id */
const outcomes = {};

/** @param {boolean} isEnabled */
export const pictureButtons = (isEnabled) => [
  "ClipboardItem" in window && button("copy-picture", "Copy image", "Copied", copy, isEnabled), // only on https and localhost
  button("save-picture", "Save image", "Saved", save, isEnabled),
];

const copy = () => navigator.clipboard.write([new ClipboardItem({ "image/png": picture() })]);
const save = async () => download(await picture(), "answer.png");

/**
 * @param {string} id
 * @param {string} text
 * @param {string} done
 * @param {() => Promise<void>} action
 * @param {boolean} isEnabled
 */
function button(id, text, done, action, isEnabled) {
  /** @param {string} [outcome] */
  const show = (outcome) => {
    outcomes[id] = outcome;
    redraw();
  };
  const onclick = async () => {
    show(await action().then(() => done, () => "Not allowed"));
    setTimeout(() => show(), 3000);
  };
  return el("button", { id, class: "chip", disabled: !isEnabled, "aria-live": "polite", onclick }, outcomes[id] ?? text);
}

/** @param {string} id */
function copyOf(id) {
  const part = /** @type {HTMLElement} */ (byId(id).cloneNode(true));
  part.removeAttribute("id");
  return el("section", null, part);
}

/**
 * picture returns a PNG. The browser paints a copy of the elements inside of an SVG image, with the page's styles.
 * @returns {Promise<Blob>}
 */
async function picture() {
  const root = document.documentElement;
  const hasMap = document.querySelector("#map:not([hidden]) #map-area[aria-busy=false] .plot");
  const poster = el("div", { class: "poster", "data-theme": root.dataset.theme },
    el("div", null, copyOf("answer"), hasMap && copyOf("map-area")),
    el("p", { class: "muted" }, el("strong", null, "Caucus"), " combines a team\u2019s models into one ensemble prediction."));
  document.body.append(poster);
  const { offsetWidth: width, offsetHeight: height } = poster;
  poster.remove();

  const styles = [...document.styleSheets].flatMap((sheet) => [...sheet.cssRules]).map((rule) => rule.cssText).join("");
  const image = el("img", { src: `data:image/svg+xml,${encodeURIComponent(
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" style="font-size: ${getComputedStyle(root).fontSize}">
    <style><![CDATA[${styles}]]></style>
    <foreignObject width="100%" height="100%">${new XMLSerializer().serializeToString(poster)}</foreignObject></svg>`)}` });
  await image.decode();
  const canvas = el("canvas", { width: sharpness * width, height: sharpness * height });
  canvas.getContext("2d")?.drawImage(image, 0, 0, canvas.width, canvas.height);
  return new Promise((done, fail) => canvas.toBlob((png) => (png ? done(png) : fail(new Error("no PNG")))));
}
