// What she has typed or dropped leaves only on a press. A Press records what the page said at that moment.
import { store } from "./store.js";

/**
 * @typedef {object} Press
 * @property {import("./types.js").Card} card
 * @property {{for: string, here: boolean}} options for each request that the press covers
 * @property {string} [revision] of the team that has replied
 */

/** staysHere reports whether the page says that no input leaves the node. */
const staysHere = () => store.keepsHere || !store.card.recipients;

/** recipients says who would get an input now. It belongs beside each button that sends one. */
export const recipients = () => (staysHere() ? store.card.no_recipients : store.card.recipients);

/**
 * press begins a request. If the page has named no recipient, a member that has just joined gets nothing.
 * @param {string} whose the option "for"
 * @returns {Press}
 */
export const press = (whose) => ({ card: store.card, options: { for: whose, here: staysHere() } });

/** @type {(press: Press) => boolean} whether its input has stayed on the node, and would not now */
export const wasMorePrivate = ({ options }) => options.here && !staysHere();

/**
 * changeSince says why the result of a press is outdated, or returns "". The press then covers no more requests.
 * @param {Press} press
 */
export function changeSince({ card, options, revision = card.revision }) {
  if (options.here !== staysHere()) {
    const hasOtherTeam = store.card.here === card.here && store.card.recipients !== card.recipients;
    return hasOtherTeam ? "the team has changed" : "\u201cPredict locally\u201d has changed";
  }
  const isKnown = store.card === card || store.card.revision === revision; // a reply can be newer than the store
  return isKnown ? "" : "the models or weights have changed";
}
