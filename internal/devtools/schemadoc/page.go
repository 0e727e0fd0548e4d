package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

var (
	notInAnchor = regexp.MustCompile(`[^a-z0-9_-]`)
	escaper     = strings.NewReplacer("*", `\*`, "|", `\|`, "<", `\<`)
)

// A page collects one section for each group of keys.
type page struct {
	root       *schema
	paths      map[*schema]string // of each group that has a section
	sections   []string
	deprecated []string
	faults     []error
}

// render returns the page of the schema in a file.
func render(file string, text []byte) (string, error) {
	root := new(schema)
	if err := json.Unmarshal(text, root); err != nil {
		return "", err
	}
	if len(root.Examples) == 0 {
		return "", errors.New("the keyword examples is missing")
	}
	var example object[json.RawMessage]
	if err := json.Unmarshal(root.Examples[0], &example); err != nil {
		return "", fmt.Errorf("examples: %w", err)
	}

	p := page{root: root, paths: map[*schema]string{}}
	p.addSection(root, "")
	blocks := []string{
		fmt.Sprintf("<!-- Generated from %s by make docs; DO NOT EDIT. -->", file),
		"# " + root.Title,
		"```yaml\n" + strings.Join(yamlLines(example), "\n") + "\n```",
		escaper.Replace(root.Description),
		"In a heading, `[]` stands for each item of a list, and `*` for each name in a map.",
	}
	blocks = append(blocks, p.sections...)
	if len(p.deprecated) > 0 {
		blocks = append(blocks, "## Deprecated keys", "These keys are still accepted, but no rule reads them.", strings.Join(p.deprecated, "\n"))
	}
	return strings.Join(blocks, "\n\n") + "\n", errors.Join(p.faults...)
}

// addSection adds the table of a group, followed by the tables of the groups inside it.
func (p *page) addSection(group *schema, path string) {
	p.paths[group] = path
	place := len(p.sections)
	lines := []string{"## `" + path + "`", "", "| key | type or values | default | required | meaning |", "|---|---|---|---|---|"}
	if path == "" {
		lines[0] = "## Top level"
	}
	for _, key := range group.Properties {
		keyPath := strings.TrimPrefix(path+"."+key.name, ".")
		if key.value.Deprecated {
			p.deprecated = append(p.deprecated, "- `"+keyPath+"`")
			continue
		}
		lines = append(lines, p.row(key, keyPath, slices.Contains(group.Required, key.name)))
	}
	p.sections = slices.Insert(p.sections, place, strings.Join(lines, "\n"))
}

func (p *page) row(key member[*schema], path string, required bool) string {
	target := p.resolve(key.value)
	meaning := cmp.Or(key.value.Description, target.Description)
	if meaning == "" {
		p.faults = append(p.faults, fmt.Errorf("%s has no description", path))
	}
	defaultCell := cmp.Or(code(key.value.Default), code(target.Default))
	requiredCell := ""
	if required {
		requiredCell = "yes"
	}
	return fmt.Sprintf("| `%s` | %s | %s | %s | %s |", key.name, p.typeOf(target, path), defaultCell, requiredCell, escaper.Replace(meaning))
}

// resolve returns the definition that a schema refers to, or the schema itself. Draft 7
// ignores the keywords beside $ref, so a reference with a description stands in allOf.
func (p *page) resolve(s *schema) *schema {
	if len(s.AllOf) == 1 {
		s = s.AllOf[0]
	}
	if s.Ref == "" {
		return s
	}
	definition := p.root.Definitions[strings.TrimPrefix(s.Ref, "#/definitions/")]
	if definition == nil {
		p.faults = append(p.faults, fmt.Errorf("%s is not defined", s.Ref))
	}
	return cmp.Or(definition, s)
}

// typeOf describes the values of a schema. A group is a link to its section, which is
// added at the group's first use.
func (p *page) typeOf(s *schema, path string) string {
	s = p.resolve(s)
	switch {
	case s.Properties != nil:
		if _, added := p.paths[s]; !added {
			p.addSection(s, path)
		}
		return "[group](#" + notInAnchor.ReplaceAllString(strings.ToLower(p.paths[s]), "") + ")"
	case s.Const != nil:
		return code(s.Const)
	case s.Enum != nil:
		return code(s.Enum...)
	case s.Items != nil && slices.Contains(s.Type, "string"):
		return "string, or list of " + p.typeOf(s.Items, path+"[]")
	case s.Items != nil:
		return "list of " + p.typeOf(s.Items, path+"[]")
	case s.AdditionalProperties != nil && s.PropertyNames != nil:
		return "map from " + p.typeOf(s.PropertyNames, path) + " to " + p.typeOf(s.AdditionalProperties, path+".*")
	case s.AdditionalProperties != nil:
		return "map of " + p.typeOf(s.AdditionalProperties, path+".*")
	}
	return cmp.Or(s.Title, strings.Join(s.Type, " or "))
}

// code writes values as code spans, and leaves out an absent value.
func code(values ...json.RawMessage) string {
	var spans []string
	for _, value := range values {
		if value != nil {
			spans = append(spans, "`"+yamlValue(value)+"`")
		}
	}
	return strings.Join(spans, ", ")
}
