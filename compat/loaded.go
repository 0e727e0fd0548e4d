package compat

import (
	"bytes"
	"context"
	"errors"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/rules"
	"github.com/evctl/evctl/internal/schema/jsonschema"
	"github.com/evctl/evctl/internal/schema/protobuf"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// decideLoaded compares with the published versions that loaded, and skips the others.
// Finding out takes a parse of each, so a long history is searched only if the newest
// version or a finding gives a cause. A version with a fault that common libraries accept,
// such as a duplicate key, counts as loaded.
func (r *Result) decideLoaded(ctx context.Context, decider evctl.Decider) (err error) {
	c := &r.Change
	published := make([]*evctl.Schema, len(c.Old))
	for i, old := range c.Old {
		published[i] = withOpaque(ctx, old, c.New.Opaque)
	}
	c.Old = slices.Clone(published)
	equals := published // a version with a later equal has no broken reference, which saves the search
	if d, ok := decider.(*Decider); ok && c.New.Format == evctl.JSON && len(c.New.Refs) > 0 {
		equals = d.equal.LastEquals(published, c.Semantics)
	}
	mayDangle := func(i int) bool { return !c.Old[i].Retired && (equals[i] == published[i] || len(c.Old[i].Opaque) > 0) }
	for i, old := range published {
		if mayDangle(i) && withRefs(old, c.New) != old && lacksDocument(old, c.Semantics) {
			c.Old[i] = withRefs(old, c.New)
		}
	}
	dangles := func(i int) bool { return mayDangle(i) && r.dangles(published[i]) && r.dangles(c.Old[i]) }
	for i := len(published) - 1; i >= 0 && (c.Old[i].Retired || dangles(i)); i-- {
		r.skip(i)
	}
	if r.Judgement, err = decider.Decide(ctx, *c); err != nil {
		return err
	}
	cause := r.Verdict == evctl.Invalid
	if cause || slices.ContainsFunc(r.Findings, func(f evctl.Finding) bool { return f.Rule == rules.Undecided.ID }) {
		read := make([]*evctl.Schema, len(published))
		for i, old := range published {
			read[i] = withoutDuplicates(old, c.New.Refs)
		}
		if !slices.Equal(read, published) {
			c.Old, r.Skipped = read, nil
			return r.decideLoaded(ctx, decider)
		}
	}
	for i := range published {
		cause = cause || r.names(published[i].Version) && dangles(i)
	}
	if !cause {
		return nil
	}
	invalid := func(s *evctl.Schema) []evctl.Finding {
		j, failure := decider.Decide(ctx, evctl.Change{New: s, Mode: c.Mode, Semantics: c.Semantics})
		if err = errors.Join(err, failure); j.Verdict != evctl.Invalid {
			return nil
		}
		return j.Findings
	}
	if own := invalid(c.New); own != nil || err != nil {
		r.Findings = own
		return err
	}
	for i, old := range published {
		if dangles(i) {
			r.skip(i)
		} else if !c.Old[i].Retired && invalid(old) != nil {
			if c.Old[i] = withRefs(old, c.New); r.rejects(ctx, decider, c.Old[i]) {
				r.skip(i)
			}
		}
	}
	if err == nil {
		r.Judgement, err = decider.Decide(ctx, *c)
	}
	return err
}

// withoutDuplicates returns a published schema as common parsers read it: of the members
// with one name, the last counts. The result is s itself if no document has such members.
// A document that is the same in kept stays as it is, and so equal on both sides.
func withoutDuplicates(s *evctl.Schema, kept map[string]*evctl.Schema) *evctl.Schema {
	if s.Format == evctl.Protobuf {
		return s
	}
	read, changed := *s, false
	read.Text, changed = jsondoc.KeepLast(s.Text)
	read.Refs = maps.Clone(s.Refs)
	copies := map[*evctl.Schema]*evctl.Schema{} // a document may have several names
	for name, ref := range s.Refs {
		if kept[name] != nil && bytes.Equal(kept[name].Text, ref.Text) {
			continue
		}
		if text, differs := jsondoc.KeepLast(ref.Text); differs {
			if copies[ref] == nil {
				copies[ref] = new(*ref)
				copies[ref].Text = text
			}
			read.Refs[name], changed = copies[ref], true
		}
	}
	if !changed {
		return s
	}
	return &read
}

// rejects reports whether an engine refuses a schema as a published version, which may
// have faults that a new one must not have.
func (r *Result) rejects(ctx context.Context, decider evctl.Decider, old *evctl.Schema) bool {
	c := r.Change
	c.Old = []*evctl.Schema{old}
	j, err := decider.Decide(ctx, c)
	return err == nil && j.Verdict == evctl.Invalid // the last question repeats an error
}

// names reports whether a finding is about a published version.
func (r *Result) names(version int) bool {
	return slices.ContainsFunc(r.Findings, func(f evctl.Finding) bool {
		return slices.Contains(f.Breaks, version) || f.Old != nil && f.Old.Version == version
	})
}

// skip leaves a published version out. It keeps its number.
func (r *Result) skip(i int) {
	if skipped := *r.Change.Old[i]; !skipped.Retired {
		skipped.Retired = true
		r.Change.Old[i] = &skipped
		r.Skipped = append(r.Skipped, skipped.Version)
	}
}

// withRefs returns old with the references that only from has; old itself if there are none.
// A document that arrives with a change may have been in use outside the repository.
func withRefs(old, from *evctl.Schema) *evctl.Schema {
	refs := map[string]*evctl.Schema{}
	maps.Copy(refs, from.Refs)
	if maps.Copy(refs, old.Refs); len(refs) == len(old.Refs) {
		return old
	}
	filled := *old
	filled.Refs = refs
	return &filled
}

// withOpaque returns old without the documents that are opaque in the new version; old itself
// if there are none. A remote registry has the dependencies that the repository lacks.
func withOpaque(ctx context.Context, old *evctl.Schema, opaque []string) *evctl.Schema {
	if !slices.ContainsFunc(opaque, func(name string) bool { return old.Refs[name] != nil }) {
		return old
	}
	reduced := *old
	reduced.Refs = maps.Clone(old.Refs)
	for _, name := range opaque {
		delete(reduced.Refs, name)
	}
	reduced.Opaque = slices.Concat(old.Opaque, opaque)
	if old.Format == evctl.Protobuf { // the old version may use other types of these imports
		reduced.Opaque = protobuf.OpaqueTypes(ctx, reduced)
	}
	return &reduced
}

func brokenRefs(s *evctl.Schema, sem evctl.Semantics) []jsonschema.BrokenRef {
	if s.Format != evctl.JSON {
		return nil // the engine calls the schema invalid
	}
	return jsonschema.BrokenRefs(s, sem)
}

func lacksDocument(s *evctl.Schema, sem evctl.Semantics) bool {
	return slices.ContainsFunc(brokenRefs(s, sem), func(ref jsonschema.BrokenRef) bool { return ref.MissingDocument })
}

// dangles reports whether a published version uses a reference that no validator could
// follow. A reference that the new version keeps does not count: the engine compares the rest.
func (r *Result) dangles(old *evctl.Schema) bool {
	c := r.Change
	return unreadableRef(old) != nil || slices.ContainsFunc(brokenRefs(old, c.Semantics), func(ref jsonschema.BrokenRef) bool {
		kept := func(own jsonschema.BrokenRef) bool { return own.Ref == ref.Ref && !own.Unused }
		address, _, _ := strings.Cut(ref.URI, "#")
		isOutside := slices.Contains(old.Opaque, address) || r.leadsOutside(ref)
		return !ref.Unused && !isOutside && !slices.ContainsFunc(brokenRefs(c.New, c.Semantics), kept)
	})
}

// leadsOutside reports whether a validator may have fetched a missing document. That holds
// for a URL, and for a path below an $id, unless the repository supplies that host's documents.
func (r *Result) leadsOutside(ref jsonschema.BrokenRef) bool {
	target, err := url.Parse(ref.URI)
	if !ref.MissingDocument || err != nil || target.Host == "" && target.Opaque == "" || target.Scheme == "file" {
		return false
	}
	if written, err := url.Parse(ref.Ref); err != nil || written.IsAbs() || written.Host != "" {
		return true
	}
	for _, s := range append(slices.Clip(r.Change.Old), r.Change.New) {
		for uri := range s.Refs {
			if strings.HasPrefix(uri, target.Scheme+"://"+target.Host+"/") {
				return false
			}
		}
	}
	return true
}
