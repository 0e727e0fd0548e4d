package reasons

import (
	"cmp"

	"github.com/evctl/evctl/compat/jsonschema/compile"
	"github.com/evctl/evctl/compat/jsonschema/logic"
	"github.com/evctl/evctl/compat/jsonschema/search"
)

// A branch is a sub-schema of the reader that holds for some values only, in a
// union or under a condition, and that the writer has in another form.
type branch struct {
	of     Reason    // the statement that it stands in
	writer Location  // of the other form
	unless logic.Lit // the statement holds, or the value is not of the writer's branch
	says   logic.Lit // the writer's branch; True if it is not written as one
}

// Writer returns what the writer's text says of the values that the first steps
// of the reason's path lead to, in the branches that the reason stands in.
func (r Reason) Writer(root *compile.Site, steps int) Location {
	for b := r.in; b != nil; b = b.of.in {
		if from := len(b.of.Path); from <= steps {
			return b.writer.along(r.Path[from:steps])
		}
	}
	return Locate(root, r.Path[:steps])
}

// Outer returns the statement in one of whose branches the reason stands, if it
// does, with the same witness.
func (r Reason) Outer() (Reason, bool) {
	if r.in == nil {
		return Reason{}, false
	}
	outer := r.in.of
	outer.Witness = r.Witness
	return outer, true
}

// explain tells what breaks inside the branches of a statement, and the statement
// itself if some event breaks it in another way.
func (w *walker) explain(l lead) {
	whole, says := l.at.reason(l.part, l.claim, nil), w.view(l.part.Lit, l.at)
	explained := []logic.Lit{says}
	for _, p := range w.pairs(whole) {
		if w.More || w.Search.Ended() {
			break
		}
		if own := w.view(p.reader.Lit, l.at); w.enter(p, own, &branch{whole, p.inside(), w.Table.Or(says, p.writer.Lit.Not()), logic.True}, l.at) {
			explained = append(explained, w.Table.And(p.writer.Lit, own.Not()))
		}
	}
	if len(explained) > 1 {
		l.claim, l.at.broken = w.wrap(w.Table.Or(explained...), l.at), nil
	}
	ask := w.ask
	if l.at.broken != nil {
		ask = w.find
	}
	if witness := cmp.Or(ask(l.at, l.claim).Value, l.at.broken); witness != nil {
		w.report(l.part, l.at, l.claim, witness)
	}
}

// pairs is Reason.pairs. A writer without a union is one branch, if the reader's
// has only null beside that.
func (w *walker) pairs(r Reason) []pair {
	if !hasBranches(r.Part) {
		return nil
	}
	there := r.Writer(w.Text, len(r.Path))
	if !there.Whole {
		return nil
	}
	if only := r.site.Nullable(); only != nil && only.Keyword == r.Part.Keyword && !there.Has("anyOf") && !there.Has("oneOf") {
		return []pair{{only, &compile.Part{Lit: w.Table.Type(logic.Null).Not()}, there, true}}
	}
	return r.pairs(there)
}

// enter looks for reasons in a branch, which says own of what the reader sees.
// Branches without a value in common are no pair, unless they are about the same.
func (w *walker) enter(p pair, own logic.Lit, b *branch, at position) bool {
	if !p.sure && w.Search.Find(p.writer.Lit, p.reader.Lit).Status != search.Found {
		return false
	}
	if p.writer.Sub != nil {
		b.says = p.writer.Lit
	}
	at.in, at.given = b, at.given.with(w.Table, p.writer.Lit)
	if claim := w.wrap(own, at); !w.breaks(at, claim) {
		at.broken = w.ask(at, claim).Value
	}
	return at.broken != nil && w.descend(p.reader, at)
}
