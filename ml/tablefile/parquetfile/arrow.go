package parquetfile

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"slices"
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
	fieldDictionary                                               = 4
	timeUnit, timestampZone                                       = 0, 1
	intWidth, intSigned, floatPrecision                           = 0, 1, 0
	pairKey, pairValue                                            = 0, 1
)

// The values of fieldKind.
const arrowInt, arrowFloat, arrowText, arrowBool, arrowTimestamp, arrowDuration = 2, 3, 5, 6, 10, 18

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

// arrowFields returns a file's Arrow schema and its fields by name, or nil. It panics if the schema is damaged.
func arrowFields(f *parquet.File) (buffer []byte, fields map[string]*flatTable) {
	text, _ := f.Lookup(arrowKey)
	buffer, _ = base64.StdEncoding.DecodeString(text)
	if !bytes.HasPrefix(buffer, []byte(arrowMarker)) {
		return nil, nil
	}
	root := flatTable{flatbuffers.Table{Bytes: buffer}}
	schema := root.follow(8).child(messageHeader)
	list := schema.offset(schemaFields)
	fields = map[string]*flatTable{}
	for i := range flatOffset(schema.VectorLen(list)) {
		field := schema.follow(schema.Vector(list) + 4*i)
		fields[field.text(fieldName)] = field
	}
	return buffer, fields
}

// An arrowType is what Parquet's own schema does not say about a column.
type arrowType struct {
	duration      time.Duration  // the unit, if its numbers are durations
	zone          *time.Location // the time zone of its timestamps, or nil
	isCategorical bool
}

// arrowTypes returns the types of durations, timestamps and categories, by column name.
func arrowTypes(f *parquet.File) map[string]arrowType {
	const millisecond = 1
	units := []time.Duration{time.Second, time.Millisecond, time.Microsecond, time.Nanosecond}
	types := map[string]arrowType{}
	_, fields := arrowFields(f)
	for name, field := range fields {
		switch field.GetByteSlot(vtableOffset(fieldKind), 0) {
		case arrowDuration:
			types[name] = arrowType{duration: units[field.child(fieldType).GetInt16Slot(vtableOffset(timeUnit), millisecond)]}
		case arrowTimestamp:
			types[name] = arrowType{zone: timeZone(field.child(fieldType).text(timestampZone))}
		default:
			types[name] = arrowType{isCategorical: field.offset(fieldDictionary) != 0}
		}
	}
	return types
}

// arrowSchema returns the Arrow schema for an output that copies columns of f, or "" if f has none for them. It embeds
// the schema of f and points into it, so that it need not know their types. pandas is metadata to include, or "".
func arrowSchema(f *parquet.File, columns []outputField, pandas string) string {
	const version5, schemaMessage, alignment = 4, 1, 8
	old, oldFields := arrowFields(f)
	b := flatbuffers.NewBuilder(0)
	b.Prep(alignment, len(old))
	oldStart := b.CreateByteVector(old) - flatbuffers.SizeUOffsetT // a builder's offsets count from the end
	var fields, pairs []flatOffset
	for _, c := range columns {
		if c.leaves == nil {
			fields = append(fields, buildField(b, c.name, c.cellType))
			continue
		}
		field := oldFields[c.source.name]
		if field == nil || c.name != c.source.name {
			return ""
		}
		fields = append(fields, oldStart-field.Pos)
	}
	if pandas != "" {
		pairs = append(pairs, buildPair(b, "pandas", pandas))
	}
	fieldList := b.CreateVectorOfTables(fields)
	pairList := b.CreateVectorOfTables(pairs)
	b.StartObject(schemaMetadata + 1)
	b.PrependUOffsetTSlot(schemaFields, fieldList, 0)
	b.PrependUOffsetTSlot(schemaMetadata, pairList, 0)
	schema := b.EndObject()

	b.StartObject(messageHeader + 1)
	b.PrependInt16Slot(messageVersion, version5, 0)
	b.PrependByteSlot(messageKind, schemaMessage, 0)
	b.PrependUOffsetTSlot(messageHeader, schema, 0)
	b.Finish(b.EndObject())
	prefix := binary.LittleEndian.AppendUint32([]byte(arrowMarker), uint32(b.Offset()))
	return base64.StdEncoding.EncodeToString(slices.Concat(prefix, b.FinishedBytes()))
}

func buildPair(b *flatbuffers.Builder, key, value string) flatOffset {
	k := b.CreateString(key)
	v := b.CreateString(value)
	b.StartObject(pairValue + 1)
	b.PrependUOffsetTSlot(pairKey, k, 0)
	b.PrependUOffsetTSlot(pairValue, v, 0)
	return b.EndObject()
}

func buildField(b *flatbuffers.Builder, name string, t CellType) flatOffset {
	const double = 2
	text := b.CreateString(name)
	children := b.CreateVectorOfTables(nil)
	b.StartObject(intSigned + 1)
	switch t {
	case Integer:
		b.PrependInt32Slot(intWidth, 64, 0)
		b.PrependBoolSlot(intSigned, true, false)
	case Float:
		b.PrependInt16Slot(floatPrecision, double, 0)
	}
	details := b.EndObject()

	b.StartObject(fieldChildren + 1)
	b.PrependUOffsetTSlot(fieldName, text, 0)
	b.PrependBoolSlot(fieldNullable, true, false)
	b.PrependByteSlot(fieldKind, cellTypes[t].arrow, 0)
	b.PrependUOffsetTSlot(fieldType, details, 0)
	b.PrependUOffsetTSlot(fieldChildren, children, 0)
	return b.EndObject()
}
