package parquetfile

import (
	"bytes"
	"encoding/base64"
	"iter"
	"math"
	"time"

	flatbuffers "github.com/google/flatbuffers/go"
	"github.com/parquet-go/parquet-go"
)

// Apache Arrow adds its own schema to a Parquet file, with what Parquet cannot say: time zones, durations and
// categories. It is a FlatBuffer, defined in Arrow's Message.fbs and Schema.fbs, after a marker and a 4-byte length.
const arrowKey, arrowMarker = "ARROW:schema", "\xff\xff\xff\xff"

// The slots of Arrow's tables.
const (
	messageVersion, messageKind, messageHeader                    = 0, 1, 2
	schemaFields, schemaMetadata                                  = 1, 2
	fieldName, fieldNullable, fieldKind, fieldType, fieldChildren = 0, 1, 2, 3, 5
	fieldDictionary, fieldMetadata                                = 4, 6
	dictionaryID, dictionaryIndex, dictionaryOrdered              = 0, 1, 2
	fixedListSize                                                 = 0
	timeUnit, timestampZone                                       = 0, 1
	intWidth, intSigned, floatPrecision                           = 0, 1, 0
	pairKey, pairValue                                            = 0, 1
)

// The values of fieldKind.
const (
	arrowInt, arrowFloat, arrowText, arrowBool               = 2, 3, 5, 6
	arrowTime, arrowTimestamp, arrowFixedList, arrowDuration = 9, 10, 16, 18
)

type (
	flatOffset = flatbuffers.UOffsetT
	flatTable  struct{ flatbuffers.Table }
)

func vtableOffset(slot int) flatbuffers.VOffsetT { return flatbuffers.VOffsetT(4 + 2*slot) }

func (t *flatTable) offset(slot int) flatOffset { return flatOffset(t.Offset(vtableOffset(slot))) }

func (t *flatTable) follow(at flatOffset) *flatTable {
	return &flatTable{flatbuffers.Table{Bytes: t.Bytes, Pos: t.Indirect(at)}}
}

func (t *flatTable) child(slot int) *flatTable { return t.follow(t.Pos + t.offset(slot)) }

func (t *flatTable) text(slot int) string {
	if t.offset(slot) == 0 {
		return ""
	}
	return t.String(t.Pos + t.offset(slot))
}

// tables returns the vector of tables in a slot.
func (t *flatTable) tables(slot int) iter.Seq[*flatTable] {
	return func(yield func(*flatTable) bool) {
		list := t.offset(slot)
		for i := 0; list != 0 && i < t.VectorLen(list); i++ {
			if !yield(t.follow(t.Vector(list) + 4*flatOffset(i))) {
				return
			}
		}
	}
}

// An arrowField is what Arrow's schema says about a column, or about a child of a nested one.
type arrowField struct {
	table    *flatTable // nil if the file has no such schema
	children []arrowField

	unit      time.Duration // of a duration, a timestamp or a time of day
	duration  time.Duration // the unit, if its numbers are durations
	zone      string        // of a timestamp
	listSize  int32         // of a fixed-size list
	extension [2]string     // the name and the parameters of an extension type, such as pandas' periods

	maxCategories int64 // how many its indices can address; 0 unless it is categorical
	isOrdered     bool
}

// arrowFields returns a file's Arrow fields by name, or nil. It panics if the schema is damaged.
func arrowFields(f *parquet.File) map[string]arrowField {
	text, _ := f.Lookup(arrowKey)
	buffer, _ := base64.StdEncoding.DecodeString(text)
	if !bytes.HasPrefix(buffer, []byte(arrowMarker)) {
		return nil
	}
	root := flatTable{flatbuffers.Table{Bytes: buffer}}
	fields := map[string]arrowField{}
	budget := 200_000 // offsets can form a cycle
	for t := range root.follow(8).child(messageHeader).tables(schemaFields) {
		fields[t.text(fieldName)] = readField(t, &budget)
	}
	return fields
}

var arrowUnits = []time.Duration{time.Second, time.Millisecond, time.Microsecond, time.Nanosecond}

// readField reads a field and its children, and subtracts their number from budget.
func readField(t *flatTable, budget *int) arrowField {
	const second, millisecond = 0, 1
	if *budget--; *budget < 0 {
		panic("its Arrow schema has too many fields")
	}
	f := arrowField{table: t}
	for child := range t.tables(fieldChildren) {
		f.children = append(f.children, readField(child, budget))
	}
	switch t.GetByteSlot(vtableOffset(fieldKind), 0) {
	case arrowDuration:
		f.unit = arrowUnits[t.child(fieldType).GetInt16Slot(vtableOffset(timeUnit), millisecond)]
		f.duration = f.unit
	case arrowTime:
		f.unit = arrowUnits[t.child(fieldType).GetInt16Slot(vtableOffset(timeUnit), millisecond)]
	case arrowTimestamp:
		f.unit = arrowUnits[t.child(fieldType).GetInt16Slot(vtableOffset(timeUnit), second)]
		f.zone = t.child(fieldType).text(timestampZone)
	case arrowFixedList:
		f.listSize = t.child(fieldType).GetInt32Slot(vtableOffset(fixedListSize), 0)
	}
	for pair := range t.tables(fieldMetadata) {
		switch pair.text(pairKey) {
		case "ARROW:extension:name":
			f.extension[0] = pair.text(pairValue)
		case "ARROW:extension:metadata":
			f.extension[1] = pair.text(pairValue)
		}
	}
	if t.offset(fieldDictionary) != 0 {
		f.maxCategories = maxCategories(t.child(fieldDictionary))
		f.isOrdered = t.child(fieldDictionary).GetBoolSlot(vtableOffset(dictionaryOrdered), false)
	}
	return f
}

func maxCategories(dictionary *flatTable) int64 {
	if dictionary.offset(dictionaryIndex) == 0 {
		return math.MaxInt32
	}
	index := dictionary.child(dictionaryIndex)
	bits := index.GetInt32Slot(vtableOffset(intWidth), 0)
	if index.GetBoolSlot(vtableOffset(intSigned), false) {
		bits--
	}
	return 1<<min(bits, 31) - 1
}

// leaves returns the fields without children, in the order of the Parquet columns that store them.
func (f arrowField) leaves() (leaves []arrowField) {
	if f.children == nil {
		return []arrowField{f}
	}
	for _, child := range f.children {
		leaves = append(leaves, child.leaves()...)
	}
	return leaves
}

// canDescribe reports whether the values of other keep their meaning if they are stored under f. It ignores the unit
// of the fields themselves, which convertedValues adapts, but not those of their children.
func (f arrowField) canDescribe(other arrowField) bool {
	if f.extension != other.extension || f.listSize != other.listSize {
		return false
	}
	for i := range max(len(f.children), len(other.children)) {
		a := f.childAt(i)
		b := other.childAt(i)
		if a.duration != b.duration || !a.canDescribe(b) {
			return false
		}
	}
	return true
}

func (f arrowField) childAt(i int) arrowField {
	if i >= len(f.children) {
		return arrowField{}
	}
	return f.children[i]
}
