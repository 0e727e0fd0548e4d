package payloads_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint"
)

// printer prints each type of the list all twice: as its zero value, and with every field set.
const printer = `package main

import (
	"encoding/json"
	"os"
	"reflect"
	"time"
	"unsafe"
)

type (
	Text        struct{ N int }
	PointerText int
	TextByte    byte
	Byte        byte
	Word        string
	word        string
	Own         struct{ N int }
	Stamp       = time.Time
)

func (Text) MarshalText() ([]byte, error)         { return []byte("t"), nil }
func (*PointerText) MarshalText() ([]byte, error) { return []byte("p"), nil }
func (TextByte) MarshalText() ([]byte, error)     { return []byte("b"), nil }
func (Own) MarshalJSON() ([]byte, error)          { return []byte("[1]"), nil }

func fill(v reflect.Value) {
	v = reflect.NewAt(v.Type(), unsafe.Pointer(v.UnsafeAddr())).Elem()
	switch t := v.Type(); {
	case t == reflect.TypeFor[time.Time]():
		v.Set(reflect.ValueOf(time.Unix(1, 0)))
	case t.Kind() == reflect.Interface:
		v.Set(reflect.ValueOf(1))
	case t.Kind() == reflect.Bool:
		v.SetBool(true)
	case t.Kind() == reflect.String:
		v.SetString("1")
	case t.Kind() == reflect.Pointer:
		v.Set(reflect.New(t.Elem()))
		fill(v.Elem())
	case t.Kind() == reflect.Slice:
		v.Set(reflect.MakeSlice(t, 1, 1))
		fallthrough
	case t.Kind() == reflect.Array:
		fill(v.Index(0))
	case t.Kind() == reflect.Map:
		key, elem := reflect.New(t.Key()).Elem(), reflect.New(t.Elem()).Elem()
		fill(key)
		fill(elem)
		v.Set(reflect.MakeMap(t))
		v.SetMapIndex(key, elem)
	case t.Kind() == reflect.Struct:
		for i := range t.NumField() {
			fill(v.Field(i))
		}
	default:
		v.Set(reflect.ValueOf(49).Convert(t))
	}
}

func main() {
	out := json.NewEncoder(os.Stdout)
	for i, p := range all {
		for range 2 {
			v := p
			if i%2 == 0 { // not addressable
				v = reflect.ValueOf(p).Elem().Interface()
			}
			if err := out.Encode(v); err != nil {
				panic(err)
			}
			fill(reflect.ValueOf(p).Elem())
		}
	}
}
`

// randomTypes returns n structs. Each uses only the earlier ones of its group, which bounds its size.
func randomTypes(r *rand.Rand, n int) string {
	pick := func(from ...string) string { return from[r.IntN(len(from))] }
	name := func(i int) string { return fmt.Sprint([]string{"T", "T", "t"}[i%3], i) }
	var b, all strings.Builder
	for i := range n {
		var earlier []string
		for k := i - i%6; k < i; k++ {
			earlier = append(earlier, name(k))
		}
		fmt.Fprintf(&b, "//evctl:event e\ntype %s struct {\npad int\n", name(i)) // so that a full value is not zero
		names := slices.Concat([]string{"A", "B", "C", "d", "Word", "word"}, earlier, earlier)
		for k, index := range r.Perm(len(names))[:r.IntN(6)] {
			field := names[index]
			if strings.Contains(b.String()[strings.LastIndex(b.String(), "\ntype "):], "/*"+field+"*/") {
				continue
			}
			fmt.Fprintf(&b, "/*%s*/ ", field)
			if len(field) > 1 {
				b.WriteString(pick("", "*") + field)
			} else {
				b.WriteString(field + " " + pick("", "", "", "", "*", "*", "**", "[]", "[1]", "map[string]", "map[int]", "[]*", "*[]") + pick(slices.Concat(earlier,
					strings.Fields("bool int uint8 byte float64 string Word Byte TextByte Text PointerText Own Stamp time.Time time.Duration json.Number json.RawMessage any struct{X*int}"))...))
			}
			tag := pick("", "", "", "", "A", "B", "a", "x y", "-", "bad'") + pick("", "", "", ",", ",omitempty", ",omitzero", ",string", ",omitempty,string")
			if k%2 == 0 || len(field) == 1 {
				fmt.Fprintf(&b, " `json:%q`", tag)
			}
			b.WriteString("\n")
		}
		b.WriteString("}\n")
		fmt.Fprintf(&all, "new(%s),\n", name(i))
	}
	return "package main\n\nimport (\"encoding/json\"; \"time\")\n\nvar _, _ = json.Marshal, time.Now\n\n" + b.String() + "var all = []any{\n" + all.String() + "}\n"
}

