// A node gives advice for a terminal. This catalogue translates it for the page, which has buttons and no flags.
// advice_test.go holds it against each text of the program, and against the names of the buttons.

const columns = "“Choose columns”";
const handOut = "“Hand out my table”";
const here = "“Keep all questions here”";
const lend = "“Lend my model”";
const me = "“Yes, from the same place”";
const anyone = "“No, from anywhere”";

/** @type {[RegExp, string][]} */
export const catalogue = [
  // Tables
  [/(For another \w+): --label NAME/, "$1, change “Column to predict”."],
  [/column with --label NAME/, "column under “Column to predict”."],
  [/choose --label (.+) --drop .+, and start/, "choose $1 under “Column to predict”, and start"],
  [/alone: --label (.+) --drop (.+)/, `alone, predict $1 and leave out $2 under ${columns}.`],
  [/: --sheet NAME/, ", open “Not read as you meant it?”"],
  [/number: --as number/, "number, open “Not read as you meant it?”"],
  [/leave out --as \w+/, "choose “Caucus decides” under “Not read as you meant it?”"],
  [/(won't know (\S+) when you ask): --\S+ .+/, `$1, leave $2 out under ${columns}.`],
  [/(on new ones\.) Try --\S+ (.+)/, `$1 Leave out $2 under ${columns}.`],
  [/To keep some here: --drop/, `To keep some here, leave them out under ${columns}.`],
  [/add this to the command that trains the model: --ignore .*/, `leave them out under “My node”, with ${columns}.`],
  [/, so --drop, --label and --sheet do nothing/, ""],
  [/Name your table with --data FILE/, "Bring yours with “Choose a table”."],
  [/Say where it is with --data, .+/, "Bring it with “Use other data”."],
  [/your table with --data, or 20 rows with: caucus label/, "your table under “My node”, or 20 rows with their right answers."],
  [/ In a file, name the column with the right answers: --label COLUMN/, ""],
  [/\(in a terminal with --label\)/, "under “Column with the right answers”"],

  // Models
  [/--params (\S+=)/, "The setting $1"],
  [/press Ctrl-C and add --model (\w+)/, "choose $1 under “Kind”."],
  [/such as --model (\w+)/, "such as $1"],
  [/: caucus consensus FILE --probabilities/, "."],
  [/Start it with --lend/, `Switch on ${lend} under “Privacy”.`],
  [/To stop lending: --lend=false/, "To stop, switch off lending under “Privacy”."],
  [/To lend them, add --lend/, "To lend them, switch on “Lend my answers”."],
  [/With --lend,/, `With ${lend} under “Privacy”,`],
  [/add --lend/, `switch on ${lend}`],
  [/--(\S+) (was for another table.*, so it is off now)\. Type it/, "The setting $1 $2. Choose it"],

  // Lent answers, and members from files
  [/to some rows with (--answers)/, "to some rows in a terminal, with $1"],
  [/Name another one with --answers, .+/, "Put it back, or switch off “Lend my answers”."],
  [/Name the files of your teammates with --with, .+/, "Press “Take out” beside it, under “Files of teammates”."],
  [/Or leave this file out of --with/, "Or do without this file: if it is under “Files of teammates”, press “Take out”."],
  [/start your node with only the others in --with, .+/, "press “Take out” beside it, under “My node”."],

  // Contests
  [/Add --hand-out, or --test FILE/, `Switch on ${handOut}, or press “Choose a test file”.`],
  [/\(--hand-out=false or --here=false\)/, `under “Privacy”: ${handOut}, or ${here}.`],
  [/--hand-out (needs a table of your own)\. .+/, `${handOut} $1. Bring one under “My node”.`],
  [/To hand out the new one, add --hand-out\. .+/, `To hand out the new one, switch ${handOut} off, and on again.`],
  [/If you want that, add --hand-out/, `If you want that, switch ${handOut} off, choose the test, and switch it on again.`],
  [/starts their node with --hand-out/, `switches on ${handOut}.`],
  [/--hand-out (would hide|hide some|is for|the same)/, `${handOut} $1`],
  [/: --test FILE/, ", with “Choose a test file”."],
  [/with --test FOLDER/, "with “Choose a test folder”."],
  [/Leave out --test:/, "Press “Stop using it” beside the test:"],

  // Questions and labels
  [/add --for me/, `choose ${me}`],
  [/add --for anyone/, `choose ${anyone}`],
  [/counts with --for anyone/, `counts if you choose ${anyone}`],
  [/ \((--for anyone|--groups 0)\)/, ""],
  [/caucus label --undo, or caucus label --clear/, "press “Take back the last labels” or “Delete all labelled rows” under “Privacy”."],
  [/To delete all labelled rows: caucus label --clear/, "Under “Privacy”, you can press “Delete all labelled rows”."],
  [/stop this node and start it with --here/, `switch on ${here} under “Privacy”.`],

  // Teams
  [/needs a tunnel, such as --tunnel srv\.us/, "needs “Open a tunnel to the Internet”, under “Privacy”"],
  [/ To vote with a Flask app, use --upstream in place of --join\./, ""],
  [/Start with --tunnel=$/, "Switch off “Open a tunnel to the Internet”."],
  [/know --members-only/, "know “Answer members only”"],
  [/own --groups (\S+ stays: .+)\. To change it, .+/, "own group size $1."],

  // What no button can do
  [/Name its table with (--data)/, "Name its table in a terminal, with $1"],
  [/add (--labels-from|--allow-guessing)/, "start your node in a terminal with $1"],
  [/start with (--tunnel \w|--public-url)/, "start in a terminal with $1"],
  [/Name another one in (--public-url)/, "Name another one in a terminal, with $1"],
  [/(name one with a free port): (--public-url)/, "$1 in a terminal: $2"],
  [/Name fewer with (--ignore)/, "Name fewer in a terminal, with $1"],
  [/(sets?) (--id)\b/, "$1 an id column in a terminal, with $2"],
  [/Name another column with (--id)/, "Name another column in a terminal, with $1"],
  [/leave out (--id)$/, "start your node in a terminal with $1="],
  [/name them with (--label-names)/, "name them in a terminal, with $1"],
];

/**
 * forPage returns a text of the node with buttons in place of its flags. Other texts stay as they are.
 * @param {string} text
 */
export function forPage(text) {
  const longest = 5000; // a teammate's text must not keep the patterns busy
  if (!text.includes("--") || text.length > longest) return text;
  return catalogue.reduce((result, [advice, translation]) => result.replace(advice, translation), text);
}
