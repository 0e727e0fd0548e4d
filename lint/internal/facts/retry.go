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
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/provenance"
	"github.com/evctl/evctl/lint/link"
)

// retries returns the retry loops of a function, and its calls of retry helpers, libraries and clients.
func retries(p *link.Program, x *provenance.Index, f *link.Func) []codefacts.Retry {
	var out []codefacts.Retry
	loops := map[string]int{} // by the place of a loop: its index in out
	for _, s := range f.Sites {
		if attempts, ok := callsRetrier(x, s); ok {
			out = append(out, codefacts.Retry{Position: s.Pos, Function: f.Subject(), Attempts: attempts, Calls: appendCalls(p, nil, s)})
		}
		place := s.Notes[note.RetryLoop]
		countsInCallers := repeatsParameter(s) && len(f.Callers) > 0
		if inRetryLoop := place != ""; !inRetryLoop || countsInCallers {
			continue
		}
		if _, ok := loops[place]; !ok {
			loops[place] = len(out)
			out = append(out, retryLoop(x, s, place))
		}
		loop := &out[loops[place]]
		loop.Calls = appendCalls(p, loop.Calls, s)
	}
	return out
}

// retryLoop returns the loop at LINE:COLUMN around a site, without its calls.
func retryLoop(x *provenance.Index, s *link.Site, place string) codefacts.Retry {
	iterations := x.Turns(x.Root(s.In), place) // 0 if unknown
	loop := codefacts.Retry{Position: s.Pos, Function: s.In.Subject(), Attempts: iterations}
	line, column, _ := strings.Cut(place, ":") // the note always has two numbers
	loop.Position.Line, _ = strconv.Atoi(line)
	loop.Position.Column, _ = strconv.Atoi(column)
	return loop
}

// repeatsParameter reports whether a site calls a parameter in a retry loop. Its function is then a retry helper,
// which counts where it is called:
//
//	func retry(n int, f func() error) { for range n { if f() == nil { return } } }
func repeatsParameter(s *link.Site) bool {
	isCaptured := s.Called.Of != "" // the value belongs to an enclosing function
	callsOwnParameter := s.Called.Kind == effects.Param && !isCaptured
	return callsOwnParameter && s.Notes[note.RetryLoop] != ""
}

// callsRetrier reports whether a site calls a library, client or helper that retries,
// and returns the greatest number of attempts, or 0 if that number is unknown.
func callsRetrier(x *provenance.Index, s *link.Site) (attempts int, ok bool) {
	if s.Site.Has(catalog.Retry) || s.Site.Has(catalog.RetrySend) || s.Notes[note.Retry] == "true" {
		return x.Attempts(s), true
	}
	for _, t := range s.Targets {
		if isCallback := t.Arg >= 0; isCallback { // the target is an argument of the call, and not the callee
			continue
		}
		if i := slices.IndexFunc(t.Sites, repeatsParameter); i >= 0 {
			loop := t.Sites[i].Notes[note.RetryLoop]
			return helperAttempts(x, s, t.Key, loop), true
		}
	}
	return 0, false
}

// helperAttempts returns the iterations of a retry helper's loop, given the arguments of one call, or 0 if they
// are unknown. The argument loop is the LINE:COLUMN of that loop.
func helperAttempts(x *provenance.Index, s *link.Site, helperKey, loop string) int {
	call, ok := x.CallAt(s)
	if !ok {
		return 0
	}
	return x.Turns(x.Enter(call, helperKey), loop)
}

// appendCalls appends the remote calls that a site leads to, unless the list has them.
func appendCalls(p *link.Program, list []codefacts.Call, s *link.Site) []codefacts.Call {
	for _, e := range s.Effects {
		if !isRemote(e.Kind) {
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
			Method: cmp.Or(constant(catalog.Method), e.At().Notes[note.Method]),
			Target: cmp.Or(constant(catalog.Path), constant(catalog.Topic), e.Table),
		}
		if !slices.Contains(list, call) {
			list = append(list, call)
		}
	}
	return list
}

func isRemote(kind catalog.Effect) bool {
	switch kind {
	case catalog.Request, catalog.Send, catalog.Mutate, catalog.RPC, catalog.Publish, catalog.Outbox, catalog.Write, catalog.Query, catalog.Read:
		return true
	}
	return false
}
