package jsonschema

import (
	"context"
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/internal/reasonbudget"
	"github.com/evctl/evctl/compat/jsonschema/compile"
	"github.com/evctl/evctl/compat/jsonschema/logic"
	"github.com/evctl/evctl/compat/jsonschema/reasons"
	"github.com/evctl/evctl/compat/jsonschema/search"
	"github.com/evctl/evctl/compat/rules"
)

// maxReasons bounds the findings of one direction.
const maxReasons = 1000

// A comparison is one call of Engine.Compare.
type comparison struct {
	*compileCache
	caller   context.Context // whose end is an error
	ctx      context.Context // within the budget of the comparison, too
	old, new *evctl.Schema   // as given: findings name their files
	before   *cachedSchema   // the cache entry of old
	after    *cachedSchema   // the cache entry of new
	dirs     []evctl.Direction
	sem      evctl.Semantics
	verdict  evctl.Verdict
	findings []evctl.Finding
	broken   []*question // that events were found for
}

func (c *comparison) run() (evctl.Judgement, error) {
	c.verdict = evctl.Compatible
	after, err := c.compile(c.caller, c.after, c.sem, false)
	if err := c.ended(); err != nil {
		return evctl.Judgement{}, err
	}
	if err != nil {
		return c.invalid(c.new, c.after, err), nil
	}
	if faults := c.faults(c.after, c.sem); len(faults) > 0 && !c.sem.Tolerant {
		return evctl.Judgement{Verdict: evctl.Invalid, Findings: inFile(c.new, faults)}, nil
	}
	c.findings = append(c.findings, inFile(c.new, c.after.oddities(after))...)
	if len(c.dirs) == 0 {
		return evctl.Judgement{Verdict: c.verdict, Findings: c.findings}, nil
	}
	_, err = c.compile(c.caller, c.before, c.sem, false)
	if err := c.ended(); err != nil {
		return evctl.Judgement{}, err
	}
	if err != nil {
		return c.invalid(c.old, c.before, err), nil
	}
	for _, dir := range c.dirs {
		if err := c.decide(dir); err != nil {
			return evctl.Judgement{}, err
		}
	}
	if err := c.reportAll(); err != nil {
		return evctl.Judgement{}, err
	}
	if err := c.ended(); err != nil {
		return evctl.Judgement{}, err
	}
	evctl.SortFindings(c.findings)
	return evctl.Judgement{Verdict: c.verdict, Findings: c.findings}, nil
}

// A question is one direction of a comparison, compiled.
type question struct {
	*comparison
	direction      evctl.Direction
	writer, reader *evctl.Schema
	w, r           *compile.Schema
	containment

	answer    search.Answer // an event that the reader rejects
	found     reasons.Result
	proposals []*proposal
}

func (c *comparison) ask(dir evctl.Direction) (*question, error) {
	writer, reader := c.before, c.after
	if dir == evctl.Forward {
		writer, reader = reader, writer
	}
	q := &question{comparison: c, direction: dir, writer: writer.schema, reader: reader.schema}
	var err error
	if q.w, err = c.compile(c.caller, writer, c.sem, c.sem.Policy != evctl.Strict); err != nil {
		return nil, err
	}
	if q.r, err = c.compile(c.caller, reader, c.sem, false); err != nil {
		return nil, err
	}
	plain, err := c.compile(c.caller, writer, c.sem, false)
	if err != nil {
		return nil, err
	}
	q.containment = c.pose(c.ctx, c.sem.Policy, c.writing(q.w, plain), reading(q.r))
	return q, nil
}

func (c *comparison) decide(dir evctl.Direction) error {
	q, err := c.ask(dir)
	if err != nil {
		return err
	}
	a := q.search.Find(q.writes, q.reads.Not())
	if a.Status == search.Empty && q.lens != nil {
		return q.writerMustWrite()
	}
	switch a.Status {
	case search.Found:
		return q.incompatible(a)
	case search.Unknown:
		return q.undecided(a.Doubt)
	}
	return nil
}

// ended returns an error once the caller's context has ended.
func (c *comparison) ended() error {
	if err := c.caller.Err(); err != nil {
		return fmt.Errorf("compare %s with %s: %w", c.new.File, c.old.File, err)
	}
	return nil
}

