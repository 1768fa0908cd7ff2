package output_test

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/node/output"
)

const scores = "\ufeffrank,name,model,accuracy,tries,note\n"

func wantContent(t *testing.T, path, want string) {
	t.Helper()
	if got, err := os.ReadFile(path); string(got) != want {
		t.Errorf("%s has %q, want %q: %v", path, got, want, err)
	}
}

func wantKind(t *testing.T, path, want string) {
	t.Helper()
	for name, kind := range map[string]output.Kind{
		"model": output.Model, "export": output.Export, "pack": output.Pack, "scores": output.Scores,
		"report": output.Report, "privacy": output.PrivacyReport, "predictions": output.Predictions,
	} {
		if err := (output.File{Path: path, Kind: kind}).Check(); (err == nil) != (name == want) {
			t.Errorf("saving a %s over the %q file %s: %v", name, want, path, err)
		}
	}
}

func TestModelFilesOfEarlierReleasesKeepTheirKind(t *testing.T) {
	for kind, pattern := range map[string]string{
		"model":  "../../tests/testdata/*/models/*.caucus",
		"pack":   "../../tests/testdata/*/team.caucus",
		"export": "../../node/addon/lend/testdata/*.caucus",
	} {
		paths, _ := filepath.Glob(pattern)
		if paths == nil {
			t.Errorf("no file matches %s", pattern)
		}
		for _, path := range paths {
			wantKind(t, path, kind)
		}
	}
}

func TestReportsOfEarlierReleasesKeepTheirKind(t *testing.T) {
	const head = `<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<meta name="viewport" content="width=device-width, initial-scale=1">
`
	for _, c := range []struct{ kind, content string }{
		{"report", head + "<title>How well Status is predicted</title>"},
		{"report", head + "<title>Status on the 90 rows that ana keeps as a test</title>"},
		{"report", head + "<title>A test that ana has kept with Caucus 0.6.0</title>"},
		{"privacy", head + "<title>What leaves ana</title>"},
		{"privacy", head + "<title>What is in bo.caucus</title>"},
		{"scores", scores},
		{"", "<title>What is in my garden</title>"},
		{"", "rank,name,model,accuracy,tries,note,my grade\n"},
	} {
		path := filepath.Join(t.TempDir(), "old")
		must.WriteFile(t, path, c.content)
		wantKind(t, path, c.kind)
	}
}

func TestFailedWriteLeavesFileUnchanged(t *testing.T) {
	t.Chdir(t.TempDir())
	out := output.File{Path: strings.Repeat("long", 30), Kind: output.Scores}
	must.NoError(t, out.SaveBytes([]byte(scores)))
	err := out.Save(func(w io.Writer) error {
		io.WriteString(w, "half")
		return io.ErrShortWrite
	})
	if files, _ := os.ReadDir("."); !errors.Is(err, io.ErrShortWrite) || len(files) != 1 {
		t.Errorf("got %v, and the files %v", err, files)
	}
	wantContent(t, out.Path, scores)
}

func TestSaveRefusesInputsReadOnlyFilesAndDirectories(t *testing.T) {
	t.Chdir(t.TempDir())
	must.WriteFile(t, "input", scores)
	must.NoError(t, os.WriteFile("read-only", []byte(scores), 0o400), os.Link("input", "hard-link"))
	for _, path := range []string{"./input", "hard-link", "read-only", "."} {
		out := output.File{Path: path, Kind: output.Scores, Protected: []output.Protected{{Path: "input"}}}
		_, appendErr := out.Append(0)
		if err := out.SaveBytes(nil); !errors.Is(err, fs.ErrExist) || !errors.Is(appendErr, fs.ErrExist) {
			t.Errorf("%s: Save gives %v, and Append %v", path, err, appendErr)
		}
	}
}

func TestBackupNeverOverwritesEarlierBackup(t *testing.T) {
	out := output.File{Path: filepath.Join(t.TempDir(), "s.csv"), Kind: output.Scores}
	for _, c := range []struct{ content, suffix string }{{"a", ".old"}, {"b", ".old2"}, {"a", ".old"}, {"c", ".old3"}} {
		must.WriteFile(t, out.Path, c.content)
		if backup, err := out.KeepCopy(); err != nil || backup != out.Path+c.suffix {
			t.Fatalf("%s is kept as %s, %v", c.content, backup, err)
		}
		wantContent(t, out.Path+c.suffix, c.content)
	}
}

func TestAnEditedLeaderboardIsKept(t *testing.T) {
	const saved = scores + "1,ana,tree,0.8,1,\n2,bo,knn,0.7,1,\n"
	const later = scores + "1,bo,svm,0.9,2,\n2,ana,tree,0.8,1,\n3,cy,knn,0.6,1,\n"
	for name, c := range map[string]struct {
		old, next     string
		isKept        bool
		needsChecksum bool
	}{
		"new submissions replace it": {old: saved, next: later},
		"another test replaces it":   {old: saved, next: scores, needsChecksum: true},
		"an added row":               {old: saved + ",dee,on paper,0.5,1,\n", next: later, isKept: true},
		"a second row of a member":   {old: saved + ",bo,on paper,0.5,1,\n", next: later, isKept: true},
		"a comment":                  {old: saved + "dee was ill", next: later, isKept: true},
		"a note":                     {old: strings.TrimSpace(saved) + "late\n", next: later, isKept: true},
		"a score":                    {old: strings.Replace(saved, "0.8", "0.85", 1), next: later, isKept: true},
		"an outdated score": {
			old: strings.Replace(saved, "0.7", "0.75", 1), next: later, isKept: true, needsChecksum: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			for _, checksums := range []output.Checksums{output.Checksums(t.TempDir()), ""} {
				if checksums == "" && c.needsChecksum {
					continue
				}
				out := output.File{Path: filepath.Join(t.TempDir(), "s.csv"), Kind: output.Scores}
				_, err := out.SaveScores([]byte(saved), checksums)
				must.NoError(t, err)
				must.WriteFile(t, out.Path, c.old)
				backup, err := out.SaveScores([]byte(c.next), checksums)
				if err != nil || (backup != "") != c.isKept {
					t.Errorf("with checksums in %q: %v, and the backup %q", checksums, err, backup)
				}
				wantContent(t, out.Path, c.next)
				if backup != "" {
					wantContent(t, backup, c.old)
				}
			}
		})
	}
}
