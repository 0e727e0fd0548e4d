package services

import (
	"encoding/json"
	"io/fs"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts"
	contractrules "github.com/evctl/evctl/contracts/rules/contract"
	"github.com/evctl/evctl/internal/syntax/yamldoc"
)

// noteUncheckedKeys gives each service one note about the keys of its contract that no
// rule reads: those that the schema of contracts marks as deprecated.
func noteUncheckedKeys(fsys fs.FS, services []contracts.Service) error {
	if len(services) == 0 {
		return nil
	}
	var schema map[string]any
	if err := json.Unmarshal(contracts.Schema, &schema); err != nil {
		return err
	}
	for i, s := range services {
		text, err := fs.ReadFile(fsys, s.File)
		if err != nil {
			return err
		}
		doc, err := yamldoc.Parse(s.File, text)
		if err != nil {
			return err
		}
		keys := deprecatedKeys{root: schema}
		if keys.collect(doc.Root(), schema, ""); len(keys.names) > 0 {
			f := contractrules.KeyNotChecked.At(keys.first, "no rule checks %s", strings.Join(keys.names, ", "))
			f.Subject = s.Name
			services[i].Faults = append(services[i].Faults, f)
		}
	}
	return nil
}

type deprecatedKeys struct {
	root  map[string]any
	names []string
	first evctl.Position
}

// collect walks a value with its schema. Paths leave out indexes and the user's names.
func (d *deprecatedKeys) collect(node yamldoc.Node, schema map[string]any, path string) {
	member := func(of map[string]any, key string) map[string]any {
		value, _ := of[key].(map[string]any)
		return value
	}
	if schema["deprecated"] == true {
		if len(d.names) == 0 {
			d.first = node.Position()
		}
		if name := strings.TrimPrefix(path, ".spec."); !slices.Contains(d.names, name) {
			d.names = append(d.names, name)
		}
		return
	}
	if all, ok := schema["allOf"].([]any); ok {
		schema, _ = all[0].(map[string]any) // a described reference
	}
	if ref, ok := schema["$ref"].(string); ok {
		schema = member(member(d.root, "definitions"), strings.TrimPrefix(ref, "#/definitions/"))
	}
	if items := member(schema, "items"); items != nil {
		for _, item := range node.Items() {
			d.collect(item, items, path)
		}
	}
	for _, e := range node.Entries() {
		if known := member(member(schema, "properties"), e.Key); known != nil {
			d.collect(e.Value, known, path+"."+e.Key)
		} else if other := member(schema, "additionalProperties"); other != nil {
			d.collect(e.Value, other, path)
		}
	}
}
