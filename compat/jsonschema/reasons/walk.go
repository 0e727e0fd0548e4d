package reasons

import (
	"iter"
	"slices"
	"strings"

	"github.com/evctl/evctl/compat/jsonschema/compile"
	"github.com/evctl/evctl/compat/jsonschema/lenient"
	"github.com/evctl/evctl/compat/jsonschema/logic"
	"github.com/evctl/evctl/compat/jsonschema/search"
	"github.com/evctl/evctl/compat/jsonschema/value"
)

// A Question is what a writer may write against what a reader reads.
type Question struct {
	Table  *logic.Table
	Search *search.Search
	Writer logic.Lit
	Reader *compile.Site
	Text   *compile.Site // the writer's, to list its values and names by
	Lens   *lenient.Lens // nil under the strict policy
	Broken *value.Value  // an event that the reader rejects
	Limit  int           // reasons at most
}

// A Reason is one statement of the reader that an event of the writer breaks.
type Reason struct {
	Part    *compile.Part
	Trail   []*compile.Part // the statements that lead to Part, from the root
	Path    []compile.Step  // the values that Part speaks of, from the root
	Witness *value.Value
	Claim   logic.Lit    // what the witness breaks
	Value   *value.Value // the value in question, of enum and const
	Name    string       // the property in question, where a schema closes an object
	// Repeated is set if events break Part at further paths, which have no reason of their own.
	Repeated bool
	use      use
	site     *compile.Site // of Part
	in       *branch       // the innermost one on the way
}

// Result is all that a walk finds.
type Result struct {
	Reasons []Reason
	More    bool // the limit on reasons cut the list
	Cut     bool // the limit on visits did, the end of the search, or an undecided statement
}

// Walk lists the reasons. It follows references breadth first, so that each is
// told at its shortest path.
func Walk(q Question) Result {
	w := &walker{Question: q, reported: map[use]bool{}, repeated: map[use]bool{}, known: map[*compile.Part]bool{}, visited: map[visit]bool{}, met: map[meeting]int{}}
	var root lenient.Place
	if q.Lens != nil {
		root = q.Lens.Root()
	}
	w.site(q.Reader, position{
		place: root, writer: []logic.Lit{q.Writer}, types: logic.True, given: given{}.with(q.Table, q.Writer), broken: q.Broken,
	})
	for ; len(w.leads) > 0 && !w.More; w.leads = w.leads[1:] {
		w.follow(w.leads[0])
	}
	for ; len(w.later) > 0 && !w.More && !w.Search.Ended(); w.later = w.later[1:] {
		w.reportCandidate(w.later[0])
	}
	for i, r := range w.Reasons {
		w.Reasons[i].Repeated = w.repeated[r.use]
	}
	w.Cut = w.Cut || w.Search.Ended()
	return w.Result
}

type walker struct {
	Question
	Result
	later    []candidate            // of statements that are told once: others come first
	leads    []lead                 // to members and items, not followed yet
	reported map[use]bool           // statements that are reasons already, at another path
	repeated map[use]bool           // those of them that are broken again
	known    map[*compile.Part]bool // statements that are broken at some path

	visited map[visit]bool // sites by whether an event breaks them; true while under way
	visits  int
	met     map[meeting]int // how often
}

// A use is a statement and, if it stands in another document, the reference that
// leads there: each pins a version, and is changed by itself.
type use struct{ part, exit *compile.Part }

// A visit is one site at one path, for one writer: however many references
// lead there, it breaks in one way.
type visit struct {
	site  *compile.Site
	claim logic.Lit // what the site says at the path
	types logic.Lit // what the walk has added to the writer
}

// maxVisits bounds the sites at paths that one walk asks about: the paths of a
// schema may double with every level.
const maxVisits = 5_000

