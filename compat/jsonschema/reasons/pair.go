package reasons

import (
	"slices"

	"github.com/evctl/evctl/compat/jsonschema/compile"
	"github.com/evctl/evctl/compat/jsonschema/logic"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A pair is a branch of the reader, and the one that the writer has in its place.
type pair struct {
	reader, writer *compile.Part
	there          Location // of the schema that holds the writer's
	sure           bool     // by what they are about
}

// inside is the location of the writer's branch, which need not be written as one.
func (p pair) inside() Location {
	if p.writer.Sub == nil {
		return p.there
	}
	return Location{Trail: append(slices.Clip(p.there.Trail), p.writer), sites: p.writer.Sub.InPlace(), Whole: true}
}

func isUnion(p *compile.Part) bool { return p.Keyword == "anyOf" || p.Keyword == "oneOf" }

func isConditional(p *compile.Part) bool { return p.Keyword == "then" || p.Keyword == "else" }

// Counterpart is [Location.Find] for the writer's form of the reason's statement.
func (r Reason) Counterpart(there Location) (*compile.Part, []*compile.Part) {
	s, part, _ := r.counterpart(there)
	if part == nil {
		return nil, there.nearest()
	}
	return part, slices.Concat(there.Trail, s.Via, []*compile.Part{part})
}

// counterpart picks among statements with the same keyword: the one under the
// same condition, else at the same pointer, else the first. It is sure unless
// the condition is another.
func (r Reason) counterpart(there Location) (in compile.Applied, best *compile.Part, sure bool) {
	sameKeyword := func(p *compile.Part) bool {
		return p.Name == r.Part.Name && (p.Keyword == r.Part.Keyword || isUnion(p) && isUnion(r.Part))
	}
	conditional := isConditional(r.Part) && r.site != nil
	for s, part := range there.statements {
		if conditional && sameKeyword(part) && sameCondition(s.Site, r.site) {
			return s, part, true
		}
	}
	var twin *jsondoc.Node
	for s, part := range there.statements {
		if !sameKeyword(part) {
			continue
		}
		if best != nil && twin == nil {
			twin, _ = part.Doc.Root.At(r.Part.Pointer())
		}
		if best == nil || part.Node() == twin {
			in, best = s, part
		}
	}
	return in, best, best != nil && !conditional
}

func sameCondition(a, b *compile.Site) bool {
	x, y := a.Branch("if", a.Node().Get("if")), b.Branch("if", b.Node().Get("if"))
	return x != nil && y != nil && x.Lit == y.Lit
}

// pairs lists the branches of the reason's statement that the writer has in
// another form, at its location.
func (r Reason) pairs(there Location) []pair {
	s, part, sure := r.counterpart(there)
	if !sure || part.Lit == r.Part.Lit {
		return nil
	}
	reader, writer := branchesOf(r.site, r.Part), branchesOf(s.Site, part)
	list := match(differing(reader, writer), differing(writer, reader))
	there.Trail = slices.Concat(there.Trail, s.Via)
	for i := range list {
		list[i].there, list[i].sure = there, list[i].sure || !isUnion(part) || r.site.Nullable() != nil && s.Nullable() != nil
	}
	return list
}

// Branches lists the sub-schemas of unions and conditions that one location has
// in another form than the other, unless tags tell them apart; and
// the number of statements looked at, which ends the list at the limit.
func Branches(before, after Location, limit int) (list [][2]*compile.Site, work int) {
	for s, part := range before.statements {
		if !hasBranches(part) || work > limit {
			continue
		}
		work += len(after.sites) + len(after.sites[0].Parts()) + len(part.Node().Items)
		for _, p := range (Reason{Part: part, site: s.Site}).pairs(after) {
			if p.sure || TagOf(p.reader.Sub) == TagOf(p.writer.Sub) {
				list = append(list, [2]*compile.Site{p.reader.Sub, p.writer.Sub})
			}
		}
	}
	return list, work
}

// EqualBranches lists the pairs that Branches leaves out because they say the same. Of several
// such branches, those with one text are paired first.
func EqualBranches(before, after Location) (list [][2]*compile.Site) {
	type form struct {
		lit  logic.Lit
		text string
	}
	left := [2][]*compile.Part{before.branches(), after.branches()}
	for _, formOf := range []func(*compile.Part) form{
		func(b *compile.Part) form { return form{b.Lit, string(b.Node().Canonical())} },
		func(b *compile.Part) form { return form{lit: b.Lit} },
	} {
		waiting, paired := map[form][]*compile.Part{}, map[*compile.Part]bool{}
		for _, b := range left[1] {
			f := formOf(b)
			waiting[f] = append(waiting[f], b)
		}
		for _, b := range left[0] {
			if f := formOf(b); len(waiting[f]) > 0 {
				list = append(list, [2]*compile.Site{b.Sub, waiting[f][0].Sub})
				paired[b], paired[waiting[f][0]], waiting[f] = true, true, waiting[f][1:]
			}
		}
		for i := range left {
			left[i] = slices.DeleteFunc(left[i], func(b *compile.Part) bool { return paired[b] })
		}
	}
	return list
}

func (l Location) branches() (list []*compile.Part) {
	for s, part := range l.statements {
		if hasBranches(part) {
			list = append(list, branchesOf(s.Site, part)...)
		}
	}
	return list
}

// TagOf is [Tag] of a branch and of what it applies in place.
func TagOf(branch *compile.Site) string {
	for _, s := range branch.InPlace() {
		if tag := Tag(s.Node()); tag != "" {
			return tag
		}
	}
	return ""
}

func hasBranches(p *compile.Part) bool {
	return isUnion(p) || isConditional(p) || p.Keyword == "dependentSchemas" || p.Keyword == "dependencies"
}

// branchesOf lists the sub-schemas that a statement applies to some values.
func branchesOf(s *compile.Site, p *compile.Part) (list []*compile.Part) {
	nodes := []*jsondoc.Node{p.Node()}
	if isUnion(p) {
		nodes = p.Node().Items
	}
	for _, n := range nodes {
		if b := s.Branch(p.Keyword, n); b != nil && n.Kind == jsondoc.Object {
			list = append(list, b)
		}
	}
	return list
}

// differing leaves out the branches that say the same as one of the others.
func differing(branches, others []*compile.Part) []*compile.Part {
	said := map[logic.Lit]bool{}
	for _, b := range others {
		said[b.Lit] = true
	}
	return slices.DeleteFunc(slices.Clone(branches), func(b *compile.Part) bool { return said[b.Lit] })
}

// match pairs branches that alone are about the same, and those left over by
// their order if they are as many, else by their members.
func match(reader, writer []*compile.Part) (list []pair) {
	ours, theirs := byTopic(reader), byTopic(writer)
	paired := map[*compile.Part]bool{}
	for _, b := range reader {
		if topic := About(b.Node()); len(ours[topic]) == 1 && len(theirs[topic]) == 1 {
			list = append(list, pair{reader: b, writer: theirs[topic][0], sure: true})
			paired[b], paired[theirs[topic][0]] = true, true
		}
	}
	taken := func(b *compile.Part) bool { return paired[b] }
	reader, writer = slices.DeleteFunc(reader, taken), slices.DeleteFunc(writer, taken)
	if len(reader) != len(writer) {
		return append(list, byMembers(reader, writer)...)
	}
	for i, b := range reader {
		list = append(list, pair{reader: b, writer: writer[i]})
	}
	return list
}

// maxWeighed bounds the pairs of branches whose members are compared.
const maxWeighed = 64

// byMembers gives each branch of the reader the first one of the writer's that says
// the same of half their members.
func byMembers(reader, writer []*compile.Part) (list []pair) {
	if len(writer) == 0 || len(reader)*len(writer) > maxWeighed {
		return nil
	}
	for _, b := range reader {
		ours := Start(b.Sub).Children()
		i := slices.IndexFunc(writer, func(other *compile.Part) bool {
			theirs := Start(other.Sub).Children()
			return 2*(len(ours)-len(differing(ours, theirs))) >= max(1, len(ours), len(theirs))
		})
		if i >= 0 {
			list = append(list, pair{reader: b, writer: writer[i]})
			writer = slices.Delete(writer, i, i+1)
		}
	}
	return list
}

func byTopic(branches []*compile.Part) map[string][]*compile.Part {
	topics := map[string][]*compile.Part{}
	for _, b := range branches {
		topic := About(b.Node())
		topics[topic] = append(topics[topic], b)
	}
	return topics
}
