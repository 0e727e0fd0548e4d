package ui

import (
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl/registry/server/internal/catalog"
)

const pageSize = 50

type subjectList struct {
	Query          string
	Deleted        bool // soft-deleted subjects are included
	Rows           []subjectRow
	First, Last    int // positions of the rows among the matches, from 1
	Matches, Total int
	Previous, Next int // page numbers; 0 if there is none
	ByID, ByField  []match
	Unsearched     int // versions whose fields there was no time to read
}

type subjectRow struct {
	catalog.Entry     // the latest version
	Versions      int // live ones
}

// subjects lists the subjects whose names contain every word of the query, in any letter case.
// The first page also lists what the query finds in the schemas.
func (s *site) subjects(r *http.Request, v *view) error {
	ctx := r.Context()
	list := &subjectList{Query: r.Form.Get("q"), Deleted: r.Form.Get("deleted") == "true"}
	show := catalog.Live
	if list.Deleted {
		show = catalog.WithDeleted
	}
	all, err := s.catalog.Subjects(ctx, ":*:", show)
	if err != nil {
		return err
	}
	words := slices.Compact(slices.Sorted(strings.FieldsSeq(strings.ToLower(list.Query))))
	var names []string
	for _, name := range all {
		if !readable(ctx, name) {
			continue
		}
		list.Total++
		lower := strings.ToLower(name)
		if !slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(lower, word) }) {
			names = append(names, name)
		}
	}
	pages := (len(names) + pageSize - 1) / pageSize
	page, _ := strconv.Atoi(r.Form.Get("page"))
	page = max(1, min(page, pages))
	list.Matches, list.Previous = len(names), page-1
	list.First, list.Last = (page-1)*pageSize+1, min(page*pageSize, len(names))
	if page < pages {
		list.Next = page + 1
	}
	for _, name := range catalog.Page(names, list.First-1, pageSize) {
		versions, err := s.history(ctx, name)
		if isNotFound(err) { // deleted meanwhile
			continue
		} else if err != nil {
			return err
		}
		row := subjectRow{Entry: versions[latest(versions)]}
		for _, e := range versions {
			if !e.Deleted {
				row.Versions++
			}
		}
		list.Rows = append(list.Rows, row)
	}
	if v.Data = list; len(words) == 0 || page > 1 {
		return nil
	}
	return s.search(ctx, list)
}
