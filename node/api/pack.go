package api

// Pack is the reply of GET /pack: the team's models bundled into one file, and a list of its contents.
type Pack struct {
	File    []byte         `json:"file,omitempty"` // the packed team; base64 in JSON
	Members []PackedMember `json:"members"`
	Missing []string       `json:"missing,omitempty"` // members that were left out, with the reason
	Learnt  bool           `json:"learnt"`            // the pack has weights that were learnt from labelled rows
}

// PackedMember describes one member's model in a packed team.
type PackedMember struct {
	Name   string `json:"name"`
	Model  string `json:"model"`
	Bytes  int    `json:"bytes"`      // size of the model
	Groups int    `json:"groups"`     // number of cluster centroids of its training rows in the file
	Rare   int    `json:"rare_words"` // number of rare categories that the model reveals, although its model card omits them
}
