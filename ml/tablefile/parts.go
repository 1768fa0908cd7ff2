package tablefile

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// Parts lists the files of a folder that holds one Parquet table, as Spark and Dask write it, or returns nil. The names
// may differ only in their numbers, so train.parquet and test.parquet do not qualify.
func Parts(folder string) []string { return Layout{}.Parts(folder) }

// Parts is like the function Parts, but follows o.Partitioned.
func (o Layout) Parts(folder string) []string {
	names, _ := o.listParts(folder, "")
	return names
}

var partNumber = regexp.MustCompile(`[-0-9a-f]*\d[-0-9a-f]*`)

// listParts returns the parts in a subfolder of root, relative to root.
func (o Layout) listParts(root, subfolder string) (parts []string, err error) {
	names, err := o.visibleNames(filepath.Join(root, subfolder))
	if err != nil {
		return nil, err
	}
	stem := func(name string) string { return partNumber.ReplaceAllString(name, "") }
	for _, name := range names {
		path := filepath.Join(subfolder, name)
		switch {
		case isPartition(filepath.Join(root, path)):
			if !o.Partitioned {
				return nil, fmt.Errorf("partitions such as %s are read only for prediction: save the table as one file", name)
			}
			below, err := o.listParts(root, path)
			if err != nil {
				return nil, err
			}
			parts = append(parts, below...)
		case filepath.Ext(name) != ".parquet":
			return nil, fmt.Errorf("a folder is read as one Parquet table, but %s is no .parquet file: name one file", path)
		case stem(name) != stem(names[0]):
			return nil, fmt.Errorf("%s and %s are not named like parts of one table: name one file", names[0], name)
		default:
			parts = append(parts, path)
		}
	}
	return parts, nil
}

// visibleNames lists a folder in the order of its rows, without _SUCCESS, checksums and the like.
func (o Layout) visibleNames(folder string) (names []string, err error) {
	entries, err := os.ReadDir(folder)
	for _, entry := range entries {
		name := entry.Name()
		isMetadata := name[0] == '_' && !(o.Partitioned && isPartition(filepath.Join(folder, name)))
		if name[0] != '.' && !isMetadata {
			names = append(names, name)
		}
	}
	// Names of one length are padded, or have random ids, whose digits are no numbers.
	if o.Partitioned && slices.ContainsFunc(names, func(name string) bool { return len(name) != len(names[0]) }) {
		sortNaturally(names)
	}
	return names, err
}

var digitRun = regexp.MustCompile(`\d+`)

// sortNaturally puts part.2 before part.10.
func sortNaturally(names []string) {
	padded := map[string]string{}
	for _, name := range names {
		padded[name] = digitRun.ReplaceAllStringFunc(name, func(n string) string { return fmt.Sprintf("%032s", n) })
	}
	slices.SortStableFunc(names, func(a, b string) int { return cmp.Compare(padded[a], padded[b]) })
}

func isPartition(path string) bool {
	if strings.Index(filepath.Base(path), "=") < 1 {
		return false
	}
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

func isFolder(file *os.File) bool {
	info, err := file.Stat()
	return err == nil && info.IsDir()
}

// isHudi reports whether a folder is a Hudi table, or one of its partitions.
func isHudi(folder string) bool {
	entries, _ := os.ReadDir(folder) // listParts reports the error
	return slices.ContainsFunc(entries, func(e os.DirEntry) bool {
		return e.Name() == ".hoodie" || strings.HasPrefix(e.Name(), ".hoodie_partition_metadata")
	})
}

func (t *Reader) openParts(folder *os.File) error {
	if _, err := os.Stat(filepath.Join(folder.Name(), "_delta_log")); err == nil {
		return errors.New("this is a Delta table, whose files also contain deleted rows. " +
			"Save it as one file in Python: DeltaTable(FOLDER).to_pandas().to_parquet(FILE)")
	}
	if isHudi(folder.Name()) {
		return errors.New("this is a Hudi table, whose files also contain old versions of its rows. " +
			`Save it as plain Parquet in Spark: spark.read.format("hudi").load(FOLDER).write.parquet(COPY)`)
	}
	names, err := t.layout.listParts(folder.Name(), "")
	if names == nil {
		return cmp.Or(err, errors.New("this folder has no Parquet file"))
	}
	return t.openParquet(folder, names)
}
