package compat

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"runtime/debug"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/avro"
	"github.com/evctl/evctl/compat/jsonschema"
	"github.com/evctl/evctl/compat/protobuf"
	"github.com/evctl/evctl/compat/rules"
	"github.com/evctl/evctl/internal/files/diskcache"
	"github.com/evctl/evctl/internal/schema/sameschema"
)

// An engine compares two versions of one format.
type engine interface {
	// Compare answers the questions in dirs. Without a question it only says
	// what is wrong with new as it stands.
	Compare(ctx context.Context, old, new *evctl.Schema, dirs []evctl.Direction, sem evctl.Semantics) (evctl.Judgement, error)
	// Renames finds elements that vanish while an equal one appears beside them.
	// The error means that ctx ended.
	Renames(ctx context.Context, old, new *evctl.Schema) ([]evctl.Finding, error)
}

// A reviewer is an engine that has more to say of the last step than its renames.
type reviewer interface {
	// Review finds renames, removed events and ignored changes. The error means that ctx ended.
	Review(ctx context.Context, old, new *evctl.Schema, dirs []evctl.Direction, sem evctl.Semantics) ([]evctl.Finding, error)
}

// A Decider implements evctl.Decider. Make one with New.
type Decider struct {
	engines map[evctl.Format]engine
	json    *jsonschema.Engine
	cache   *diskcache.Cache // nil: nothing is remembered
	tool    string
	equal   sameschema.Classifier
}

var _ evctl.Decider = (*Decider)(nil)

// New returns a Decider for all formats. It is safe for concurrent use.
func New() *Decider {
	json := jsonschema.New()
	return &Decider{json: json, engines: map[evctl.Format]engine{
		evctl.JSON:     json,
		evctl.Avro:     avro.New(),
		evctl.Protobuf: protobuf.New(),
	}}
}

// Decide compares change.New with the versions that its mode names: all that
// are not retired, or the newest of them. What several versions say alike is
// one finding whose Breaks lists them, with the words and the witness of the
// newest. A change without old versions, or without a Mode, is compared with nothing:
// the verdict is compatible unless New itself is invalid.
//
// The verdict answers the question of reading alone. Findings of severity
// Error may stand beside a compatible verdict: a probable rename, say, or a
// timestamp whose unit changed, which a reader reads, but not as meant. Under the
// profile Generated these are warnings, but for the time unit.
func (d *Decider) Decide(ctx context.Context, change evctl.Change) (evctl.Judgement, error) {
	if change.Published {
		checked, err := Check(ctx, d, change)
		return checked.Judgement, err
	}
	return d.decide(ctx, change, d.prepare(change), true)
}

// decide is Decide for some of the versions compared; latest says that the
// newest of all is among them, the only one that is reviewed.
func (d *Decider) decide(ctx context.Context, change evctl.Change, versions []*evctl.Schema, latest bool) (evctl.Judgement, error) {
	m, dirs := newMerger(change.New), change.Mode.Directions()
	if len(versions) == 0 || len(dirs) == 0 {
		versions, dirs = []*evctl.Schema{change.New}, nil
	}
	var key diskcache.Key
	if d.cache != nil {
		key = d.question(change, versions, dirs, latest)
		if known, ok := d.recall(key); ok {
			return known, nil
		}
	}
	equals, with := d.equal.LastEquals(versions, change.Semantics), d.series(change)
	left, err := d.sift(ctx, change, slices.DeleteFunc(slices.Clone(versions), func(s *evctl.Schema) bool { return !slices.Contains(equals, s) }))
	judgements, shared := make([]evctl.Judgement, len(versions)), make([]evctl.Judgement, len(left))
	// The Protobuf engine does not word a finding twice, and the newest version's wording is kept.
	for i, old := range slices.Backward(versions) {
		if class := slices.Index(left, equals[i]); class >= 0 && err == nil {
			judgements[i], err = d.compare(ctx, with, old, &shared[class], change, dirs, latest && i == len(versions)-1)
		}
	}
	if err != nil {
		return evctl.Judgement{}, err
	}
	for i, old := range versions {
		m.add(old, judgements[i])
	}
	judgement := m.judgement()
	d.keep(key, judgement)
	return judgement, nil
}

// sift leaves out versions of a JSON Schema that there is nothing to say about.
// The newest stays: beside it, the new one is looked at as it stands.
func (d *Decider) sift(ctx context.Context, change evctl.Change, versions []*evctl.Schema) (_ []*evctl.Schema, err error) {
	other := func(s *evctl.Schema) bool { return s.Format != evctl.JSON }
	if d.json == nil || other(change.New) || slices.ContainsFunc(versions, other) {
		return versions, nil
	}
	last := len(versions) - 1
	defer guard(&err, versions[last], change.New)
	return append(d.json.Sift(ctx, versions[:last], change.New, change.Mode.Directions(), change.Semantics), versions[last]), nil
}

