package link

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/valueflow"
)

// classify turns a query into what its text says it is. A query that returns rows may write
// too: if its text is not known, or if it runs stored code and returns no table's rows.
func (p *Program) classify(e *Effect, text effects.Value, in *Func, returnsRows bool, add func(*Effect)) {
	may := func(reason string, unread bool) {
		may := *e
		may.Kind, may.Func, may.Table, may.unread = mayWrite, reason, "", unread
		add(&may)
	}
	var s sqltext.Statement
	switch text.Kind {
	case effects.Param:
		e.SQL = text
	case effects.Const:
		s = sqltext.Read(text.Text)
		e.Verb, e.Table, e.Ignore = s.Verb, s.Table, s.Ignore
	}
	switch {
	case s.Verb.Writes():
		e.Kind = catalog.Write
	case s.Verb != sqltext.Unknown:
		e.Kind = catalog.Read
		if (!returnsRows || s.Table == "") && sqltext.RunsCode(text.Text) {
			may("the statement runs code in the database", false)
		}
	case returnsRows:
		e.Kind = catalog.Read
		if !every(p.texts(text, in, isSQL, 0), onlyReads) {
			may("its statement is not known to be a read", true)
		}
	}
}

func isSQL(text string) bool { return sqltext.Read(text).Verb != sqltext.Unknown }

func onlyReads(text string) bool {
	s := sqltext.Read(text)
	return !s.Verb.Writes() && (s.Table != "" || !sqltext.RunsCode(text))
}

// texts returns the statements or scripts that a value may hold or be made of; nil
// if they are not known. A constant counts if it fits.
func (p *Program) texts(v effects.Value, in *Func, fits func(string) bool, depth int) (out []string) {
	if v.Of != "" {
		in = p.enclosing(v.Of, in)
	}
	if in == nil || depth > maxTextDepth {
		return nil
	}
	collect := func(v effects.Value, in *Func) bool {
		texts := p.texts(v, in, fits, depth+1)
		out = append(out, texts...)
		return len(texts) > 0
	}
	known := true
	switch {
	case v.Kind == effects.Const && fits(v.Text):
		return []string{v.Text}
	case v.Kind == effects.Field || v.Kind == effects.Global:
		return p.storedTexts(v.Text, fits)
	case v.Kind == effects.Param:
		known = every(p.origins.callers[in], func(s *Site) bool { return v.Index < len(s.Args) && collect(s.Args[v.Index], s.In) })
	case v.Kind == effects.Result && v.Index < len(in.Sites):
		made := in.Sites[v.Index]
		if made.Site.Has(catalog.SQLText) {
			return []string{made.Notes["statement"]}
		}
		collect(made.Roles[catalog.SQL], in)
		for _, t := range made.Targets {
			out = append(out, p.storedTexts(valueflow.Result(t.Key), fits)...)
			known = known && !slices.ContainsFunc(t.Returns, func(r effects.Value) bool { return !collect(r, t.Func) })
		}
	default:
		for _, part := range v.Parts { // each part of a variable that differs between branches is a whole text
			known = (collect(part, in) || v.Kind != effects.Local || !strings.Contains(v.Text, "@")) && known
		}
	}
	if !known {
		return nil
	}
	return out
}

// maxTextDepth bounds the calls and variables that are followed to a text.
const maxTextDepth = 6

func (p *Program) storedTexts(slot string, fits func(string) bool) (out []string) {
	for _, slot := range p.reach(valueflow.Texts(slot)).slots {
		for _, flow := range p.into[slot] {
			if len(flow.Into.Args) > 0 && fits(flow.Into.Args[0]) {
				out = append(out, flow.Into.Args[0])
			}
		}
	}
	return out
}
