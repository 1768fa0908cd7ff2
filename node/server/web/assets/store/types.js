// The node's replies, as far as the page uses them. Package node/api describes their fields.

/**
 * @typedef {object} Column
 * @property {string} name
 * @property {boolean} [text]
 * @property {string[]} [values] its categories, the most common first
 * @property {number} [hidden] how many rare categories are not listed
 * @property {string} [date] its format
 * @property {number} [min]
 * @property {number} [max]
 * @property {number} [typical]
 * @property {number} [tells] its importance
 * @property {boolean} [empty] most rows have no value
 * @property {{percent?: boolean}} [form]
 * @property {unknown} [picture]
 *
 * @typedef {object} Card
 * @property {string} name
 * @property {string} kind
 * @property {string} revision
 * @property {number} voters
 * @property {string} [recipients]
 * @property {string} [no_recipients]
 * @property {string} [target]
 * @property {number} [rows]
 * @property {Column[]} columns
 * @property {Column[]} [others] the features that only teammates use
 * @property {string[] | null} classes of the team
 * @property {string[] | null} [labels] the classes of this node's model
 * @property {string} [for]
 * @property {boolean} [choice]
 * @property {boolean} [here]
 * @property {boolean} [external]
 * @property {string} [role]
 * @property {number} [accuracy]
 * @property {{error?: number} | undefined} number
 * @property {Facts | undefined} facts
 *
 * @typedef {object} Facts the diagnostics of a model
 * @property {number} fixed the score of the baseline
 * @property {string} [always] the class that the baseline predicts
 * @property {boolean} [no_better]
 * @property {string[]} [give_away]
 * @property {number} [alone] the score with only those features
 * @property {{label: string, found: number, rows: number}} [rare]
 * @property {{column: string, loss: number}[]} [relies]
 *
 * @typedef {{error?: number, accuracy?: number}} Later
 *
 * @typedef {"lend" | "send-rows" | "here" | "members-only" | "hand-out" | "tunnel"} Switch
 * @typedef {Record<"data" | "label" | "as" | "sheet" | "model" | "test" | "join" | "name" | "person" | "for", string>} Texts
 * @typedef {Record<"weights" | "trust" | "drop" | "ignore" | "with", string[]>} Lists
 * @typedef {Record<Switch | "new-contest" | "admin", boolean>} Flags
 * @typedef {Partial<Texts & Lists & Flags & {groups: number, params: Record<string, string>}>} Settings
 * @typedef {{name: string, about: string, params: {name: string, default: string, about: string}[] | null}} Kind
 * @typedef {{name: string, bytes: number, in_use: boolean}} Upload
 *
 * @typedef {object} Setup
 * @property {Settings} settings
 * @property {string} fixed why the table and model cannot be changed from here
 * @property {unknown[]} [values] absent if nothing can be changed; then there is nothing else
 * @property {string} revision
 * @property {OwnModel} model
 * @property {string[]} [not_dropped] the names in drop that the table lacks
 * @property {boolean} flowers
 * @property {boolean} [lends_answers] the switch "lend" is about answers, and not the model
 * @property {string} [table_edits] what the last change did to the handed-out table and its hidden test
 * @property {boolean} unnamed Caucus has made up its name
 * @property {string} taken the member whose handed-out table it uses
 * @property {string} command
 * @property {string[] | null} about
 * @property {string[] | null} notes
 * @property {Kind[]} kinds
 * @property {Record<Switch, string>} switches
 * @property {{what: string, part: number}} [progress]
 *
 * @typedef {object} OwnModel
 * @property {string} kind
 * @property {string} [target]
 * @property {number} [rows]
 * @property {string[]} [features]
 * @property {boolean} [is_number]
 * @property {number} [score]
 * @property {Later} [later]
 * @property {Facts} [facts]
 *
 * @typedef {object} Try
 * @property {number} number
 * @property {{model: string, params: Record<string, string>, ignore: string[], drop: string[]}} settings
 * @property {string[]} [only] the model's columns, if it ignores most
 * @property {number} figure the cross-validated score on the training table
 * @property {number[]} [interval]
 * @property {{figure: number, text: string, reason?: string}} [mark] on the hidden test
 * @property {boolean} is_current
 * @property {boolean} is_on_board
 * @property {boolean} is_outdated
 * @property {boolean} is_best
 *
 * @typedef {{text: string, if_here?: string, stop?: string, table?: string[][], long?: boolean}} SheetLine
 * @typedef {{summary: SheetLine[], revision: string, sentences: Record<string, string>}} Sharing
 *
 * @typedef {object} Member
 * @property {string} id
 * @property {string} name
 * @property {string} model
 * @property {string} url
 * @property {string} state
 * @property {boolean} [excluded]
 * @property {string} since
 * @property {string} [program]
 * @property {string} [via]
 * @property {string} [ref]
 * @property {string} [weight_entry]
 * @property {string} [trust_entry]
 * @property {string} [reason]
 * @property {"older" | "newer"} [incompatible]
 * @property {string} [asks]
 * @property {string} [copy]
 * @property {string} [copy_of]
 * @property {string[]} [notes]
 * @property {boolean} [down]
 * @property {boolean} [from_file]
 * @property {number} [lent_answers]
 * @property {number} [ms]
 * @property {number} [error]
 * @property {number} [accuracy]
 * @property {number} [balanced_accuracy]
 * @property {number[]} [accuracy_range]
 * @property {Later} [later]
 * @property {{rows: number, error?: number, accuracy?: number, is_bound?: boolean}} [labelled_score]
 * @property {Facts} [facts]
 *
 * @typedef {{id: string, name: string}} MemberKey
 *
 * @typedef {object} TeamFields
 * @property {string} self
 * @property {Member[]} members this node first
 * @property {Member[]} [absent]
 * @property {string} [teacher]
 * @property {MemberKey} [admin]
 * @property {string[]} [admin_notes]
 * @property {{time: string, text: string, refused?: boolean}[]} [removals]
 * @property {MemberKey[]} [keepable]
 * @property {string} [removal_warning]
 * @property {{text: string}[]} [differences]
 * @property {string} [join_problem]
 * @property {string} [leave_note]
 * @property {string} join_link
 * @property {string} invitation
 * @property {string | undefined} invitation_note
 * @property {boolean} [members_only]
 * @property {boolean} [link_outdated]
 * @property {string} [removed_by]
 * @property {string} [tunnel_problem]
 * @property {string} [new_table]
 * @property {{target?: string, features?: string[], url?: string, problem: string, bring: string}} [team_task]
 * @typedef {TeamFields & Noted} Team
 *
 * @typedef {object} WeightFields
 * @property {number} labels
 * @property {string} reason
 * @property {{node: string, weight: number, counts: number, muted?: boolean}[]} members
 * @property {Worth} [worth]
 * @typedef {WeightFields & Noted} Weights
 *
 * @typedef {object} Worth
 * @property {string} state
 * @property {string} verdict
 * @property {string} text
 * @property {string} [advice] the end of text
 * @property {import("../advice.js").Advice} [fix] the end of advice
 * @property {number} [rows]
 * @property {number} [labels_needed]
 * @property {string} [choice]
 * @property {number} own_part
 *
 * @typedef {{score: number, text: string, interval?: number[], interval_text?: string}} Dot
 * @typedef {{kind: string, name: string, label: string, model?: string, text: Record<string, string>, dot?: Dot, optional?: boolean}} CellLine
 * @typedef {{name: string, verdict?: string, metric?: string, metric_alone?: number, metric_together?: number, offline?: boolean}} Gain
 * @typedef {{share: number, accuracy: number, rows: number}} Bin the rows with about one probability
 *
 * @typedef {object} EvaluationFields
 * @property {string} about
 * @property {string} verdict
 * @property {string} [metric]
 * @property {{counted: number, number?: object}} joint
 * @property {object} [anyone]
 * @property {{rank?: number}[] | null} members
 * @property {string[]} classes
 * @property {number[][]} confusion
 * @property {Bin[]} sure
 * @property {{code: string, text: string, severity: string}[]} [findings]
 * @property {import("../advice.js").Advice[]} [advice]
 * @property {Gain[]} [gains]
 * @property {{columns: {title: string, label: string, optional?: boolean}[], lines: CellLine[], remarks?: string[], gains?: string[][]}} cells
 * @property {string} [report]
 * @typedef {EvaluationFields & Noted} Evaluation
 *
 * @typedef {object} Entry one member on a Board
 * @property {string} node
 * @property {string} name
 * @property {string} model
 * @property {number} [rank]
 * @property {number} tries
 * @property {number} figure
 * @property {number[]} [interval]
 * @property {string} text
 * @property {string} [reason]
 * @property {string} [note]
 * @property {boolean} [away]
 * @property {boolean} [own]
 *
 * @typedef {{figure: number, text: string, models?: number, answer?: string}} Reference
 *
 * @typedef {object} Board the leaderboard of a hidden test
 * @property {string} keeper
 * @property {string} [keeper_id]
 * @property {string} [last_seen] only if the keeper is offline
 * @property {string} target
 * @property {number} rows
 * @property {boolean} is_number
 * @property {boolean} is_main
 * @property {Entry[]} entries
 * @property {string} [note]
 * @property {Reference} [together]
 * @property {string} [why_no_together]
 * @property {Reference} [always]
 *
 * @typedef {object} Round
 * @property {string} id
 * @property {string} time
 * @property {string} asked
 * @property {string} label
 * @property {string} summary
 * @property {boolean} mine
 * @property {Record<string, string | number>} [row]
 *
 * @typedef {object} Labels
 * @property {string} node
 * @property {Record<string, number>} given
 * @property {Record<string, string>} [rounds]
 * @property {string} [note]
 * @property {string} [leaves]
 * @property {number} [withheld]
 * @property {number} [shared]
 * @property {number} [shareable]
 *
 * @typedef {object} Vote
 * @property {string} node
 * @property {string} name
 * @property {string} model
 * @property {string} [outcome] absent while the vote is on its way
 * @property {string} [reason]
 * @property {string} [label]
 * @property {number} [prediction]
 * @property {Record<string, number>} [probabilities]
 * @property {number} [weight]
 * @property {number} [untrimmed_weight]
 * @property {number} [knows]
 * @property {string[]} [lacks]
 * @property {boolean} [trimmed]
 * @property {boolean} [needed]
 * @property {boolean} [down]
 * @property {boolean} [skipped]
 *
 * @typedef {object} ConsensusFields
 * @property {number | null} prediction
 * @property {string} [label]
 * @property {number[]} [interval]
 * @property {Record<string, number>} shares
 * @property {Vote[]} votes
 * @property {string} status
 * @property {boolean} clear
 * @property {boolean} [close]
 * @property {string} [doubt]
 * @property {string} [expert]
 * @property {string} summary
 * @property {string} reason
 * @property {string} method
 * @property {number} invited
 * @property {number} counted
 * @property {number} [uncalibrated]
 * @property {string} round
 * @property {string} revision
 * @property {string} [because]
 * @property {import("../ask/explanation.js").Explanation} [explanation]
 * @typedef {ConsensusFields & Noted} Consensus
 *
 * @typedef {{prediction: number | null, label?: string, shares: number[] | null, counted: number, agreement: number}} Result
 * @typedef {{name: string, outcome: string, down?: boolean, labels: number[], predictions: (number | null)[], weights: number[]}} BatchVote
 * @typedef {{results: Result[], classes: string[] | null, votes: BatchVote[]}} Batch
 *
 * @typedef {import("../ui/notes.js").Noted} Noted
 */

export {};