// A position is a site at a path, and the writer whose events are in question.
type position struct {
	place  lenient.Place
	path   []compile.Step
	trail  []*compile.Part
	writer []logic.Lit
	types  logic.Lit    // what writer adds to the question's
	given  given        // what the writer says of the values at path, as it stands
	broken *value.Value // an event that breaks what led here
	site   *compile.Site
	in     *branch       // the innermost one on the way
	only   []logic.Lit   // for each step of path, what holds of the value that it leaves; empty under the strict policy
	exit   *compile.Part // by which the way left the reader's own text, if it has
}

// maxUnfold bounds how often a recursive schema is walked inside itself: what
// breaks deeper down breaks the same statements.
const maxUnfold = 2

// times returns how often the way to the position comes to a site.
func (at position) times(s *compile.Site) (n int) {
	for _, part := range at.trail {
		if part.Sub == s {
			n++
		}
	}
	return n
}

// site reports whether an event breaks the site's schema.
func (w *walker) site(s *compile.Site, at position) bool {
	if at.times(s) > maxUnfold {
		return true
	}
	if w.visits++; w.visits > maxVisits || w.Search.Ended() {
		return w.cut()
	}
	v := visit{s, w.claim(s.Lit, at), at.types}
	if broken, ok := w.visited[v]; ok {
		return broken
	}
	w.visited[v] = true
	at.site = s
	broken := w.statements(s, at)
	w.visited[v] = broken
	return broken
}

// statements reports whether an event breaks one of the site's statements.
func (w *walker) statements(s *compile.Site, at position) (broken bool) {
	unions := logic.True // that are broken
	for part := range inOrder(s.Parts()) {
		says := part.Lit
		if part.Keyword != "required" { // if the reader drops a required name, the tag is to blame
			says = w.view(says, at)
		}
		if part.Keyword == "" || w.follows(at.given, says) {
			continue
		}
		if w.More || w.Search.Ended() {
			return w.More || w.cut() || broken
		}
		if unions != logic.True && strings.HasPrefix(part.Keyword, "unevaluated") { // a branch that fails evaluates nothing
			says = w.Table.Or(says, unions.Not())
		}
		l := lead{part, at, w.wrap(says, at)}
		if !w.take(l) {
			continue
		}
		broken = true
		switch {
		case isUnion(part):
			unions = w.Table.And(unions, says)
		case part.Keyword == "type": // whatever else breaks must break events of the right type
			at.writer = append(slices.Clip(at.writer), l.claim)
			at.types = w.Table.And(at.types, l.claim)
		}
	}
	return broken
}

// A lead is a statement at a position, and what it claims of the whole event.
type lead struct {
	part  *compile.Part
	at    position
	claim logic.Lit
}

// take reports whether an event breaks the statement, and has it followed if so.
// An undecided statement is no reason, but marks the list as cut.
func (w *walker) take(l lead) bool {
	if !w.breaks(l.at, l.claim) {
		if w.known[l.part] && l.at.times(l.at.site) > 1 { // in a schema inside itself
			return false
		}
		if l.at.broken = w.ask(l.at, l.claim).Value; l.at.broken == nil {
			return false
		}
	}
	if w.known[l.part] = true; l.part.Step.Here() || !l.part.Sub.MayRefer() {
		w.follow(l)
	} else {
		w.leads = append(w.leads, l)
	}
	return true
}

// follow looks for reasons below a broken statement; without any it is one itself.
func (w *walker) follow(l lead) {
	if u := (use{l.part, l.at.exit}); w.reported[u] {
		w.repeated[u] = true
	} else if l.part.Sub == nil || !w.descend(l.part, l.at) {
		w.explain(l)
	}
}

// breaks reports whether the event that led to the position breaks the claim,
// too: then that takes no search.
func (w *walker) breaks(at position, claim logic.Lit) bool {
	return w.Table.Eval(claim, at.broken) == logic.No && w.Table.Eval(at.types, at.broken) == logic.Yes
}

