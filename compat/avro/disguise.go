package avro

import (
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/internal/disguise"
	model "github.com/evctl/evctl/internal/schema/avro"
)

type loneField = disguise.Field[*model.Field]

// allRenames finds the renames within each pair of records, and then those in disguise.
func allRenames(records []pair) (findings []evctl.Finding) {
	var lone disguise.Search[*model.Field]
	for _, p := range records {
		findings = append(findings, recordRenames(p.writer, p.reader, &lone)...)
	}
	inside := func(f *model.Field) []*loneField { return fieldsIn(f.Type) }
	for _, p := range lone.Pairs(inside) {
		f := p.Warning
		f.Position, f.Path = p.Came.Position, p.Came.Path
		f.Old = &evctl.OldPosition{Position: p.Gone.Position, Path: p.Gone.Path}
		findings = append(findings, f)
	}
	return findings
}

// loneFields lists the fields of a record that are not kept.
func loneFields(record *model.Type, at *disguise.Place, kept, renamed map[*model.Field]bool) (fields []*loneField) {
	for _, f := range record.Fields {
		if !kept[f] {
			place := disguise.Place{In: at, Name: f.Name}
			fields = append(fields, &loneField{Place: place, Source: f, Kind: looseKind(f.Type), Optional: f.Default != nil, Renamed: renamed[f]})
		}
	}
	return fields
}

// fieldsIn lists the fields of a record, or of the records in a union, an array or a map.
func fieldsIn(t *model.Type) []*loneField {
	if t.Items != nil {
		return fieldsIn(t.Items)
	}
	fields := loneFields(t, nil, nil, nil)
	for _, branch := range t.Branches {
		fields = append(fields, fieldsIn(branch)...)
	}
	return fields
}

// looseKind spells a type without null, width, size and logical type. It is empty for a record.
func looseKind(t *model.Type) string {
	switch t.Kind {
	case model.Null, model.Record:
		return ""
	case model.Int, model.Long:
		return "integer"
	case model.Float, model.Double:
		return "float"
	case model.Bytes, model.Fixed:
		return "bytes"
	case model.Array, model.Map:
		if items := looseKind(t.Items); items != "" {
			return fmt.Sprint(t.Kind, " of ", items)
		}
		return ""
	case model.Union:
		var kinds []string
		for _, branch := range t.Branches {
			kinds = append(kinds, looseKind(branch))
		}
		slices.Sort(kinds)
		return strings.Join(kinds, "")
	}
	return fmt.Sprint(t)
}
