package compat

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/rules/parse"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/jsonschema"
	"github.com/evctl/evctl/internal/schema/schemafile"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A Result is a judgement with what it does not cover.
type Result struct {
	evctl.Judgement
	// Change is the change as it was compared: skipped versions are marked as retired.
	Change evctl.Change
	// Unchecked says why the schema, or a part of it, was not compared; "" if it was.
	Unchecked string
	Skipped   []int // published versions that never loaded: invalid, or with a reference that leads nowhere
}

// Check asks the decider about what can be compared, and reports what cannot: a document
// that is not a schema, and a reference that leads nowhere. It is how the commands decide.
func Check(ctx context.Context, decider evctl.Decider, change evctl.Change) (Result, error) {
	r := Result{Change: change}
	r.Change.Published = false
	if change.Semantics.Tolerant {
		r.Change.New = withoutDuplicates(change.New, nil)
	}
	named := []*evctl.Schema{r.Change.New} // the schemas that the caller answers for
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
	var err error
	if change.Published && len(change.Old) > 0 {
		err = r.decideLoaded(ctx, decider)
	} else {
		r.Judgement, err = decider.Decide(ctx, r.Change)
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

// unusable reports a file that cannot be converted, refers to one, or is another kind of document.
func unusable(s *evctl.Schema) (evctl.Finding, bool) {
	var f evctl.Finding
	var syntax *schemafile.Error
	if broken := unreadableRef(s); broken != nil {
		f = parse.InvalidJSON.At(broken.Position, "%s", broken.Message)
	} else if s.Format != evctl.Protobuf && json.Valid(s.Text) {
		what, other := "", false
		if s.Format == evctl.JSON {
			what, other = jsonschema.NotASchema(s)
		}
		if !other {
			return f, false
		}
		f = parse.InvalidSchema.At(evctl.Position{File: s.File}, "this file is %s, not a JSON Schema", what)
		f.Key, f.Remedy = "not-a-schema", "put the schema in a file of its own; in a repository, list this file under exclude in evctl.yaml"
		if discover.KindOf(s.File, s.Text).HasMessages() {
			f.Remedy = fmt.Sprintf("add {path: %q} to schemas in evctl.yaml, without a subject: each message is one", s.File)
		}
	} else if _, _, err := schemafile.Decode(s.File, s.Text); errors.As(err, &syntax) {
		f = parse.InvalidSchema.At(syntax.Position, "%s", syntax.Message)
	} else {
		return f, false // the engine reports a syntax error
	}
	f.Subject = s.Subject
	return f, true
}

// unreadableRef returns the first syntax error in the documents that a JSON Schema refers
// to, or nil. The engine would treat such a document as unknown.
func unreadableRef(s *evctl.Schema) *jsondoc.Error {
	for _, name := range slices.Sorted(maps.Keys(s.Refs)) {
		var syntax *jsondoc.Error
		if ref := s.Refs[name]; s.Format == evctl.JSON && !json.Valid(ref.Text) {
			if _, err := jsondoc.Parse(ref.File, ref.Text); errors.As(err, &syntax) {
				return syntax
			}
		}
	}
	return nil
}

// addBrokenRefs reports the references of a JSON Schema that lead nowhere. The engine
// treats them as unknown schemas that are equal on both sides, which proves nothing
// about the documents that they mean. Only for an opaque reference is that enough.
func (r *Result) addBrokenRefs(s *evctl.Schema) {
	if s.Format != evctl.JSON {
		return
	}
	broken := slices.DeleteFunc(jsonschema.BrokenRefs(s, r.Change.Semantics), func(ref jsonschema.BrokenRef) bool {
		document, _, _ := strings.Cut(ref.URI, "#")
		return slices.Contains(s.Opaque, document)
	})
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
