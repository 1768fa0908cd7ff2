package api

// Lending is the reply of GET /lending: how far the copy of this node's model (--lend) has spread among its teammates.
type Lending struct {
	Holders []string `json:"holders"` // the online members that have this node's current copy; releases before 0.7.0 cannot tell
	Pending bool     `json:"pending"` // a copy is still on its way to or from this node
	Fitting bool     `json:"fitting"` // cross-validation is still running; the copy will be updated with its results
}

// Export is the reply of GET /export.
type Export struct {
	Name string `json:"name"` // the name of the member in the file
	File []byte `json:"file"`
}
