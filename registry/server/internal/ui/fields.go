package ui

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/evctl/evctl/internal/schema/fieldlist"
	"github.com/evctl/evctl/registry/server/internal/catalog"
)

// maxFields bounds the rows of a version's tables, and the tables themselves.
const maxFields = 2000

// fieldsOf reads the content's own text only, so it needs no right on references.
func fieldsOf(c catalog.Content) ([]*fieldlist.Group, error) {
	switch c.Type {
	case "JSON":
		return fieldlist.JSONSchema([]byte(c.Text))
	case "PROTOBUF":
		return fieldlist.Protobuf([]byte(c.Text))
	}
	return fieldlist.Avro([]byte(c.Text))
}

type fieldTables struct {
	Groups []*fieldlist.Group
	Note   string // why the tables are not complete
}

func tablesOf(c catalog.Content) (t fieldTables) {
	groups, err := fieldsOf(c)
	if err != nil {
		return fieldTables{Note: "The fields cannot be listed: " + err.Error()}
	}
	room := maxFields
	for _, g := range groups {
		if room -= max(len(g.Fields), 1); room < 0 {
			g.Fields = g.Fields[:max(len(g.Fields)+room, 0)]
			return fieldTables{append(t.Groups, g), "Further fields are not shown; the text has them all."}
		}
		t.Groups = append(t.Groups, g)
	}
	return t
}

// A match is a version that a search has found by its content.
type match struct {
	catalog.Entry
	Fields []string // the first of those that match
}

// maxMatchingFields bounds the names that are shown for one match.
const maxMatchingFields = 5

// searchTimeout bounds the parsing for one search, with its waits for the budget. The next search goes on from there.
const searchTimeout = 2 * time.Second

// search finds readable versions: all that have the query as their id or GUID, and of each subject
// the newest one with a field whose name contains the query. The id of a deleted version still resolves.
func (s *site) search(ctx context.Context, list *subjectList) error {
	query := strings.ToLower(strings.TrimSpace(list.Query))
	id, _ := strconv.Atoi(query)
	entries, err := s.catalog.Entries(ctx, ":*:", catalog.WithDeleted, false)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, searchTimeout)
	defer cancel()
	found := map[string]bool{}
	for _, e := range slices.Backward(onlyReadable(ctx, entries)) {
		if id > 0 && e.ID == id || e.GUID == query {
			list.ByID = append(list.ByID, match{Entry: e})
		}
		if found[e.Subject] || e.Deleted && !list.Deleted {
			continue
		}
		if names, err := s.matchingFields(ctx, e.Schema, query); err != nil {
			list.Unsearched++
		} else if names != nil {
			list.ByField, found[e.Subject] = append(list.ByField, match{e, names}), true
		}
	}
	slices.Reverse(list.ByID)
	slices.Reverse(list.ByField)
	return nil
}

// matchingFields parses a schema for the first search only.
func (s *site) matchingFields(ctx context.Context, schema *catalog.Schema, query string) (names []string, _ error) {
	all, err := schema.Memo("ui field names", func() (all []byte, _ error) {
		if err := cmp.Or(ctx.Err(), s.catalog.Reserve(ctx, len(schema.Text))); err != nil {
			return nil, err
		}
		groups, _ := fieldsOf(schema.Content) // a text that does not parse has no field to find
		for _, g := range groups {
			for _, f := range g.Fields {
				all = append(append(all, f.Name...), 0)
			}
		}
		return all, nil
	})
	for name := range bytes.SplitSeq(all, []byte{0}) {
		if len(names) < maxMatchingFields && strings.Contains(strings.ToLower(string(name)), query) && !slices.Contains(names, string(name)) {
			names = append(names, string(name))
		}
	}
	return names, err
}
