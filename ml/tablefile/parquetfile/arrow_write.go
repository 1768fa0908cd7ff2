package parquetfile

import (
	"encoding/base64"
	"encoding/binary"
	"slices"

	flatbuffers "github.com/google/flatbuffers/go"
)

// A schemaBuilder builds the Arrow schema of an output. It embeds the schemas of the input and points into them, so
// that it need not know the types of the copied columns.
type schemaBuilder struct {
	*flatbuffers.Builder
	embedded map[*byte]flatOffset // where each schema of the input starts, by its first byte
	widened  map[*flatTable]bool  // the categorical fields that cannot describe the categories of all parts
}

// arrowSchema returns the Arrow schema for an output, or "" if the input has none for a copied column. pandas is
// metadata to include, or "".
func arrowSchema(columns []outputField, pandas string) string {
	const version5, schemaMessage = 4, 1
	b := schemaBuilder{flatbuffers.NewBuilder(0), map[*byte]flatOffset{}, map[*flatTable]bool{}}
	var fields, pairs []flatOffset
	for _, c := range columns {
		if !c.isStored() {
			fields = append(fields, buildField(b.Builder, c.name, c.cellType))
			continue
		}
		if c.source.stored.arrow.table == nil {
			return ""
		}
		for _, set := range c.categories {
			b.widened[set.field.table] = !set.fitsField()
		}
		fields = append(fields, b.copyField(c.name, c.source.stored.arrow))
	}
	if pandas != "" {
		pairs = append(pairs, buildPair(b.Builder, "pandas", pandas))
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

// embed returns the offset of what a slot of an input's table points to, or 0 if the slot is empty.
func (b schemaBuilder) embed(t *flatTable, slot int) flatOffset {
	const alignment = 8
	if t.offset(slot) == 0 {
		return 0
	}
	first := &t.Bytes[0]
	if b.embedded[first] == 0 {
		b.Prep(alignment, len(t.Bytes))
		b.embedded[first] = b.CreateByteVector(t.Bytes) - flatbuffers.SizeUOffsetT
	}
	return b.embedded[first] - t.child(slot).Pos // a builder's offsets count from the end
}

// copyField builds a field like f. A widened one loses its metadata, in which Polars lists the categories of an Enum.
func (b schemaBuilder) copyField(name string, f arrowField) flatOffset {
	var children []flatOffset
	for _, child := range f.children {
		children = append(children, b.copyField(child.table.text(fieldName), child))
	}
	childList := b.CreateVectorOfTables(children)
	text := b.CreateString(name)
	details := b.embed(f.table, fieldType)
	dictionary := b.embed(f.table, fieldDictionary)
	metadata := b.embed(f.table, fieldMetadata)
	if b.widened[f.table] {
		dictionary = b.wideDictionary(f.table.child(fieldDictionary))
		metadata = 0
	}

	b.StartObject(fieldMetadata + 1)
	b.PrependUOffsetTSlot(fieldName, text, 0)
	b.PrependBoolSlot(fieldNullable, f.table.GetBoolSlot(vtableOffset(fieldNullable), false), false)
	b.PrependByteSlot(fieldKind, f.table.GetByteSlot(vtableOffset(fieldKind), 0), 0)
	b.PrependUOffsetTSlot(fieldType, details, 0)
	b.PrependUOffsetTSlot(fieldDictionary, dictionary, 0)
	b.PrependUOffsetTSlot(fieldChildren, childList, 0)
	b.PrependUOffsetTSlot(fieldMetadata, metadata, 0)
	return b.EndObject()
}

// wideDictionary builds an unordered dictionary encoding with int32 indices, in place of old.
func (b schemaBuilder) wideDictionary(old *flatTable) flatOffset {
	b.StartObject(intSigned + 1)
	b.PrependInt32Slot(intWidth, 32, 0)
	b.PrependBoolSlot(intSigned, true, false)
	index := b.EndObject()

	b.StartObject(dictionaryIndex + 1)
	b.PrependInt64Slot(dictionaryID, old.GetInt64Slot(vtableOffset(dictionaryID), 0), 0)
	b.PrependUOffsetTSlot(dictionaryIndex, index, 0)
	return b.EndObject()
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