func (c *comparison) worsen(v evctl.Verdict) {
	if c.verdict != evctl.Incompatible {
		c.verdict = v
	}
}

// incompatible looks for every reason.
func (q *question) incompatible(a search.Answer) error {
	q.search.Refill(reasonbudget.Steps)
	q.answer, q.found = a, reasons.Walk(reasons.Question{
		Table: q.table, Search: q.search, Writer: q.writes, Reader: q.r.Root, Text: q.w.Root, Lens: q.lens, Broken: a.Value, Limit: maxReasons,
	})
	q.isolate(q.found.Reasons[:min(len(q.found.Reasons), reasonbudget.Batch)]) // quadratic
	q.propose(q.found.Reasons)
	q.broken = append(q.broken, q)
	return nil
}

// reportAll reports the breaks of all directions, with one call to the
// verifier. The error is the end of the caller's context.
func (c *comparison) reportAll() error {
	if err := c.confirm(c.broken); err != nil {
		return err
	}
	for _, q := range c.broken {
		c.findings = slices.Grow(c.findings, len(q.proposals))
		if err := q.report(); err != nil {
			return err
		}
	}
	return nil
}

// report adds the reasons whose witness is confirmed.
func (q *question) report() error {
	reported := q.addConfirmed()
	if !reported { // no single statement of the reader explains it within the budget
		q.propose([]reasons.Reason{q.whole(q.answer)})
		if err := q.confirm([]*question{q}); err != nil {
			return err
		}
		reported = q.addConfirmed()
	}
	if !reported {
		return q.undecided(search.Doubt{Kind: search.Unproven})
	}
	switch {
	case q.found.More:
		q.more("more than %d reasons: the others were not checked", maxReasons)
	case q.found.Cut:
		if err := q.reportCut(); err != nil {
			return err
		}
	case slices.ContainsFunc(q.proposals, func(p *proposal) bool { return p.confirmed == nil }):
		q.more("there may be more reasons: %s", q.why(search.Doubt{Kind: search.Unproven}, nil))
	}
	q.verdict = evctl.Incompatible
	return nil
}

// reportCut explains a cut list by what is undecided about the events that break
// no listed reason, if the search can tell. An opaque type is reported as it is without other breaks.
func (q *question) reportCut() error {
	query := []logic.Lit{q.writes, q.reads.Not()}
	for _, r := range q.found.Reasons {
		query = append(query, r.Claim)
	}
	cause := "some keywords are undecided, or the schemas are too large"
	if a := q.search.Find(query...); a.Status == search.Unknown && a.Doubt.Atom != logic.True {
		if q.opaqueTarget(a.Doubt) != "" {
			return q.undecided(a.Doubt)
		}
		cause = q.why(a.Doubt, q.place(a.Doubt.Atom))
	}
	q.more("there may be more reasons: %s", cause)
	return nil
}

func (q *question) addConfirmed() (any bool) {
	for _, p := range q.proposals {
		if p.confirmed != nil {
			q.findings = append(q.findings, q.finding(p.reason, p.confirmed))
			any = true
		}
	}
	return any
}

// more says that the list of reasons was cut.
func (q *question) more(format string, args ...any) {
	f := rules.MoreReasons.At(q.position(nil), format, args...)
	f.Direction, f.Remedy = q.direction, "fix the listed changes, then run again"
	q.findings = append(q.findings, f)
}

// whole blames the first statement of the reader that the witness breaks.
func (q *question) whole(a search.Answer) reasons.Reason {
	parts := q.r.Root.Parts()
	for i := range parts {
		part := &parts[i]
		l := part.Lit
		if q.lens != nil {
			l = q.lens.View(l, q.root)
		}
		if q.table.Eval(l, a.Value) == logic.No {
			return reasons.Reason{Part: part, Witness: a.Value, Claim: l}
		}
	}
	return reasons.Reason{Part: &compile.Part{}, Witness: a.Value, Claim: q.reads}
}

// writerMustWrite says so if the lenient writer can write nothing at all: then
// that the reader reads everything means nothing.
func (q *question) writerMustWrite() error {
	switch a := q.written(); a.Status {
	case search.Empty:
		return q.writerEmpty()
	case search.Unknown:
		return q.undecided(a.Doubt)
	}
	return nil
}
