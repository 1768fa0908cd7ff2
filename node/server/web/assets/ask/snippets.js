// A prediction request as source code. Names and values may come from teammates, so they appear only in string literals.

/**
 * @typedef {object} Prediction a request to /consensus
 * @property {string} url
 * @property {Record<string, string | number | null>} [features] absent for an image
 * @property {Record<string, string | boolean>} options
 * @property {boolean} needsPassword the code then reads it from the environment
 */

/** @typedef {{indent: string, words?: Record<string, string>, key?: (name: string) => string}} Syntax */

const image = "image.jpg";

/** @param {string} character */
const escaped = (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;

/**
 * quoted returns a string literal for JSON, Python and JavaScript. It escapes control characters, also those for the text direction.
 * @param {string} text
 */
const quoted = (text) => JSON.stringify(text).replace(/[\u007f-\u009f\u2028-\u202e\u2066-\u2069]/g, escaped);

/**
 * literal writes a value or an object, with one entry per line.
 * @param {unknown} value
 * @param {Syntax} syntax
 * @returns {string}
 */
function literal(value, syntax) {
  const { indent, words = {}, key = quoted } = syntax;
  if (typeof value === "string") return quoted(value);
  if (value === null || typeof value !== "object") return words[String(value)] ?? String(value);
  const entries = Object.entries(value).map(([name, item]) => `${key(name)}: ${literal(item, syntax)}`);
  return `{\n${entries.join(",\n").replace(/^/gm, indent)}\n}`;
}

/** @param {(string | false)[]} lines */
const present = (lines) => lines.filter((line) => line !== false);

/** @param {Prediction} request */
function curl({ url, features, options, needsPassword }) {
  // JSON's escapes keep single quotes out of the argument. PowerShell takes curly ones for quotes, too.
  const json = literal({ features, ...options }, { indent: "  " }).replace(/['\u2018-\u201b]/g, escaped);
  const form = [`-F file=@${image}`, ...Object.entries(options).map(([name, value]) => `-F ${name}=${value}`)];
  return present([
    `curl '${url}'`,
    needsPassword && '-H "Authorization: Bearer $CAUCUS_PASSWORD"',
    ...features ? ["-H 'Content-Type: application/json'", `-d '${json}'`] : form,
  ]).join(" \\\n  ");
}

/** @param {Prediction} request */
function python({ url, features, options, needsPassword }) {
  const syntax = { indent: "    ", words: { null: "None", true: "True", false: "False" } };
  const fields = Object.entries(options).map(([name, value]) => `"${name}": "${value}"`).join(", ");
  return present([
    needsPassword && "import os",
    "import requests",
    "",
    features ? `body = ${literal({ features, ...options }, syntax)}` : `image = open("${image}", "rb")`,
    "reply = requests.post(",
    `    ${quoted(url)},`,
    needsPassword && '    headers={"Authorization": "Bearer " + os.environ["CAUCUS_PASSWORD"]},',
    features ? "    json=body," : '    files={"file": image},',
    !features && fields !== "" && `    data={${fields}},`,
    ")",
    "print(reply.json())",
  ]).join("\n");
}

/** @param {Prediction} request */
function javaScript({ url, features, options, needsPassword }) {
  const key = (/** @type {string} */ name) => (name === "__proto__" ? `[${quoted(name)}]` : quoted(name)); // or it sets the prototype
  const form = [
    'import { readFile } from "node:fs/promises";',
    "",
    "const body = new FormData();",
    `body.set("file", new Blob([await readFile("${image}")]), "${image}");`,
    ...Object.entries(options).map(([name, value]) => `body.set("${name}", "${value}");`),
  ];
  const headers = present([
    Boolean(features) && '"Content-Type": "application/json"',
    needsPassword && 'Authorization: "Bearer " + process.env.CAUCUS_PASSWORD',
  ]);
  return present([
    ...features ? [`const body = JSON.stringify(${literal({ features, ...options }, { indent: "  ", key })});`] : form,
    `const reply = await fetch(${quoted(url)}, {`,
    '  method: "POST",',
    headers.length > 0 && `  headers: { ${headers.join(", ")} },`,
    "  body,",
    "});",
    "console.log(await reply.json());",
  ]).join("\n");
}

/** languages has each generator, with a hint on running its code. */
export const languages = [
  { name: "curl", write: curl, hint: "For bash or zsh." },
  { name: "Python", write: python, hint: "Needs the package requests." },
  { name: "JavaScript", write: javaScript, hint: "For Node.js, in a .mjs file. To call from a web page, start the node with --allow-origin." },
];
