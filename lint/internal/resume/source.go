package resume

import (
	"net/textproto"
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/trace"
)

// This file recognises the values that may differ when a request is resumed. A resumed attempt gets a stored copy of
// the request, which lacks most headers and the values of the context. It also reads databases and services anew.

// A Kind says why a source may differ on a resumed attempt.
type Kind int

// The kinds.
const (
	Dropped  Kind = iota // the stored copy of the request lacks it
	Read                 // it is read from a database, a service, the configuration or the clock, which may have changed
	MapOrder             // each loop over a map has another order
)

// A Source is the origin of a value that may differ on a resumed attempt.
type Source struct {
	Kind     Kind
	Text     string
	Position evctl.Position // of the call that returns it; zero for a field of the request
}

// exists reports whether a source is not the zero Source, which stands for none.
func (s Source) exists() bool { return s.Text != "" }

const (
	library     = note.LibraryPackage + "/idempotency." // the start of the keys of pavedroad's functions
	headerField = "Header"
	router      = `github\.com/(gin-gonic/gin|labstack/echo(/v\d)?)\.Context\.` // a pattern: the start of a method's key
)

// Functions, by their keys in package lineage.
var (
	// These calls return the request or the headers of their receiver, or a copy.
	returnsRequest = regexp.MustCompile(`^(net/http\.(Request\.(WithContext|Clone)|Header\.Clone)|` + router + `Request)$`)
	// These calls return all headers of a request.
	returnsHeaders = regexp.MustCompile(`^connectrpc\.com/connect\.(Any)?Request\.Header$`)
	// These calls return the header that their argument names.
	returnsHeader = regexp.MustCompile(`^(net/http\.Header\.(Get|Values)|` + router + `GetHeader)$`)
	// These calls read headers or addresses that the stored request lacks.
	readsHeaders = regexp.MustCompile(`^(net/http\.Request\.|` + router + `)` +
		`(Cookie\w*|BasicAuth|UserAgent|Referer|(Client|Remote|Real)IP|\w*BindHeader)$`)
	// These calls read a value of the context.
	readsContext = regexp.MustCompile(`^context\.Context\.Value$|From(Incoming)?Context$|\.GetReqID$|` +
		`^` + router + `(Value|MustGet|Get|Get(String|Bool|Int|Uint|Float|Time|Duration)\w*)$`)
	// These calls may take a context, but use no database or service.
	readsNoState = regexp.MustCompile(`^context\.|^net/http\.NewRequest|` +
		`^github\.com/go-chi/chi|^github\.com/go-playground/validator|\.WithContext$`)
	// These calls log, trace or measure.
	telemetry = regexp.MustCompile(`^(log[./]|go\.uber\.org/zap|go\.opentelemetry\.io/|` +
		`github\.com/(rs/zerolog|sirupsen/logrus|go-logr/|prometheus/))|Logger\.\w+$`)
)

// isStoredHeader reports whether the stored copy of a request has a header. The list must match
// encodeRequest in pavedroad/idempotency, with Idempotency-Key added.
func isStoredHeader(header string) bool {
	stored := []string{
		"Content-Type", "Content-Encoding", "Content-Length", "Accept", "Accept-Language", "Traceparent", "Idempotency-Key",
	}
	return slices.Contains(stored, textproto.CanonicalMIMEHeaderKey(header))
}

// inRequest returns the source for a field of a handler's parameter that the stored request lacks,
// such as r.RemoteAddr. For any other value it returns the zero Source.
func inRequest(v trace.Value) Source {
	for i, field := range v.Path {
		// A field of the repository's struct may have the name of a request's field by chance.
		if isOwnField := field.At.Def().Key != ""; isOwnField {
			continue
		}
		rest := trace.Value{Path: v.Path[i+1:]}.Fields() // after Header, the name of one header
		isRouterValues := field.Name == "Keys" && i == 0 // c.Keys of a gin.Context
		switch {
		case field.Name == "RemoteAddr", field.Name == "TLS", field.Name == "Trailer", isRouterValues:
			return Source{Kind: Dropped, Text: "the request's " + field.Name}
		case field.Name == headerField && len(rest) == 0:
			return Source{Kind: Dropped, Text: "the request's headers"}
		case field.Name == headerField && !isStoredHeader(rest[0]):
			return Source{Kind: Dropped, Text: "the header " + textproto.CanonicalMIMEHeaderKey(rest[0])}
		}
	}
	return Source{}
}

// dropped returns the source for a call that reads a part of the request which the resolver's request lacks.
// For any other call it returns the zero Source.
func dropped(call trace.Ref) Source {
	switch n := call.Def(); {
	case readsHeaders.MatchString(n.Key):
		return Source{Dropped, "the request's " + n.Name(), position(call)}
	case readsContext.MatchString(n.Key):
		return Source{Dropped, "a value of the request's context", position(call)}
	}
	return Source{}
}

// isSettled reports whether a value counts as the same on each attempt, so that its sources need not be followed.
// Such values are package variables, contexts, and the results of pavedroad's package idempotency, such as a step's.
// For an amount, unknownOrigin also checks the package variable.
func isSettled(v trace.Value) bool {
	n := v.Def()
	ofLibrary := n.Op == lineage.Result && strings.HasPrefix(v.Maker().Def().Key, library)
	return ofLibrary || n.Op == lineage.Global || n.Holds == lineage.Context
}

// isStep reports whether a call is idempotency.Step or idempotency.Call.
func isStep(call trace.Ref) bool { return call.Def().Key == library+"Step" || isIdempotencyCall(call) }

func isIdempotencyCall(call trace.Ref) bool { return call.Def().Key == library+"Call" }

// isTx reports whether a call asks pavedroad's middleware for its transaction.
func isTx(call trace.Ref) bool { return call.Def().Key == library+"Middleware.Tx" }

func isTelemetry(call trace.Ref) bool { return telemetry.MatchString(call.Def().Key) }

// readsOutsideState reports whether a library call returns outside state, as from a database or a service.
// A call without such an effect in the catalogue is assumed to do so if it takes a context.
func readsOutsideState(call trace.Ref) bool {
	if isCataloguedAs(call, catalog.Read, catalog.Query, catalog.Write, catalog.CacheRead, catalog.CacheGuard,
		catalog.Mutate, catalog.RPC, catalog.Send) {
		return true
	}
	takesContext := slices.ContainsFunc(call.Def().In, func(in int) bool { return call.To(in).Def().Holds == lineage.Context })
	return takesContext && !readsNoState.MatchString(call.Def().Key)
}

// hasEffect reports whether a call without a body may do more than compute, log or measure.
func hasEffect(call trace.Ref) bool {
	if isTelemetry(call) {
		return false
	}
	onlyComputes := classOf(call) == lineage.Pure || classOf(call) == lineage.Clock || readsNoState.MatchString(call.Def().Key)
	return readsOutsideState(call) || !onlyComputes
}

// isCataloguedAs reports whether the catalogue gives one of some effects to a call, or to the method that it calls through an interface.
func isCataloguedAs(call trace.Ref, effects ...catalog.Effect) bool {
	s := call.Site()
	if s == nil {
		return false
	}
	for _, t := range s.Targets {
		if !t.Library {
			continue
		}
		summary := t.Func.Func // the first site of a library's function holds the effects from the catalogue
		if slices.ContainsFunc(effects, summary.Sites[0].Has) {
			return true
		}
	}
	return slices.ContainsFunc(effects, s.Site.Has)
}
