package compat

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/rules/parse"
	"github.com/evctl/evctl/internal/schema/jsonschema"
	"github.com/evctl/evctl/internal/schema/schemafile"
)

// A Result is a judgement with what it does not cover.
type Result struct {
	evctl.Judgement
	// Change is the change as it was compared: skipped versions are marked as retired.
	Change evctl.Change
	// Unchecked says why the schema, or a part of it, was not compared; "" if it was.
	Unchecked string
	Skipped   []int // published versions that are not valid schemas
}

// Check asks the decider about what can be compared, and reports what cannot: a document
// that is not a schema, and a reference that leads nowhere. It is how the commands decide.
func Check(ctx context.Context, decider evctl.Decider, change evctl.Change) (Result, error) {
	r := Result{Change: change}
	r.Change.Published = false
	named := []*evctl.Schema{change.New} // the schemas that the caller answers for
	if !change.Published {
		named = append(named, change.Old...)
	}
	for _, s := range named {
		if f, bad := unusable(s); bad {
			r.Judgement = evctl.Judgement{Verdict: evctl.Invalid, Findings: []evctl.Finding{f}}
			r.Unchecked = f.Message
			return r, nil
		}
	}
	if change.Published {
		r.supplyMissingRefs()
	}
	var err error
	r.Judgement, err = decider.Decide(ctx, r.Change)
	if err == nil && r.Verdict == evctl.Invalid && change.Published && len(change.Old) > 0 {
		err = r.retryWithoutInvalid(ctx, decider)
	}
	if err != nil {
		return Result{}, err
	}
	if r.Verdict == evctl.Invalid {
		r.Unchecked = r.Findings[0].Message
		return r, nil
	}
	for _, s := range named {
		r.addBrokenRefs(s)
	}
	return r, nil
}

// unusable reports a file that cannot be converted, or is another kind of document.
func unusable(s *evctl.Schema) (evctl.Finding, bool) {
	var f evctl.Finding
	var syntax *schemafile.Error
	if s.Format != evctl.Protobuf && json.Valid(s.Text) {
		what, other := "", false
		if s.Format == evctl.JSON {
			what, other = jsonschema.NotASchema(s)
		}
		if !other {
			return f, false
		}
		f = parse.InvalidSchema.At(evctl.Position{File: s.File}, "this file is %s, not a JSON Schema", what)
		f.Key, f.Remedy = "not-a-schema", "put the schema in a file of its own; in a repository, list this file under exclude in evctl.yaml"
	} else if _, _, err := schemafile.Decode(s.File, s.Text); errors.As(err, &syntax) {
		f = parse.InvalidSchema.At(syntax.Position, "%s", syntax.Message)
	} else {
		return f, false // the engine reports a syntax error
	}
	f.Subject = s.Subject
	return f, true
}

// supplyMissingRefs gives published JSON Schemas the documents that they refer to and
// that only the new version has.
func (r *Result) supplyMissingRefs() {
	c := &r.Change
	c.Old = slices.Clone(c.Old)
	missing := func(ref jsonschema.BrokenRef) bool { return ref.MissingDocument }
	for i, old := range c.Old {
		if old.Retired || old.Format != evctl.JSON {
			continue
		}
		if filled := withRefs(old, c.New); filled != old && slices.ContainsFunc(jsonschema.BrokenRefs(old, c.Semantics), missing) {
			c.Old[i] = filled
		}
	}
}

// skip leaves a published version out. It keeps its number.
func (r *Result) skip(i int) {
	skipped := *r.Change.Old[i]
	skipped.Retired = true
	r.Change.Old[i] = &skipped
	r.Skipped = append(r.Skipped, skipped.Version)
}

// withRefs returns old with the references that only from has; old itself if there are none.
func withRefs(old, from *evctl.Schema) *evctl.Schema {
	refs := maps.Clone(from.Refs)
	if refs == nil {
		return old
	}
	if maps.Copy(refs, old.Refs); len(refs) == len(old.Refs) {
		return old
	}
	filled := *old
	filled.Refs = refs
	return &filled
}

// retryWithoutInvalid skips the published versions that were never valid, if the new
// one is. The latest is not skipped for a reference that cannot be found, because it
// may be in use.
func (r *Result) retryWithoutInvalid(ctx context.Context, decider evctl.Decider) error {
	c := &r.Change
	var failure error
	problems := func(new *evctl.Schema, old ...*evctl.Schema) []evctl.Finding {
		j, err := decider.Decide(ctx, evctl.Change{Old: old, New: new, Mode: c.Mode, Semantics: c.Semantics})
		if failure = errors.Join(failure, err); j.Verdict != evctl.Invalid {
			return nil
		}
		return j.Findings
	}
	if own := problems(c.New); own != nil || failure != nil {
		r.Findings = own
		return failure
	}
	for i, old := range c.Old {
		if old.Retired || problems(old) == nil {
			continue
		}
		c.Old[i] = withRefs(old, c.New)
		found := problems(c.New, c.Old[i])
		unresolved := slices.ContainsFunc(found, func(f evctl.Finding) bool { return f.Rule == parse.UnresolvedRef.ID })
		if found != nil && !(unresolved && i == len(c.Old)-1) {
			r.skip(i)
		}
	}
	if failure == nil {
		r.Judgement, failure = decider.Decide(ctx, r.Change)
	}
	return failure
}

// addBrokenRefs reports the references of a JSON Schema that lead nowhere. The engine
// treats them as unknown schemas that are equal on both sides, which proves nothing
// about the documents that they mean.
func (r *Result) addBrokenRefs(s *evctl.Schema) {
	if s.Format != evctl.JSON {
		return
	}
	broken := jsonschema.BrokenRefs(s, r.Change.Semantics)
	for _, ref := range broken {
		f := parse.UnresolvedRef.At(ref.Position, "%q leads nowhere: the document has no such pointer or anchor", ref.Ref)
		f.Remedy = "correct the reference, or add the definition"
		if ref.MissingDocument {
			f = parse.UnresolvedRef.At(ref.Position, "%q was not read: no file has this path or $id, and evctl fetches nothing", ref.Ref)
			f.Remedy = "add the missing file to the repository, or correct the reference"
			r.Unchecked = cmp.Or(r.Unchecked, f.Message)
		}
		f.Subject, f.Path, f.Key = r.Change.New.Subject, ref.Pointer, ref.Ref
		r.Findings = append(r.Findings, f)
	}
	if len(broken) > 0 && r.Verdict == evctl.Compatible {
		r.Verdict = evctl.Undecided
	}
}
