// Typed numbers. Their fields are text fields, since a browser's number field may drop a decimal comma, and read 8,5 as 85.
import { el } from "./dom.js";
import { fieldOf } from "./render.js";

/**
 * readings returns a typed number with a decimal point, and without thousands separators. There are two if a comma could be
 * either, and none if it is no number. What stands around the digits stays, as in $1250 and 6%: the node reads that.
 * @param {string} typed
 * @returns {string[]}
 */
export function readings(typed) {
  const [, before, digits, after] = typed.trim().match(/^([^\d.,]*)([\d.,]+)((?:[eE][+-]?\d+)?\D*)$/) ?? [];
  return digits ? plainDigits(digits).map((plain) => before + plain + after) : [];
}

/** @param {string} digits */
function plainDigits(digits) {
  if (/^[1-9]\d{0,2},\d{3}$/.test(digits)) return [digits.replace(",", ""), String(Number(digits.replace(",", ".")))];
  if (/^(\d+[.,]?\d*|[.,]\d+)$/.test(digits)) return [digits.replace(",", ".")];
  if (/^[1-9]\d{0,2}(,\d{3})+(\.\d*)?$/.test(digits)) return [digits.replaceAll(",", "")];
  if (/^[1-9]\d{0,2}(\.\d{3})+(,\d*)?$/.test(digits)) return [digits.replaceAll(".", "").replace(",", ".")];
  return [];
}

/**
 * numberField takes a plain number. Its form refuses anything else.
 * @param {Record<string, unknown>} attributes
 * @param {(text: string) => void} [keep] gets what is typed
 */
export const numberField = (attributes, keep) => el("input", { ...attributes, type: "text", class: "numeric", autocomplete: "off",
  oninput(/** @type {Event} */ event) {
    check(fieldOf(event));
    keep?.(fieldOf(event).value);
  },
});

/** @param {HTMLInputElement} field */
function check(field) {
  const plain = readings(field.value).filter((text) => Number.isFinite(Number(text)));
  const problem = plain.length > 1 ? `Write ${plain[0]} or ${plain[1]}.` : "Write a plain number, such as 1250 or 1.25.";
  field.setCustomValidity(plain.length === 1 || field.value === "" ? "" : problem);
}

/** @type {(field: HTMLInputElement) => string} the text of a valid field, with a decimal point */
export const typedNumber = (field) => readings(field.value)[0] ?? "";
