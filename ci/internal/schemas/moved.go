package schemas

import (
	"context"
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/check"
	compatrules "github.com/evctl/evctl/compat/rules"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/internal/schema/protobuf"
	"github.com/evctl/evctl/internal/schema/schemafile"
	"github.com/evctl/evctl/registry/dir"
	registryrules "github.com/evctl/evctl/registry/rules"
)

// movedTypes lists the Protobuf messages that a change moves between subjects.
// A message is known by its full name, wherever it is declared.
type movedTypes struct {
	into    map[string][]movedMessage // by the subject that has it now
	outOf   map[string][]string       // full names, by the subject that had them
	emptied map[string]bool           // subjects of which every type has moved
}

type movedMessage struct {
	name string // of a top-level message
	from string // the subject that had it
}

// findMovedTypes compares the types of the changed subjects before and after the change.
func findMovedTypes(ctx context.Context, in *check.Input) (*movedTypes, error) {
	protos := 0
	for file := range in.Change.Paths {
		if format, _ := schemafile.FormatOf(file); format == evctl.Protobuf {
			protos++
		}
	}
	if protos < 2 {
		return nil, nil
	}
	before, after := map[string]*evctl.Schema{}, map[string]*evctl.Schema{}
	for _, name := range in.Registries.Touched {
		was, err := in.Registries.Published.States(ctx, name)
		if err != nil {
			return nil, err
		}
		is, err := in.Registries.Head.States(ctx, name)
		if err != nil {
			return nil, err
		}
		was, is = was[max(len(was)-1, 0):], is[max(len(is)-1, 0):]
		if !slices.ContainsFunc(slices.Concat(was, is), func(s dir.State) bool { return in.Change.Paths[s.File] }) {
			continue
		}
		if len(was) > 0 && was[0].Format == evctl.Protobuf {
			before[name] = was[0].Schema
		}
		if len(is) > 0 && is[0].Format == evctl.Protobuf {
			after[name] = is[0].Schema
		}
	}
	if !losesType(before, after) {
		return nil, nil
	}
	declares := map[string]string{} // full name to subject, after the change
	own := map[string]map[string]bool{}
	for _, name := range slices.Sorted(maps.Keys(after)) {
		own[name] = declaredTypes(ctx, in.Compiler, after[name])
		for typ := range own[name] {
			declares[typ] = name
		}
	}
	m := &movedTypes{into: map[string][]movedMessage{}, outOf: map[string][]string{}, emptied: map[string]bool{}}
	for _, name := range slices.Sorted(maps.Keys(before)) {
		types := declaredTypes(ctx, in.Compiler, before[name])
		for _, typ := range slices.Sorted(maps.Keys(types)) {
			if _, stays := own[name][typ]; stays || declares[typ] == "" {
				continue
			}
			m.outOf[name] = append(m.outOf[name], typ)
			if to := declares[typ]; types[typ] && !types[string(protoreflect.FullName(typ).Parent())] {
				m.into[to] = append(m.into[to], movedMessage{typ, name})
			}
		}
		m.emptied[name] = in.Registries.Published.InPlace(name) && len(types) > 0 && len(m.outOf[name]) == len(types)
	}
	return m, ctx.Err()
}

// losesType reports whether a subject may no longer declare one of its types. It compiles nothing.
func losesType(before, after map[string]*evctl.Schema) bool {
	for name, old := range before {
		if after[name] == nil {
			return true
		}
		was, is := protobuf.ReadSketch(old.Text), protobuf.ReadSketch(after[name].Text)
		isLost := func(t *protobuf.SketchedType) bool {
			return !slices.ContainsFunc(is.Types, func(kept *protobuf.SketchedType) bool { return kept.Name == t.Name })
		}
		if was.Irregular || slices.ContainsFunc(was.Types, isLost) {
			return true
		}
	}
	return false
}

// declaredTypes maps the full names of a file's messages to true, and those of its
// top-level enums to false. A file that does not compile declares nothing.
func declaredTypes(ctx context.Context, compiler *protobuf.Compiler, s *evctl.Schema) map[string]bool {
	types := map[string]bool{}
	file, err := compiler.CompilePublished(ctx, s)
	if err != nil {
		return types
	}
	for _, message := range protobuf.Ranked(file.Messages()) {
		if !message.IsMapEntry() {
			types[string(message.FullName())] = true
		}
	}
	for i := range file.Enums().Len() {
		types[string(file.Enums().Get(i).FullName())] = false
	}
	return types
}

