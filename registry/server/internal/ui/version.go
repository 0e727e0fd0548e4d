package ui

import (
	"fmt"
	"net/http"
	"slices"

	"github.com/evctl/evctl/registry/server/internal/catalog"
)

// neighbours is the number of versions linked on each side of the one shown.
const neighbours = 6

type versionDetail struct {
	catalog.Entry
	Latest       bool
	Previous     int             // the version before it; 0 if there is none
	Nearby       []catalog.Entry // with the first and the last version; a zero entry marks a gap
	Level, Mode  string
	Fields       fieldTables
	Lines        []string
	RefersTo     []catalog.Reference // readable ones, with qualified subjects
	Unreadable   int                 // further references
	ReferencedBy []catalog.Entry
}

func (s *site) version(r *http.Request, v *view) error {
	ctx := r.Context()
	versions, err := s.named(ctx, r.Form.Get("subject"))
	if err != nil {
		return err
	}
	i, err := pick(versions, r.Form.Get("version"))
	if err != nil {
		return err
	}
	e := versions[i]
	if err := s.catalog.Reserve(ctx, len(e.Text)); err != nil {
		return err
	}
	d := &versionDetail{Entry: e, Latest: i == latest(versions) && !e.Deleted, Nearby: nearby(versions, i), Lines: lines(pretty(e.Content))}
	d.Fields = tablesOf(e.Content)
	if i > 0 {
		d.Previous = versions[i-1].Version
	}
	config, err := s.catalog.Config(ctx, e.Subject, true)
	if err != nil {
		return err
	}
	d.Level = levelText(config)
	if d.Mode, err = s.catalog.Mode(ctx, e.Subject, true); err != nil {
		return err
	}
	for _, ref := range e.References {
		if ref.Subject = target(e.Subject, ref); readable(ctx, ref.Subject) {
			d.RefersTo = append(d.RefersTo, ref)
		} else {
			d.Unreadable++
		}
	}
	users, err := s.catalog.ReferencedBy(ctx, e.Subject, e.Version, catalog.WithDeleted)
	if err != nil {
		return err
	}
	d.ReferencedBy = onlyReadable(ctx, users)
	v.Title, v.Subject, v.Data = fmt.Sprintf("%s, version %d", e.Subject, e.Version), e.Subject, d
	return nil
}

// levelText names what a subject's next version must pass.
func levelText(config catalog.Config) string {
	if config.Profile == "" {
		return config.Level
	}
	return fmt.Sprintf("%s with the profile %s", config.Level, config.Profile)
}

func nearby(versions []catalog.Entry, shown int) (list []catalog.Entry) {
	for i, e := range versions {
		if i != 0 && i != len(versions)-1 && max(i-shown, shown-i) > neighbours {
			e = catalog.Entry{}
		}
		list = append(list, e)
	}
	return slices.CompactFunc(list, func(a, b catalog.Entry) bool { return a.Version == b.Version })
}
