package api

// Pack is the reply of GET /pack: a team as a file, and what is in it.
type Pack struct {
	File    []byte         `json:"file,omitempty"` // in base64
	Members []PackedMember `json:"members"`
	Missing []string       `json:"missing,omitempty"` // who is not in it, and why
	Learnt  bool           `json:"learnt"`            // it has weights that were learnt from labelled rows
}

// PackedMember says what a packed team has of one member.
type PackedMember struct {
	Name   string `json:"name"`
	Model  string `json:"model"`
	Bytes  int    `json:"bytes"`      // of the model
	Groups int    `json:"groups"`     // of its rows, whose means are inside
	Rare   int    `json:"rare_words"` // in the model, and not on its card
}
