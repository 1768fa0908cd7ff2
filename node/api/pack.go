package api

// Pack is the reply of GET /pack: the team's models bundled into one file, and a list of its contents.
type Pack struct {
	File    []byte         `json:"file,omitempty" description:"the packed team as one model file, in base64"`
	Members []PackedMember `json:"members" description:"the models in the pack"`
	Missing []string       `json:"missing,omitempty" description:"members that were left out, each with the reason"`
	Learnt  bool           `json:"learnt" description:"the pack has weights that were learned from labelled rows"`
	Notes   []string       `json:"notes,omitempty" description:"warnings about this node's model"`

	OmittedWeight float64 `json:"omitted_weight,omitempty" description:"mean weight of the missing members in this node's predictions, from 0 to 1"`
}

// PackedMember describes one member's model in a packed team.
type PackedMember struct {
	Name   string `json:"name" description:"name of the member"`
	Model  string `json:"model" description:"model type, such as randforest"`
	Bytes  int    `json:"bytes" description:"size of the model in bytes"`
	Groups int    `json:"groups" description:"number of centroids of its training rows in the file"`
	Rare   int    `json:"rare_words" description:"number of rare categories that the model reveals, although its model card omits them"`
}
