package publish

import (
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/avro"
	"github.com/evctl/evctl/internal/schema/jsonschema"
	"github.com/evctl/evctl/internal/schema/protobuf"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A document is a schema, or a file that one refers to. Its Refs are those of the
// version at the root, which hold for all of its documents.
type document struct {
	*evctl.Schema
	base string // against which a JSON Schema's references resolve
}

// references returns the documents that d refers to directly, by the names that a
// registry knows them by: import paths, $ref values and Avro's full names.
func (d document) references() map[string]document {
	direct := map[string]document{}
	add := func(name, key string) {
		if d.Refs[key] == nil || d.Refs[key].File == d.File {
			return
		}
		target := *d.Refs[key]
		target.Refs = d.Refs
		base := target.BaseURI()
		if strings.Contains(key, ":") {
			base = key
		}
		direct[name] = document{&target, base}
	}
	switch {
	case len(d.Refs) == 0:
	case d.Format == evctl.Protobuf:
		for _, name := range protobuf.Imports(d.Text) {
			add(name, name)
		}
	case d.Format == evctl.Avro:
		for _, name := range avroNames(d.Schema) {
			add(name, name)
		}
	default:
		doc, err := jsondoc.Parse(d.File, d.Text)
		if err != nil {
			break // the registry refuses it
		}
		for _, ref := range jsonschema.Refs(doc, d.base) {
			name, _, _ := strings.Cut(ref.Raw, "#")
			add(name, ref.URI)
			add(name, name)
		}
	}
	return direct
}

// avroNames returns the keys of the Refs that a schema needs, without those that one
// of the others brings along: a registry refuses a type that is defined twice.
func avroNames(s *evctl.Schema) []string {
	needed := avroNeeds(s, s.Refs)
	direct := maps.Clone(needed)
	for _, target := range needed {
		for name := range avroNeeds(target, s.Refs) {
			delete(direct, name)
		}
	}
	return slices.Collect(maps.Keys(direct))
}

// avroNeeds returns the part of refs without which a schema does not parse.
func avroNeeds(s *evctl.Schema, refs map[string]*evctl.Schema) map[string]*evctl.Schema {
	trial := *s
	trial.Refs = map[string]*evctl.Schema{}
	for {
		_, err := avro.Parse(&trial)
		unknown, ok := errors.AsType[*avro.Error](err)
		if !ok || refs[unknown.Unresolved] == nil || trial.Refs[unknown.Unresolved] != nil {
			return trial.Refs
		}
		trial.Refs[unknown.Unresolved] = refs[unknown.Unresolved]
	}
}
