// Fields for numbers. They are text fields, since a browser's number field may drop a decimal comma, and read 8,5 as 85.
import { el } from "./dom.js";

const ambiguous = String.raw`[1-9]\d{0,2},\d{3}\s*$`; // 1,250
const pattern = String.raw`\s*[+\-]?(?!${ambiguous})(\d+([.,]\d*)?|[.,]\d+)([eE][+\-]?\d+)?\s*`;
const title = "A number without a thousands separator, such as 1250 or 1.25";

/**
 * numberField takes a decimal point or comma. Its form refuses anything else, and a comma that may separate thousands.
 * @param {Record<string, unknown>} attributes
 * @returns {HTMLInputElement}
 */
export const numberField = (attributes) => el("input", { ...attributes, type: "text", class: "numeric", autocomplete: "off", pattern, title });

/**
 * typedNumber returns the text of a valid field with a decimal point.
 * @param {HTMLInputElement} field
 */
export const typedNumber = (field) => field.value.trim().replace(",", ".");
