package images

import (
	"cmp"
	"fmt"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"caucus/ml/internal/parallel"
)

// A File is an image on this machine.
type File struct {
	Path  string
	Label string // empty if it has none
}

// extensions lists image file extensions. HEIC, AVIF and TIFF are included only to report them as unsupported.
var extensions = []string{".jpg", ".jpeg", ".png", ".gif", ".webp", ".bmp", ".jfif", ".heic", ".heif", ".avif", ".tif", ".tiff"}

// HasExtension reports whether name has the extension of an image file.
func HasExtension(name string) bool {
	return slices.Contains(extensions, strings.ToLower(filepath.Ext(name)))
}

// isHidden reports whether name is a dot file, or the metadata folder that macOS adds to zip files.
func isHidden(name string) bool { return strings.HasPrefix(name, ".") || name == "__MACOSX" }

// All returns the images in the folder root, recursively. If root is a file, it returns just that file.
func All(root string) ([]File, error) {
	if !IsFolder(root) {
		return []File{{Path: root}}, nil
	}
	return walk(nil, root, "")
}

// walk appends the images in a folder and below it.
func walk(files []File, folder, label string) ([]File, error) {
	entries, err := fs.ReadDir(resolve(folder))
	for _, entry := range entries {
		switch path := filepath.Join(folder, entry.Name()); {
		case isHidden(entry.Name()), err != nil:
		case entry.IsDir():
			files, err = walk(files, path, label)
		case HasExtension(path):
			files = append(files, File{path, label})
		}
	}
	return files, err
}

// Train and Test match the folder names of data set splits, such as train, seg_train and TestData.
var (
	Train = regexp.MustCompile(`(?i)(^|[-_ ])train(ing)?(set|data|images)?\d?($|[-_ ])`)
	Test  = regexp.MustCompile(`(?i)(^|[-_ ])(test(ing)?|val(id|idation)?)(set|data|images)?\d?($|[-_ ])`)

	otherSplit = regexp.MustCompile(`(?i)(^|[-_ ])(dev|eval\w*|pred(ict\w*)?|unlabell?ed|hold-?out|samples?)$`)
)

// classesFile is the table of labels that Roboflow exports next to the images.
const classesFile = "_classes.csv"

// Labelled returns a folder's images with their labels, and notes for the user. Labels come from a _classes.csv file,
// from subfolder names, or from file names. If the folder has splits, split (Train or Test) selects one.
func Labelled(folder string, split *regexp.Regexp) (files []File, notes []string, err error) {
	root := labelRoot(folder, split)
	if list := filepath.Join(root, classesFile); hasClasses(root) {
		files, err = ReadFileList(list, "", nil)
		files, notes = WithLabel(files)
		return files, append([]string{"The labels are in " + list + "."}, notes...), cmp.Or(err, CheckInside(list, files))
	}
	if root != folder {
		notes = append(notes, fmt.Sprintf("The classes are the subfolders of %s.", root))
	}
	for _, label := range subfolders(root) {
		path := filepath.Join(root, label)
		if files, err = walk(files, path, label); err != nil {
			return nil, nil, err
		}
		if Train.MatchString(label) && hasLabels(path) {
			notes = append(notes, fmt.Sprintf("%s is treated as a class, like the folders next to it. If its subfolders are the classes, name %s.", label, path))
		}
	}
	if files == nil {
		if files = labelByFileName(root); files != nil {
			return files, []string{fmt.Sprintf("The labels are taken from the file names, such as %s in %s.", files[0].Label, files[0].Path)}, nil
		}
		if root != folder {
			return nil, nil, fmt.Errorf("the images in %s have no labels. Name a table that lists them, or a folder with one subfolder per class", root)
		}
		return nil, nil, fmt.Errorf("%s is a folder. Name a table in it, or put images into one subfolder per class, such as %s",
			folder, filepath.Join(folder, "rose", "1.jpg"))
	}
	entries, _ := fs.ReadDir(resolve(root)) // ignore the error: root was just read
	if slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return HasExtension(e.Name()) && !isHidden(e.Name()) }) {
		notes = append(notes, fmt.Sprintf("Images directly in %s have no label, and are skipped.", root))
	}
	return files, notes, nil
}

// WithLabel removes the unlabelled images, and returns a note if there were any.
func WithLabel(all []File) (files []File, notes []string) {
	files = slices.DeleteFunc(all, func(f File) bool { return f.Label == "" })
	if len(files) < len(all) {
		notes = append(notes, fmt.Sprintf("%d of %d images have no label, or several, and are skipped.", len(all)-len(files), len(all)))
	}
	return files, notes
}

