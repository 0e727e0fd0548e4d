package rules

import (
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/provenance"
	"github.com/evctl/evctl/lint/link"
)

// requestContextDropped is a remote call that outlives the request that waits for it.
var requestContextDropped = evctl.Rule{
	ID:       "lint/request-context-dropped",
	Severity: evctl.Warning,
	Doc: `A request handler, or a function that it waits for, calls a database or another system without the request's context.

The call ignores the caller's deadline. It keeps running after the caller has given up and retried, so attempts pile up
on a system that is already slow.

Pass the request's context instead of ` + "`context.Background()`" + ` or ` + "`context.TODO()`" + `, and build HTTP requests with
` + "`http.NewRequestWithContext`" + `. If a call must finish even when the request is cancelled, use ` + "`context.WithoutCancel`" + `.
Goroutines, deferred calls and cleanup after an error are not reported.`,
}

func checkRequestContextDropped(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	x := provenance.New(p)
	handlers := map[*link.Func]*link.Func{} // of each function on a request's path
	var queue []*link.Func
	for _, f := range p.Funcs {
		if servesRequests(f) {
			handlers[f], queue = f, append(queue, f)
		}
	}
	for ; len(queue) > 0; queue = queue[1:] {
		f := queue[0]
		for _, s := range f.Sites {
			if s.How != effects.Now || len(s.Arms) > 0 {
				continue
			}
			for _, t := range s.Targets {
				// A callback may run at any time, unless it is the body of a transaction or retry.
				if awaited := t.Arg < 0 && t.Outer == "" || t.Tx || t.Retry; awaited && !t.Library && handlers[t.Func] == nil {
					handlers[t.Func], queue = handlers[f], append(queue, t.Func)
				}
			}
			i := slices.IndexFunc(s.Effects, waitsForRemote)
			if i < 0 || f.Generated || !dropsContext(x, s) {
				continue
			}
			e := s.Effects[i]
			finding := f.About(requestContextDropped.At(s.Pos, "%s makes a call on a request's path (%s) without the request's context", f.Name, e.Sink), e)
			finding.Path = e.Sink
			finding.Related = append(finding.Related, evctl.Related{Position: handlers[f].Pos, Message: "the request handler"})
			finding.Remedy = "pass the request's context, or context.WithoutCancel of it if the call must finish"
			report(finding, min(e.Confidence, link.Medium))
		}
	}
}

// servesRequests reports whether a function has the parameters of an HTTP, gRPC or Connect handler.
func servesRequests(f *link.Func) bool {
	takes := func(typ string) bool {
		return slices.ContainsFunc(f.Params, func(p effects.Parameter) bool { return p.Type == typ })
	}
	if handlesRequests(f) {
		return !takes("*net/http.Request") || takes("net/http.ResponseWriter")
	}
	if f.Recv == "" || f.Generated || len(f.Params) != 2 || !takes("context.Context") {
		return false
	}
	request := f.Params[1].Type
	return strings.HasPrefix(request, "*") && strings.HasSuffix(request, "Request") && request != "*net/http.Request" || strings.Contains(request, "connect.Request[")
}

func waitsForRemote(e *link.Effect) bool {
	switch e.Kind {
	case catalog.Request, catalog.Send, catalog.Mutate, catalog.RPC, catalog.Publish, catalog.Outbox, catalog.Begin, catalog.RunTx, catalog.Write, catalog.Query, catalog.Read:
		return e.How == effects.Now
	}
	return false
}

func dropsContext(x *provenance.Index, s *link.Site) bool {
	switch link.SinkName(s.Func) {
	case "http.Get", "http.Head", "http.Post", "http.PostForm", "http.Client.Get", "http.Client.Head", "http.Client.Post", "http.Client.PostForm":
		return s.Site.Has(catalog.Send) || s.Site.Has(catalog.Mutate)
	case "http.NewRequest":
		return s.In.Has(catalog.Send) && !x.Rebinds(s.In)
	}
	return x.Background(x.Argument(s, 0))
}
