package agent

import (
	"context"

	"caucus/cmd/caucus/settings"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/train"
	"caucus/node/note"
)

// openWithFallback opens a node's model and table. A teammate can replace a handed-out table at any time, and that must not
// keep the node and its web UI from starting. So a saved target or model type that fails on such a table gives way to the
// default, but stays saved. A setting that the user has just stated fails as usual.
func (b builder) openWithFallback(ctx context.Context, s spec, joins bool) (ml.Model, *dataset.Dataset, error) {
	model, table, err := b.OpenModel(ctx, s.Spec, joins)
	if err == nil || s.taken == nil || ctx.Err() != nil {
		return model, table, err
	}
	hasOwnTarget := s.Label != s.taken.Target || s.As != ""
	var why string
	switch {
	case table == nil && hasOwnTarget && s.given.Only(settings.Label, settings.As).IsEmpty():
		why = "your saved target does not suit this table, so your node predicts " + s.taken.Target + " as your team does"
		s.Label = s.taken.Target
		s.As = ""
		s.TeamAs = s.taken.As
	case table != nil && s.Model != train.Auto && s.given.Only(settings.Model, settings.Params).IsEmpty():
		why = "your saved model type, " + s.Model + ", cannot be trained on this table, so your node uses auto"
		s.Model = train.Auto
		s.Params = nil
		s.IsQuiet = true
	default:
		return nil, nil, err
	}
	model, table, err = b.openWithFallback(ctx, s, joins) // both may be unsuitable
	if err == nil {
		b.Show(note.Notice("%s", why).Logged())
	}
	return model, table, err
}
