package api

// Lending is the reply of GET /lending.
type Lending struct {
	Holders []string `json:"holders"` // the online members that have this node's current copy; releases before 0.7.0 cannot tell
	Pending bool     `json:"pending"` // a copy is still on its way to or from this node
	Fitting bool     `json:"fitting"` // this node's held-out votes are not ready, so its copy will change once more
}

// Export is the reply of GET /export.
type Export struct {
	Name string `json:"name"` // the name of the member in the file
	File []byte `json:"file"`
}
