package rules

import (
	"iter"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/provenance"
	"github.com/evctl/evctl/lint/link"
)

// requestContextDropped reports a remote call that can outlive the request that waits for it.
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
	values := provenance.New(p)
	for s, handler := range sitesOnRequestPaths(p) {
		f, call := s.In, firstEffect(s.Effects, waitsForRemote)
		if call == nil || f.Generated || !dropsContext(values, s) {
			continue
		}
		finding := f.About(requestContextDropped.At(s.Pos, "%s makes a call on a request's path (%s) without the request's context", f.Name, call.Sink), call)
		finding.Path = call.Sink
		finding.Related = append(finding.Related, evctl.Related{Position: handler.Pos, Message: "the request handler"})
		finding.Remedy = "pass the request's context, or context.WithoutCancel of it if the call must finish"
		report(finding, min(call.Confidence, link.Medium))
	}
}

// sitesOnRequestPaths yields each call site that a request waits for, with the nearest request handler.
// It searches the call graph breadth-first, and leaves out error paths.
func sitesOnRequestPaths(p *link.Program) iter.Seq2[*link.Site, *link.Func] {
	return func(yield func(*link.Site, *link.Func) bool) {
		queue := slices.DeleteFunc(slices.Clone(p.Funcs), func(f *link.Func) bool { return !servesRequests(f) })
		handlerOf := map[*link.Func]*link.Func{}
		for _, handler := range queue {
			handlerOf[handler] = handler
		}
		for ; len(queue) > 0; queue = queue[1:] {
			f := queue[0]
			for _, s := range f.Sites {
				if !isSynchronous(s.How) || onErrorPath(s) {
					continue
				}
				for _, target := range s.Targets {
					if isAwaited(target) && !target.Library && handlerOf[target.Func] == nil {
						handlerOf[target.Func] = handlerOf[f]
						queue = append(queue, target.Func)
					}
				}
				if !yield(s, handlerOf[f]) {
					return
				}
			}
		}
	}
}

// isAwaited reports whether a call waits for a target. A callback may run at any time,
// unless it is the body of a transaction or of a retry.
func isAwaited(target link.Target) bool {
	mayRunLater := isCallback(target) || isFuncLiteral(target.Func)
	return !mayRunLater || target.Tx || target.Retry
}

// servesRequests reports whether a function has the parameters of an HTTP, gRPC or Connect handler.
// In contrast, handlesRequests knows only HTTP, and accepts any function that takes a request.
func servesRequests(f *link.Func) bool {
	const httpRequest = "*net/http.Request"
	if handlesRequests(f) { // without a ResponseWriter, an *http.Request may be an outgoing request
		return !hasParam(f, httpRequest) || hasParam(f, "net/http.ResponseWriter")
	}
	isOwnMethod := f.Recv != "" && !f.Generated
	takesContextAndRequest := len(f.Params) == 2 && hasParam(f, "context.Context")
	if !isOwnMethod || !takesContextAndRequest {
		return false
	}
	request := f.Params[1].Type
	isGRPC := strings.HasPrefix(request, "*") && strings.HasSuffix(request, "Request") && request != httpRequest
	isConnect := strings.Contains(request, "connect.Request[")
	return isGRPC || isConnect
}

// waitsForRemote reports whether an effect is a synchronous call of a service, a broker or a database.
func waitsForRemote(e *link.Effect) bool {
	return isSynchronous(e.How) && isKind(e, catalog.Request, catalog.Send, catalog.Mutate, catalog.RPC, catalog.Publish,
		catalog.Outbox, catalog.Begin, catalog.RunTx, catalog.Write, catalog.Query, catalog.Read)
}

// dropsContext reports whether a call takes no context, or is passed a background context.
func dropsContext(values *provenance.Index, s *link.Site) bool {
	switch link.SinkName(s.Func) {
	case "http.Get", "http.Head", "http.Post", "http.PostForm", "http.Client.Get", "http.Client.Head", "http.Client.Post", "http.Client.PostForm":
		// These functions take no context. The short name ignores the import path, so the catalogue must know the call too.
		return isCataloguedAs(s, catalog.Send) || isCataloguedAs(s, catalog.Mutate)
	case "http.NewRequest":
		// Rebinds is true if the function adds a context later, as with req.WithContext(ctx).
		return s.In.Has(catalog.Send) && !values.Rebinds(s.In)
	}
	const contextArg = 0 // by convention, the context is the first argument
	return values.Background(values.Argument(s, contextArg))
}