// compareMovedTypes compares each message that moved into a subject, in the change or before it,
// with its states in other files. It drops the finding that a message which moved was removed.
func (c *comparer) compareMovedTypes(ctx context.Context, asked decide.Question, j *subjectResult) error {
	if asked.New == nil || asked.New.Format != evctl.Protobuf {
		return nil
	}
	var moved []string
	former := map[string][]*evctl.Schema{} // by message
	var err error
	for _, m := range c.past {
		if m.Subject != j.subject {
			continue
		}
		has := declaredTypes(ctx, c.Compiler, asked.New)[m.Message]
		if has == m.Gained {
			moved = append(moved, m.Message)
		}
		compared := asked.Mode.All || m.Commit == ""
		if has && m.Gained && compared {
			if former[m.Message], err = c.finder.StatesBefore(ctx, m); err != nil {
				return err
			}
		}
	}
	var arrived []string
	if c.moved != nil {
		for _, m := range c.moved.into[j.subject] {
			if former[m.name], err = c.finder.FormerStates(ctx, c.Registries.Published, c.Change.Base.Commit, m.from, m.name); err != nil {
				return err
			}
			arrived = append(arrived, m.name)
		}
		moved = slices.Concat(moved, arrived, c.moved.outOf[j.subject])
	}
	j.findings = slices.DeleteFunc(j.findings, func(f evctl.Finding) bool {
		movable := isOtherEvent(f) || f.Rule == compatrules.MessageRemoved.ID && c.Registries.Head.InPlace(j.subject) // a numbered version keeps the subject's message
		return movable && asked.New.Message == "" && slices.Contains(moved, strings.TrimPrefix(f.Path, "/"))
	})
	known := map[string]bool{}
	for _, f := range j.findings {
		known[f.ID()] = true
	}
	for _, name := range slices.Sorted(maps.Keys(former)) {
		found, err := c.compareMoved(ctx, name, former[name], asked.New, j)
		if err != nil {
			return err
		}
		for _, f := range found { // what has no direction is about one change, such as a rename
			if !known[f.ID()] && (f.Direction != "" || slices.Contains(arrived, name)) {
				known[f.ID()] = true
				j.findings = append(j.findings, f)
			}
		}
	}
	return nil
}

// isOtherEvent reports whether a finding is about a whole definition, or a message beside the subject's.
func isOtherEvent(f evctl.Finding) bool {
	return f.Key == compatrules.OtherEvent && (f.Rule == compatrules.MessageRemoved.ID || f.Rule == compatrules.IgnoredChange.ID)
}

// compareMoved compares a message and those nested in it with their former states, under the
// settings of the subject that had them last.
func (c *comparer) compareMoved(ctx context.Context, name string, former []*evctl.Schema, now *evctl.Schema, j *subjectResult) (found []evctl.Finding, _ error) {
	if len(former) == 0 {
		return nil, nil
	}
	last := former[len(former)-1]
	q := decide.NewQuestion(c.Policy.Config, last.Subject, c.Registries.Published.Settings(last.Subject))
	q.Consumers, q.History = c.out.Readers(last.Subject), true
	has := declaredTypes(ctx, c.Compiler, now)
	for _, typ := range slices.Sorted(maps.Keys(declaredTypes(ctx, c.Compiler, last))) {
		if !has[typ] || typ != name && !strings.HasPrefix(typ, name+".") {
			continue
		}
		q.Old, q.New = nil, new(*now)
		q.New.Message = typ
		for _, state := range former {
			if declaredTypes(ctx, c.Compiler, state)[typ] {
				q.Old = append(q.Old, new(*state))
				q.Old[len(q.Old)-1].Message = typ
			}
		}
		answer, err := Compare(ctx, c.Tools, q)
		if err != nil {
			return nil, err
		}
		j.asked = append(j.asked, q)
		for _, f := range answer.Findings {
			found = append(found, comparedWith(f, last.File+", which had the message"))
		}
	}
	return found, nil
}

// withoutRemovals drops the removal of a subject whose types have all moved, unless the
// finding points at a file that can take the subject's name. m may be nil.
func (m *movedTypes) withoutRemovals(found []evctl.Finding) []evctl.Finding {
	return slices.DeleteFunc(found, func(f evctl.Finding) bool {
		return m != nil && f.Rule == registryrules.SubjectRemoved.ID && m.emptied[f.Subject] && len(f.Related) == 0
	})
}

// protobufSubjects returns the subjects to look at that are Protobuf files edited in place.
func (c *comparer) protobufSubjects(ctx context.Context) []string {
	return slices.DeleteFunc(slices.Clone(c.Subjects()), func(subject string) bool {
		if !c.Registries.Head.InPlace(subject) {
			return true
		}
		now, err := c.Registries.Head.Get(ctx, evctl.SchemaRef{Subject: subject})
		return err != nil || now.Format != evctl.Protobuf
	})
}
