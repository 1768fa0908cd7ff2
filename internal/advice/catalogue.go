package advice

// Advice that ends with a command for a running node needs Advice.On.

// Advice about the training data.
var (
	ChooseData     = Advice{Code: "choose_data", Text: "Pass your table with --data FILE"}
	ChooseTarget   = Advice{Code: "choose_target", Text: "For another target: --label NAME"}
	ChooseSheet    = Advice{Code: "choose_sheet", Text: "For another sheet: --sheet NAME"}
	UseRegression  = Advice{Code: "use_regression", Text: "For regression: --as number"}
	DetectTask     = Advice{Code: "detect_task", Text: "Omit --as to detect the task"}
	ChoosePerson   = Advice{Code: "choose_person", Text: "Name their column with --person, or pass --person= if each row is another person"}
	DenyPersons    = Advice{Code: "deny_persons", Text: "If these are no persons, or you predict for the same ones: --person none"}
	WithholdColumn = Advice{Code: "withhold_column", Text: "To withhold some, use --drop"}
)

// Drop advises to leave columns out of the table. The argument is a flag's value, quoted for a shell.
func Drop(columns string) Advice {
	return Advice{Code: "drop_columns", Values: map[string]string{"columns": columns}, Text: "To train without: --drop " + columns}
}

// Ignore is like Drop for a table that teammates have too, and that must therefore keep its columns.
func Ignore(columns string) Advice {
	return Advice{Code: "ignore_columns", Values: map[string]string{"columns": columns}, Text: "To train without: --ignore " + columns}
}

// Train advises to predict target without the other columns. Both are flags' values, quoted for a shell.
func Train(target, drop string) Advice {
	values := map[string]string{"target": target, "columns": drop}
	return Advice{Code: "train_without", Values: values, Text: "Use --label " + target + " --drop " + drop}
}

// Trust advises to trust members. flags are those of "caucus set", quoted for a shell, and value is the new list.
func Trust(flags, value string) Advice {
	return Advice{Code: "trust_member", Text: "To overrule that: caucus set " + flags, Setting: "trust", Value: value}
}

// TrustOwnTable is like Trust, for this node.
func TrustOwnTable(flags, value string) Advice {
	return Advice{Code: "trust_own_table", Text: "To vouch for that table: caucus set " + flags, Setting: "trust", Value: value}
}

// SetWeight advises to raise a member's fixed weight. The arguments are as for Trust.
func SetWeight(flags, value string) Advice {
	return Advice{Code: "set_weight", Text: "To give one a weight: caucus set " + flags, Setting: "weights", Value: value}
}

// Advice about how to predict.
var (
	ForAnyone = Advice{Code: "for_anyone", Text: "For anyone's rows: --for anyone", Setting: "for", Value: "anyone"}
	ForMe     = Advice{Code: "for_me", Text: "For rows like your own: --for me", Setting: "for", Value: "me"}
	AskLive   = Advice{Code: "ask_live", Text: "To query the models of online lenders: --live", Setting: "live", Value: "true"}
	Balance   = Advice{Code: "balance", Text: "To find more: --threshold balanced", Setting: "threshold", Value: "balanced"}

	LowerThreshold    = Advice{Code: "lower_threshold", Text: "To find more, give that class a low --threshold", Setting: "threshold"}
	FixWeights        = Advice{Code: "fix_weights", Text: "To overrule that, pass --weights", Setting: "weights"}
	PrepareFeatures   = Advice{Code: "prepare_features", Text: "If its notebook computes such features, pass that function to caucus.share as prepare="}
	LabelRows         = Advice{Code: "label_rows", Text: "To add them: caucus label FILE.csv"}
	ReadProbabilities = Advice{Code: "read_probabilities", Text: "If an app returns them, start its node with --reply-probabilities"}
)

// MatchByID advises a team to identify its rows by a column. quoted is that column, quoted for a shell.
func MatchByID(quoted, column string) Advice {
	return Advice{Code: "match_by_id", Text: "To match rows by id, each member sets --id " + quoted, Setting: "id", Value: column}
}

