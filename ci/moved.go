package ci

import (
	"context"
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/consumers"
	compatrules "github.com/evctl/evctl/compat/rules"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/internal/schema/protobuf"
	"github.com/evctl/evctl/internal/schema/schemafile"
	"github.com/evctl/evctl/registry/dir"
	registryrules "github.com/evctl/evctl/registry/rules"
)

// movedTypes lists the Protobuf messages that a change moves between files edited in
// place. A message is known by its full name, wherever it is declared.
type movedTypes struct {
	into    map[string][]movedMessage // by the subject that has it now
	outOf   map[string][]string       // full names, by the subject that had them
	emptied map[string]bool           // subjects of which every type has moved
}

type movedMessage struct {
	name     string
	from, to *evctl.Schema
}

// movedTypes compares the types of the changed subjects before and after the change.
func (r *run) movedTypes(ctx context.Context, s *sides) (*movedTypes, error) {
	protos := 0
	for file := range r.scope.changed {
		if format, _ := schemafile.FormatOf(file); format == evctl.Protobuf {
			protos++
		}
	}
	if protos < 2 {
		return nil, nil
	}
	before, after := map[string]*evctl.Schema{}, map[string]*evctl.Schema{}
	for _, name := range s.subjects {
		for side, schemas := range map[*dir.Registry]map[string]*evctl.Schema{s.git: before, s.current: after} {
			if !side.InPlace(name) {
				continue
			}
			states, err := side.States(ctx, name)
			if err != nil {
				return nil, err
			}
			if last := len(states) - 1; last >= 0 && states[last].Format == evctl.Protobuf && r.scope.changed[states[last].File] {
				schemas[name] = states[last].Schema
			}
		}
	}
	var compiler protobuf.Compiler
	declares := map[string]string{} // full name to subject, after the change
	own := map[string]map[string]bool{}
	for _, name := range slices.Sorted(maps.Keys(after)) {
		own[name] = declaredTypes(ctx, &compiler, after[name])
		for typ := range own[name] {
			declares[typ] = name
		}
	}
	m := &movedTypes{into: map[string][]movedMessage{}, outOf: map[string][]string{}, emptied: map[string]bool{}}
	for _, name := range slices.Sorted(maps.Keys(before)) {
		types := declaredTypes(ctx, &compiler, before[name])
		for _, typ := range slices.Sorted(maps.Keys(types)) {
			if _, stays := own[name][typ]; stays || declares[typ] == "" {
				continue
			}
			m.outOf[name] = append(m.outOf[name], typ)
			if to := declares[typ]; types[typ] {
				m.into[to] = append(m.into[to], movedMessage{typ, before[name], after[to]})
			}
		}
		m.emptied[name] = len(types) > 0 && len(m.outOf[name]) == len(types)
	}
	return m, ctx.Err()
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

// judgeMovedTypes compares each message that moved into a subject with its published
// form, and drops the finding that a message which moved out was removed.
func (r *run) judgeMovedTypes(ctx context.Context, s *sides, declared *consumers.Declared, j *judged) error {
	if s.moved == nil {
		return nil
	}
	j.findings = slices.DeleteFunc(j.findings, func(f evctl.Finding) bool {
		return f.Rule == compatrules.MessageRemoved.ID && f.Severity < evctl.Error &&
			slices.ContainsFunc(s.moved.outOf[j.subject], func(name string) bool {
				return strings.HasSuffix(f.Path, string(protoreflect.FullName(name).Name()))
			})
	})
	known := map[string]bool{}
	for _, f := range j.findings {
		known[f.ID()] = true
	}
	for _, m := range s.moved.into[j.subject] {
		old, new := *m.from, *m.to
		old.Message, new.Message = m.name, m.name
		q := decide.NewQuestion(r.config, old.Subject, dir.Settings{})
		q.Old, q.New, q.Consumers = []*evctl.Schema{&old}, &new, declared.Readers(old.Subject)
		answer, err := r.ask(ctx, q)
		if err != nil {
			return err
		}
		for _, f := range answer.Findings {
			if !known[f.ID()] {
				known[f.ID()] = true
				j.findings = append(j.findings, f)
			}
		}
	}
	return nil
}

// withoutRemovals drops the removal of a subject whose types have all moved. m may be nil.
func (m *movedTypes) withoutRemovals(found []evctl.Finding) []evctl.Finding {
	return slices.DeleteFunc(found, func(f evctl.Finding) bool {
		return m != nil && f.Rule == registryrules.SubjectRemoved.ID && m.emptied[f.Subject]
	})
}
