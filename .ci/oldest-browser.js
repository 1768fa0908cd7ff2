// Reports what the given .js, .css and .html files use and the oldest supported browser lacks, by MDN's compatibility
// data. Debian bookworm has that data from just after Safari 16.1, so a feature that it does not list is too new.
const fs = require("fs");
const mdn = require("@mdn/browser-compat-data");
const css = require("css-tree");
const ts = require("typescript");

const oldestSafari = 16; // on an iPhone; docs/getting-started/web-ui.md promises it

const allowed = new Set([
  "toSorted", "toReversed", "with", "read", "cancel", "anywhere", // Safari 16.0 has them, though this data says no
  "dataTransfer", "onmousemove", // only for a mouse
  "fullscreenEnabled", "fullscreenElement", "requestFullscreen", "exitFullscreen", // used only if the first is true
  "scrollbar-gutter", "forced-color-adjust", // the page works without them
]);

/** @typedef {(line: number, feature: string) => void} Report */

/** isSupported takes an entry of MDN's data, or undefined. @param {any} entry */
function isSupported(entry) {
  return [entry?.__compat?.support.safari_ios ?? []].flat().some((s) =>
    s.version_added && !(s.flags || s.prefix || s.alternative_name || s.version_removed) &&
    (s.version_added === true || parseFloat(s.version_added.replace("≤", "")) <= oldestSafari));
}

const classes = { ...mdn.api, ...mdn.javascript.builtins, ...mdn.javascript.builtins.Intl };

/** lacksMember judges `object.name`. If the object has no type, any class with such a method counts.
 * @param {ts.PropertyAccessExpression} node @param {ts.TypeChecker} checker */
function lacksMember(node, checker) {
  const name = node.name.text;
  const declaration = checker.getSymbolAtLocation(node)?.declarations?.[0];
  const type = checker.getTypeAtLocation(node.expression).symbol?.name ?? "";
  if (declaration) {
    const entry = classes[declaration.parent.name?.text?.replace(/Constructor$/, "")]?.[name] ?? classes[type]?.[name];
    return declaration.getSourceFile().isDeclarationFile && entry && !isSupported(entry);
  }
  if (/(Constructor|Iterator)$/.test(type) || Object.hasOwn(mdn.api, node.expression.getText())) return true;
  const isCalled = ts.isCallExpression(node.parent) && node.parent.expression === node;
  return isCalled && !ownNames.has(name) && !Object.values(classes).some((entry) => isSupported(entry[name]));
}

/** @param {string} file @param {Report} report */
function checkScript(file, report) {
  const source = program.getSourceFile(file);
  const checker = program.getTypeChecker();
  for (const node of descendants(source)) {
    const found = (feature) => report(source.getLineAndCharacterOfPosition(node.getStart()).line + 1, feature);
    if (ts.isPropertyAccessExpression(node) && lacksMember(node, checker)) found(node.name.text);
    if (ts.isRegularExpressionLiteral(node) && /\(\?<[=!]|v\w*$/.test(node.text)) found(node.text); // lookbehind, flag v
    if (ts.isClassStaticBlockDeclaration(node)) found("static blocks");
    if (ts.isIdentifier(node) && node.parent.expression === node && !ownNames.has(node.text)) {
      const entry = classes[node.text] ?? mdn.api.Window[node.text];
      if (entry ? !isSupported(entry) : !checker.getSymbolAtLocation(node)) found(node.text);
    }
  }
}

/** @param {ts.Node} node @param {ts.Node[]} list */
function descendants(node, list = []) {
  list.push(node);
  ts.forEachChild(node, (child) => void descendants(child, list));
  return list;
}

const { properties, selectors, types, "at-rules": atRules } = mdn.css;
const functions = {
  ...types, ...types.color, ...types.image.gradient, ...types["basic-shape"], ...types["transform-function"], ...types["filter-function"],
  ...properties["grid-template-columns"], var: properties["custom-property"], env: properties["custom-property"],
};

/** checkStyles skips what is inside of `@supports`. @param {string} text @param {Report} report */
function checkStyles(text, report) {
  const onParseError = (error) => report(error.line, "this syntax");
  css.walk(css.parse(text, { positions: true, parseCustomProperty: true, onParseError }), function (node) {
    const need = (entry, feature) => void (isSupported(entry) || report(node.loc.start.line, feature));
    switch (node.type) {
      case "Atrule":
        return node.name === "supports" ? css.walk.skip : need(atRules[node.name], `@${node.name}`);
      case "Declaration": {
        const entry = properties[node.property];
        if (node.property.startsWith("-") || (!entry && mdn.svg.attributes.presentation[node.property])) return;
        return need(entry?.__compat ? entry : entry?.grid_context, node.property);
      }
      case "Identifier": {
        const entry = properties[this.declaration?.property]?.[node.name];
        return entry && this.declaration.property !== "cursor" ? need(entry, node.name) : undefined;
      }
      case "Function":
        return need(functions[node.name], `${node.name}()`);
      case "Dimension":
        return need(types.length[node.unit] ?? types.length, `the unit ${node.unit}`);
      case "NestingSelector":
        return need(undefined, "nested rules");
      case "PseudoClassSelector":
      case "PseudoElementSelector":
        // An unknown selector voids its whole rule. That is harmless if the rule is only for full screen.
        if (node.name !== "fullscreen" || this.rule.prelude.children.size > 1) need(selectors[node.name], `:${node.name}`);
    }
  });
}

/** @param {string} text @param {Report} report */
function checkMarkup(text, report) {
  const lineAt = (index) => text.slice(0, index).split("\n").length;
  for (const { 1: styles, index } of text.matchAll(/<style>(.*?)<\/style>/gs)) {
    checkStyles(styles, (line, feature) => report(lineAt(index) + line - 1, feature));
  }
  for (const { 1: tag, 2: attributes, index } of text.matchAll(/<([a-z]\w*)([^>]*)>/g)) {
    const element = mdn.html.elements[tag];
    if (!element && mdn.svg.elements[tag]) continue;
    if (!isSupported(element)) report(lineAt(index), `<${tag}>`);
    for (const name of attributes.replace(/{{.*?}}/g, " ").replace(/"[^"]*"/g, "").match(/[\w-]+/g) ?? []) {
      const isKnown = /^(aria-|data-|role$|type$|value$|required$)/.test(name) || element?.[name] || mdn.html.global_attributes[name];
      if (!isKnown) report(lineAt(index), `the attribute ${name}`);
    }
  }
}

const files = process.argv.slice(2);
const scripts = files.filter((file) => file.endsWith(".js"));
const program = ts.createProgram(scripts, { allowJs: true, target: ts.ScriptTarget.ES2022, types: [] });
const ownNames = new Set(scripts.flatMap((file) => descendants(program.getSourceFile(file)))
  .filter((node) => !ts.isPropertyAccessExpression(node)).map((node) => node.name?.text));

for (const file of files) {
  /** @type {Report} */
  const report = (line, feature) => {
    if (allowed.has(feature)) return;
    console.log(`${file}:${line}: Safari ${oldestSafari} lacks ${feature}`);
    process.exitCode = 1;
  };
  if (scripts.includes(file)) checkScript(file, report);
  else (file.endsWith(".css") ? checkStyles : checkMarkup)(fs.readFileSync(file, "utf8"), report);
}
