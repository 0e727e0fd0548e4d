// Package protobuf compiles .proto texts into descriptors with positions. It is
// the only package that knows the compiler.
//
// Call [Compile] with a schema whose Refs hold what it imports, or the method of
// a [Compiler] where many schemas share imports; files that come with this
// package (see [Resolves]) need not be among the Refs.
// [Imports] tells what a text imports before anything is fetched.
//
// It never opens a file or a connection, and it judges no schema.
package protobuf

import (
	"context"
	"fmt"

	"google.golang.org/protobuf/reflect/protoregistry"

	"github.com/evctl/evctl"
)

// Limits of one compilation.
const (
	MaxBytes  = 4 << 20 // of a file with all that it imports
	MaxFiles  = 1000
	MaxLine   = 10_000 // bytes; a position costs the compiler a walk along its line
	MaxDepth  = 64     // of braces, brackets and parentheses
	maxErrors = 100
)

// A role says how thoroughly a file is compiled.
type role int

const (
	proposed  role = iota // custom options are interpreted
	imported              // by a proposed file, whose custom options may reach all of its types
	published             // it may share a link: see linkKey
)

// Compile is Compiler.Compile for a single schema.
func Compile(ctx context.Context, s *evctl.Schema) (*File, error) {
	return new(Compiler).Compile(ctx, s)
}

// Compile parses s and all that it imports and links them. proto2, proto3 and
// edition 2023 are known. The error is a [*SyntaxError] if the texts are at
// fault; it lists all problems of the stage that failed in each file.
//
// A missing import is a problem only where a type cannot be resolved without it.
// Unknown options are dropped: see [File.UnknownOptions].
func (c *Compiler) Compile(ctx context.Context, s *evctl.Schema) (*File, error) {
	return c.compile(ctx, s, proposed)
}

// CompilePublished is Compile for a schema that is published already: what its
// custom options say is neither checked nor kept, which saves half the work.
// Custom options of imports are passed over in either case.
func (c *Compiler) CompilePublished(ctx context.Context, s *evctl.Schema) (*File, error) {
	return c.compile(ctx, s, published)
}

type compilerKey struct{}

// WithCompiler returns a context in which c does the work of every Compiler. The parts of
// one check then compile a file once. No result depends on which Compiler gives it.
func WithCompiler(ctx context.Context, c *Compiler) context.Context {
	return context.WithValue(ctx, compilerKey{}, c)
}

func (c *Compiler) compile(ctx context.Context, s *evctl.Schema, as role) (*File, error) {
	if shared, _ := ctx.Value(compilerKey{}).(*Compiler); shared != nil {
		c = shared
	}
	l := newLoader(c, s, max(as, imported))
	root, err := l.load(ctx, l.root, as)
	if err != nil {
		return nil, err
	}
	if err := l.problems(); err != nil {
		return nil, err
	}
	if root.conflict != nil {
		return nil, atFault(s, "%v", root.conflict)
	}
	f := &File{FileDescriptor: root.file, root: root, message: s.Message, units: l.units, names: l.files(), set: root.set}
	if besides := l.besides(ctx); len(besides) > 0 {
		f.set = new(protoregistry.Files)
		for _, u := range append([]*unit{root}, besides...) {
			_ = u.register(f.set) // what declares a name again is left out
		}
	}
	return f, nil
}

// atFault says something about a schema as a whole.
func atFault(s *evctl.Schema, format string, args ...any) error {
	return &SyntaxError{Problems: []Problem{{Position: evctl.Position{File: s.File}, Message: fmt.Sprintf(format, args...)}}}
}
