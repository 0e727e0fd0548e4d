package facts

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/provenance"
	"github.com/evctl/evctl/lint/internal/tag"
	"github.com/evctl/evctl/lint/link"
)

// retries returns the retry loops of a function, and its calls of retry helpers, libraries and clients.
func retries(p *link.Program, x *provenance.Index, f *link.Func) []codefacts.Retry {
	var out []codefacts.Retry
	loops := map[string]int{}
	for _, s := range f.Sites {
		retry := codefacts.Retry{Position: s.Pos, Function: f.Subject()}
		if limit, ok := delegates(s); ok {
			retry.Attempts, retry.Calls = attempts(x.Constant(f, limit)), calls(p, nil, s)
			out = append(out, retry)
		}
		place := s.Notes[tag.Loop]
		if place == "" || repeatsParameter(s) && len(f.Callers) > 0 {
			continue
		}
		if _, ok := loops[place]; !ok {
			line, column, _ := strings.Cut(place, ":")
			retry.Position.Line, _ = strconv.Atoi(line)
			retry.Position.Column, _ = strconv.Atoi(column)
			retry.Attempts, retry.Calls = attempts(x.Constant(f, tag.Parse(s.Notes[tag.LoopLimit]))), nil
			loops[place], out = len(out), append(out, retry)
		}
		out[loops[place]].Calls = calls(p, out[loops[place]].Calls, s)
	}
	return out
}

func attempts(constant string) int {
	n, _ := strconv.Atoi(strings.TrimPrefix(constant, tag.Constant))
	return max(n, 0)
}

// repeatsParameter reports whether a site is the call in a retry helper, which counts where the helper is called.
func repeatsParameter(s *link.Site) bool {
	return s.Notes[tag.Loop] != "" && s.Called.Kind == effects.Param && s.Called.Of == ""
}

// delegates reports whether a site calls a library, client or helper that retries, and returns the tags of its limit.
func delegates(s *link.Site) (limit tag.Set, ok bool) {
	if s.Site.Has(catalog.Retry) || s.Site.Has(catalog.RetrySend) || s.Notes["retry"] == "true" {
		options := tag.Parse(s.Notes[tag.Receiver])
		for i := range s.Args {
			options = options.With(provenance.Tags(s, i)...)
		}
		for _, n := range options.Values(tag.Attempts) {
			limit = limit.With(tag.Constant + n)
		}
		return limit, true
	}
	for _, t := range s.Targets {
		i := slices.IndexFunc(t.Sites, repeatsParameter)
		if i < 0 || t.Arg >= 0 {
			continue
		}
		limit = tag.Parse(t.Sites[i].Notes[tag.LoopLimit])
		if params := limit.Values(tag.Param); len(limit) == 1 && len(params) == 1 {
			arg, _ := strconv.Atoi(params[0])
			limit = provenance.Tags(s, arg)
		}
		return limit, true
	}
	return nil, false
}

// calls appends the remote calls that a site leads to.
func calls(p *link.Program, list []codefacts.Call, s *link.Site) []codefacts.Call {
	for _, e := range s.Effects {
		switch e.Kind {
		case catalog.Request, catalog.Send, catalog.Mutate, catalog.RPC, catalog.Publish, catalog.Outbox, catalog.Write, catalog.Query, catalog.Read:
		default:
			continue
		}
		constant := func(role catalog.Role) string {
			if v := p.Role(e, role); v.Kind == effects.Const {
				return strings.ReplaceAll(v.Text, sqltext.Hole, "*")
			}
			return ""
		}
		call := codefacts.Call{
			Effect: string(e.Kind), Sink: e.Sink,
			Method: cmp.Or(constant(catalog.Method), e.At().Notes["method"]),
			Target: cmp.Or(constant(catalog.Path), constant(catalog.Topic), e.Table),
		}
		if !slices.Contains(list, call) {
			list = append(list, call)
		}
	}
	return list
}