// labelRoot finds the folder that has one subfolder per label, such as photos/train for photos/train/cat/1.jpg. It descends
// into the subfolder that matches split, or into a single wrapper folder left by unzipping.
//
// A name that looks like a split can also be a label, so the folders beside it decide. "train" is a label beside "bus" and
// "car", and so is "positive_test" beside "negative_test".
func labelRoot(folder string, split *regexp.Regexp) string {
	for range maxDepth { // symlinks may form a cycle
		var names, labelled []string // subfolders that are not empty, and subfolders that contain labels
		for _, name := range subfolders(folder) {
			path := filepath.Join(folder, name)
			if files, _ := All(path); files != nil || subfolders(path) != nil {
				names = append(names, name)
			}
			if hasLabels(path) {
				labelled = append(labelled, name)
			}
		}
		isLabel := func(name string) bool {
			return !Train.MatchString(name) && !Test.MatchString(name) && !otherSplit.MatchString(name)
		}
		others := slices.DeleteFunc(slices.Clone(names), Train.MatchString)
		hasTrainAndOthers := len(others) > 0 && len(others) < len(names)
		allSplits := !slices.ContainsFunc(names, isLabel) && (labelled != nil || hasTrainAndOthers)
		switch {
		case len(names) == 1 && len(labelled) > 0:
		case allSplits, slices.ContainsFunc(labelled, Train.MatchString) && slices.ContainsFunc(names, Test.MatchString):
			names = append(labelled, names...)
		default:
			return folder
		}
		folder = filepath.Join(folder, names[max(0, slices.IndexFunc(names, split.MatchString))])
	}
	return folder
}

// hasLabels reports whether a folder's images seem labelled: by subfolders, by a _classes.csv or, in a train or test
// folder, by file names such as cat.0.jpg.
func hasLabels(folder string) bool {
	isSplit := Train.MatchString(filepath.Base(folder)) || Test.MatchString(filepath.Base(folder))
	return subfolders(folder) != nil || hasClasses(folder) || isSplit && labelByFileName(folder) != nil
}

func hasClasses(folder string) bool {
	info, err := fs.Stat(resolve(filepath.Join(folder, classesFile)))
	return err == nil && uint64(info.Size()) <= MaxBytes
}

var (
	labelAndNumber = regexp.MustCompile(`^(\pL[\pL_ -]*?)[-_. (]*\d+\)?\.\w+$`)
	cameraName     = regexp.MustCompile(`(?i)^(img|image|dsc[fn]?|pxl|p|pic|photo|frame|screenshot|train|test|val)$`)
)

// labelByFileName takes labels from file names like cat.0.jpg. It returns nil unless all match and the labels vary.
func labelByFileName(folder string) []File {
	files, _ := All(folder)
	for i, file := range files {
		parts := labelAndNumber.FindStringSubmatch(filepath.Base(file.Path))
		if parts == nil || cameraName.MatchString(parts[1]) {
			return nil
		}
		files[i].Label = parts[1]
	}
	if !slices.ContainsFunc(files, func(f File) bool { return f.Label != files[0].Label }) {
		return nil
	}
	return files
}

// subfolders returns the names of a folder's subfolders, including symlinked ones.
func subfolders(folder string) (names []string) {
	entries, _ := fs.ReadDir(resolve(folder)) // an unreadable folder counts as empty
	for _, entry := range entries {
		if !entry.Type().IsRegular() && !isHidden(entry.Name()) && IsFolder(filepath.Join(folder, entry.Name())) {
			names = append(names, entry.Name())
		}
	}
	return names
}

// IsFolder reports whether there is a folder with this path, or a zip file of images.
func IsFolder(path string) bool {
	info, err := fs.Stat(resolve(path))
	return err == nil && info.IsDir()
}

// Each calls read for every file in parallel, and returns the results and notes on the files that failed. progress may be
// nil.
func Each[T any](files []File, progress func(part float64), read func(path string) (T, error)) (all []T, notes []string) {
	const shown = 3
	var mu sync.Mutex
	all, done := make([]T, len(files)), 0
	parallel.For(len(files), func(i int) {
		var err error
		all[i], err = read(files[i].Path)
		mu.Lock()
		defer mu.Unlock()
		if err != nil {
			notes = append(notes, fmt.Sprintf("%s is skipped: %v.", files[i].Path, err))
		}
		if done++; progress != nil {
			progress(float64(done) / float64(len(files)))
		}
	})
	slices.Sort(notes)
	if len(notes) > shown {
		notes = append(notes[:shown], fmt.Sprintf("In total, %d of %d images are skipped.", len(notes), len(files)))
	}
	return all, notes
}
