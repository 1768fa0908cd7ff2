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

// values returns all values of a repeated field. It fails beyond maxParts, so that a malicious file cannot exhaust memory.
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

// value follows a path of field numbers through nested messages, and returns the bytes of the last field, or nil.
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

// varint returns the integer field at path, or 0 if it is absent.
func varint(message []byte, path ...protowire.Number) int {
	n, _ := protowire.ConsumeVarint(value(message, path...))
	return int(n)
}

func varints(b []byte) []float64 {
	count := 0
	for _, x := range b {
		if x < 1<<7 { // a byte without the high bit ends a varint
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

// fixed decodes a packed list of fixed-size little-endian numbers.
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
