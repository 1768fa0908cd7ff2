package onnx

import (
	"encoding/binary"
	"iter"

	"google.golang.org/protobuf/encoding/protowire"
)

// fields yields the number and the bytes of each field in a protobuf message.
func fields(message []byte) iter.Seq2[protowire.Number, []byte] {
	return func(yield func(protowire.Number, []byte) bool) {
		for len(message) > 0 {
			field, kind, tag := protowire.ConsumeTag(message)
			length := -1
			if tag > 0 {
				length = protowire.ConsumeFieldValue(field, kind, message[tag:])
			}
			if length < 0 {
				panic(errDamaged)
			}
			value := message[tag : tag+length]
			message = message[tag+length:]
			if kind == protowire.BytesType {
				value, _ = protowire.ConsumeBytes(value)
			}
			if !yield(field, value) {
				return
			}
		}
	}
}

// values returns all values of one field. In a hostile file, there are more than the memory can hold.
func values(message []byte, field protowire.Number) (list [][]byte) {
	for f, v := range fields(message) {
		if f == field {
			list = append(list, v)
		}
		if len(list) > maxParts {
			fail("The model has more than %d parts. Caucus cannot run it", maxParts)
		}
	}
	return list
}

// value returns the value of a field, or of a field inside of that field. It is nil if there is none.
func value(message []byte, path ...protowire.Number) []byte {
	for _, field := range path {
		var last []byte
		for f, v := range fields(message) {
			if f == field {
				last = v
			}
		}
		message = last
	}
	return message
}

func texts(message []byte, field protowire.Number) (list []string) {
	for _, v := range values(message, field) {
		list = append(list, string(v))
	}
	return list
}

// whole returns a whole number, or 0.
func whole(message []byte, path ...protowire.Number) int {
	n, _ := protowire.ConsumeVarint(value(message, path...))
	return int(n)
}

func wholes(b []byte) []float64 {
	count := 0
	for _, x := range b {
		if x < 1<<7 { // the last byte of a number
			count++
		}
	}
	list := make([]float64, 0, count)
	for len(b) > 0 {
		n, length := protowire.ConsumeVarint(b)
		if length < 0 {
			panic(errDamaged)
		}
		list, b = append(list, float64(int64(n))), b[length:]
	}
	return list
}

// fixed reads numbers that all have the same size.
func fixed[T uint8 | int32 | int64 | float32 | float64](b []byte) []float64 {
	list := make([]T, len(b)/binary.Size(T(0)))
	binary.Decode(b, binary.LittleEndian, list)
	return convert[float64](list)
}

// convert returns the same numbers in another type.
func convert[To, From uint8 | int | int32 | int64 | float32 | float64](list []From) []To {
	out := make([]To, len(list))
	for i, x := range list {
		out[i] = To(x)
	}
	return out
}
