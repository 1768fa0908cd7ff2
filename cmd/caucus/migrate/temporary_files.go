package migrate

import (
	"os"
	"regexp"
)

// temporaryFile matches the half-written files of releases before 0.4.0, which end in a random number.
var temporaryFile = regexp.MustCompile(`\.\d{9,10}$`)

// removeTemporaryFiles deletes those that a killed node has left, since they may contain labelled rows.
func removeTemporaryFiles(f *folder) {
	files, _ := os.ReadDir(f.Path("")) // the directory is open, so it can be listed
	for _, file := range files {
		if file.Type().IsRegular() && temporaryFile.MatchString(file.Name()) {
			f.remove(file.Name())
		}
	}
}
