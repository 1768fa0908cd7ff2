package onnx

import (
	"bytes"
	"errors"
)

const (
	isPickle       = "This is a pickle, which only Python can read. " + shareIt
	exportCatBoost = `Or export it: model.save_model("model.onnx", format="onnx")`
	exportLightGBM = "Or export it to ONNX with onnxmltools"
	shareFunction  = "Share a function that calls it from Python instead: caucus.share(predict, X, y)"
)

// unsupportedFormats lists formats that Caucus cannot read, each with its leading bytes, a text that follows soon after
// them, and its error message. For a ZIP archive, that text is part of the name of its first entry.
var unsupportedFormats = []struct{ start, marker, problem string }{
	{"{", "", `This is a binary XGBoost file. Save it as JSON: model.save_model("model.json")`},
	{"[", "nodeid", `This is a list of trees, not the whole model. Save it with: model.save_model("model.json")`},
	{"[", "", "This is a JSON list, not a model. If it is a table, save it as CSV or JSON Lines"},
	{"<", "", "This is a web page, not a model. Download the file itself"},
	{"\x80", "", isPickle},
	{"x\x01", "", isPickle}, // joblib.dump(compress=N) writes one of these four zlib headers
	{"x\x5e", "", isPickle},
	{"x\x9c", "", isPickle},
	{"x\xda", "", isPickle},
	{"CBM1", "", "This is a CatBoost model. " + shareIt + ". " + exportCatBoost},
	{"PK", "/data.pkl", "This is a PyTorch model. " + shareFunction},
	{"PK", "metadata.json", "This is a Keras model. " + shareFunction},
	{"\x89HDF", "", "This is an HDF5 file, such as a Keras model. " + shareFunction},
	{"PK", "schema.json", "This is a skops file, which only Python can read. " + shareIt},
	{"PK", ".np", "This is a skops or NumPy file, which only Python can read. " + shareIt},
}

// IsLightGBM reports whether b is the start of a LightGBM model in text format. Such a file usually ends in .txt, as tables do.
func IsLightGBM(b []byte) bool {
	return bytes.HasPrefix(b, []byte("tree\nversion=")) || bytes.HasPrefix(b, []byte("tree\r\nversion="))
}

// Kind detects a model file's format: "caucus" (read by train.Load), or "onnx" or "xgboost" (read by Load). For any other
// file, it returns an error with advice.
func Kind(b []byte) (string, error) {
	inObject, isObject := bytes.CutPrefix(b, []byte("{"))
	switch {
	case bytes.HasPrefix(b, []byte("\x1f\x8b")):
		return "caucus", nil
	case bytes.HasPrefix(b, []byte("\x08")):
		return "onnx", nil
	case isObject && bytes.HasPrefix(bytes.TrimSpace(inObject), []byte(`"`)):
		return "xgboost", nil
	case IsLightGBM(b):
		return "", errors.New("This is a LightGBM model. " + shareIt + ". " + exportLightGBM)
	}
	for _, format := range unsupportedFormats {
		if bytes.HasPrefix(b, []byte(format.start)) && bytes.Contains(b, []byte(format.marker)) {
			return "", errors.New(format.problem)
		}
	}
	return "", errors.New("Caucus does not recognise this model format. " + shareIt)
}
