package upstream

import (
	"net/url"
	"strings"

	"caucus/ml"
	"caucus/node/model/upstream/curl"
	"caucus/node/model/upstream/detect"
	"caucus/node/model/upstream/formats"
	"caucus/node/model/upstream/naming"
	"caucus/node/model/upstream/wire"
)

// parseKnown returns what a URL or a curl command and the options say about a server.
func parseKnown(text string, o Options) (*detect.Known, error) {
	stated, base, err := parseStated(text, o)
	if err != nil {
		return nil, err
	}
	if stated.Request != nil {
		o.Columns = stated.Request.Columns
		o.Ordered = true
	}
	if len(o.Columns) == 0 {
		o.Columns = naming.Placeholders(4) // assume the four Iris features, the most common case
	}
	given := ml.Card{
		Kind:    "server",
		Target:  o.Target,
		Labels:  o.Labels,
		Number:  o.Number,
		Columns: o.Columns,
		Asks:    wire.RemoteHost(base),
	}
	training := detect.NewTraining(o.Table, o.Images)
	return &detect.Known{URL: base, Given: given, Ordered: o.Ordered, Training: training, Stated: stated}, nil
}

// parseStated parses a URL or a curl command, and the settings for replies. It also returns the server's URL.
func parseStated(text string, o Options) (stated detect.Stated, base *url.URL, err error) {
	stated.Settings = o.Reply
	if stated.Reply, err = o.Reply.Parse(); err != nil {
		return stated, nil, err
	}
	if err := stated.Reply.Check(ml.Card{Target: o.Target, Labels: o.Labels, Number: o.Number}); err != nil {
		return stated, nil, err
	}
	if !curl.IsTemplate(text) || o.hasLiteralBraces(text) {
		if base, err = wire.ParseURL(text); err != nil {
			return stated, nil, err
		}
		address, _, _ := strings.Cut(strings.TrimSpace(text), "?")
		stated.IsRoot = base.Path == "" && strings.HasSuffix(address, "/")
		formats.RemoveExampleRow(base, o.Columns)
		stated.Secrets = wire.NewSecrets(curl.SecretsIn(base))
		if curl.IsTemplate(text) {
			stated.Notes = []string{literalBracesNote}
		}
		return stated, base, nil
	}
	template, err := curl.Parse(text)
	if err != nil {
		return stated, nil, err
	}
	if stated.Request, err = bind(template, o); err != nil {
		return stated, nil, err
	}
	stated.Secrets = wire.NewSecrets(stated.Request.Template.Secrets())
	return stated, template.Origin(), nil
}
