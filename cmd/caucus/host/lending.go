package host

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cluster/state"
	"caucus/configs"
	"caucus/ml/table"
	"caucus/node"
	"caucus/node/addon/lend"
	"caucus/node/addon/lend/answers"
	"caucus/node/question"
)

// openLending prepares the copy of the model, or of its predictions, that teammates get with --lend. It also reads the
// teammates' model files that --with names.
func (h *Host) openLending(ctx context.Context, d *draft, settings configs.Model) (err error) {
	switch {
	case settings.Lend && settings.Answers != "":
		err = h.lendAnswersTo(ctx, d, settings)
	case settings.Lend:
		d.LentCopy, d.notLent = lend.Pack(d.Model, settings.File)
	case settings.Answers != "":
		d.notLent = fmt.Errorf("your answers to %s are not lent. To lend them, add --lend", filepath.Base(settings.Answers))
	}
	if err != nil {
		return fmt.Errorf("cannot lend your answers to %s: %w", filepath.Base(settings.Answers), err)
	}
	for _, path := range settings.With {
		file, err := ReadMail(path)
		if err != nil {
			return err
		}
		if err := file.checkTarget(d.Model.Card()); err != nil {
			return err
		}
		d.Mailed = append(d.Mailed, file.Members...)
		if err := lend.CheckRoom(d.Mailed); err != nil {
			return fmt.Errorf("%w. Leave out %s", err, filepath.Base(path))
		}
		if note := file.Note(); note != "" {
			d.notes = append(d.notes, note)
		}
	}
	if h.mayLeaveCopy(ctx, d.Folder, d.Join) {
		d.notes = append(d.notes, "this link may lead to another team. "+copyStays)
	}
	h.Terminal.Notes(d.notes)
	return nil
}

const copyStays = "If your old team still has your copy, that keeps voting there until a member removes you"

// mayLeaveCopy reports whether joining links may move the node to another team, while its old team still has a lent copy of
// its model. folder may be nil.
func (h *Host) mayLeaveCopy(ctx context.Context, folder *state.Folder, links []identity.Link) bool {
	isForeign := func(link identity.Link) bool {
		token := node.LinkVariants(ctx, h.Machine, link)[0].Token
		return token != nil && !cluster.HasHadToken(folder, *token)
	}
	return folder != nil && lend.HasLent(folder) && cluster.HasMembers(folder) && slices.ContainsFunc(links, isForeign)
}

var errNeedsConsent = errors.New("your answers stay here, because of your privacy settings: whoever guesses a row " +
	"could confirm it, and read its answer. To lend them anyway, add --allow-guessing")

// lendAnswers predicts the rows that next returns until io.EOF, and stores the predictions in d.LentCopy. Teammates then get
// these in place of the model. rows is the total number of rows.
func (h *Host) lendAnswers(ctx context.Context, d *draft, settings configs.Model, rows int, next func() (question.Rows, error)) error {
	if (d.Here || d.MembersOnly) && !settings.AllowGuessing {
		d.notLent = errNeedsConsent
		return nil
	}
	card := d.Model.Card().Redacted(settings.Groups)
	err := answers.Check(card, rows)
	if err != nil {
		return err
	}
	w := answers.NewWriter(d.Model, card, settings.Drop)
	progress := h.Terminal.Progress("answering")
	for asked, err := next(); err != io.EOF; asked, err = next() {
		if err == nil {
			err = w.Add(ctx, asked)
		}
		if err != nil {
			return err
		}
		progress(float64(w.Len()) / float64(rows))
	}
	if warning := w.Warning(); warning != "" {
		d.notes = append(d.notes, warning)
	}
	w.AddMeans(ctx, d.groups(settings.Groups))
	d.LentCopy, err = w.File()
	return err
}

// lendAnswersTo lends the model's predictions for the file of --answers. It parses the file as "caucus consensus FILE" does,
// so that a teammate who asks about the same file gets identical rows, and finds their predictions.
func (h *Host) lendAnswersTo(ctx context.Context, d *draft, settings configs.Model) error {
	card := d.Model.Card().Redacted(settings.Groups)
	if err := answers.Check(card, 1); err != nil {
		return err
	}
	file, err := os.Open(settings.Answers)
	if errors.Is(err, fs.ErrNotExist) {
		return errors.New("there is no such file. Name another one with --answers, or stop lending with --lend=false")
	} else if err != nil {
		return err
	}
	defer file.Close()
	reader, err := table.Open(file, table.Layout{})
	if err != nil {
		return err
	}
	text, rows, err := reader.Part(answers.MaxRows(card)+1, math.MaxInt)
	if err := cmp.Or(err, answers.Check(card, rows)); err != nil {
		return err
	}
	asked, err := question.Open(card, text, nil)
	if err != nil {
		return err
	}
	d.notes = slices.Concat(d.notes, reader.Notes(), asked.Notes)
	return h.lendAnswers(ctx, d, settings, rows, func() (question.Rows, error) {
		chunk, err := asked.Next()
		if err != nil {
			return question.Rows{}, err
		}
		return chunk.Rows, nil
	})
}