// cut ends the walk. Without a reason so far it has the statement above told,
// the last one that is known to be broken.
func (w *walker) cut() (told bool) {
	w.Cut = true
	return len(w.Reasons) > 0
}

// inOrder lists the statements, type first: it explains most.
func inOrder(parts []compile.Part) iter.Seq[*compile.Part] {
	return func(yield func(*compile.Part) bool) {
		for _, first := range [...]bool{true, false} {
			for i := range parts {
				if (parts[i].Keyword == "type") == first && !yield(&parts[i]) {
					return
				}
			}
		}
	}
}

// find looks for an event of the writer that breaks the claim.
func (w *walker) find(at position, claim logic.Lit) search.Answer {
	return w.Search.Find(append(slices.Clone(at.writer), claim.Not())...)
}

// ask is find for a claim that no reason covers if the answer is unknown.
func (w *walker) ask(at position, claim logic.Lit) search.Answer {
	a := w.find(at, claim)
	w.Cut = w.Cut || a.Status == search.Unknown
	return a
}

// claim states that a literal holds at the position, for the whole event.
func (w *walker) claim(l logic.Lit, at position) logic.Lit { return w.wrap(w.view(l, at), at) }

// view is what a literal says of values as the reader sees them.
func (w *walker) view(l logic.Lit, at position) logic.Lit {
	if w.Lens == nil {
		return l
	}
	return w.Lens.View(l, at.place)
}

// wrap states that a literal holds at the position, of values that take its branches.
func (w *walker) wrap(l logic.Lit, at position) logic.Lit {
	for depth, b := len(at.path), at.in; ; depth-- {
		for ; b != nil && len(b.of.Path) == depth; b = b.of.in {
			l = w.Table.Or(l, b.unless)
		}
		if depth == 0 {
			return l
		}
		if l = at.path[depth-1].Wrap(w.Table, l); w.Lens != nil && at.only[depth-1] != logic.True {
			l = w.Table.Or(l, at.only[depth-1].Not())
		}
	}
}

// descend looks for reasons in the part's sub-schema, which the event breaks.
func (w *walker) descend(part *compile.Part, at position) bool {
	at.trail = append(slices.Clip(at.trail), part)
	if part.Sub.Doc == w.Reader.Doc {
		at.exit = nil
	} else if at.exit == nil {
		at.exit = part
	}
	if part.Step.Here() {
		return w.familiar(part.Sub, at) || w.site(part.Sub, at)
	}
	if w.Lens == nil {
		at.path = append(slices.Clip(at.path), part.Step)
		at.given = at.given.below(w.Table, part.Step)
		return w.site(part.Sub, at)
	}
	found := map[lenient.Place]bool{} // where something breaks it breaks alike, whatever the name that leads there
	outer, only, given := at.path, at.only, at.given
	for _, below := range w.below(part.Step, at.place) {
		if found[below.Place] {
			continue
		}
		step := compile.Step{Region: below.Region, Items: part.Step.Items, From: below.From, To: below.To}
		at.path, at.place = append(slices.Clip(outer), step), below.Place
		at.only, at.given = append(slices.Clip(only), below.Only), given.below(w.Table, step)
		if w.reaches(at, below.Only) && w.site(part.Sub, at) {
			found[below.Place] = true
		}
	}
	return len(found) > 0
}

// reaches reports whether an event comes to the members of objects that satisfy only.
// Most cases of a tag contradict the branch alone, which is a much smaller search.
func (w *walker) reaches(at position, only logic.Lit) bool {
	if only == logic.True {
		return true
	}
	if b := at.in; b != nil && len(b.of.Path) == len(at.path)-1 && w.Search.Find(b.says, only).Status == search.Empty {
		return false
	}
	return w.ask(at, w.wrap(logic.False, at)).Value != nil
}

func (w *walker) below(s compile.Step, at lenient.Place) []lenient.Part {
	if s.Items {
		return w.Lens.Items(at, s.From, s.To)
	}
	return w.Lens.Members(at, s.Region)
}
