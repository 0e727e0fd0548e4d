package effects

import (
	"maps"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/catalog"
)

// An Op is the kind of a step.
type Op string

// The kinds of steps.
const (
	Do     Op = "do"     // runs the site with the index Site
	Branch Op = "branch" // runs one of Arms
	Loop   Op = "loop"   // runs Steps any number of times
	Scope  Op = "scope"  // runs Steps; an Exit among them continues after the scope
	Defer  Op = "defer"  // runs Steps when the scope ends
	Exit   Op = "exit"   // leaves the scope
	Leave  Op = "leave"  // leaves the innermost loop or its current iteration
)

// A Step is a node of a function's control flow. Code without a site or a jump has no step.
//
// Four fields describe the error of an Exit. If err comes from site 1 and is known not to be nil, then:
//
//	return nil            // none of the fields is set
//	return save()         // Error, and Failed is the site of save
//	return err            // Error and Fails, and Failed is [1]
//	return translate(err) // Error and Passes, and Failed is [1]
type Step struct {
	Op    Op
	Site  int    `json:",omitempty"` // the index in [Func.Sites] of the site that a Do runs
	Steps []Step `json:",omitempty"` // the body of a Loop, Scope or Defer
	Arms  []Arm  `json:",omitempty"` // the alternatives of a Branch

	// Error means that an Exit may return an error, as `return save()` does.
	Error bool `json:",omitempty"`
	// Failed lists the sites from which the error of an Exit is known to come.
	Failed []int `json:",omitempty"`
	// Fails means that an Exit surely returns an error, as `return errors.New("…")` does. In a function without an
	// error result, Fails means that the last result is false or nil.
	Fails bool `json:",omitempty"`
	// Passes means that an Exit returns the result of a call that receives a non-nil error, as in `if err != nil {
	// return translate(err) }`.
	Passes bool `json:",omitempty"`
	// Stops means that an Exit panics or ends the program.
	Stops bool `json:",omitempty"`
	// Breaks means that a Leave is a break, and not a continue.
	Breaks bool `json:",omitempty"`
}

// An Arm is one path through a branch, with its path condition on errors.
type Arm struct {
	Error  bool  `json:",omitempty"` // the arm runs only after a failure
	Failed []int `json:",omitempty"` // the sites that failed, as far as known
	// Unproved lists the sites whose error is tested by a predicate of unknown meaning, as in `if check(err)`.
	// If Failed also lists such a site, the failure is only a guess.
	Unproved []int `json:",omitempty"`
	// Succeeded lists the sites that have surely not failed, as under `if err == nil`.
	//
	// Spared is a weaker fact. Spared lists the sites that either succeeded or failed with an error that the code
	// expects, as under `if errors.Is(err, ErrExists)`.
	Succeeded, Spared []int `json:",omitempty"`
	Steps             []Step
}

// A Block is a node of a control-flow graph. The first block is the entry, and only
// the back edge of a loop leads to an earlier block.
type Block struct {
	Site  int   // the index in [Func.Sites] of the block's call, or -1 if the block calls nothing
	Next  []int // the indexes in [Func.Blocks] of the successors after a success
	Catch []int // the indexes in [Func.Blocks] of the exception handlers
}

// How says when a call runs.
type How string

// The times at which a call runs.
const (
	Now      How = ""         // at its site
	Go       How = "go"       // in a goroutine
	Deferred How = "deferred" // when the function returns
	Later    How = "later"    // when the receiver of the function value calls it
)

// A Site is a call, a channel operation, or another operation that rules look at.
type Site struct {
	Pos      evctl.Position
	Func     string           `json:",omitempty"` // the static callee; empty for a dynamic call
	Iface    *Ref             `json:",omitempty"` // the interface whose Method is called
	Method   string           `json:",omitempty"` // the name and signature of the interface method
	Called   Value            `json:",omitzero"`  // the function value that is called
	TypeArgs []string         `json:",omitempty"` // the type arguments of Func or of its receiver
	Effects  []catalog.Effect `json:",omitempty"` // the effects that the catalogue lists for the callee
	// Shape means that Effects are only a guess from the name and signature of the callee. If the body of the
	// callee is known, the body overrides the guess.
	Shape      bool                   `json:",omitempty"`
	Configured bool                   `json:",omitempty"` // Effects come from the configuration, and override the body
	Notes      map[string]string      // further facts, by the names in package note
	Roles      map[catalog.Role]Value // the arguments to which the catalogue gives a meaning
	Recv       Value                  `json:",omitzero"`
	Args       []Value                `json:",omitempty"`
	How        How                    `json:",omitempty"`
	Dropped    bool                   `json:",omitempty"` // the error of the call is discarded
	InLoop     bool                   `json:",omitempty"`
}

// Has reports whether the catalogue gives the site an effect.
func (s *Site) Has(effect catalog.Effect) bool {
	return slices.Contains(s.Effects, effect)
}

// setNote sets a note in a copy of the site's notes, because sites share the catalogue's maps.
func (s *Site) setNote(name, value string) {
	notes := map[string]string{}
	maps.Copy(notes, s.Notes)
	notes[name] = value
	s.Notes = notes
}

// setDefaultNote sets a note unless the site already has it.
func (s *Site) setDefaultNote(name, value string) {
	if _, ok := s.Notes[name]; !ok {
		s.setNote(name, value)
	}
}
