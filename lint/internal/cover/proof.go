package cover

import (
	"maps"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/internal/wiring"
	"github.com/evctl/evctl/lint/link"
)

// A Proof says which code reads the idempotency key for a route. A greater Proof is stronger.
type Proof int

// The proofs.
const (
	None         Proof = iota // a request may reach a handler that does not read the key
	Doubtful                  // a middleware may read the key and may end a request, without proof
	ByHandler                 // each handler that a request reaches with its key unread reads the key itself
	ByMiddleware              // the key is read before any handler runs
)

// Proofs holds the proofs of a program by route and method.
type Proofs map[endpoint]Proof

// An endpoint is a route with one HTTP method.
type endpoint struct {
	route  evctl.Position
	method string
}

// Of returns the weakest proof among the given methods of a route.
// If none of the methods may need a key, Of considers all methods that may.
func (p Proofs) Of(route *link.Site, methods []string) Proof {
	relevant := slices.DeleteFunc(wiring.Methods(), func(m string) bool { return !slices.Contains(methods, m) })
	if len(relevant) == 0 {
		relevant = wiring.Methods()
	}
	proof := ByMiddleware
	for _, method := range relevant {
		proof = min(proof, p[endpoint{route.Pos, method}]) // None if no request has reached the route
	}
	return proof
}

// weaken records a proof for an endpoint, unless the endpoint has a weaker proof.
func (p Proofs) weaken(e endpoint, proof Proof) {
	if earlier, ok := p[e]; !ok || proof < earlier {
		p[e] = proof
	}
}

// Facts are the questions about a program that the caller of [Prove] answers.
type Facts struct {
	Reads   func(*link.Func) bool // a handler reads the key
	MayRead func(*link.Func) bool // a middleware may read the key on some path
	Changes func(*link.Site) bool // a call site changes state
	Safe    func(*link.Site) bool // a route takes only methods that need no key
}

// Prove returns the proofs for the routes of a program, or nil if the run reaches a limit.
func Prove(p *link.Program, facts Facts) Proofs {
	in := newInterpreter(p.Funcs, facts)
	in.setUp(p.Funcs)
	proofs := in.proveAllMethods()
	hasUncovered := slices.Contains(slices.Collect(maps.Values(proofs)), None)
	if !hasUncovered { // also if proofs is nil
		return proofs
	}
	// A lenient run raises None to Doubtful where a middleware may read the key.
	in.lenient = true
	for e, proof := range in.proveAllMethods() {
		atMostDoubtful := min(proof, Doubtful)
		proofs[e] = max(proofs[e], atMostDoubtful)
	}
	return proofs
}

// proveAllMethods sends requests with each HTTP method. The result is nil if the run reaches a limit.
func (in *interpreter) proveAllMethods() Proofs {
	in.proofs = Proofs{}
	for _, method := range wiring.Methods() {
		in.method = method
		in.sendRequests()
	}
	if in.exhausted() {
		return nil
	}
	return in.proofs
}
