package api

// Lending is the reply of GET /lending: how far this node's lent model (--lend) has spread among its teammates.
type Lending struct {
	Holders []string `json:"holders" description:"online members that have this node's current lent model"`
	Pending bool     `json:"pending" description:"a lent model is still being transferred to or from this node"`
	Fitting bool     `json:"fitting" description:"cross-validation is still running; the lent model will be updated with its results"`
}

// Export is the reply of GET /export.
type Export struct {
	Name  string   `json:"name" description:"name of the member in the file"`
	File  []byte   `json:"file" description:"the exported model file, in base64"`
	Notes []string `json:"notes,omitempty" description:"warnings about the model"`
}
