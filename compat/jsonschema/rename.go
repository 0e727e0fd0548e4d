package jsonschema

import (
	"context"
	"slices"
	"strconv"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/internal/disguise"
	"github.com/evctl/evctl/compat/jsonschema/compile"
	"github.com/evctl/evctl/compat/jsonschema/logic"
	"github.com/evctl/evctl/compat/jsonschema/reasons"
	"github.com/evctl/evctl/compat/rules"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
	"github.com/evctl/evctl/internal/text/newvalue"
	"github.com/evctl/evctl/internal/text/suggest"
)

// renames pairs the properties that vanish with those that appear beside them.
func renames(ctx context.Context, old, new *evctl.Schema, before, after *compile.Schema) []evctl.Finding {
	r := newRenamer(ctx, old, new, before, after)
	r.compare(before.Root, after.Root)
	r.reportDisguised()
	if r.work > maxRenameWork {
		f := rules.MoreReasons.At(evctl.Position{File: new.File}, "the schemas are too large to check every property for a rename")
		f.Key, f.Remedy = "renames", "check manually that no property was renamed, and accept the change"
		r.findings = append(r.findings, f)
	}
	return r.findings
}

// mayRename reports whether a property vanishes while another one appears,
// whatever they allow. It may be asked of schemas compiled for any policy.
func mayRename(ctx context.Context, before, after *compile.Schema) bool {
	r := &renamer{ctx: ctx, seen: map[[2]*compile.Site]bool{}, glance: true}
	r.compare(before.Root, after.Root)
	return r.lone.MayPair() || r.work > maxRenameWork
}

type renamer struct {
	ctx           context.Context
	old, new      *evctl.Schema
	main, oldMain *jsondoc.Document
	seen          map[[2]*compile.Site]bool
	work          int // statements looked at
	findings      []evctl.Finding
	near          *compile.Site // the last one on the way that stands in main

	place   *disguise.Place // of the object that is compared
	lone    disguise.Search[loneProperty]
	renamed map[*compile.Site]bool // the schemas of the reported properties

	glance bool // see mayRename
}

func newRenamer(ctx context.Context, old, new *evctl.Schema, before, after *compile.Schema) *renamer {
	return &renamer{ctx: ctx, old: old, new: new, main: after.Root.Doc, oldMain: before.Root.Doc, seen: map[[2]*compile.Site]bool{}, renamed: map[*compile.Site]bool{}}
}

// maxRenameWork bounds the statements that one search for renames looks at:
// schemas that refer to themselves may pair each place with every other.
const maxRenameWork = 1_000_000

func (r *renamer) compare(before, after *compile.Site) {
	pair := [2]*compile.Site{before, after}
	isAnswered := r.glance && r.lone.MayPair()
	if before.Lit == after.Lit || isAnswered || r.seen[pair] || r.work > maxRenameWork || r.ctx.Err() != nil {
		return
	}
	defer r.enter(pair)()
	was, is := reasons.Start(before), reasons.Start(after)
	r.members(was, is.Children())
	r.collect(was, is)
	branches, work := reasons.Branches(was, is, maxRenameWork-r.work)
	r.work += work
	for _, b := range branches {
		r.compare(b[0], b[1])
	}
}

// descend compares what two statements say of a member or an item.
func (r *renamer) descend(was, is *compile.Part) {
	outer := r.place
	if was.Keyword == "properties" {
		r.place = &disguise.Place{In: outer, Name: was.Name}
	}
	r.compare(was.Sub, is.Sub)
	r.place = outer
}

// enter marks a pair as seen, and returns the function that leaves it.
func (r *renamer) enter(pair [2]*compile.Site) (leave func()) {
	outer := r.near
	if r.seen[pair] = true; pair[1].Doc == r.main {
		r.near = pair[1]
	}
	return func() { r.near = outer }
}

// kept reports whether all that was is there in the same order, as it mostly is, and compares it.
func (r *renamer) kept(was, is []*compile.Part) bool {
	for _, p := range was {
		i := slices.IndexFunc(is, func(q *compile.Part) bool { return q.Step == p.Step || isRest(p) && isRest(q) })
		if i < 0 {
			return false
		}
		r.descend(p, is[i])
		is = is[i+1:]
	}
	return true
}

func isRest(p *compile.Part) bool { return p.Keyword == "additionalProperties" }

