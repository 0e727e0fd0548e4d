package effects

import (
	"go/types"

	"github.com/evctl/evctl/lint/load"
)

func (s *summarizer) reading(path string) load.Reading {
	if s.pkg.Reading == nil {
		return load.Declarations
	}
	return s.pkg.Reading(path)
}

// isDependency reports whether a package is summarised although it is not the
// repository's. Own holds for it too.
func (s *summarizer) isDependency(path string) bool { return s.reading(path) == load.Bodies }

func (s *summarizer) inRepository(obj types.Object) bool {
	return s.Own(pkgPath(obj)) && !s.isDependency(pkgPath(obj))
}

// isDescribed reports whether the catalogue describes a function of a dependency,
// by its name, an interface or its shape. The description then stands for the body.
func (s *summarizer) isDescribed(f *types.Func) bool {
	if !s.out.Dependency {
		return false
	}
	if e, ok := s.sinks.lookup(s, f, recvType(f.Signature())); ok {
		s.libraryFunc(f, e)
		return true
	}
	_, ok := s.Catalog.Shape(f)
	return ok
}

// markDependency leaves the functions of a dependency to their callers to answer for.
func (s *summarizer) markDependency() {
	if !s.out.Dependency {
		return
	}
	s.out.Directives = nil
	for _, f := range s.out.Funcs {
		f.Dependency, f.Generated = !f.Library, !f.Library
	}
}
