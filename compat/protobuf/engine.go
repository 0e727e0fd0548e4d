// Package protobuf is internal to evctl: it decides whether one version of a Protobuf
// schema can read messages written with another.
//
// Call [New] and [Engine.Compare]. A change has four answers:
//
//	wire    the reader reads the bytes and no information is lost
//	json    the same for ProtoJSON, by readers that pass over unknown names
//	value   each value also reads as the same value (a sign may turn)
//	source  code generated from one version compiles with the other
//
// The level configured decides which are errors: wire; wire_json (the default)
// adds json; source adds source. Answers beyond it are findings of severity
// Info, value is a Warning. Under the lenient policy, a value that is added to
// an open enum is a Warning at most. Whether a change of type or cardinality loses
// anything is found by experiment: values at the edges of the writer's type
// are written with one descriptor and read with the other. To this come the
// precautions of the field, which no single event proves: what is removed must
// be reserved, and what is reserved stays so.
//
// The comparison follows the subject's message through the types of its
// fields, whatever they are called and wherever they are declared. If the
// schema does not name its message, all other types of the file are compared
// too, by name.
//
// The package knows no mode. A [Series] compares one version with many.
//
// Other precautions cover a changed package, method or json_format, and a JSON name or form that
// only readers without the schema notice.
package protobuf

import (
	"context"
	"errors"
	"fmt"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/rules/parse"
	"github.com/evctl/evctl/compat/rules/schema"
	"github.com/evctl/evctl/internal/schema/protobuf"
)

// An Engine compares Protobuf schemas. It remembers files that it has compiled,
// by their content, and nothing else, and is safe for concurrent use.
type Engine struct{ compiler protobuf.Compiler }

// New returns an Engine.
func New() *Engine { return &Engine{} }

// Compare answers the questions in dirs. Without a question it only looks
// at new by itself. The error means that ctx ended.
func (e *Engine) Compare(ctx context.Context, old, new *evctl.Schema, dirs []evctl.Direction, sem evctl.Semantics) (evctl.Judgement, error) {
	return e.Series(new, sem).Compare(ctx, old, dirs)
}

// invalid is the answer where a schema does not compile.
func invalid(problems []evctl.Finding) evctl.Judgement {
	evctl.SortFindings(problems)
	return evctl.Judgement{Verdict: evctl.Invalid, Findings: problems}
}

// notes reports what is odd about a schema by itself.
func notes(file *protobuf.File) (findings []evctl.Finding) {
	for _, m := range file.BesideMaps() {
		f := schema.AmbiguousMessageIndex.At(file.Position(m), "message %s is nested beside a map: a consumer with another client may decode it as another message", m.FullName())
		f.Path, f.Remedy = path(m), "if it is sent as an event in the schema registry wire format, declare it at the top level of the file"
		findings = append(findings, f)
	}
	return findings
}

// compiling is how a schema that is new, or one that is published, becomes a file.
type compiling = func(context.Context, *evctl.Schema) (*protobuf.File, error)

// compile returns findings instead of a file if the text is at fault.
func compile(ctx context.Context, s *evctl.Schema, with compiling) (*protobuf.File, []evctl.Finding, error) {
	file, err := with(ctx, s)
	var syntax *protobuf.SyntaxError
	if errors.As(err, &syntax) {
		var findings []evctl.Finding
		for _, p := range syntax.Problems {
			findings = append(findings, problemFinding(p))
		}
		return nil, findings, nil
	}
	if err != nil {
		return nil, nil, fmt.Errorf("compile %s: %w", s.File, err)
	}
	return file, nil, nil
}

// unnamed finds that the message named as the subject's is not in the file.
func unnamed(file *protobuf.File, s *evctl.Schema) []evctl.Finding {
	if file == nil || s.Message == "" {
		return nil
	}
	if _, ok := file.Subject(); ok {
		return nil
	}
	f := parse.UnknownMessage.At(evctl.Position{File: s.File}, "the subject's message %s is not in the schema", s.Message)
	f.Key = s.Message
	return []evctl.Finding{f}
}

func problemFinding(p protobuf.Problem) evctl.Finding {
	rule, key := parse.InvalidSchema, p.Message
	if p.Import != "" {
		rule, key = parse.UnresolvedRef, p.Import
	}
	f := rule.At(p.Position, "%s", p.Message)
	f.Key = key
	return f
}