func (r *renamer) members(object reasons.Location, now []*compile.Part) {
	was := object.Children()
	if r.work += len(was) + len(now) + 1; r.kept(was, now) {
		return
	}
	is := childrenOf(now)
	var candidates map[logic.Lit][]*compile.Part
	var unpaired []*compile.Part
	for _, gone := range was {
		same, ok := is.like(gone)
		if !ok && candidates == nil {
			candidates = is.without(childrenOf(was))
		}
		switch {
		case ok:
			r.descend(gone, same)
		case gone.Keyword == "properties" && !r.glance:
			if list := candidates[gone.Sub.Lit]; len(list) > 0 {
				i := nearest(gone.Name, list)
				r.report(rules.ProbableRename, "property %q was probably renamed to %q", gone, list[i])
				candidates[gone.Sub.Lit] = slices.Delete(list, i, i+1)
			} else {
				unpaired = append(unpaired, gone)
			}
		}
	}
	if len(unpaired) > 0 {
		left := map[*compile.Part]bool{}
		for _, list := range candidates {
			for _, p := range list {
				left[p] = true
			}
		}
		r.likelyRenames(object, unpaired, slices.DeleteFunc(now, func(p *compile.Part) bool { return !left[p] }))
	}
}

// nearest returns the property whose name takes the fewest edits, the first of
// equals. Of many it looks at some only.
func nearest(name string, among []*compile.Part) int {
	best, edits := 0, -1
	for i, p := range among[:min(len(among), maxAlike)] {
		if len(among) == 1 || len(p.Name)+len(name) > maxNames || edits >= 0 && max(len(name)-len(p.Name), len(p.Name)-len(name)) >= edits {
			continue
		}
		if d := suggest.Distance(name, p.Name); edits < 0 || d < edits {
			best, edits = i, d
		}
	}
	return best
}

// Bounds on the names that are compared by their spelling.
const (
	maxAlike = 20
	maxNames = 200 // bytes of two names
)

// children are the statements of a schema that lead to members and items.
type children struct {
	list  []*compile.Part
	first map[compile.Step]*compile.Part
	rest  *compile.Part // the first additionalProperties
}

func childrenOf(list []*compile.Part) children {
	c := children{list: list}
	c.first = make(map[compile.Step]*compile.Part, len(c.list))
	for _, p := range c.list {
		if c.first[p.Step] == nil {
			c.first[p.Step] = p
		}
		if c.rest == nil && isRest(p) {
			c.rest = p
		}
	}
	return c
}

// like returns the statement in the place of another schema's: the names that
// additionalProperties speaks of change with those beside it.
func (c children) like(p *compile.Part) (*compile.Part, bool) {
	same := c.first[p.Step]
	if same == nil && isRest(p) {
		same = c.rest
	}
	return same, same != nil
}

// without lists the properties that the other schema does not have, by what
// their values must satisfy, if anything.
func (c children) without(other children) map[logic.Lit][]*compile.Part {
	appeared := map[logic.Lit][]*compile.Part{}
	for _, p := range c.list {
		if p.Keyword == "properties" && c.first[p.Step] == p && other.first[p.Step] == nil && p.Sub.Lit != logic.True {
			appeared[p.Sub.Lit] = append(appeared[p.Sub.Lit], p)
		}
	}
	return appeared
}

func (r *renamer) report(rule evctl.Rule, format string, gone, appeared *compile.Part) {
	pair := [2]*compile.Site{gone.Sub, appeared.Sub}
	if r.seen[pair] { // by another way
		return
	}
	r.seen[pair] = true
	r.renamed[gone.Sub], r.renamed[appeared.Sub] = true, true
	f := rule.At(evctl.Position{}, format, gone.Name, appeared.Name)
	newvalue.Set(&f, strconv.Quote(appeared.Name))
	f.Key = gone.Name
	f.Remedy = "keep the name " + gone.Name + ", or declare both names and write both until every consumer has upgraded"
	r.add(f, spot{gone.Doc, gone.Pointer()}, spot{appeared.Doc, appeared.Pointer()})
}

// A spot is a place in a document.
type spot struct {
	doc     *jsondoc.Document
	pointer string
}

// add records a finding at its places in the old and the new version.
func (r *renamer) add(f evctl.Finding, was, is spot) {
	if f.Path = is.pointer; is.doc != r.main {
		f.Path, f.Below = r.near.Pointer(), f.Path
		if there := referencedAt(r.new, is); there.File != "" {
			f.Message, f.Related = f.Message+"; via "+there.name, []evctl.Related{there.related()}
		}
	}
	f.Position = r.main.PositionOf(f.Path)
	f.Position.File = r.new.File
	if was.doc == r.oldMain {
		f.Old = &evctl.OldPosition{Position: r.oldMain.PositionOf(was.pointer), Path: was.pointer}
		f.Old.File = r.old.File
	}
	setOrigin(&f, r.new, site{fileOf(was.doc, r.oldMain, r.old), was.pointer}, site{fileOf(is.doc, r.main, r.new), is.pointer})
	r.findings = append(r.findings, f)
}
