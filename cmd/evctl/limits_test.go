package main

import (
	"fmt"
	"strings"
	"testing"

	"github.com/evctl/evctl/internal/devtools/gittest"
)

// numbered joins n copies of a format, each with its number from 1.
func numbered(n int, format, separator string) string {
	parts := make([]string, n)
	for i := range parts {
		parts[i] = fmt.Sprintf(format, i+1)
	}
	return strings.Join(parts, separator)
}

// Many findings that pass, by severity, baseline or inheritance, never hide one that fails.
func TestLimitsDoNotChangeTheVerdict(t *testing.T) {
	t.Setenv("EVCTL_CACHE", "off")
	const v = "schemas/events/a/"
	wide := func(n, length int, states string) string {
		return `{"type":"object","properties":{` + numbered(n, fmt.Sprintf(`"f%%04d":{"type":"string","maxLength":%d}`, length), ",\n") + `,"state":{"enum":[` + states + `]}}}`
	}
	record := func(kind, symbols string) string {
		return `{"type":"record","name":"R","fields":[` + numbered(1100, `{"name":"f%d","type":"`+kind+`"}`, ",\n") +
			`,{"name":"z","type":{"type":"enum","name":"E","symbols":[` + symbols + `]}}]}`
	}
	message := func(name, last string) string {
		return "syntax = \"proto3\";\nmessage M {\n" + numbered(1100, "string "+name+"%[1]d = %[1]d;", "\n") + "\n" + last + " z = 2000;\n}\n"
	}
	typos := func(n int) string {
		return `{"properties":{` + numbered(n, `"f%04d":{"maxLenght":1}`, ",") + `}}`
	}
	event := func(extra string) string {
		return `{"event_id":"0190d3a0-7b1c-7c3e-8a2b-0123456789ab","event_type":"a","schema_version":1,"payload":{}` + extra + "}\n"
	}
	const lengths = "rules: {compat/length-widened: warning}"
	values := numbered(250, `"v%03d"`, ",")
	for _, test := range []struct {
		name, config string
		base, change []string
		baseline     bool
		args         []string
		want         string // the rule that fails, if any
	}{
		{name: "warnings only", config: lengths, base: []string{v + "1.json", wide(25, 1, "1")}, change: []string{v + "2.json", wide(25, 2, "1")}},
		{name: "an error after warnings", config: lengths, base: []string{v + "1.json", wide(25, 1, "1")}, change: []string{v + "2.json", wide(25, 2, "1,2")}, want: "compat/enum-value-added"},
		{name: "past the limit", config: lengths, base: []string{v + "1.json", wide(1001, 1, "1")}, change: []string{v + "2.json", wide(1001, 2, "1,2")}, want: "compat/more-reasons"},
		{name: "past the limit, one rule", args: []string{"--only", "compat/enum-value-added"},
			base: []string{v + "1.json", wide(1001, 1, "1")}, change: []string{v + "2.json", wide(1001, 2, "1,2")}, want: "compat/more-reasons"},
		{name: "past the limit, inherited", base: []string{v + "1.json", wide(1001, 1, "1"), v + "2.json", wide(1001, 2, "1")}, change: []string{v + "3.json", wide(1002, 2, "1")}},
		{name: "past the limit, in the baseline", config: lengths, baseline: true,
			base: []string{v + "1.json", wide(1001, 1, "1"), v + "2.json", wide(1001, 2, "1")}, change: []string{v + "3.json", wide(1001, 3, "1,2")}, want: "compat/more-reasons"},
		{name: "a long enum", baseline: true, base: []string{v + "1.json", wide(1, 1, values), v + "2.json", wide(1, 1, values+`,"a"`)},
			change: []string{v + "3.json", wide(1, 1, values+`,"a","z"`)}, want: "compat/enum-value-added"},
		{name: "avro", config: "rules: {compat/field-type-changed: warning}",
			base: []string{v + "1.avsc", record("int", `"A"`)}, change: []string{v + "2.avsc", record("string", `"A","B"`)}, want: "compat/enum-value-added"},
		{name: "protobuf", config: "rules: {compat/field-renamed: warning}",
			base: []string{v + "1.proto", message("a", "string")}, change: []string{v + "2.proto", message("b", "int32")}, want: "compat/field-type-changed"},
		{name: "schema warnings", config: "rules: {schema/misspelt-keyword: error}",
			base: []string{v + "1.json", typos(20)}, change: []string{v + "2.json", typos(21)}, want: "schema/misspelt-keyword"},
		{name: "samples", config: "envelope: {events: [e.ndjson]}",
			base:   []string{v + "1.json", "{}", "e.ndjson", strings.Repeat(event(""), 2500)},
			change: []string{"e.ndjson", strings.Repeat(event(""), 2500) + "{\n"}, want: "envelope/"},
	} {
		t.Run(test.name, func(t *testing.T) {
			s := gittest.New(t)
			s.Repo("r")
			s.Commit("r", append(test.base, "evctl.yaml", "version: 1\nregistry: {name: events, dir: schemas}\n"+test.config+"\n")...)
			if test.baseline {
				if out, code := evctlIn(t, s.Path("r"), "check", "--baseline", "write"); code != 0 {
					t.Fatalf("exit code %d:\n%.1000s", code, out)
				}
				s.Commit("r")
			}
			s.Git("r", "switch", "-qc", "change")
			s.Commit("r", test.change...)
			out, code := evctlIn(t, s.Path("r"), append([]string{"check"}, test.args...)...)
			found := false
			for line := range strings.Lines(out) {
				found = found || strings.Contains(line, ": error: ") && strings.Contains(line, "["+test.want)
			}
			if fails := test.want != ""; found != fails || fails && code != 1 || !fails && code != 0 {
				t.Errorf("exit code %d, want the error %q:\n%s", code, test.want, out[max(0, len(out)-1000):])
			}
		})
	}
}
