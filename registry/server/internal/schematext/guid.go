package schematext

import (
	"cmp"
	"crypto/md5"
	"encoding/binary"
	"encoding/json"
	"maps"
	"slices"

	"github.com/evctl/evctl/internal/schema/guid"
)

// GUID returns Confluent's name for a stored text with its references, metadata and
// rule set. The last two are JSON; empty or null means none. The digest is MD5 of
// fields without separators, so equal GUIDs do not prove equal content.
func GUID(text string, refs []Reference, metadata, ruleSet []byte) string {
	data := []byte(text)
	for _, ref := range refs {
		data = binary.BigEndian.AppendUint32(append(data, ref.Name+ref.Subject...), uint32(ref.Version))
	}
	var m *struct {
		Tags       map[string][]string
		Properties map[string]string
		Sensitive  []string
	}
	if _ = json.Unmarshal(metadata, &m); m != nil { // the caller has validated both
		data = append(data, 1)
		for _, path := range slices.Sorted(maps.Keys(m.Tags)) {
			data = appendSet(append(data, path...), m.Tags[path])
		}
		data = appendSet(appendMap(data, m.Properties), m.Sensitive)
	}
	var r *struct{ MigrationRules, DomainRules, EncodingRules []rule }
	if _ = json.Unmarshal(ruleSet, &r); r != nil {
		data = append(data, 1)
		for _, rule := range slices.Concat(r.MigrationRules, r.DomainRules, r.EncodingRules) {
			data = rule.append(data)
		}
	}
	return guid.Format(md5.Sum(data))
}

type rule struct {
	Name, Doc, Kind, Mode, Type, Expr, OnSuccess, OnFailure string

	Tags     []string
	Params   map[string]string
	Disabled bool
}

func (r rule) append(data []byte) []byte {
	data = append(data, r.Name+r.Doc+r.Kind+r.Mode+r.Type...)
	data = append(appendMap(appendSet(data, r.Tags), r.Params), r.Expr+r.OnSuccess+r.OnFailure...)
	if r.Disabled {
		return append(data, 1)
	}
	return append(data, 0)
}

func appendSet(data []byte, set []string) []byte {
	for _, item := range slices.Compact(slices.Sorted(slices.Values(set))) {
		data = append(data, item...)
	}
	return data
}

func appendMap(data []byte, m map[string]string) []byte {
	for _, key := range slices.Sorted(maps.Keys(m)) {
		data = append(data, key+m[key]...)
	}
	return data
}

// NormalizeReferences returns the references of a normalized schema: sorted, each once.
func NormalizeReferences(refs []Reference) []Reference {
	return slices.Compact(slices.SortedFunc(slices.Values(refs), func(a, b Reference) int {
		return cmp.Or(cmp.Compare(a.Subject, b.Subject), cmp.Compare(a.Version, b.Version), cmp.Compare(a.Name, b.Name))
	}))
}
