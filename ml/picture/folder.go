package picture

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"
)

// A File is a picture on this machine.
type File struct {
	Path  string
	Label string // empty if it has none
}

// endings are those of pictures. The last ones cannot be read, and people are told so.
var endings = []string{".jpg", ".jpeg", ".png", ".gif", ".webp", ".bmp", ".jfif", ".heic", ".heif", ".avif", ".tif", ".tiff"}

// HasEnding reports whether a file is named like a picture.
func HasEnding(name string) bool {
	return slices.Contains(endings, strings.ToLower(filepath.Ext(name)))
}

// isHidden also holds for what a Mac puts into zip files.
func isHidden(name string) bool { return strings.HasPrefix(name, ".") || name == "__MACOSX" }

// All returns the pictures in a folder and below it. Of a file, it returns that.
func All(root string) (files []File, err error) {
	if !IsFolder(root) {
		return []File{{Path: root}}, nil
	}
	// With the separator at its end, root may be a link.
	err = filepath.WalkDir(root+string(filepath.Separator), func(path string, entry fs.DirEntry, err error) error {
		switch hidden := err == nil && isHidden(entry.Name()); {
		case hidden && entry.IsDir() && filepath.Clean(path) != filepath.Clean(root):
			return fs.SkipDir
		case err == nil && !hidden && !entry.IsDir() && HasEnding(path):
			files = append(files, File{Path: path})
		}
		return err
	})
	return files, err
}

// Train and Test match the folders above the labels that are for one purpose, also seg_train and test_set.
var (
	Train = regexp.MustCompile(`(?i)(^|[-_ ])train(ing)?($|[-_ ])`)
	Test  = regexp.MustCompile(`(?i)(^|[-_ ])(test(ing)?|val(id|idation)?)($|[-_ ])`)
)

// Labelled returns the pictures of a folder that has one folder for each label, and what people should know.
func Labelled(folder string, split *regexp.Regexp) (files []File, notes []string, err error) {
	root := labelRoot(folder, split)
	if root != folder {
		notes = append(notes, fmt.Sprintf("The labels are the folders in %s.", root))
	}
	for _, label := range subfolders(root) {
		some, err := All(filepath.Join(root, label))
		if err != nil {
			return nil, nil, err
		}
		for _, file := range some {
			files = append(files, File{file.Path, label})
		}
	}
	if files == nil {
		return nil, nil, fmt.Errorf("%s is a folder. Name a table in it, or put pictures into one folder for each label, such as %s",
			folder, filepath.Join(folder, "rose", "1.jpg"))
	}
	entries, _ := os.ReadDir(root) // it was just read
	if slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return HasEnding(e.Name()) && !isHidden(e.Name()) }) {
		notes = append(notes, fmt.Sprintf("Pictures directly in %s have no label, and are left out.", root))
	}
	return files, notes, nil
}

// labelRoot goes down to the folder in which the labels are: into a split, or into the only folder, as a zip file
// leaves it. A folder train without folders in it is a label, like bus and car.
func labelRoot(folder string, split *regexp.Regexp) string {
	const deepest = 4 // links can lead in a circle
	for range deepest {
		names := subfolders(folder)
		only := len(names) == 1
		names = slices.DeleteFunc(names, func(name string) bool { return subfolders(filepath.Join(folder, name)) == nil })
		next := slices.IndexFunc(names, split.MatchString)
		if next < 0 && (!only || len(names) == 0) {
			break
		}
		folder = filepath.Join(folder, names[max(next, 0)])
	}
	return folder
}

// subfolders returns the names of the folders in a folder, also of linked ones.
func subfolders(folder string) (names []string) {
	entries, _ := os.ReadDir(folder) // then there are none
	for _, entry := range entries {
		if !entry.Type().IsRegular() && !isHidden(entry.Name()) && IsFolder(filepath.Join(folder, entry.Name())) {
			names = append(names, entry.Name())
		}
	}
	return names
}

// IsFolder reports whether there is a folder with this path.
func IsFolder(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

// Each calls read for each file on all cores. The notes say which cannot be read, and why. progress may be nil.
func Each[T any](files []File, progress func(part float64), read func(path string) (T, error)) (all []T, notes []string) {
	const shown = 3
	var group errgroup.Group
	var mu sync.Mutex
	group.SetLimit(runtime.GOMAXPROCS(0))
	all, done := make([]T, len(files)), 0
	for i, file := range files {
		group.Go(func() (err error) {
			all[i], err = read(file.Path)
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				notes = append(notes, fmt.Sprintf("%s is left out: %v.", file.Path, err))
			}
			if done++; progress != nil {
				progress(float64(done) / float64(len(files)))
			}
			return nil
		})
	}
	_ = group.Wait() // the errors are in the notes
	if slices.Sort(notes); len(notes) > shown {
		notes = append(notes[:shown], fmt.Sprintf("In all, %d of %d pictures are left out.", len(notes), len(files)))
	}
	return all, notes
}
