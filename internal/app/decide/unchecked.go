package decide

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

// compare runs the decider on what can be compared, and records in a what cannot.
func (a *Answer) compare(ctx context.Context, decider evctl.Decider) (err error) {
	q := &a.question
	named := []*evctl.Schema{q.New} // the schemas that the caller answers for
	if !q.History {
		named = append(named, q.Old...)
	}
	for _, s := range named {
		if f, bad := unusable(s); bad {
			a.Judgement = evctl.Judgement{Verdict: evctl.Invalid, Findings: []evctl.Finding{f}}
			a.Unchecked = f.Message
			return nil
		}
	}
	if q.History {
		a.supplyMissingRefs()
	}
	if a.Judgement, err = decider.Decide(ctx, q.Change); err != nil {
		return err
	}
	if a.Verdict == evctl.Invalid && q.History && len(q.Old) > 0 {
		if err := a.retryWithoutInvalid(ctx, decider); err != nil {
			return err
		}
	}
	if a.Verdict == evctl.Invalid {
		a.Unchecked = a.Findings[0].Message
		return nil
	}
	for _, s := range named {
		a.addBrokenRefs(s)
	}
	return nil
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
func (a *Answer) supplyMissingRefs() {
	q := &a.question
	q.Old = slices.Clone(q.Old)
	missing := func(ref jsonschema.BrokenRef) bool { return ref.MissingDocument }
	for i, old := range q.Old {
		if old.Retired || old.Format != evctl.JSON {
			continue
		}
		if filled := withRefs(old, q.New); filled != old && slices.ContainsFunc(jsonschema.BrokenRefs(old, q.Semantics), missing) {
			q.Old[i] = filled
		}
	}
}

// skip leaves a published version out. It keeps its number.
func (a *Answer) skip(i int) {
	skipped := *a.question.Old[i]
	skipped.Retired = true
	a.question.Old[i] = &skipped
	a.Skipped = append(a.Skipped, skipped.Version)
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
func (a *Answer) retryWithoutInvalid(ctx context.Context, decider evctl.Decider) error {
	q := &a.question
	var failure error
	problems := func(new *evctl.Schema, old ...*evctl.Schema) []evctl.Finding {
		j, err := decider.Decide(ctx, evctl.Change{Old: old, New: new, Mode: q.Mode, Semantics: q.Semantics})
		if failure = errors.Join(failure, err); j.Verdict != evctl.Invalid {
			return nil
		}
		return j.Findings
	}
	if own := problems(q.New); own != nil || failure != nil {
		a.Findings = own
		return failure
	}
	for i, old := range q.Old {
		if old.Retired || problems(old) == nil {
			continue
		}
		q.Old[i] = withRefs(old, q.New)
		found := problems(q.New, q.Old[i])
		unresolved := slices.ContainsFunc(found, func(f evctl.Finding) bool { return f.Rule == parse.UnresolvedRef.ID })
		if found != nil && !(unresolved && i == len(q.Old)-1) {
			a.skip(i)
		}
	}
	if failure == nil {
		a.Judgement, failure = decider.Decide(ctx, q.Change)
	}
	return failure
}

// addBrokenRefs reports the references of a JSON Schema that lead nowhere. The engine
// treats them as unknown schemas that are equal on both sides, which proves nothing
// about the documents that they mean.
func (a *Answer) addBrokenRefs(s *evctl.Schema) {
	if s.Format != evctl.JSON {
		return
	}
	broken := jsonschema.BrokenRefs(s, a.question.Semantics)
	for _, ref := range broken {
		f := parse.UnresolvedRef.At(ref.Position, "%q leads nowhere: the document has no such pointer or anchor", ref.Ref)
		f.Remedy = "correct the reference, or add the definition"
		if ref.MissingDocument {
			f = parse.UnresolvedRef.At(ref.Position, "%q was not read: no file has this path or $id, and evctl fetches nothing", ref.Ref)
			f.Remedy = "add the missing file to the repository, or correct the reference"
			a.Unchecked = cmp.Or(a.Unchecked, f.Message)
		}
		f.Subject, f.Path, f.Key = a.question.New.Subject, ref.Pointer, ref.Ref
		a.Findings = append(a.Findings, f)
	}
	if len(broken) > 0 && a.Verdict == evctl.Compatible {
		a.Verdict = evctl.Undecided
	}
}
