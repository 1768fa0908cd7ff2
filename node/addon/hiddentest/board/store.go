package board

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"

	"caucus/cluster/identity"
	"caucus/cluster/state"
	"caucus/node/addon/hiddentest/split"
	"caucus/node/scoring/collect"
	"caucus/node/team"
)

// A store reads and writes the files of one leaderboard. A failed write is logged, and retried in the background.
type store struct {
	folder *state.Folder
	log    *slog.Logger
	board  string // name of the file with the results, in split.Dir
}

func newStore(t *team.Team, board string) store {
	return store{folder: t.Folder, log: t.Log, board: board}
}

func (s store) resultsFile() state.File[results] {
	return state.File[results](filepath.Join(split.Dir, s.board))
}

func (s store) referencesFile() string {
	return filepath.Join(split.Dir, "references-"+strings.TrimSuffix(s.board, ".json")+".gob")
}

func (s store) predictionFile(id identity.ID) string {
	return filepath.Join(split.Dir, fmt.Sprintf("votes-%s-%s.gob", strings.TrimSuffix(s.board, ".json"), id))
}

// votesFile has a lender's votes on the latest test, so all leaderboards share it.
func votesFile(id identity.ID) string { return filepath.Join(split.Dir, "votes-"+string(id)+".gob") }

// loadResults returns the saved results, which are empty after an error. A missing file means that nobody has been
// scored yet.
func (s store) loadResults() (results, error) {
	saved, err := s.resultsFile().Load(s.folder)
	if errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	if saved == nil {
		saved = results{}
	}
	return saved, err
}

// openResults is loadResults for a leaderboard that will be saved again. It moves a damaged file aside.
func (s store) openResults() results {
	_ = os.MkdirAll(s.folder.Path(split.Dir), 0o700) // ignore the error: saving the results will report it
	saved, err := s.loadResults()
	if err != nil {
		path := s.folder.Path(string(s.resultsFile()))
		aside := path + ".damaged"
		_ = os.Rename(path, aside) // ignore the error: saving the results will report it
		const text = "the leaderboard file is damaged; starting an empty one, and keeping the old file"
		s.log.Warn(text, "file", aside, "error", err)
	}
	return saved
}

func (s store) saveResults(all results) {
	if err := s.resultsFile().SaveOrRetry(s.folder, all); err != nil {
		s.log.Warn("saving the leaderboard failed", "error", err)
	}
}

// loadReferences returns the saved references, or the zero value.
func (s store) loadReferences() references {
	r, _ := loadGob[references](s.folder, s.referencesFile())
	return r
}

func (s store) saveReferences(r references) { s.saveGob(s.referencesFile(), r) }

// loadPredictions returns a member's latest saved predictions.
func (s store) loadPredictions(id identity.ID) (_ predictionSet, ok bool) {
	return loadGob[predictionSet](s.folder, s.predictionFile(id))
}

// predictionsBehind returns the predictions that earned a member the result r, or the zero value if they were not saved.
func (s store) predictionsBehind(id identity.ID, r result) predictionSet {
	p, _ := s.loadPredictions(id)
	if p.Answers != r.Answers {
		return predictionSet{}
	}
	return p
}

func (s store) savePredictions(id identity.ID, p predictionSet) { s.saveGob(s.predictionFile(id), p) }

func (s store) loadVotes(id identity.ID) (_ votes, ok bool) {
	return loadGob[votes](s.folder, votesFile(id))
}

func (s store) saveVotes(id identity.ID, v votes) { s.saveGob(votesFile(id), v) }

func (s store) removeVotes(id identity.ID) {
	_ = s.folder.Remove(votesFile(id)) // ignore the error: only a member that lends its model has such a file
}

// loadGob returns the zero value and false if the file is missing or damaged.
func loadGob[T any](folder *state.Folder, file string) (_ T, ok bool) {
	var content, zero T
	if !collect.Load(folder, file, &content) {
		return zero, false
	}
	return content, true
}

func (s store) saveGob(file string, content any) {
	if err := collect.Save(s.folder, file, content); err != nil {
		s.log.Warn("saving predictions on the hidden test failed", "error", err)
	}
}
