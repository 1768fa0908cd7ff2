package ml

// Properties say what a node may do with a model. Some guard privacy, so the zero value is the strictest:
// such a model is never copied, its messages are redacted, and its rows count as sent to another program.
//
// A model's code declares them. They are never stored or sent, and never read from a Card, which peers and files supply.
type Properties struct {
	// InProcess says that the model runs in this process, and sends no row to another program.
	InProcess bool
	// Fast says that Predict needs no timeout.
	Fast bool
	// Small says that the model is Fast, and so small that other work may wait while it predicts one row.
	Small bool
	// PublicReasons says that its reasons for abstaining quote nothing of the training data but rounded ranges.
	PublicReasons bool

	// Lendable says that its file contains no training row, and no model of another owner. Only a BuiltIn or
	// Imported model can be written as such a file.
	Lendable bool
	// Imported says that another library wrote its file. A lent copy is that file, unchanged.
	Imported bool
	// Packed says that it contains the models of a whole team.
	Packed bool

	// Concurrency is how many calls of Predict the node runs at once; others wait in its queue. With 0, there is no queue.
	Concurrency int
	// RowWise says that a prediction does not depend on the other rows of the call, so the queue may merge requests. The model
	// must be comparable, as a pointer is.
	RowWise bool
	// RowsPerCall, if set, says that it cuts a request into calls of so many rows anyway, so the queue may serve others in
	// between.
	RowsPerCall int

	// MatchesByName says that it identifies features by their names, so their order needs no check.
	MatchesByName bool
	// NotesAreUsage says that External.Notes reports only its usage, and no problems.
	NotesAreUsage bool
}

// A Declarer is a model that declares its properties. Properties is called for each request, so it must be cheap.
type Declarer interface {
	Model
	Properties() Properties
}

// PropertiesOf returns the properties that m declares. They are the strictest if m is nil, or declares none. So a wrapper
// that embeds a Model inherits none of its permissions.
func PropertiesOf(m Model) Properties {
	if declarer, ok := m.(Declarer); ok {
		return declarer.Properties()
	}
	return Properties{}
}
