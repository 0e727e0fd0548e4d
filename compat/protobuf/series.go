package protobuf

import (
	"bytes"
	"context"
	"maps"
	"slices"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/protobuf"
)

// A Series compares one version with several older ones. Every version older than an enum
// value lacks that value, and witnesses are most of a comparison. So the finding about an added
// value comes again as the first call returned it: compare the newest version first. That order also
// shows reused numbers and renamed messages. A Series is not safe for concurrent use.
type Series struct {
	engine *Engine
	new    *evctl.Schema
	sem    evctl.Semantics
	files  map[bool]*protobuf.File // new, by whether its text is published
	told   addedValues
	passed []pairing // the versions compared so far
}

// Series returns a Series for a new version.
func (e *Engine) Series(new *evctl.Schema, sem evctl.Semantics) *Series {
	return &Series{engine: e, new: new, sem: sem, files: map[bool]*protobuf.File{}, told: addedValues{}}
}

// Compare is [Engine.Compare] with one older version.
func (s *Series) Compare(ctx context.Context, old *evctl.Schema, dirs []evctl.Direction) (evctl.Judgement, error) {
	n, problems, err := s.compileNew(ctx, old)
	if err != nil {
		return evctl.Judgement{}, err
	}
	if len(dirs) == 0 {
		if problems = append(problems, unnamed(n, s.new)...); len(problems) > 0 {
			return invalid(problems), nil
		}
		s.passed = append(s.passed, pairing{old: n}) // the old version equals the new one
		return evctl.Judgement{Verdict: evctl.Compatible, Findings: notes(n)}, nil
	}
	o, more, err := compile(ctx, old, s.engine.compiler.CompilePublished)
	if err != nil {
		return evctl.Judgement{}, err
	}
	problems = append(problems, more...)
	if len(problems) == 0 && len(unnamed(o, old)) > 0 {
		problems = unnamed(n, s.new) // neither has the message; a change of mind is a finding
	}
	if len(problems) > 0 {
		return invalid(problems), nil
	}
	c := newComparer(o, n, dirs, s.sem, s.new.Subject != "")
	c.told, c.between = s.told, append([]pairing{{old: n}}, s.passed...)
	s.passed = append(s.passed, c.pairing)
	if err := c.run(ctx); err != nil {
		return evctl.Judgement{}, err
	}
	c.more()
	maps.Copy(s.told, c.worded)
	evctl.SortFindings(c.findings)
	findings := slices.Grow(c.findings, len(c.repeated))
	for _, f := range c.repeated {
		findings = append(findings, *f)
	}
	return evctl.Judgement{Verdict: c.verdict(), Findings: append(findings, notes(n)...)}, nil
}

// compileNew compiles the new version as one that is not published yet, unless the semantics
// say that it is, or only what it imports is new.
func (s *Series) compileNew(ctx context.Context, old *evctl.Schema) (file *protobuf.File, problems []evctl.Finding, err error) {
	published := s.sem.Tolerant || old != nil && old != s.new && bytes.Equal(old.Text, s.new.Text)
	with := s.engine.compiler.Compile
	if published {
		with = s.engine.compiler.CompilePublished
	}
	if s.files[published] == nil {
		s.files[published], problems, err = compile(ctx, s.new, with)
	}
	return s.files[published], problems, err
}

// addedValues holds the findings about values of the new version's enums, by the values' names.
type addedValues map[protoreflect.FullName]*evctl.Finding

// A pairing holds the types of an old version, by the new types that they were compared with.
type pairing struct {
	old      *protobuf.File
	partners map[protoreflect.FullName]protoreflect.Descriptor
}

// partnerOf returns what a new type is in the old version, or nil.
func (p pairing) partnerOf(n protoreflect.Descriptor) protoreflect.Descriptor {
	if namesake := p.old.Anywhere(n.FullName()); namesake != nil {
		return namesake
	}
	return p.partners[n.FullName()]
}
