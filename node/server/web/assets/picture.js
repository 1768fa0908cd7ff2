// A picture of the answer and its map. It is made of these two alone, so it has no address, token or password.
import { byId, el } from "./dom.js";

const sharpness = 2; // pixels of the picture for one of the page

function copyOf(id) {
  const copy = byId(id).cloneNode(true);
  copy.removeAttribute("id");
  return el("section", null, copy);
}

/** picture returns a PNG. The browser paints a copy of the elements inside of an SVG image, with the page's styles. */
async function picture() {
  const root = document.documentElement;
  const poster = el("div", { class: "poster", "data-theme": root.dataset.theme },
    el("div", null, copyOf("answer"), !byId("map").hidden && byId("map-area").matches("[aria-busy=false]:not(:empty)") && copyOf("map-area")),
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
  canvas.getContext("2d").drawImage(image, 0, 0, canvas.width, canvas.height);
  return new Promise((done) => canvas.toBlob(done));
}

/** act lets a button do something, and say for a moment how it went. */
function act(button, done, action) {
  const text = button.textContent;
  button.onclick = async () => {
    byId("said").textContent = button.textContent = await action().then(() => done, () => "Not allowed");
    setTimeout(() => { button.textContent = text; }, 3000);
  };
}

act(byId("save-picture"), "Saved", async () => el("a", { download: "answer.png", href: URL.createObjectURL(await picture()) }).click());
act(byId("copy-picture"), "Copied", () => navigator.clipboard.write([new ClipboardItem({ "image/png": picture() })]));
byId("copy-picture").hidden = !navigator.clipboard?.write; // browsers allow it on https and localhost only

/** offerPicture says whether there is an answer to take a picture of. */
export const offerPicture = (yes) => { byId("save-picture").disabled = byId("copy-picture").disabled = !yes; };
