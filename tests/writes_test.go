package tests

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"strings"
	"testing"

	"caucus/internal/must"
)

// directWrites match the calls that create or replace a file at any path, by the extension of the source file.
var directWrites = map[string]*regexp.Regexp{
	".go": regexp.MustCompile(`\b(os\.(WriteFile|Create|OpenFile|OpenRoot|CopyFS|Rename|Truncate|Link)|state\.(Replace|WriteAtomic|Rename))\b|\.(Disk|SaveAs)\(`),
	".py": regexp.MustCompile(`\.(write_bytes|write_text|to_parquet|to_excel|to_pickle)\(|\b(os\.(replace|rename)|shutil\.(copy\w*|move))\(|\bopen\(.*"([wax]|r\+)[b+]*"|\.to_csv\(\w+[,)]`),
}

// mayWrite lists the source files with such calls, and what they write.
var mayWrite = map[string]string{
	"node/output/output.go":                  "all files that users name",
	"node/addon/batch/journal.go":            "a journal beside the predictions, never over another file",
	"cmd/caucus/agent/token.go":              "a new --token-file, never over another file",
	"cluster/state/replace.go":               "the atomic write itself",
	"internal/must/must.go":                  "files of tests; see TestProgramLinksNoTestHelper",
	"internal/must/unreadable.go":            "files of tests",
	"python/caucus/_pool.py":                 "a loaded model, in a new temporary folder",
	"cluster/machine/machine.go":             "state",
	"cmd/caucus/cli/probe.go":                "state",
	"cmd/caucus/migrate/upload_encodings.go": "state",
	"cmd/caucus/settings/exports.go":         "state",
	"cmd/caucus/settings/record.go":          "state",
	"node/output/checksums.go":               "state",
	"node/api/running.go":                    "state",
	"node/addon/hiddentest/split/handout.go": "state",
	"node/addon/hiddentest/board/store.go":   "state",
	"node/addon/hiddentest/split/store.go":   "state",
	"node/addon/uploads/uploads.go":          "state",
}

func TestUserFilesAreWrittenOnlyByOutputPackage(t *testing.T) {
	t.Parallel()
	visit := func(file string, _ fs.DirEntry, err error) error {
		pattern := directWrites[path.Ext(file)]
		if err != nil || pattern == nil || strings.HasSuffix(file, "_test.go") || strings.Contains(file, "/testdata/") {
			return err
		}
		source, err := os.ReadFile(file)
		call := pattern.Find(source)
		switch {
		case call != nil && mayWrite[file] == "":
			t.Errorf("%s calls %s: use output.File.Save for a file that a user names, and state.Folder.Write for state", file, call)
		case call == nil && mayWrite[file] != "":
			t.Errorf("%s no longer writes a file: remove it from mayWrite", file)
		}
		return err
	}
	for _, root := range []string{"cluster", "cmd", "internal", "ml", "node", "python/caucus"} {
		must.NoError(t, fs.WalkDir(os.DirFS("."), root, visit))
	}
}
