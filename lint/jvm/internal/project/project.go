// Package project finds the Maven and Gradle modules of a repository, reads their class
// files and the configured jars, and tells which sources have a fresh class.
package project

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/jvm/internal/classfile"
)

// A Layout says where the code is. Paths are relative to the root, with slashes.
type Layout struct {
	Root    string   // absolute
	Classes []string // globs of further folders of class files, relative to each module
	Jars    []string // globs, which may be absolute or begin with ~/
}

// A Project is the JVM code of a repository.
type Project struct {
	Modules []*Module // sorted
	Sources []*Source // sorted
	Classes []*Class
	Faults  []Fault
}

// A Class is a class file and its origin.
type Class struct {
	*classfile.Class
	File   string  // the class file, or its jar
	Module *Module // nil in a jar
	Source *Source // nil if the class is stale, generated or in a jar; such a class gets no findings
}

// A Fault is a file that could not be read.
type Fault struct {
	File  string
	Cause string
	// PastLimit is set if the file exceeds a limit of the reader, so that a new build does not help.
	PastLimit bool
}

// NewFault returns the fault of a file that gave an error.
func NewFault(file string, err error) Fault {
	_, pastLimit := errors.AsType[classfile.LimitError](err)
	return Fault{File: file, Cause: withoutPath(err).Error(), PastLimit: pastLimit}
}

// Concerns reports whether the file is a source or, by its name, one of the source's classes.
func (f Fault) Concerns(s *Source) bool {
	outer, _, _ := strings.Cut(strings.TrimSuffix(f.File, ".class"), "$")
	name := "/" + path.Join(s.pkg, strings.TrimSuffix(path.Base(s.File), path.Ext(s.File)))
	isNamedAfter := strings.HasSuffix(outer, name) || strings.HasSuffix(outer, name+"Kt")
	isInModule := s.Module.Dir == "." || strings.HasPrefix(f.File, s.Module.Dir+"/")
	return f.File == s.File || isNamedAfter && isInModule
}

// Find returns the modules and their sources, without reading a class.
// It leaves out each file for which skips, which may be nil, returns true.
func Find(files fs.FS, skips func(file string) bool) *Project {
	p := &Project{}
	names, builds := p.listFiles(files, skips)
	p.addSources(names, builds)
	return p
}

// listFiles returns the names of the sources, and the folders that have a build file.
func (p *Project) listFiles(files fs.FS, skips func(file string) bool) (names []string, builds map[string]bool) {
	builds = map[string]bool{}
	_ = fs.WalkDir(files, ".", func(name string, d fs.DirEntry, err error) error { // the function returns no error
		switch {
		case err != nil:
			p.addUnlisted(name, err)
		case d.IsDir() && name != "." && isOutside(name):
			return fs.SkipDir
		case d.IsDir():
		case IsBuildFile(name):
			builds[path.Dir(name)] = true
		case IsSource(name) && (skips == nil || !skips(name)):
			names = append(names, name)
		}
		return nil
	})
	return names, builds
}

// addSources groups the sources into modules.
func (p *Project) addSources(names []string, builds map[string]bool) {
	modules := map[string]*Module{}
	for _, name := range names {
		dir, ok := moduleOf(name, builds)
		if !ok {
			continue
		}
		if modules[dir] == nil {
			modules[dir] = &Module{Dir: dir}
			p.Modules = append(p.Modules, modules[dir])
		}
		source := &Source{File: name, Module: modules[dir]}
		source.Module.Sources = append(source.Module.Sources, source)
		p.Sources = append(p.Sources, source)
	}
	slices.SortFunc(p.Modules, func(a, b *Module) int { return cmp.Compare(a.Dir, b.Dir) })
}

// addUnlisted notes a folder of sources that could not be listed.
func (p *Project) addUnlisted(dir string, err error) {
	if strings.Contains("/"+dir+"/", mainSources) {
		p.Faults = append(p.Faults, NewFault(dir, err))
	}
}

// Read reads the sources, the build files, the classes and the jars of what Find has found.
func (p *Project) Read(ctx context.Context, files fs.FS, layout Layout) error {
	for _, m := range p.Modules {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		for _, s := range m.Sources {
			if err := s.read(files); err != nil {
				p.Faults = append(p.Faults, NewFault(s.File, err))
			}
		}
		p.readClasses(files, m, layout.Classes)
	}
	connect(files, p.Modules)
	for _, pattern := range layout.Jars {
		p.readJars(layout.Root, pattern)
	}
	return nil
}

// mainSources is the folder of a module's production code.
const mainSources = "/src/main/"

// IsSource reports whether a file is Java or Kotlin code that is not part of a test.
func IsSource(file string) bool {
	isCode := path.Ext(file) == ".java" || path.Ext(file) == ".kt"
	return isCode && !isTest(file)
}

// isTest reports whether a file is in a source set such as src/test or src/integrationTest.
func isTest(file string) bool {
	_, rest, _ := strings.Cut("/"+file, "/src/")
	set, _, inSet := strings.Cut(rest, "/")
	return inSet && (set == "it" || strings.HasPrefix(set, "test") || strings.Contains(set, "Test") || strings.HasSuffix(set, "-test"))
}

// IsBuildFile reports whether a file describes a Maven or Gradle build.
func IsBuildFile(file string) bool {
	return slices.Contains([]string{"pom.xml", "build.gradle", "build.gradle.kts", "settings.gradle", "settings.gradle.kts"}, path.Base(file))
}

// isOutside reports whether a folder holds output, build logic, resources or other people's code.
func isOutside(dir string) bool {
	name := path.Base(dir)
	if strings.Contains("/"+dir, mainSources) { // a package may have any name
		return path.Base(path.Dir(dir)) == "main" && strings.HasSuffix(name, "resources")
	}
	names := []string{"target", "build", "buildSrc", "build-logic", "node_modules", "vendor", "third_party", "testdata"}
	return strings.HasPrefix(name, ".") || slices.Contains(names, name)
}

// moduleOf returns the folder of a source's module. That is the nearest folder with a build file, unless
// the source's src/main lies in a subfolder of it: then the subfolder is the module.
// A source without any build file above it is in no module.
func moduleOf(file string, builds map[string]bool) (dir string, ok bool) {
	for dir = path.Dir(file); !builds[dir]; dir = path.Dir(dir) {
		if dir == "." {
			return "", false
		}
	}
	i := strings.LastIndex("/"+file, mainSources)
	belowRoot := dir == "." && i > 0
	belowBuildDir := i > len(dir)
	if belowRoot || belowBuildDir { // src/main is in a subfolder without a build file of its own
		return file[:i-1], true
	}
	return dir, true
}
