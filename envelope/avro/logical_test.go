package avro

import (
	"encoding/binary"
	"fmt"
	"math/big"
	"math/rand/v2"
	"regexp"
	"testing"
)

func sized(b []byte) []byte { return append(binary.AppendVarint(nil, int64(len(b))), b...) }

func TestLogicalValues(t *testing.T) {
	const (
		id      = "019b68a0-0000-7000-8000-00000000ABcd"
		uuid    = `{"type":"string","logicalType":"uuid"}`
		millis  = `{"type":"int","logicalType":"time-millis"}`
		micros  = `{"type":"long","logicalType":"time-micros"}`
		decimal = `{"type":"bytes","logicalType":"decimal","precision":2}`
		fixed   = `{"type":"fixed","name":"F","size":2,"logicalType":"decimal","precision":2}`
		record  = `{"type":"record","name":"R","fields":[{"name":"at","type":` + micros + `},{"name":"ids","type":{"type":"array","items":["null",` + uuid + `]}},{"name":"pad","type":"double"}]}`
		pair    = `{"type":"record","name":"P","fields":[{"name":"id","type":` + uuid + `},{"name":"d","type":{"type":"bytes","logicalType":"decimal","precision":3}},{"name":"pad","type":"double"}]}`
		pad     = "\x00\x00\x00\x00\x00\x00\x00\x00"
	)
	number := func(n int64) string { return string(binary.AppendVarint(nil, n)) }
	for _, tc := range []struct{ name, schema, data, want string }{
		{"a uuid", uuid, "\x48" + id, "valid"},
		{"an empty uuid", uuid, "\x00", "logical"},
		{"a uuid that is no UTF-8", uuid, "\x02\xff", "malformed"},
		{"a fixed uuid", `{"type":"fixed","name":"U","size":16,"logicalType":"uuid"}`, pad + pad, "valid"},
		{"the last millisecond", millis, number(86_399_999), "valid"},
		{"24:00", millis, number(86_400_000), "logical"},
		{"a time beyond an int", millis, number(1 << 40), "malformed"},
		{"the last microsecond", micros, number(86_399_999_999), "valid"},
		{"24:00 in microseconds", micros, number(86_400_000_000), "logical"},
		{"a negative time", micros, number(-1), "logical"},
		{"an empty decimal", decimal, "\x00", "logical"},
		{"-99", fixed, "\xff\x9d", "valid"},
		{"100", fixed, "\x00\x64", "logical"},
		{"a huge precision", `{"type":"bytes","logicalType":"decimal","precision":2000000000}`, "\x02\x7f", "valid"},
		{"a scale beyond the precision is ignored", `{"type":"bytes","logicalType":"decimal","precision":2,"scale":3}`, "\x00", "valid"},
		{"a uuid on bytes is ignored", `{"type":"bytes","logicalType":"uuid"}`, "\x00", "valid"},
		{"time-millis on a long is ignored", `{"type":"long","logicalType":"time-millis"}`, number(-1), "valid"},
		{"a record", record, "\x02\x02\x02\x48" + id + "\x00" + pad, "valid"},
		{"a field", record, "\x01\x00" + pad, "logical/at"},
		{"an item", record, "\x02\x04\x00\x02\x02a\x00" + pad, "logical/ids/1"},
		{"short fields", pair, "\x48" + id + "\x02\x7f" + pad, "valid"},
		{"a field with a wrong digit", pair, "\x48g" + id[1:] + "\x02\x7f" + pad, "logical/id"},
		{"a field without bytes", pair, "\x48" + id + "\x00" + pad, "logical/d"},
		{"a field of 1000", pair, "\x48" + id + "\x04\x03\xe8" + pad, "logical/d"},
		{"a cut field", pair, "\x48" + id[:35], "malformed/id"},
		{"a later fault wins", record, "\x01\x00", "malformed/pad"},
		{"trailing bytes win", uuid, "\x00\x00", "malformed"},
	} {
		p, data, got := program(t, tc.schema), []byte(tc.data), "valid"
		found := p.ForWriter.Check(data)
		if found != nil {
			got = map[bool]string{true: "logical", false: "malformed"}[found.Logical] + found.Path()
		}
		if got != tc.want {
			t.Errorf("%s: got %s (%v), want %s", tc.name, got, found, tc.want)
		}
		if refused := p.Check(data) != nil; refused != (found != nil && !found.Logical) {
			t.Errorf("%s: a reader refuses it: %v", tc.name, refused)
		}
		if found == nil && testing.AllocsPerRun(10, func() { p.ForWriter.Check(data) }) > 0 {
			t.Errorf("%s allocates", tc.name)
		}
	}
}

func TestEveryByteOfAUUID(t *testing.T) {
	form := regexp.MustCompile(`^[[:xdigit:]]{8}(-[[:xdigit:]]{4}){3}-[[:xdigit:]]{12}$`)
	for at := range 36 {
		for b := range 256 {
			id := []byte("09afAF09-afAF-09af-AF09-afAF09afAF09")
			id[at] = byte(b)
			if got := isUUID(id); got != form.Match(id) {
				t.Errorf("%q: got %v", id, got)
			}
		}
	}
}

func TestDecimalsAgreeWithBigNumbers(t *testing.T) {
	r := rand.New(rand.NewPCG(7, 1))
	for digits := 1; digits <= 60; digits++ {
		p := program(t, fmt.Sprintf(`{"type":"bytes","logicalType":"decimal","precision":%d}`, digits))
		power := new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(digits)), nil)
		for range 200 {
			n := new(big.Int).Lsh(power, uint(r.IntN(2)*r.IntN(12)))
			n.Rsh(n, uint(r.IntN(2)*r.IntN(12))).Add(n, big.NewInt(r.Int64N(5)-2))
			if r.IntN(2) == 0 {
				n.Neg(n)
			}
			size := n.BitLen()/8 + 1 + r.IntN(3)
			modulus := new(big.Int).Lsh(big.NewInt(1), uint(8*size))
			data := sized(new(big.Int).Mod(n, modulus).FillBytes(make([]byte, size)))
			if found := p.ForWriter.Check(data); (found == nil) != (n.CmpAbs(power) < 0) {
				t.Fatalf("%v with precision %d: got %v", n, digits, found)
			}
		}
	}
}
