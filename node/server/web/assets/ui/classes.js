// Classes and members, with their colours.
import { store } from "../store/store.js";
import { el } from "./dom.js";
import { swatch, whole } from "./widgets.js";

const colours = 10; // in style.css

/** classes returns those that the team can predict. A regression has none. */
export const classes = () => store.card.classes ?? [];

/** @type {(label: string) => string} the CSS class of a class's colour; one of another task has none */
export const colour = (label) => (classes().includes(label) ? `colour-${classes().indexOf(label) % colours}` : "");

/**
 * memberColour takes the colours from the other end, in the order of the names.
 * @param {string} name
 * @param {{name: string}[]} members all that are shown with it
 */
export const memberColour = (name, members) => `colour-${colours - 1 - (members.filter((other) => other.name < name).length % colours)}`;

/** @type {(name: string, members: {name: string}[]) => HTMLElement} */
export const member = (name, members) => el("span", { class: "label" }, swatch(`dot ${memberColour(name, members)}`), whole(name));

/** @type {(label: string) => string} adds the target to a class that says nothing by itself: "Survived: 1" */
export const inFull = (label) => (store.card.target && /^([-\d.,]+|.|yes|no|true|false)$/i.test(label) ? `${store.card.target}: ${label}` : label);

/**
 * tag shows a class with its colour. If there is little room, the target is cut, and not the class.
 * @param {string} label
 * @param {string} [text]
 */
export const tag = (label, text = inFull(label)) => el("span", { class: "label" },
  colour(label) && swatch(colour(label)),
  text === label ? whole(label) : [whole(`${store.card.target}: `), el("span", null, label)]);