// Advice about teammates that are not scored on this node's rows.
var (
	SendRows = Advice{
		Code:    "send_rows",
		Text:    "To score them, send them the features of your rows: caucus set --send-rows",
		Setting: "send-rows",
		Value:   "true",
	}
	AskToLend = Advice{Code: "ask_to_lend", Text: "To score them on your rows, ask them to lend their models"}
)

// Advice about lending, and about the model files of teammates.
var (
	Lend            = Advice{Code: "lend", Text: "To lend, add --lend"}
	StopSending     = Advice{Code: "stop_sending", Text: "To stop sending: --send-rows=false"}
	StopLending     = Advice{Code: "stop_lending", Text: "To stop lending: --lend=false"}
	ChooseLendable  = Advice{Code: "choose_lendable", Text: "Use --model randforest, or lend predictions instead with --answers FILE"}
	ChooseSmaller   = Advice{Code: "choose_smaller", Text: "For a smaller model, restart with --model boost"}
	ReplaceAnswers  = Advice{Code: "replace_answers", Text: "Pass another file with --answers, or stop lending with --lend=false"}
	RemoveModelFile = Advice{Code: "remove_model_file", Text: "Restart with only the other files in --with, or with --with= for none"}
)

// Advice about hidden tests.
var (
	AddTest          = Advice{Code: "add_test", Text: "Add --hand-out, or --test FILE"}
	ChooseTestFile   = Advice{Code: "choose_test_file", Text: "Pass a test set with --test FILE"}
	ChooseTestFolder = Advice{Code: "choose_test_folder", Text: "Pass test images with --test FOLDER"}
	RemoveTest       = Advice{Code: "remove_test", Text: "Omit --test, and Caucus holds out a test set itself"}
	HandOutOrHere    = Advice{Code: "hand_out_or_here", Text: "Start it with --hand-out=false or --here=false"}
	NameHandOut      = Advice{Code: "name_hand_out", Text: "Name its file, even if only the target changes: caucus serve credit.csv --label Status --hand-out"}
	ConfirmHandOut   = Advice{Code: "confirm_hand_out", Text: "To agree, add --hand-out. To stop handing out, add --hand-out=false"}
)

// Advice about labelled rows.
var (
	ChooseTruth  = Advice{Code: "choose_truth", Text: "Name the column with the true labels: --label COLUMN"}
	DeleteLabels = Advice{Code: "delete_labels", Text: "To delete all labelled rows: caucus label --clear"}
	PredictHere  = Advice{Code: "predict_here", Text: "To keep them on this machine, run: caucus set --here"}
)

// Advice about the network.
var (
	UseUpstream = Advice{Code: "use_upstream", Text: "For a Flask app, use --upstream instead of --join"}
	CloseTunnel = Advice{Code: "close_tunnel", Text: "Start with --tunnel="}

	AskForTunnel = Advice{Code: "ask_for_tunnel", Text: "To open one, a teammate restarts with: " + serveWithTunnel}
	Retire       = Advice{Code: "retire", Text: "For each that will not return, run: caucus remove NAME --keep-token"}
)

const serveWithTunnel = "caucus serve --tunnel srv.us"

// OpenTunnel advises a second tunnel. command restarts the node with one.
func OpenTunnel(command string) Advice {
	return Advice{Code: "open_tunnel", Text: "To open one, stop this node, then: " + command}
}

// Reconnect is like OpenTunnel, for a team that has lost its only tunnel.
func Reconnect(command string) Advice {
	const text = "To reconnect, open a tunnel, through which anyone on the Internet can reach this node, " +
		"and send them its link. Stop this node, then: "
	return Advice{Code: "reconnect", Text: text + command}
}

// Rejoin advises to send teammates a link to a tunnel that they do not know. flag is --join with that link.
func Rejoin(flag string) Advice {
	return Advice{Code: "rejoin", Text: "To reconnect, ask them to restart with: caucus serve " + flag}
}
