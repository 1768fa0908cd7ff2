// The web UI's wording of a node's advice, which names flags. See the Go package internal/advice.

/**
 * @typedef {{code: string, text: string, values?: Record<string, string>}} Advice
 * @typedef {{code?: string, severity: string, fix?: Advice}} NoteDetail
 */

const features = "“Choose columns”";
const target = "“Target column”";
const reading = "“Import options”";
const handOut = "“Hand out my table”";
const here = "“Predict locally”";
const tunnel = "“Open a tunnel to the Internet”";
const lend = "“Lend my model”";
const sendRows = "“Send my rows”";

/**
 * The sentence for each code. advice_test.go checks that none is missing, and that each quoted control exists.
 * @type {Record<string, (values: Record<string, string>) => string>}
 */
export const sentences = {
  choose_data: () => "Upload your table under “My node”.",
  choose_target: () => `For another target, change ${target}.`,
  choose_sheet: () => `For another sheet, open ${reading}.`,
  use_regression: () => `For regression, open ${reading}.`,
  detect_task: () => `Choose “Automatic” under ${reading}.`,
  withhold_column: () => `To withhold some, untick them under ${features}.`,
  choose_person: () => "Choose their column, or clear it, under “Centroids and persons”.",
  deny_persons: () => "If these are no persons, or you predict for the same ones, enter “none” under “Centroids and persons”.",
  drop_columns: ({ columns }) => `To train without ${columns}, open ${features}.`,
  ignore_columns: ({ columns }) => `Untick ${columns} under “Features”.`,
  train_without: (values) => `Choose ${values.target} under ${target}, and untick ${values.columns}.`,

  trust_member: () => "To overrule that, trust the member in the “Team” tab.",
  trust_own_table: () => "To vouch for that table, trust this node in the “Team” tab.",
  set_weight: () => "Change the weights in the “Team” tab.",

  for_anyone: () => "For anyone’s rows, choose “No, from anywhere”.",
  for_me: () => "For rows like your own, choose “Yes, from the same place”.",
  fix_weights: () => "To overrule that, change the weights in the “Team” tab.",
  prepare_features: () => "If its notebook computes such features, pass that function to caucus.share as prepare.",
  label_rows: () => "Enter the true value below a prediction.",

  // The web UI has no control for these.
  ask_live: () => "",
  balance: () => "",
  lower_threshold: () => "",
  match_by_id: () => "",
  read_probabilities: () => "",

  send_rows: () => `To score them, turn on ${sendRows} under “Privacy”.`,
  ask_to_lend: () => "To score your teammates on your rows, ask them to lend their models.",
  stop_sending: () => "You can stop sending under “Privacy”.",

  lend: () => `To lend, turn on ${lend} under “Privacy”.`,
  stop_lending: () => "You can stop lending under “Privacy”.",
  choose_lendable: () => "Choose another algorithm, such as randforest.",
  choose_smaller: () => "For a smaller model, choose the algorithm boost.",
  replace_answers: () => "Put the file back, or stop lending under “Privacy”.",
  remove_model_file: () => "Remove it under “Members from files”.",

  add_test: () => `Turn on ${handOut}, or press “Choose a test file”.`,
  choose_test_file: () => "Press “Choose a test file”.",
  choose_test_folder: () => "Press “Choose a test folder”.",
  remove_test: () => "Remove the test file, and Caucus holds out a test set itself.",
  hand_out_or_here: () => `Turn off ${handOut} or ${here}.`,
  name_hand_out: () => "Upload one under “My node”.",
  confirm_hand_out: () => `To agree, turn ${handOut} off, make the change, and turn it on again.`,

  choose_truth: () => `Choose one under ${target}.`,
  delete_labels: () => "To delete them all, press “Delete all labelled rows” under “Privacy”.",
  predict_here: () => `To keep them on this machine, turn on ${here} for the whole node, under “Privacy”.`,

  use_upstream: () => "A Flask app cannot be joined.",
  close_tunnel: () => `Turn off ${tunnel}.`,
  open_tunnel: () => `To open one, turn on ${tunnel} under “Privacy”.`,
  ask_for_tunnel: () => `To open one, a teammate turns on ${tunnel} under “Privacy”.`,
  reconnect: () => `To reconnect, turn on ${tunnel} under “Privacy”, and send them the new link. Anyone can then reach this node.`,
  rejoin: () => "To reconnect, press “Invite”, and ask them to join again with its link.",
  retire: () => "Retire each that will not return: caucus doctor shows the command.",
};

const hintedFlags = "admin answers as data drop for groups hand-out here ignore join label lend members-only model name " +
  "new-contest params person probabilities send-rows sheet test threshold trust tunnel weights with";

/** flagHint matches a flag or a command in parentheses. It names the flags, since a class may be called "negative (--ve)". */
const flagHint = new RegExp(` \\((?:--(?:${hintedFlags.replaceAll(" ", "|")})|"?caucus (?:remove|invite|compare|marks))\\b[^()]{0,500}\\)`, "g");

/** @type {Record<string, string>} by the name in: the setting "lend" */
const switchNames = { lend, "send-rows": sendRows, "hand-out": handOut, tunnel };

/** @type {Map<string, string>} the web UI's sentence, by the terminal's sentence that it replaces */
const replacements = new Map();

/**
 * learnAdvice records the advice that a reply lists, so that forPage can reword it in the reply's messages.
 * @template T
 * @param {T} reply
 * @returns {T}
 */
export function learnAdvice(reply) {
  const listed = /** @type {{advice?: Advice[]} | null} */ (reply)?.advice;
  for (const { code, text, values } of Array.isArray(listed) ? listed : []) {
    if (Object.hasOwn(sentences, code)) replacements.set(text, sentences[code](values ?? {}));
  }
  return reply;
}

/**
 * wordNote returns a note of a reply with the web UI's sentence for its fix. It omits a fix that it does not know.
 * @param {string} note
 * @param {NoteDetail} [detail]
 */
export function wordNote(note, detail) {
  const fix = detail?.fix;
  if (!fix || !note.endsWith(`. ${fix.text}`)) return note;
  const text = note.slice(0, -fix.text.length - 2);
  const sentence = Object.hasOwn(sentences, fix.code) && sentences[fix.code](fix.values ?? {});
  return sentence ? `${text}. ${sentence}` : text;
}

/**
 * forPage returns a message of the node with the web UI's wording of its advice, and without flags in parentheses.
 * @param {string} message
 */
export function forPage(message) {
  if (!/--|\("?caucus /.test(message)) return message;
  const longestFirst = [...replacements].sort(([a], [b]) => b.length - a.length); // "--drop a,b" contains "--drop a"
  const reworded = longestFirst.reduce((text, [from, to]) => text.split(`${from}.`).join(from).split(from).join(to), message);
  return reworded.replace(flagHint, "").replace(/setting "(lend|send-rows|hand-out|tunnel)"/g, (_, name) => `setting ${switchNames[name]}`);
}
