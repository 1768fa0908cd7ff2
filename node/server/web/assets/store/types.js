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
 * @property {{error?: number, accuracy?: number}} [later]
 * @property {{fixed: number, give_away?: string[], relies?: {column: string, loss: number}[]} | undefined} facts
 *
 * @typedef {object} TeamNews
 * @property {string} join_link
 * @property {string} invitation
 * @property {string | undefined} invitation_note
 * @property {boolean} [members_only]
 * @property {boolean} [link_outdated]
 * @property {string} [removed_by]
 * @property {string} [tunnel_problem]
 * @property {string} [new_table]
 * @property {import("../teamtask.js").TeamTask} [team_task]
 * @typedef {import("../members.js").Team & TeamNews & Noted} Team
 *
 * @typedef {object} WeightFields
 * @property {number} labels
 * @property {string} reason
 * @property {{node: string, weight: number, counts: number, muted?: boolean}[]} members
 * @property {Parameters<typeof import("../worth.js").showWorth>[0] & {choice?: string, own_part: number}} [worth]
 * @typedef {WeightFields & Noted} Weights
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
