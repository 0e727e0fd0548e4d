package keys

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/internal/trace"
)

// This file defines the answer to the question "where does this idempotency key come from?". A good key is the same
// in all attempts of one operation, such as a payment, and differs between operations. A query is the search for
// one answer, and a store is a database or a cache.

// A Kind says where a key comes from. The order matters: a value that is computed from two values has the
// greater of their kinds. So "order-" + id is Stable, and id + uuid.NewString() is Fresh.
type Kind int

// The kinds, in rising order. An unexported kind occurs only during a query, and
// its comment names the kind that it becomes when the query ends.
const (
	// No key is known.

	Absent Kind = iota // the code sets no key
	unseen             // the code does not show the contents of the value; becomes Absent
	Empty              // the code sets the key to an empty value
	hidden             // a value that can hold a key, such as an http.Header, is built elsewhere; becomes Unknown

	// Different operations share the key.

	Constant // a constant, such as "key-1"
	setting  // a value such as a package variable; becomes Unknown

	// The key survives a repeat.

	Stable // a parameter or stored state, such as order.ID

	// The key may fail to identify the operation.

	justStored // generated and stored in this attempt; becomes Stable if a repeat looks it up, or else Doubtful
	Doubtful   // followed to a source that leaves a doubt, such as a count of rows
	Periodic   // the clock, reduced to a day or a longer period
	Unknown    // not followed to its source
	Fresh      // new in each attempt: a random source or the clock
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

// marks tell origins of one kind apart during a query: two origins with different marks are no duplicates.
type marks struct {
	readBy    trace.Ref // the call that reads a Stable key from a store; zero if there is none
	writtenBy trace.Ref // the call that writes the value to a store; set only in the list of writes (see stored.go)
	fallback  bool      // the key is an alternative to a key that is read from a store
	field     string    // the outermost field in which a search found the key
}

// MadeAt reports whether the call at a position generates or returns a fresh key.
func (o Origin) MadeAt(call evctl.Position) bool {
	return o.Position == call || slices.Contains(o.Calls, call)
}

// isRead reports whether a value is read from a store.
func (o Origin) isRead() bool { return o.Kind == Stable && o.readBy.Frame != nil }

// duplicates reports whether two origins differ at most in their description.
func (o Origin) duplicates(other Origin) bool {
	return o.Kind == other.Kind && o.generator == other.generator && o.Spans == other.Spans && o.marks == other.marks
}

// doubt makes an origin doubtful, and appends the reason to its text.
func (o *Origin) doubt(reason string) {
	o.Kind = Doubtful
	o.Text += reason
}
