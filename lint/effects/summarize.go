package effects

import (
	"go/ast"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/gotype"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/load"
)

// Config holds the inputs of [Summarize] that are the same for all packages.
type Config struct {
	Catalog *catalog.Catalog
	Own     func(importPath string) bool // reports whether a package belongs to the repository
	File    func(name string) string     // returns the name of a file in positions
	Sinks   []catalog.Entry              // the entries of Catalog that come from the configuration
}

// Summarize returns the summary of a package.
func Summarize(p *load.Package, c Config) *Package {
	s := newSummarizer(&source{pkg: p, config: c})
	for _, file := range p.Files {
		s.addFile(file)
	}
	s.table.addDeclaredTypes()
	s.out.Named = s.libs.configuredFuncs()
	s.out.Payloads, s.out.Fields = s.payloads.Encode()
	s.out.Flows = sortedUniqueFlows(s.out.Flows)
	if s.out.Dependency {
		markDependency(s.out)
	}
	return s.out
}

// A summarizer holds the state that the functions of one package share.
type summarizer struct {
	*source
	out      *Package
	libs     *libraries
	table    *typeTable
	shapes   *shapeCache
	payloads *gotype.Describer
	lineage  *lineage.Source
	literals map[*ast.FuncLit]string // the keys of the function literals that have a summary
	results  callResults
}

func newSummarizer(src *source) *summarizer {
	out := &Package{Path: src.pkg.Path, Dir: src.pkg.Dir, Dependency: src.isDependency(src.pkg.Path)}
	libs := newLibraries(src)
	s := &summarizer{
		source:   src,
		out:      out,
		libs:     libs,
		table:    newTypeTable(src, libs, out),
		shapes:   newShapeCache(src),
		payloads: gotype.New(src.pkg, src.config.Catalog, src.position),
		literals: map[*ast.FuncLit]string{},
		results:  callResults{},
	}
	s.lineage = s.newLineageSource()
	return s
}

// newLineageSource connects the builder of def-use graphs to the package and the catalogue.
func (s *summarizer) newLineageSource() *lineage.Source {
	src := &lineage.Source{
		Fset:     s.pkg.Fset,
		Info:     s.info(),
		Own:      s.isOwnPackage,
		Literals: s.literals,
		Lookup:   s.libs.entryOfCall,
		Counts:   func(loop ast.Stmt) bool { return s.countingLoop(loop) != nil },
	}
	if mayHoldEvents := s.pkg.Events; mayHoldEvents { // only then does the lineage describe the types of payloads
		src.Types = s.payloads
	}
	return src
}

func (s *summarizer) addFile(file *ast.File) {
	generated := ast.IsGenerated(file)
	if generated && hasOpaqueGenerator(file) {
		return
	}
	s.out.Directives = append(s.out.Directives, fileDirectives(s.source, file)...)
	for _, decl := range file.Decls {
		switch decl := decl.(type) {
		case *ast.FuncDecl:
			s.addFunc(decl, generated)
		case *ast.GenDecl:
			s.addInitializers(decl, generated)
		}
	}
}

// hasOpaqueGenerator reports whether the header of a file names a code generator whose output gets no summary.
// Calls into such code are recognized by their names and signatures alone.
func hasOpaqueGenerator(file *ast.File) bool {
	for _, group := range file.Comments {
		if group.Pos() > file.Package {
			break
		}
		if load.IsOpaque(group.Text()) {
			return true
		}
	}
	return false
}

// markDependency marks the functions of a dependency, so that findings go to their callers.
// The directives of a dependency do not count.
func markDependency(p *Package) {
	p.Directives = nil
	for _, f := range p.Funcs {
		isStub := f.Library // a stub stands for a library's function, which is no code of the dependency
		f.Dependency = !isStub
		f.Generated = !isStub
	}
}

// sortedUniqueFlows sorts the flows in place, and keeps one flow for each Into, From and Func.
func sortedUniqueFlows(flows []Flow) []Flow {
	key := func(f Flow) string {
		from := ""
		if f.From != nil {
			from = f.From.String()
		}
		return strings.Join([]string{f.Into.String(), from, f.Func}, "\x00")
	}
	slices.SortFunc(flows, func(a, b Flow) int { return strings.Compare(key(a), key(b)) })
	return slices.CompactFunc(flows, func(a, b Flow) bool { return key(a) == key(b) })
}
