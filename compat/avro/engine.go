package avro

import (
	"context"
	"errors"
	"sync"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/rules"
	model "github.com/evctl/evctl/internal/schema/avro"
)

// An Engine compares Avro schemas. It keeps nothing between calls.
type Engine struct{}

// New returns an Engine.
func New() *Engine { return &Engine{} }

// Compare resolves new against old in the directions asked for. Both policies
// are one for Avro: a reader ignores fields it does not know.
func (*Engine) Compare(ctx context.Context, old, new *evctl.Schema, dirs []evctl.Direction, sem evctl.Semantics) (evctl.Judgement, error) {
	n, invalid := readNew(new)
	if sem.Tolerant && n != nil {
		invalid = nil
	}
	o, invalidOld := read(old)
	if invalid = append(invalid, invalidOld...); len(invalid) > 0 {
		return evctl.Judgement{Verdict: evctl.Invalid, Findings: invalid}, nil
	}
	judgement := evctl.Judgement{Verdict: evctl.Compatible, Findings: notes(n)}
	types := pairTypes(o, n)
	for _, dir := range dirs {
		r := newResolver(ctx, dir, types)
		r.generated = sem.Profile == evctl.Generated
		if err := r.run(); err != nil {
			return evctl.Judgement{}, err
		}
		judgement.Findings = append(judgement.Findings, r.findings...)
		judgement.Verdict = worse(judgement.Verdict, r.verdict)
	}
	nameElements(judgement.Findings, o)
	evctl.SortFindings(judgement.Findings)
	return judgement, nil
}

// nameElements adds the names of their types and fields to the old positions of findings.
func nameElements(findings []evctl.Finding, old *model.Schema) {
	names := sync.OnceValue(old.PlaceNames)
	for _, f := range findings {
		if f.Old != nil {
			f.Old.Element = names()[model.Place{Path: f.Old.Path, Position: f.Old.Position}]
		}
	}
}

func worse(a, b evctl.Verdict) evctl.Verdict {
	if a == evctl.Incompatible || b == evctl.Compatible {
		return a
	}
	return b
}

// Renames finds fields that vanish from a record while an equal one appears
// beside them, unless an alias says that this is a rename. It also finds the symbols that
// now read as their enum's default. The error means that ctx ended.
func (*Engine) Renames(ctx context.Context, old, new *evctl.Schema) ([]evctl.Finding, error) {
	n, invalid := read(new)
	o, invalidOld := read(old)
	if len(invalid)+len(invalidOld) > 0 {
		return nil, nil
	}
	r := newResolver(ctx, evctl.Backward, pairTypes(o, n))
	var findings []evctl.Finding
	if err := r.resolveAll(); errors.Is(err, errSteps) {
		f := rules.MoreReasons.At(r.newFile.Position, "the schemas are too large to check every field for a rename")
		f.Key, f.Remedy = "renames", "check manually that no field was renamed, and accept the change"
		findings = append(findings, f)
	} else if err != nil {
		return nil, err
	}
	findings = append(findings, allRenames(r.records)...)
	warned := map[*model.Type]bool{} // an old enum may meet many new ones, which would multiply its warnings
	for _, p := range r.defaulted {
		if !warned[p.writer] {
			warnings := r.defaultedSymbols(p.writer, p.reader)
			findings, warned[p.writer] = append(findings, warnings...), len(warnings) > 0
		}
	}
	nameElements(findings, o)
	evctl.SortFindings(findings)
	return findings, nil
}

// pair is a question: does the reader read what the writer wrote?
type pair struct{ reader, writer *model.Type }
