package onnx_test

import (
	"encoding/binary"
	"testing"

	"caucus/ml"
	"caucus/ml/onnx"
)

// ONNX's element types.
const (
	float  = 1
	double = 11
)

// regression writes an ONNX file with an input X of the given type and width, and a numeric output Y.
func regression(kind, columns int, graph ...any) []byte {
	tensor := func(width int) []byte {
		return message(1, message(1, kind, 2, message(1, message(), 1, message(1, width))))
	}
	graph = append(graph, 11, message(1, "X", 2, tensor(columns)), 12, message(1, "Y", 2, tensor(1)))
	return message(1, 8, 7, message(graph...))
}

func TestDeclaredPrecision(t *testing.T) {
	constant := func(kind int, value any) []byte {
		raw, _ := binary.Append(nil, binary.LittleEndian, value)
		return message(1, 1, 2, kind, 8, "c", 9, raw)
	}
	cast := func(to int) []byte { return message(1, "X", 2, "cast", 4, "Cast", 5, message(1, "to", 3, to)) }
	minus := func(in string) []byte { return message(1, in, 1, "c", 2, "Y", 4, "Sub") }
	imputer := message(1, "X", 2, "Y", 4, "Imputer",
		5, message(1, "replaced_value_float", 2, floats(-9.9)), 5, message(1, "imputed_value_floats", 7, floats(5)))
	encoder := message(1, "X", 2, "Y", 4, "LabelEncoder",
		5, message(1, "keys_floats", 7, floats(0.1)), 5, message(1, "values_floats", 7, floats(5)))
	for _, test := range []struct {
		name    string
		file    []byte
		x, want float64
	}{
		{"double", regression(double, 1, 5, constant(double, 1.76e9), 1, minus("X")), 1760000023, 23},
		{"float", regression(float, 1, 5, constant(float, float32(1.76e9)), 1, minus("X")), 1760000023, 0},
		{"cast up", regression(float, 1, 5, constant(double, 1.0), 1, cast(double), 1, minus("cast")), 1.76e9, 1759999999},
		{"cast down", regression(double, 1, 5, constant(float, float32(1)), 1, cast(float), 1, minus("cast")), 1760000023, 1.76e9},
		{"nanoseconds", regression(double, 1, 5, constant(double, 1.76e18), 1, cast(double), 1, minus("cast")), 1.76e18 + 512, 512},
		{"an imputer's float32 marker", regression(double, 1, 1, imputer), -9.9, 5},
		{"an encoder's float32 key", regression(double, 1, 1, encoder), 0.1, 5},
		{"a tree's float32 threshold", regression(double, 1, 1, split("BRANCH_LEQ", 0)), 2.00000001, 1},
	} {
		p := predict(t, load(t, test.file, onnx.Options{}), ml.Row{ml.Number(test.x)})[0]
		if p.Number != test.want || p.Abstain != "" {
			t.Errorf("%s: %+v, want %v", test.name, p, test.want)
		}
	}
}

// The expected values are onnxruntime's.
func TestNormalizerDividesByTheSignedMaximum(t *testing.T) {
	m := load(t, regression(float, 2, 1, message(1, "X", 2, "a", 4, "Normalizer", 5, message(1, "norm", 4, "MAX")),
		1, message(1, "a", 2, "Y", 4, "LinearRegressor", 5, message(1, "coefficients", 7, floats(1, 0)))), onnx.Options{})
	for row, want := range map[[2]float64]float64{{-4, 2}: -2, {-4, -2}: 2, {-2, 0}: -2, {1, 4}: 0.25} {
		if p := predict(t, m, ml.Row{ml.Number(row[0]), ml.Number(row[1])})[0]; p.Number != want || p.Abstain != "" {
			t.Errorf("%v: %+v, want %v", row, p, want)
		}
	}
}
