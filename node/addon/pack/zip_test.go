package pack_test

import (
	"bytes"
	"compress/gzip"
	"io"
)

func zip(text []byte) []byte {
	var b bytes.Buffer
	w, _ := gzip.NewWriterLevel(&b, gzip.BestSpeed)
	w.Write(text)
	w.Close()
	return b.Bytes()
}

func unzip(file []byte) []byte {
	z, _ := gzip.NewReader(bytes.NewReader(file))
	text, _ := io.ReadAll(z)
	return text
}