// disagreement returns how a shape differs from a value that encoding/json wrote. A full value has every member.
func disagreement(p codefacts.Payload, shape int, value any, full bool) string {
	s, kind := p.Resolve(shape)
	want, parts := codefacts.Opaque, map[string]any{}
	switch v := value.(type) {
	case nil:
		if s.Nullable && !full {
			return ""
		}
	case bool:
		want = codefacts.Boolean
	case float64:
		want = codefacts.Number
	case string:
		want = codefacts.String
	case []any:
		if want = codefacts.Array; len(v) > 0 {
			parts["0"] = v[0]
		}
	case map[string]any:
		if want, parts = codefacts.Struct, v; kind == codefacts.Map {
			want = kind
		}
	}
	switch {
	case kind == codefacts.Opaque && slices.Contains([]string{"any", "interface{}", "json.RawMessage", "main.Own", "main.PointerText"}, strings.TrimPrefix(s.Name, "*")):
		return ""
	case kind != want:
		return fmt.Sprintf("%s is %q, and wrote %v", s.Name, kind, value)
	case kind == codefacts.Struct && full && len(parts) != len(s.Fields):
		return fmt.Sprintf("%s has the fields %v, and wrote %v", s.Name, s.Fields, value)
	}
	for name, part := range parts {
		next := s.Elem
		if kind == codefacts.Struct {
			i := slices.IndexFunc(s.Fields, func(f codefacts.Field) bool { return f.Name == name })
			if i < 0 {
				return fmt.Sprintf("%s lacks %q", s.Name, name)
			}
			next = s.Fields[i].Shape
		}
		if why := disagreement(p, next, part, full); why != "" {
			return why
		}
	}
	return ""
}

func TestRandomTypesAgreeWithEncodingJSON(t *testing.T) {
	const n = 900
	root := unpack(t, &txtar.Archive{Files: []txtar.File{
		{Name: "go.mod", Data: []byte("module random.example\n\ngo 1.24\n")},
		{Name: "main.go", Data: []byte(printer)},
		{Name: "types.go", Data: []byte(randomTypes(rand.New(rand.NewPCG(1, 2)), n))},
	}})
	run := exec.CommandContext(t.Context(), "go", "run", ".")
	var stderr bytes.Buffer
	run.Dir, run.Stderr, run.Env = root, &stderr, append(run.Environ(), "GOWORK=off")
	out, err := run.Output()
	if err != nil {
		t.Fatalf("%v: %s", err, &stderr)
	}
	found, _ := check(t, lint.Options{Root: root, NoCache: true})
	if len(found) != n {
		t.Fatalf("found %d types, want %d", len(found), n)
	}
	written := json.NewDecoder(bytes.NewReader(out))
	for _, p := range found {
		for _, full := range []bool{false, true} {
			var value any
			if err := written.Decode(&value); err != nil {
				t.Fatal(err)
			}
			if why := disagreement(p, p.Shape, value, full); why != "" {
				t.Errorf("%s: %s", p.Function, why)
			}
		}
	}
}
