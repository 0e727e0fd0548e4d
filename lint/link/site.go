package link

import (
	"cmp"
	"maps"
	"slices"

	"github.com/evctl/evctl/lint/effects"
)

// A Site is a call site in a function of the program.
type Site struct {
	*effects.Site
	In      *Func
	Index   int // in In.Sites
	Targets []Target
	Effects []*Effect
	// Before holds the indexes of the predecessors: the sites that may have run earlier without failing.
	Before Set
	// Turn holds the predecessors that ran in the same iteration of each loop around both sites.
	// In for { a(); b() }, b is in the Before of a, but not in its Turn.
	Turn Set
	// Arms identifies the error branches around the site, outermost first. Each branch of a function has a number.
	Arms []int
	// InTx means that the site runs in a transaction that its own function began, or will commit.
	InTx bool
	// Sends means that the site may publish an event or start a named execution, itself or through its callees.
	Sends bool
	// Relays means that the site publishes stored rows, which a crash makes it publish again.
	Relays bool

	failed     Set                // the sites whose failure leads into the error branches around this site
	unproved   Set                // the sites that may have failed: an unknown test such as isGone(err) leads here
	contrary   Set                // the predecessors that run too only if a condition changes between two tests
	candidates []Target           // the targets before narrow.go removed the methods that the receiver cannot have
	reached    map[*Func]presence // the methods that the receiver's types provide; nil if unknown
	indirect   indirectCalls      // the workers, tasks and wrapped handlers that the site causes to run
	outcomes   *siteOutcomes      // how the function ends after the site; nil until needed
}

// A Target is a function that a site may run: a callee, or a callback that is passed to the callee.
type Target struct {
	*Func
	Concrete bool // the site has no alternative to this function
	Arg      int  // the index of the argument that holds a callback; -1 for a callee
	Tx       bool // the callee runs the callback in a transaction
	Retry    bool // the callee runs the callback until it succeeds
	Apart    bool // the callee runs the callback in a goroutine that fetches messages

	loops  lifetime // of the loops in which the callee runs the callback
	listed bool     // the callback is an element of a list, which the callee may run in part
}

// noArg is the Arg of a target or an effect that belongs to the callee, and not to a callback.
const noArg = -1

func (t Target) isCallee() bool   { return t.Arg < 0 }
func (t Target) isCallback() bool { return t.Arg >= 0 }

// mayFollow reports whether the site with the index earlier may have succeeded before s, in the same loop iteration.
func (s *Site) mayFollow(earlier int) bool { return s.Turn.Has(earlier) }

// inErrorBranch reports whether the site runs only after an error, as in if err != nil { … }.
func (s *Site) inErrorBranch() bool { return len(s.Arms) > 0 }

// hasGuessedEffects reports whether the site's catalogued effects are only a guess from the callee's name and signature.
func (s *Site) hasGuessedEffects() bool { return s.Shape }

// hasTarget reports whether a function is among the targets.
func hasTarget(targets []Target, f *Func) bool {
	return slices.ContainsFunc(targets, func(t Target) bool { return t.Func == f })
}

// callees returns the targets of the site without the callbacks.
func (s *Site) callees() []Target {
	return slices.DeleteFunc(slices.Clone(s.Targets), Target.isCallback)
}

// isCatalogued reports whether the catalogue gives the site any effect.
func (s *Site) isCatalogued() bool { return len(s.Site.Effects) > 0 }

// hasUnknownCallee reports whether neither the call graph nor the catalogue knows the callee.
func (s *Site) hasUnknownCallee() bool { return len(s.Targets) == 0 && !s.isCatalogued() }

// isUnresolved reports whether the site calls an interface without a known implementation.
func (s *Site) isUnresolved() bool { return s.Iface != nil && s.hasUnknownCallee() }

// calleeKey returns the signature of the interface method that the site calls, or else the key of the function.
func (s *Site) calleeKey() string { return cmp.Or(s.Method, s.Func) }

// hasNote reports whether the summary or the catalogue gives the site a note.
func (s *Site) hasNote(name string) bool { return s.Notes[name] != "" }

// addNote gives the site a note, unless the site has a note of that name.
// Several sites share one summary, so the site gets a copy.
func (s *Site) addNote(name, value string) {
	summary := *s.Site
	summary.Notes = map[string]string{name: value}
	maps.Copy(summary.Notes, s.Notes)
	s.Site = &summary
}

// Notes that the catalogue gives to library functions, besides the notes of package note.
const (
	noteHooks     = "hooks"     // the operations whose hooks GORM runs, separated by commas
	noteModel     = "model"     // flag: the first type argument is the type of the rows
	notePool      = "pool"      // flag: the handle may be a connection pool, and not a transaction
	noteRead      = "read"      // flag: the query returns rows
	noteReply     = "reply"     // flag: the publish answers a request
	noteStatement = "statement" // the SQL that a query builder produces
)
