package wire

import (
	"encoding/binary"
	"fmt"

	"github.com/evctl/evctl/internal/schema/guid"
)

// A Format is a kind of wire header.
type Format int

// The formats.
const (
	Bare         Format = iota // no wire header
	Confluent                  // 0x00, a schema id of 4 bytes, message indexes for Protobuf
	GUID                       // 0x01, a schema GUID of 16 bytes, message indexes for Protobuf
	Glue                       // 0x03, a compression, a schema version UUID of 16 bytes
	SingleObject               // 0xC3 0x01, a CRC-64-AVRO fingerprint of 8 bytes
)

var formatNames = [...]string{"no header", "Confluent prefix", "Confluent GUID header", "Glue header", "Avro single object"}

func (f Format) String() string { return formatNames[f] }

// A Name is the schema identifier in a header. Fields that its format does not use are
// zero, so names can be compared with ==.
type Name struct {
	Format      Format
	ID          uint32   // Confluent: the schema id
	UUID        [16]byte // GUID, Glue
	Fingerprint uint64   // SingleObject: CRC-64-AVRO
}

// Text returns the UUID in its standard text form.
func (n Name) Text() string { return guid.Format(n.UUID) }

// A Frame is a message split into its header and payload.
type Frame struct {
	Name
	Compressed bool   // Glue: Payload is a zlib stream
	Payload    []byte // what follows the header; for Protobuf it starts with the message indexes
}

// Schema describes the name for use in messages, such as "schema id 42".
func (n Name) Schema() string {
	switch n.Format {
	case Confluent:
		return fmt.Sprintf("schema id %d", n.ID)
	case GUID:
		return "schema GUID " + n.Text()
	case Glue:
		return "schema version " + n.Text()
	case SingleObject:
		return fmt.Sprintf("schema fingerprint %016x", n.Fingerprint)
	}
	return "no schema"
}

// Parse splits a record's value into header and payload. The first byte selects the
// format; any other value is Bare. A truncated header is an error. Payload shares
// memory with value.
//
// Apicurio's prefix of 0x00 and an 8-byte id is an error if the id fits in 4 bytes. A
// larger id is indistinguishable from Confluent's prefix, and is parsed as that.
func Parse(value []byte) (Frame, error) {
	if len(value) == 0 {
		return Frame{Payload: value}, nil
	}
	switch value[0] {
	case 0x00:
		return parseConfluent(value)
	case 0x01:
		return parseGUID(value)
	case 0x03:
		return parseGlue(value)
	case 0xC3:
		return parseSingleObject(value)
	}
	return Frame{Payload: value}, nil
}

// Header is the record header that names the value's schema instead of a prefix. The
// header for the key is __key_schema_id.
const Header = "__value_schema_id"

// ParseRecord is like Parse, for a Kafka record. The header argument is the value of
// the record's [Header], or nil if that is absent or null. A record with the header
// has no prefix in its value.
func ParseRecord(header, value []byte) (Frame, error) {
	if header == nil {
		return Parse(value)
	}
	if len(header) == 0 || header[0] > 0x01 {
		return Frame{}, fmt.Errorf("record header %s starts with %#x, want 0x01 and a GUID, or 0x00 and an id", Header, header[:min(1, len(header))])
	}
	f, err := Parse(header)
	if err != nil {
		return Frame{}, fmt.Errorf("record header %s: %w", Header, err)
	}
	if indexes := f.Payload; len(indexes) > 0 { // Protobuf: they stand in the header
		f.Payload = append(append(make([]byte, 0, len(indexes)+len(value)), indexes...), value...)
		return f, nil
	}
	f.Payload = value
	return f, nil
}

func parseConfluent(value []byte) (Frame, error) {
	if len(value) < 5 {
		return Frame{}, short(Confluent, value, 5)
	}
	id := binary.BigEndian.Uint32(value[1:5])
	if id == 0 {
		return Frame{}, fmt.Errorf("%s: invalid schema id 0; this may be Apicurio's prefix with an 8-byte id, which is not supported", Confluent)
	}
	return Frame{Name: Name{Format: Confluent, ID: id}, Payload: value[5:]}, nil
}

func parseGUID(value []byte) (Frame, error) {
	if len(value) < 17 {
		return Frame{}, short(GUID, value, 17)
	}
	return Frame{Name: Name{Format: GUID, UUID: [16]byte(value[1:17])}, Payload: value[17:]}, nil
}

func parseGlue(value []byte) (Frame, error) {
	if len(value) < 18 {
		return Frame{}, short(Glue, value, 18)
	}
	f := Frame{Name: Name{Format: Glue, UUID: [16]byte(value[2:18])}, Payload: value[18:]}
	switch value[1] {
	case 0x00:
	case 0x05:
		f.Compressed = true
	default:
		return Frame{}, fmt.Errorf("glue header: compression %#02x, want 0x00 (none) or 0x05 (zlib)", value[1])
	}
	return f, nil
}

func parseSingleObject(value []byte) (Frame, error) {
	if len(value) > 1 && value[1] != 0x01 {
		return Frame{Payload: value}, nil
	}
	if len(value) < 10 {
		return Frame{}, short(SingleObject, value, 10)
	}
	return Frame{Name: Name{Format: SingleObject, Fingerprint: binary.LittleEndian.Uint64(value[2:10])}, Payload: value[10:]}, nil
}

func short(f Format, value []byte, want int) error {
	return fmt.Errorf("%s: the value is truncated: it has %d bytes, but the header needs %d", f, len(value), want)
}