// guard turns a panic into an error: a defect of ours must not read as a verdict.
func guard(err *error, old, new *evctl.Schema) {
	if p := recover(); p != nil {
		*err = fmt.Errorf("compare %s with %s: internal error: %v\n%s", new.SchemaRef, old.SchemaRef, p, debug.Stack())
	}
}

// prepare returns the versions to compare with, and has them stay compiled.
func (d *Decider) prepare(change evctl.Change) []*evctl.Schema {
	versions, bytes := compared(change), 0
	for _, s := range versions {
		bytes += len(s.Text)
	}
	if d.json != nil {
		d.json.Keep(bytes)
	}
	return versions
}

// compared returns the versions that the mode asks about, ascending.
func compared(change evctl.Change) []*evctl.Schema {
	versions := slices.DeleteFunc(slices.Clone(change.Old), func(s *evctl.Schema) bool { return s.Retired })
	if !change.Mode.All && len(versions) > 1 {
		versions = versions[len(versions)-1:]
	}
	return versions
}

// A series compares a new version with one older version after another.
type series func(ctx context.Context, old *evctl.Schema, dirs []evctl.Direction) (evctl.Judgement, error)

func (d *Decider) series(change evctl.Change) series {
	e := d.engines[change.New.Format]
	if e, ok := e.(*protobuf.Engine); ok {
		return e.Series(change.New, change.Semantics).Compare
	}
	return func(ctx context.Context, old *evctl.Schema, dirs []evctl.Direction) (evctl.Judgement, error) {
		return e.Compare(ctx, old, change.New, dirs, change.Semantics)
	}
}

// compare asks the engine only if no version equal to old has filled shared.
func (d *Decider) compare(ctx context.Context, with series, old *evctl.Schema, shared *evctl.Judgement, change evctl.Change, dirs []evctl.Direction, newest bool) (judgement evctl.Judgement, err error) {
	new := change.New
	defer guard(&err, old, new)
	if old.Format != new.Format {
		return formatChanged(old, new), nil
	}
	e, ok := d.engines[new.Format]
	if !ok {
		return judgement, fmt.Errorf("compare %s: no engine for format %q", new.SchemaRef, new.Format)
	}
	if identical(old, new) {
		dirs, shared = nil, &evctl.Judgement{} // a reader reads what its own schema wrote
	}
	if shared.Verdict == "" || shared.Verdict == evctl.Invalid { // an invalid version is reported in its own file
		*shared, err = with(ctx, old, dirs)
	}
	if judgement = *shared; err == nil && newest && len(dirs) > 0 && judgement.Verdict != evctl.Invalid {
		var found []evctl.Finding
		if r, ok := e.(reviewer); ok {
			found, err = r.Review(ctx, old, new, dirs, change.Semantics)
		} else {
			found, err = e.Renames(ctx, old, new)
		}
		for i, f := range found {
			if f.Direction != "" && f.Severity == evctl.Error {
				judgement.Verdict = evctl.Incompatible
			} else if change.Semantics.Profile == evctl.Generated {
				found[i].Severity = min(f.Severity, evctl.Warning)
			}
		}
		judgement.Findings = slices.Concat(judgement.Findings, found)
	}
	if err != nil {
		return judgement, fmt.Errorf("compare %s with %s: %w", new.SchemaRef, old.SchemaRef, err)
	}
	return judgement, nil
}

// identical reports whether two versions say the same byte for byte, through
// all that they refer to.
func identical(a, b *evctl.Schema) bool {
	sameText := func(a, b *evctl.Schema) bool { return bytes.Equal(a.Text, b.Text) }
	return sameText(a, b) && a.Message == b.Message && maps.EqualFunc(a.Refs, b.Refs, sameText)
}

func formatChanged(old, new *evctl.Schema) evctl.Judgement {
	f := rules.FormatChanged.At(evctl.Position{File: new.File},
		"version %d is %s, the new schema is %s", old.Version, old.Format, new.Format)
	f.Key, f.Breaks = string(new.Format), []int{old.Version}
	f.Old = &evctl.OldPosition{Position: evctl.Position{File: old.File}}
	f.Remedy = "publish the event in its new format under a new subject"
	f.Witness = &evctl.Witness{Error: fmt.Sprintf("any event: bytes written as %s are not %s", old.Format, new.Format)}
	return evctl.Judgement{Verdict: evctl.Incompatible, Findings: []evctl.Finding{f}}
}
