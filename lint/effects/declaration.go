package effects

import (
	"cmp"
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/internal/naming"
	"github.com/evctl/evctl/lint/internal/valueflow"
)

// A declaration is a function declaration or an initializer of package variables.
// The walkers of its function literals share it.
type declaration struct {
	syntax   *ast.FuncDecl // nil for an initializer
	literals int           // the number of function literals so far
}

// addFunc summarizes a function declaration in three forms: steps, wiring and lineage.
func (s *summarizer) addFunc(decl *ast.FuncDecl, generated bool) {
	obj, _ := s.info().Defs[decl.Name].(*types.Func)
	if obj == nil || decl.Body == nil {
		return
	}
	sig := obj.Signature()
	if isTestHelper(sig) {
		return
	}
	if s.out.Dependency {
		if replaced := s.replaceByCatalogue(obj); replaced {
			return
		}
	}
	f := s.newFunc(obj, decl)
	f.Generated = generated

	w := newWalker(s, &declaration{syntax: decl}, f, sig)
	w.bindReceiver(decl.Recv)
	w.walkFunc(decl.Type, decl.Body)
	w.retries.notePositions(decl.Body, s.withLiterals(f))

	if isTooLarge := slices.Contains(s.out.Skipped, f.Key); !isTooLarge {
		w.wirer().wire(decl)
		f.Lineage = s.lineage.Build(f.Key, sig, decl.Body).Encode()
	}
	s.out.Funcs = append(s.out.Funcs, f)
}

// newFunc returns the summary of a declaration, without its body.
func (s *summarizer) newFunc(obj *types.Func, decl *ast.FuncDecl) *Func {
	sig := obj.Signature()
	f := &Func{
		Key:       obj.FullName(),
		Name:      decl.Name.Name,
		Pos:       s.position(decl.Name.Pos()),
		Generic:   sig.TypeParams().Len() + sig.RecvTypeParams().Len(),
		Directive: directiveTexts(decl.Doc),
	}
	if sig.Recv() != nil {
		f.Recv = ref(sig.Recv().Type()).Name
		_, typeName := splitQualified(f.Recv)
		f.Name = typeName + "." + f.Name
	}
	return f
}

// withLiterals returns the declaration that was just walked, and its function literals.
// The literals are the last functions of the package's summary.
func (s *summarizer) withLiterals(f *Func) []*Func {
	funcs := []*Func{f}
	for _, literal := range slices.Backward(s.out.Funcs) {
		if !naming.IsLiteralOf(literal.Key, f.Key) {
			break
		}
		funcs = append(funcs, literal)
	}
	return funcs
}

// isTestHelper reports whether a function takes a *testing.T or another type of package
// testing. Such a function is test code in any file.
func isTestHelper(sig *types.Signature) bool {
	for p := range sig.Params().Variables() {
		if n := named(p.Type()); n != nil && pkgPath(n.Obj()) == "testing" {
			return true
		}
	}
	return false
}

// replaceByCatalogue reports whether the catalogue describes a function of a dependency, whose body
// then gets no summary. A function that is known by its name or by an interface gets a stub instead.
// A method that is known only by its signature needs no stub, because each call site has the effects.
func (s *summarizer) replaceByCatalogue(f *types.Func) bool {
	if entry, ok := s.libs.lookup(f, recvType(f.Signature())); ok {
		s.table.addLibraryFunc(f, entry)
		return true
	}
	_, isKnownBySignature := s.libs.catalog.Shape(f)
	return isKnownBySignature
}

// addInitializers summarizes each `var x = …` of a declaration as a function without parameters.
func (s *summarizer) addInitializers(decl *ast.GenDecl, generated bool) {
	for _, spec := range varSpecs(decl) {
		if len(spec.Values) > 0 {
			s.addInitializer(spec, generated)
		} else if variable := s.info().Defs[spec.Names[0]]; variable != nil && embedsFile(cmp.Or(spec.Doc, decl.Doc)) {
			texts := Ref{Name: valueflow.Texts(qualified(variable)), Args: []string{valueflow.EmbeddedText}}
			s.out.Flows = append(s.out.Flows, Flow{Into: texts})
		}
	}
}

func embedsFile(doc *ast.CommentGroup) bool {
	return doc != nil && slices.ContainsFunc(doc.List, func(c *ast.Comment) bool { return strings.HasPrefix(c.Text, "//go:embed") })
}

func (s *summarizer) addInitializer(spec *ast.ValueSpec, generated bool) {
	name := spec.Names[0].Name
	f := &Func{Key: naming.Initializer(s.pkg.Path, name), Name: name, Pos: s.position(spec.Pos()), Generated: generated}
	emptySignature := types.NewSignatureType(nil, nil, nil, nil, nil, false) // func()
	w := newWalker(s, &declaration{}, f, emptySignature)
	hasValuePerName := len(spec.Names) == len(spec.Values) // unlike var a, b = f()
	for i, e := range spec.Values {
		v := w.exprs.walk(e)
		if hasValuePerName {
			w.flows.intoGlobal(s.info().Defs[spec.Names[i]], e, v)
		}
	}
	f.Body = w.body.steps
	f.Wiring = w.wirer().wireInitial(spec)

	// An initializer without sites and wiring matters only by its lineage, which an event or a step may take a value from.
	isEmpty := len(f.Sites) == 0 && len(f.Wiring) == 0
	if isEmpty && generated {
		return
	}
	f.Lineage = s.lineage.BuildVariables(f.Key, spec).Encode()
	s.out.Funcs = append(s.out.Funcs, f)
}
