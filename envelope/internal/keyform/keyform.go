// Package keyform recognizes an id in the key of a Kafka record, in the forms that
// serializers write. It needs no schema, and does not allocate.
package keyform

import (
	"bytes"
	"encoding/binary"
	"strconv"

	"github.com/evctl/evctl/envelope/program"
)

// Spells reports whether a key is the id and nothing else. An empty key spells no id.
func Spells(key, id []byte) bool {
	if len(key) == 0 {
		return false
	}
	if bytes.Equal(key, id) || isString(key, id) || isBigEndian(key, id) {
		return true
	}
	body, ok := cutWireHeader(key)
	return ok && (isString(body, id) || isAvroNumber(body, id))
}

// cutWireHeader returns what follows a wire header. Unlike wire.Parse, it builds no error for a
// key that only starts like one, as a big-endian number does.
func cutWireHeader(key []byte) (body []byte, ok bool) {
	size := 0
	switch key[0] {
	case 0x00: // Confluent id
		size = 5
	case 0x01: // Confluent GUID
		size = 17
	case 0x03: // Glue
		size = 18
	case 0xC3: // Avro single object
		size = 10
	}
	if size == 0 || len(key) <= size {
		return nil, false
	}
	return key[size:], true
}

func isString(key, id []byte) bool {
	if lead, ok := bytes.CutSuffix(key, id); ok && (len(lead) == 0 || isLength(lead, len(id))) {
		return true
	}
	return isJSONString(cutConnectWrapper(key), id)
}

// isLength reports whether lead is what Avro or Protobuf writes before a string of the size.
func isLength(lead []byte, size int) bool {
	var buffer [binary.MaxVarintLen64]byte
	if branch, ok := bytes.CutSuffix(lead, binary.AppendVarint(buffer[:0], int64(size))); ok {
		switch string(branch) {
		case "", "\x00", "\x02": // no union, or one with null
			return true
		}
	}
	tag, ok := bytes.CutSuffix(lead, binary.AppendUvarint(buffer[:0], uint64(size)))
	return ok && (string(tag) == "\x0a" || string(tag) == "\x00\x0a") // field 1, perhaps after the index of the first message
}

// cutConnectWrapper returns the payload of a key that Kafka Connect's JsonConverter wrote
// with its schema, and any other key as it is.
func cutConnectWrapper(key []byte) []byte {
	if !bytes.HasPrefix(key, []byte(`{"schema":`)) {
		return key
	}
	_, payload, _ := bytes.Cut(key, []byte(`,"payload":`))
	return bytes.TrimSuffix(payload, []byte("}"))
}

func isJSONString(key, id []byte) bool {
	if len(key) == 0 || key[0] != '"' {
		return false
	}
	m := program.Get(key)
	defer m.Free()
	text, end := m.Text(0)
	return end == len(key) && bytes.Equal(text, id)
}

func isBigEndian(key, id []byte) bool {
	switch len(key) {
	case 4:
		return isDecimal(id, int64(int32(binary.BigEndian.Uint32(key))))
	case 8:
		return isDecimal(id, int64(binary.BigEndian.Uint64(key)))
	}
	return false
}

func isAvroNumber(key, id []byte) bool {
	n, size := binary.Varint(key)
	return size == len(key) && isDecimal(id, n)
}

func isDecimal(id []byte, n int64) bool {
	var buffer [len("-9223372036854775808")]byte
	return bytes.Equal(id, strconv.AppendInt(buffer[:0], n, 10))
}
