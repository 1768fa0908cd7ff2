// Files that are dropped on the page. Where they go depends on what the page shows, so they wait until it has loaded.

/**
 * A Drop is what was dropped. The browser tells this only during the event, so it is a copy.
 * @typedef {object} Drop
 * @property {FileList} files
 * @property {FileSystemEntry[]} entries the same files, and folders
 */

/** @type {Promise<unknown>[]} */
const loading = [];

/**
 * holdDropsUntil makes dropped files wait for a part of the page that is still loading.
 * @param {Promise<unknown>} loaded
 */
export const holdDropsUntil = (loaded) => loading.push(loaded);

/** @param {string} name of a file */
export const isMail = (name) => /\.caucus$/i.test(name);

/** pageShown is fulfilled when app.js shows the page. */
export const pageShown = new Promise((done) => {
  const check = () => document.body.classList.contains("loading") || done(undefined);
  new MutationObserver(check).observe(document.body, { attributeFilter: ["class"] });
  check();
});

/**
 * watchDrops offers each drop to the parts of the page, as the event "dropped". A part takes it by calling
 * preventDefault. If none does, the fallback gets the files. A .caucus file is first offered as "dropped-mail".
 * @param {(files: FileList) => void} fallback
 */
export function watchDrops(fallback) {
  // A file may be dropped anywhere. On an element that it has just entered, only "dragenter" can allow that.
  for (const name of ["dragenter", "dragover"]) addEventListener(name, (event) => event.preventDefault());
  addEventListener("drop", async (event) => {
    if (!event.dataTransfer?.files.length) return; // it is text
    event.preventDefault();
    const drop = copyOf(event.dataTransfer);
    await pageShown;
    await Promise.allSettled(loading);
    const hasMail = [...drop.files].some(({ name }) => isMail(name));
    if (hasMail && !dispatchEvent(new CustomEvent("dropped-mail", { cancelable: true, detail: drop.files }))) return;
    if (dispatchEvent(new CustomEvent("dropped", { cancelable: true, detail: drop }))) fallback(drop.files);
  });
}

/**
 * @param {DataTransfer} transfer
 * @returns {Drop}
 */
function copyOf(transfer) {
  const copy = new DataTransfer();
  for (const file of [...transfer.files]) copy.items.add(file);
  return { files: copy.files, entries: [...transfer.items].flatMap((item) => item.webkitGetAsEntry() ?? []) };
}
