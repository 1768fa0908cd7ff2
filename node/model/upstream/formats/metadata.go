package formats

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"

	"caucus/ml"
	"caucus/node/model/upstream/wire"
)

// Metadata reads the documents in which a server describes itself.
type Metadata struct {
	Server  wire.Endpoint
	Replies *wire.Recorder // spares a second request for a document; may be nil
}

// Candidates returns the formats to try for a model with the columns own: those that the server describes, and then the
// common ones. spellings lists the names under which the server may expect the columns; see Spellings.
func (m Metadata) Candidates(ctx context.Context, own []ml.Column, spellings [][]string) []Candidate {
	all := slices.Concat(
		m.gradio(ctx),
		m.openAPI(ctx, own),
		m.openInference(ctx, spellings),
		common(spellings, m.serving(ctx)),
	)
	return WithFixedFields(m.Server.URL, all)
}

// Caucus returns the format of a Caucus node or a shared notebook, which has its model card. labels are for a card
// without any, as that of a notebook's image model may be. For other servers, the error is a *wire.Refusal.
func (m Metadata) Caucus(ctx context.Context, labels []string) (Candidate, error) {
	var card struct {
		ml.Card
		Classes []string // the label of each class index; sent by nodes, but not by notebooks
		Version string   // sent only by nodes
	}
	if m.Server.Path != "" {
		return Candidate{}, wire.Refuse("the URL has a path, so it is not that of a node")
	}
	if err := m.fetch(ctx, m.Server.JoinPath("card").String(), nil, &card); err != nil {
		return Candidate{}, err
	}
	if card.Classes != nil {
		card.Labels = card.Classes
	}
	hasTask := card.HasTarget() || card.TakesFile()
	if !hasTask || len(card.Columns) == 0 {
		return Candidate{}, wire.Refuse("%s has no model card", m.Server.Host)
	}
	if !card.HasTarget() {
		card.Labels = labels
	}
	return Candidate{Format: wire.Caucus{Card: card.Card, IsNotebook: card.Version == ""}, Columns: card.Columns}, nil
}

// serving asks a KServe server for its models, and returns the request format for the first. TensorFlow Serving cannot
// list its models and replies 400, so then the name is guessed.
func (m Metadata) serving(ctx context.Context) wire.Serving {
	s := wire.Serving{Model: "model"} // the name in TensorFlow's examples
	if m.Server.Path != "" {
		return s
	}
	var list struct{ Models []string }
	err := m.fetch(ctx, m.Server.JoinPath("/v1/models").String(), nil, &list)
	if no := wire.AsRefusal(err); no != nil && no.Status == http.StatusBadRequest {
		s.Hint = fmt.Sprintf("TensorFlow Serving does not list its models; write the URL like %s://%s/v1/models/NAME",
			m.Server.Scheme, m.Server.Host)
	}
	if len(list.Models) > 0 {
		s.Model = list.Models[0]
	}
	return s
}

// fetch decodes a JSON document in which a server describes itself. With a nil body, the request is a GET.
func (m Metadata) fetch(ctx context.Context, address string, body, into any) error {
	reply, err := m.Replies.Do(ctx, address, func(ctx context.Context) (wire.Reply, error) {
		var document json.RawMessage
		err := m.Server.Call(ctx, address, "", body, &document)
		return wire.NewReply(document), err
	})
	if err == nil && json.Unmarshal([]byte(reply.Text()), into) != nil {
		return wire.Refuse("the response of %s is not the expected JSON", m.Server.Host)
	}
	return err
}
