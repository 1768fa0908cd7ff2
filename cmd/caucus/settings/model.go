package settings

import (
	"cmp"
	"slices"
	"strings"

	"caucus/cluster/state"
	"caucus/ml"
	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/curl"
)

const defaultModel = "knn"

// modelKeys are the settings that say where the model comes from.
var modelKeys = []Key{ModelFile, Upstream, LLM, Model}

// modelKey returns the setting that says where the model comes from.
func (s Settings) modelKey() Key {
	if i := slices.IndexFunc(modelKeys, s.IsOn); i >= 0 {
		return modelKeys[i]
	}
	return Model
}

// IsExternal reports whether the model runs in another program.
func (s Settings) IsExternal() bool { return s.Upstream != "" || s.LLM != "" }

// IsPretrained reports whether s names an existing model, so that the node trains none.
func (s Settings) IsPretrained() bool { return s.ModelFile != "" || s.IsExternal() }

// HasFlowers reports whether the model is trained on Iris.
func (s Settings) HasFlowers() bool { return s.meaning(Data) == Flowers }

// HasTable reports whether s names a file or folder of training data.
func (s Settings) HasTable() bool { return s.Data != "" && s.Data != Flowers }

// StatedMinRows returns the value of Groups if the user has stated it, or 0. Built-in models pool rarer categories.
func (s Settings) StatedMinRows() int {
	if !s.Has(Groups) || s.Groups == 0 {
		return 0
	}
	return max(s.Groups, ml.MinRows)
}

// Contract returns the settings that say how to read an app's reply.
func (s Settings) Contract() contract.Settings {
	return contract.Settings{
		Prediction:    s.Reply,
		Probabilities: s.ReplyProbabilities,
		Values:        s.ReplyValues,
		Decimal:       s.ReplyDecimal,
	}
}

// SetContract is the inverse of Contract.
func (s *Settings) SetContract(c contract.Settings) {
	s.Reply = c.Prediction
	s.ReplyProbabilities = c.Probabilities
	s.ReplyValues = c.Values
	s.ReplyDecimal = c.Decimal
}

// StatesContract reports whether s states an app's requests or replies, so that they need not be detected.
func (s Settings) StatesContract() bool {
	isRequest := strings.HasPrefix(s.Upstream, "@") || curl.IsTemplate(s.Upstream)
	return isRequest || s.Contract() != contract.Settings{}
}

// HasSecrets reports whether a setting may hold credentials, and so must not be printed.
func (s Settings) HasSecrets(k Key) bool {
	switch k {
	case Upstream:
		return curl.MayHaveSecrets(s.Upstream)
	case LLM:
		return curl.MayHaveSecrets(s.LLM)
	}
	return false
}

// An app is what a value of --upstream leads to. Parse looks it up, so that Apply reads no file.
type app struct {
	url    string // without credentials, so that a new cookie does not make it another model
	isLost bool   // the value is @FILE, and that file is gone
}

func findApp(upstream string) app {
	path, isFile := strings.CutPrefix(upstream, "@")
	return app{url: curl.Identity(upstream), isLost: isFile && !state.Exists(path)}
}

// ServerURL returns the URL of an external model, or "". It is not for printing.
func (s Settings) ServerURL() string { return cmp.Or(s.LLM, s.app.url) }

// meaning returns a text that is equal for values with the same effect.
func (s Settings) meaning(k Key) string {
	switch {
	case k == Upstream:
		return s.app.url
	case k == Data && !s.IsPretrained():
		return cmp.Or(s.Data, Flowers)
	case !s.IsOn(k):
		return ""
	}
	return s.Text(k)
}

// agrees reports whether a setting has the same effect in s and other.
func (s Settings) agrees(other Settings, k Key) bool {
	if k == Upstream {
		return plainURL(s.meaning(k)) == plainURL(other.meaning(k))
	}
	return s.meaning(k) == other.meaning(k)
}

// plainURL removes what a browser adds to a URL that a user would type.
func plainURL(url string) string { return strings.TrimSuffix(strings.TrimPrefix(url, "http://"), "/") }
