package classfile

import (
	"bytes"
	"encoding/binary"
	"slices"
	"strings"
	"testing"
)

// assemble joins numbers of two bytes (int), of four bytes (uint32), and raw bytes.
func assemble(parts ...any) (out []byte) {
	for _, part := range parts {
		switch v := part.(type) {
		case int:
			out = binary.BigEndian.AppendUint16(out, uint16(v))
		case uint32:
			out = binary.BigEndian.AppendUint32(out, v)
		case string:
			out = append(out, v...)
		case []byte:
			out = append(out, v...)
		}
	}
	return out
}

// sample returns the class A, whose method m has some code and an annotation with one value.
func sample(code string, value []byte) []byte {
	text := func(s string) []byte { return assemble("\x01", len(s), s) }
	attribute := func(name int, content []byte) []byte { return assemble(name, uint32(len(content)), content) }
	pool := assemble(11, text("A"), "\x07", 1, text("m"), text("()V"), text("Code"), text("RuntimeVisibleAnnotations"),
		"\x0c", 3, 4, "\x0a", 2, 7, text("LineNumberTable"), text("LB;"))
	body := assemble(1, 1, uint32(len(code)), code, 0, 1, attribute(9, assemble(1, 0, 7)))
	method := assemble(int(Public), 3, 4, 2, attribute(5, body), attribute(6, assemble(1, 10, 1, 3, value)))
	return assemble(uint32(0xCAFEBABE), 0, 61, pool, int(Public), 2, 0, 0, 0, 1, method, 0)
}

// loop calls this.m(), and switches back to its start or on to a return.
const loop = "\x2a\xb6\x00\x08\x03\xab\x00\x00" + "\x00\x00\x00\x13\x00\x00\x00\x01\x00\x00\x00\x05\xff\xff\xff\xfb" + "\xb1"

func decodeAll(data []byte) (*Class, []Code, error) {
	class, err := Parse(data)
	if err != nil {
		return nil, nil, err
	}
	var all []Code
	for _, m := range class.Methods {
		code, err := m.Code()
		if m.HasCode() && err != nil {
			return nil, nil, err
		}
		all = append(all, code)
	}
	return class, all, nil
}

func TestReadsAClass(t *testing.T) {
	class, code, err := decodeAll(sample(loop, assemble("s", 1)))
	if err != nil {
		t.Fatal(err)
	}
	call, jump := code[0].Instructions[1], code[0].Instructions[3]
	if call.Op != Invoke || call.Member != (Member{"A", "m", "()V"}) || call.Line != 7 || !slices.Equal(jump.Targets, []int{4, 0}) {
		t.Errorf("got the instructions %+v", code[0].Instructions)
	}
	if a := class.Methods[0].Annotations[0]; a.Type != "B" || a.Value("m") != "A" {
		t.Errorf("got the annotation %+v", a)
	}
}

func TestRefusesDamage(t *testing.T) {
	value := assemble("s", 1)
	valid := sample(loop, value)
	for want, data := range map[string][]byte{
		"not a class file":      []byte("PK\x03\x04"),
		"larger than 16 MiB":    make([]byte, MaxSize+1),
		"nested more than 32":   sample(loop, append(bytes.Repeat(assemble("[", 1), 10_000), value...)),
		"unknown opcode":        sample("\xfe", value),
		"of the wrong kind":     sample("\xb6\x00\x01", value),
		"no instruction begins": sample("\xa7\x00\x01", value),
		"ends too early":        sample("\xaa\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x7f\xff\xff\xf0", value),
	} {
		if _, _, err := decodeAll(data); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	for size := range valid {
		if _, _, err := decodeAll(valid[:size]); err == nil {
			t.Errorf("the first %d bytes pass as a class", size)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add(sample(loop, assemble("s", 1)))
	f.Add(sample("\xc4\x15\x01\x00\x5e\xba\x00\x08\x00\x00\xbf", assemble("[", 1, "@", 10, 0)))
	f.Fuzz(func(t *testing.T, data []byte) {
		_, all, _ := decodeAll(data)
		for _, code := range all {
			for _, in := range code.Instructions {
				if slices.ContainsFunc(in.Targets, func(i int) bool { return i < 0 || i > len(code.Instructions) }) {
					t.Errorf("%+v leaves its method", in)
				}
			}
		}
	})
}
