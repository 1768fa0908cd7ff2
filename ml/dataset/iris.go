package dataset

import (
	"bytes"
	_ "embed"
)

//go:embed data/iris.csv
var irisFile []byte

// Iris returns the classic Iris data set of 150 flowers.
func Iris() *Dataset {
	t, err := Read(bytes.NewReader(irisFile), Options{Label: "species"})
	if err != nil {
		panic(err) // the file is part of the program
	}
	t.Notes = nil
	return t
}
