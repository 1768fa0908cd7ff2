package images

import (
	"bytes"
	"encoding/binary"
	"iter"
)

// Markers of the segments of a JPEG file.
const (
	firstFrame       = 0xc0 // markers from here up to firstApp are needed for decoding
	progressiveFrame = 0xc2
	huffmanTables    = 0xc4
	endOfImage       = 0xd9
	startOfScan      = 0xda
	restartInterval  = 0xdd
	firstApp         = 0xe0 // markers from here on are metadata and comments
	exifApp          = 0xe1
	adobeApp         = 0xee // says whether the colours are RGB, YCbCr or CMYK
)

// segments yields the marker and bytes of each JPEG segment. A scan includes its compressed data. Anything after the end
// marker is skipped: phones append more images there, and whole videos.
func segments(file []byte) iter.Seq2[byte, []byte] {
	return func(yield func(byte, []byte) bool) {
		for start := nextMarker(file, 2); start+4 <= len(file) && file[start+1] != endOfImage; {
			marker := file[start+1]
			end := min(start+2+int(binary.BigEndian.Uint16(file[start+2:])), len(file))
			next := nextMarker(file, end)
			if marker == startOfScan {
				end = next
			}
			if !yield(marker, file[start:end]) {
				return
			}
			start = next
		}
	}
}

// nextMarker returns the offset of the next JPEG marker, or len(file). It skips data, padding and restart markers.
func nextMarker(file []byte, from int) int {
	for i := from; i+1 < len(file); i++ {
		if next := file[i+1]; file[i] == 0xff && next != 0 && next != 0xff && next&0xf8 != 0xd0 {
			return i
		}
	}
	return len(file)
}

// countSegments returns the number of JPEG segments with the given marker.
func countSegments(file []byte, marker byte) (n int) {
	for found := range segments(file) {
		if found == marker {
			n++
		}
	}
	return n
}

// stripMetadata returns a copy of a JPEG file with only the segments needed for decoding.
func stripMetadata(file []byte) []byte {
	const adobeSize = 16
	out := append(make([]byte, 0, len(file)), file[:2]...)
	for marker, segment := range segments(file) {
		if marker >= firstFrame && marker < firstApp || marker == adobeApp && len(segment) == adobeSize {
			out = append(out, segment...)
		}
	}
	return append(out, 0xff, endOfImage)
}

// upright is the orientation of an image that need not be turned. Exif has seven others.
const upright = 1

// orientationOf returns an image file's Exif orientation, or upright if it has none.
func orientationOf(file []byte, format string) int {
	var exif []byte
	switch format {
	case "jpeg":
		for marker, segment := range segments(file) {
			if marker == exifApp && bytes.HasPrefix(segment[min(4, len(segment)):], []byte("Exif")) {
				exif = segment[4:]
			}
			if exif != nil || marker == startOfScan {
				break
			}
		}
	case "png":
		_, exif, _ = bytes.Cut(file, []byte("eXIf"))
	case "webp":
		if i := bytes.LastIndex(file, []byte("EXIF")); i >= 0 {
			exif = file[min(i+8, len(file)):] // skip the chunk's name and size
		}
	}
	return orientationIn(bytes.TrimPrefix(exif, []byte("Exif\x00\x00")))
}

// orientationIn returns the orientation tag from the first directory of Exif data, which has TIFF's layout.
func orientationIn(exif []byte) int {
	const orientationTag, entrySize = 0x0112, 12
	var order binary.ByteOrder = binary.BigEndian
	if bytes.HasPrefix(exif, []byte("II")) {
		order = binary.LittleEndian
	}
	if len(exif) < 8 || order.Uint16(exif[2:]) != 42 || int64(order.Uint32(exif[4:]))+2 > int64(len(exif)) {
		return upright
	}
	directory := exif[order.Uint32(exif[4:]):]
	entries := directory[2:]
	for range min(int(order.Uint16(directory)), len(entries)/entrySize) {
		if value := int(order.Uint16(entries[8:])); order.Uint16(entries) == orientationTag && value >= 1 && value <= 8 {
			return value
		}
		entries = entries[entrySize:]
	}
	return upright
}
