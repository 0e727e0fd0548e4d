package program

import (
	"strings"
	"testing"
)

func TestHashTellsValuesNotSpellings(t *testing.T) {
	values := [][]string{
		{`1`, `1.0`, `10e-1`}, {`"1"`, `"\u0031"`}, {`0`, `-0`, `0.0`}, {`-1`}, {`1.5`}, {`-1.5`}, {`15`}, {`true`}, {`"true"`}, {`null`},
		{`""`}, {`"\u0000"`}, {`[]`}, {`{}`}, {`[[]]`}, {`[[],[]]`}, {`[[[]]]`}, {`[""]`}, {`[1,2]`, `[ 1 , 2 ]`}, {`[2,1]`}, {`[[1],2]`}, {`[1,[2]]`},
		{`{"a":1,"b":2}`, `{ "b" : 2e0 , "\u0061" : 1 }`}, {`{"a":2,"b":1}`}, {`{"a":"b"}`}, {`{"b":"a"}`}, {`["a","b"]`}, {`{"ab":""}`},
		{`{"a":{"b":1}}`}, {`{"b":{"a":1}}`}, {`{"a":{},"b":1}`},
	}
	for size := range 70 { // every byte of every length counts
		for at := range size {
			values = append(values, []string{`"` + strings.Repeat("x", at) + "y" + strings.Repeat("x", size-at-1) + `"`})
		}
	}
	hash := func(text string) uint64 {
		m := Get([]byte(text))
		defer m.Free()
		return m.Hash(0)
	}
	known := map[uint64]string{}
	for _, spellings := range values {
		h := hash(spellings[0])
		if other, taken := known[h]; taken {
			t.Errorf("%s and %s have one hash", other, spellings[0])
		}
		known[h] = spellings[0]
		for _, text := range spellings {
			if hash(text+strings.Repeat(" ", 16)) != h {
				t.Errorf("%s and %s have two hashes", text, spellings[0])
			}
		}
	}
}

// A dependent schema reads the object again, by other names.
func TestHashIsTheSameBehindAnyProgram(t *testing.T) {
	m := Get([]byte(`{"a":1,"b":"x"}`))
	defer m.Free()
	want := m.Hash(0)
	p := programOf(t, `{"properties":{"a":{"type":"integer"},"b":true},"dependencies":{"a":{"properties":{"b":{"type":"string"}}}}}`, Writer)
	if end := m.Run(p, 0, 1); end < 0 || m.Hash(0) != want {
		t.Errorf("read to %d, then the hash is %x, before it was %x", end, m.Hash(0), want)
	}
}
