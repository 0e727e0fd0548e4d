package keys

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/internal/trace"
)

// A Kind says where a key comes from. The order matters: a value that is computed from two values has the
// greater of their kinds. So "order-" + id is Stable, and id + uuid.NewString() is Fresh.
type Kind int

// The kinds. The unexported ones occur only during a query.
const (
	Absent     Kind = iota // there is no key
	unseen                 // no key was seen, in a value whose contents are not visible
	Empty                  // the key is set to an empty value
	hidden                 // a value such as an http.Header is built elsewhere and may hold a key; alone, it becomes Unknown
	Constant               // the same for every operation
	setting                // shared by many operations, such as a package variable; alone, it becomes Unknown
	Stable                 // a parameter or stored state
	justStored             // generated and stored in this attempt: stable only if the next attempt looks it up
	Doubtful               // followed, but it may not identify the operation
	Periodic               // the clock, reduced to a day or a longer period
	Unknown                // not followed
	Fresh                  // a random source or the clock
)

// An Origin is where a key comes from on one path.
type Origin struct {
	Kind     Kind
	Text     string           // the parameter, constant or call
	Position evctl.Position   // where a fresh key is generated
	Calls    []evctl.Position // the calls that return a fresh key on its way to the request
	Passed   bool             // a caller supplies the value
	Spans    bool             // a fresh key stays the same during the retries of one run

	generator trace.Ref   // the call that generates a fresh key
	lookups   []trace.Ref // the reads that look for a stored key, which the code uses instead of this new one
	writes    []trace.Ref // the calls that store a justStored key
	marks
}

// marks tell origins of one kind apart during a query.
type marks struct {
	access   trace.Ref // the call that reads a stable key from a store, or that writes a fresh one
	fallback bool      // the key is an alternative to a key that is read from a store
	field    string    // the outermost field in which a search found the key
}

// MadeAt reports whether the call at a position generates or returns a fresh key.
func (o Origin) MadeAt(call evctl.Position) bool {
	return o.Position == call || slices.Contains(o.Calls, call)
}

// isRead reports whether a value is read from a store.
func (o Origin) isRead() bool { return o.Kind == Stable && o.access.Frame != nil }

// duplicates reports whether two origins differ at most in their description.
func (o Origin) duplicates(other Origin) bool {
	return o.Kind == other.Kind && o.generator == other.generator && o.Spans == other.Spans && o.marks == other.marks
}

// doubt makes an origin doubtful, and appends the reason to its text.
func (o *Origin) doubt(reason string) {
	o.Kind = Doubtful
	o.Text += reason
}
