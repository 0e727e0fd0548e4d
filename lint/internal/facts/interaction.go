package facts

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/paved"
	"github.com/evctl/evctl/lint/internal/provenance"
	"github.com/evctl/evctl/lint/internal/relay"
	"github.com/evctl/evctl/lint/link"
)

// interactions returns the mutating routes, publishes and subscriptions of a program. A topic
// counts in the lowest function in which it is a constant. Subscribed says that a subscription is known already.
func interactions(p *link.Program, subscribed bool) []codefacts.Interaction {
	var out []codefacts.Interaction
	unnamed, named := map[*link.Site]codefacts.Interaction{}, map[*link.Site]bool{}
	for _, f := range p.Funcs {
		if f.Library {
			continue
		}
		for s, r := range registrations(p, f) {
			for _, name := range r.Names() {
				out = append(out, codefacts.Interaction{Position: s.Pos, Kind: codefacts.Serves, Name: name})
			}
		}
		for _, s := range f.Sites {
			if s.Site.Has(catalog.Consume) {
				out = append(out, codefacts.Interaction{Position: s.Pos, Kind: codefacts.Consumes,
					Name: wholeConstant(s.Roles[catalog.Topic]), Tables: written(p.Registered(s)...)})
			}
			for _, e := range s.Effects {
				if e.Kind != catalog.Publish && e.Kind != catalog.Outbox && e.Kind != catalog.Fetch {
					continue
				}
				found := codefacts.Interaction{Position: s.Pos, Kind: codefacts.Publishes, Name: wholeConstant(p.Role(e, catalog.Topic)), Outbox: e.Kind == catalog.Outbox}
				if found.Name == "" && e.Next != nil || e.Next != nil && wholeConstant(p.Role(e.Next, catalog.Topic)) != "" {
					continue
				}
				found.Validated = found.Outbox && isValidated(p, e)
				switch {
				case e.Kind == catalog.Fetch:
					found.Kind, found.Tables = codefacts.Consumes, written(f)
				case e.Kind == catalog.Publish:
					found.Tables = sources(s)
				case e.Table != "":
					found.Tables = []string{e.Table}
				}
				if found.Name == "" {
					unnamed[s] = found
				} else {
					out, named[e.At()] = append(out, found), true
				}
			}
		}
	}
	for _, f := range p.Funcs {
		for _, s := range f.Sites {
			if found, ok := unnamed[s]; ok && !named[s] {
				out = append(out, found)
			}
		}
		if f.Consumer && !subscribed && !f.Library && len(f.Sites) > 0 && !slices.ContainsFunc(out, isConsumer) {
			out = append(out, codefacts.Interaction{Position: f.Sites[0].Pos, Kind: codefacts.Consumes})
		}
	}
	for _, read := range relay.OutboxReads(p) {
		out = append(out, codefacts.Interaction{Position: read.At().Pos, Kind: codefacts.Relays})
	}
	return out
}

// isValidated reports whether an effect inserts a validated event into an outbox.
func isValidated(p *link.Program, e *link.Effect) bool {
	for step := e; step != nil; step = step.Next {
		if provenance.InsertsEvent(step) {
			return provenance.New(p).Validated(step.Site)
		}
	}
	return paved.Note(e.At(), note.Role) == note.RoleInsert
}

func isConsumer(i codefacts.Interaction) bool { return i.Kind == codefacts.Consumes }

func wholeConstant(v effects.Value) string {
	if v.Kind != effects.Const || strings.Contains(v.Text, sqltext.Hole) {
		return ""
	}
	return v.Text
}

// written returns the tables that the functions write.
func written(funcs ...*link.Func) []string {
	var out []string
	for _, f := range funcs {
		for _, e := range f.Effects {
			if e.Kind == catalog.Write && e.Table != "" && !slices.Contains(out, e.Table) {
				out = append(out, e.Table)
			}
		}
	}
	return out
}

// sources returns the tables that a function reads for a publish: at its site, or before it in
// calls that publish nothing themselves.
func sources(publish *link.Site) []string {
	var out []string
	for _, s := range publish.In.Sites {
		publishes := slices.ContainsFunc(s.Effects, func(e *link.Effect) bool { return e.Kind == catalog.Publish })
		if s != publish && (publishes || !publish.Before.Has(s.Index)) {
			continue
		}
		for _, e := range s.Effects {
			if e.Kind == catalog.Read && e.Table != "" {
				out = append(out, e.Table)
			}
		}
	}
	return out
}
