package detect

import (
	"net/url"

	"caucus/ml"
	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/curl"
	"caucus/node/model/upstream/wire"
)

// Known holds what is known of an app without asking it. It does not change once it is in use.
type Known struct {
	URL      *url.URL
	Given    ml.Card // the card as the owner has given it
	Adopted  ml.Card // the labels, columns and target of a teammate
	Ordered  bool    // Given.Columns are in the order that the app expects
	Training Training
	Stated   Stated
}

// Stated holds the parts of the contract that the app's owner has stated.
type Stated struct {
	Request  *StatedRequest // nil if only a URL is known
	Settings contract.Settings
	Reply    contract.Shape // the parsed settings
	Secrets  wire.Secrets   // hidden in errors, notes and reports
	Notes    []string       // about how the statement was read
	IsRoot   bool           // the URL's path is "/", which may be the route, or just how a browser writes the host
}

// A StatedRequest is a curl command, with the column that fills each placeholder.
type StatedRequest struct {
	Template *curl.Template
	Columns  []ml.Column // one for each of the template's features
	Examples []ml.Column // like Columns, with the pasted values, which stay out of the card; nil if there is a table
	Withheld string      // a note on the columns that are not sent, and the fields that are constant; or ""
	Warnings []string
}

// With returns the result of a detection as it applies with k, which may have a teammate's names that came later.
// found is nil if nothing has been detected yet.
func (k *Known) With(found *Detected) *Detected {
	var d Detected
	if found != nil {
		d = *found
	}
	d.known = k
	return &d
}
