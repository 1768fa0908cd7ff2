// Files that are dropped on the page. Where they go depends on what it shows, so they wait until it has loaded.
import { hasCard, store, until } from "../store/store.js";

/**
 * A Drop is what was dropped. The browser tells this only during the event, so it is a copy.
 * @typedef {object} Drop
 * @property {File[]} files
 * @property {FileSystemEntry[]} entries the same files, and folders
 *
 * @typedef {(drop: Drop) => boolean} Taker reports whether it has taken the drop
 */

/** @param {string} name of a file */
export const isMail = (name) => /\.caucus$/i.test(name);

/**
 * watchDrops offers each drop to some parts of the page, in their order.
 * @param {Taker[]} takers
 */
export function watchDrops(takers) {
  // A file may be dropped anywhere. On an element that it has just entered, only "dragenter" can allow that.
  for (const name of ["dragenter", "dragover"]) addEventListener(name, (event) => event.preventDefault());
  addEventListener("drop", async (event) => {
    if (!event.dataTransfer?.files.length) return; // it is text
    event.preventDefault();
    const { files, items } = event.dataTransfer;
    const drop = { files: [...files], entries: [...items].flatMap((item) => item.webkitGetAsEntry() ?? []) };
    await until(() => hasCard() && (store.setup && store.sharing || !store.isOwner));
    await new Promise((done) => setTimeout(done)); // until the views have run
    takers.some((take) => take(drop));
  });
}
