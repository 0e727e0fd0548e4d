package discover

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl"
)

// BufBreaking is the section breaking of buf.yaml.
type BufBreaking struct {
	Use            []string             `yaml:"use"`
	Except         []string             `yaml:"except"`
	Ignore         []bufPath            `yaml:"ignore"`
	IgnoreOnly     map[string][]bufPath `yaml:"ignore_only"`
	IgnoreUnstable bufBool              `yaml:"ignore_unstable_packages"`
	DisableBuiltin bufBool              `yaml:"disable_builtin"`

	folder string // from which the paths count
}

// A bufBool is a boolean of YAML 1.1.
type bufBool bool

func (b *bufBool) UnmarshalText(text []byte) error {
	word := strings.ToLower(string(text))
	*b = bufBool(slices.Contains([]string{"true", "yes", "on", "y"}, word))
	if !bool(*b) && !slices.Contains([]string{"false", "no", "off", "n"}, word) {
		return fmt.Errorf("want true or false, found %q", text)
	}
	return nil
}

func (b BufBreaking) below(folder string) BufBreaking {
	b.folder = folder
	return b
}

func (b BufBreaking) isEmpty() bool {
	return len(b.Use)+len(b.Except)+len(b.Ignore)+len(b.IgnoreOnly) == 0 && !bool(b.IgnoreUnstable || b.DisableBuiltin)
}

func (b BufBreaking) used() []string {
	if len(b.Use) == 0 {
		return []string{"FILE"}
	}
	return b.Use
}

func (b BufBreaking) partlyIgnored() []string { return slices.Sorted(maps.Keys(b.IgnoreOnly)) }

// Ignored returns the files and folders in which buf applies none of the rules in use.
func (b BufBreaking) Ignored() []string {
	everywhere := slices.DeleteFunc(slices.Clone(b.IgnoreOnly[b.used()[0]]), func(p bufPath) bool { return !b.ignoresAll(p) })
	return below(b.folder, slices.Concat(b.Ignore, everywhere))
}

func (b BufBreaking) ignoresAll(p bufPath) bool {
	return !slices.ContainsFunc(b.used(), func(id string) bool { return !slices.Contains(b.IgnoreOnly[id], p) })
}

// Level returns wire if no rule that is left protects ProtoJSON, and else wire_json.
// Rules that protect only generated code have no say, since they break no event.
func (b BufBreaking) Level() evctl.Level {
	var excepted []string
	for _, id := range b.Except {
		excepted = append(excepted, jsonRules(id)...)
	}
	for _, id := range b.used() {
		if !isBufRule(id) || slices.ContainsFunc(jsonRules(id), func(rule string) bool { return !slices.Contains(excepted, rule) }) {
			return evctl.WireJSON
		}
	}
	return evctl.Wire
}

// Rest names the settings that Level, Ignored and IgnoreUnstable do not express.
func (b BufBreaking) Rest() []string {
	var rest []string
	add := func(key string, ids []string, expressed func(id string) bool) {
		if ids = slices.DeleteFunc(slices.Clone(ids), expressed); len(ids) > 0 {
			rest = append(rest, key+" "+strings.Join(ids, ", "))
		}
	}
	add("use", b.used(), func(id string) bool { return id == "WIRE" || id == "WIRE_JSON" })
	add("except", b.Except, func(id string) bool { return b.Level() == evctl.Wire && len(jsonRules(id)) > 0 })
	add("ignore_only", b.partlyIgnored(), func(id string) bool {
		return !slices.ContainsFunc(b.IgnoreOnly[id], func(p bufPath) bool { return !b.ignoresAll(p) })
	})
	if b.DisableBuiltin {
		rest = append(rest, "disable_builtin")
	}
	return rest
}

// jsonRules returns a category's rules for the names in ProtoJSON, or a single rule if it
// protects ProtoJSON and not the binary encoding.
func jsonRules(id string) []string {
	names := []string{"ENUM_VALUE_SAME_NAME", "FIELD_SAME_JSON_NAME", "FIELD_SAME_NAME"}
	if id == "FILE" || id == "PACKAGE" {
		return names
	}
	names = append(names, "ENUM_VALUE_NO_DELETE_UNLESS_NAME_RESERVED", "FIELD_NO_DELETE_UNLESS_NAME_RESERVED")
	switch {
	case id == "WIRE_JSON" || id == "CSR":
		return names
	case slices.Contains(names, id) || strings.Contains(id, "JSON"):
		return []string{id}
	}
	return nil
}

// isBufRule reports whether a name is a category of buf, or is formed like its rules,
// whose list grows.
func isBufRule(id string) bool {
	kind, rest, _ := strings.Cut(id, "_")
	return slices.Contains([]string{"FILE", "PACKAGE", "CSR", "WIRE_JSON", "WIRE"}, id) || rest != "" && id == strings.ToUpper(id) &&
		slices.Contains([]string{"ENUM", "EXTENSION", "FIELD", "FILE", "MESSAGE", "ONEOF", "PACKAGE", "RESERVED", "RPC", "SERVICE"}, kind)
}
