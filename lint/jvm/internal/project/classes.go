package project

import (
	"errors"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/lint/jvm/internal/classfile"
)

// This file matches class files with their sources. A source is fresh if it has a class that is
// at least as new as the source, and stale if all its classes are older. A class that is older than
// its source is outdated; a fresh source can have such a class too.

// readClasses reads the classes of a module, and sets the states of its sources.
// It drops a class whose source is gone, unless the class is generated or local.
// The list configured holds the globs of further folders of class files.
func (p *Project) readClasses(files fs.FS, m *Module, configured []string) {
	sources := map[string][]*Source{} // by package and file name
	for _, s := range m.Sources {
		key := path.Join(s.pkg, path.Base(s.File))
		sources[key] = append(sources[key], s)
	}
	generated := generatedSources(files, m)
	folders := append([]string{"target/classes", "build/classes/*/main"}, configured...)
	p.addRefused(files, m, folders)
	var outdated []*Class
	walk(files, m.Dir, folders, func(name string, d fs.DirEntry) {
		class, written := p.readClass(files, name, d)
		if class == nil {
			return
		}
		m.Classes++
		c := &Class{Class: class, File: name, Module: m}
		candidates := sources[path.Join(path.Dir(class.Name), sourceName(class))]
		if len(candidates) == 0 {
			// A local class may come from a library's inline function, and then names the library's source file.
			if generated[sourceName(class)] || class.Local {
				p.Classes = append(p.Classes, c)
			}
			return
		}
		c.Source = candidates[0]
		if written.Before(c.Source.modified) {
			c.Source.State = max(c.Source.State, Stale) // a source that another class made Fresh stays Fresh
			outdated = append(outdated, c)
		} else {
			c.Source.State = Fresh
			p.Classes = append(p.Classes, c)
		}
	})
	p.addStale(outdated)
}

// generatedSources returns the file names of the sources that a module's build has generated.
func generatedSources(files fs.FS, m *Module) map[string]bool {
	names := map[string]bool{}
	walk(files, m.Dir, []string{"target/generated-sources", "build/generated*"}, func(name string, _ fs.DirEntry) {
		names[path.Base(name)] = true
	})
	return names
}

// addRefused adds a fault for each folder that the confined file system refuses. A glob would hide this error.
func (p *Project) addRefused(files fs.FS, m *Module, folders []string) {
	for _, folder := range folders {
		dir := path.Join(m.Dir, folder)
		if _, err := fs.Stat(files, dir); confined.Refused(err) {
			p.Faults = append(p.Faults, NewFault(dir, err))
		}
	}
}

// addStale keeps the classes of stale sources, so that calls into them are followed without findings.
// An outdated class of a fresh source is a leftover of an earlier build, and is dropped.
func (p *Project) addStale(outdated []*Class) {
	for _, c := range outdated {
		if c.Source.State == Stale {
			c.Source = nil // a class without a source gets no findings
			p.Classes = append(p.Classes, c)
		}
	}
}

// readClass returns a class and the time at which its file was written. It returns nil for a file
// that is not a class. For a damaged class, it returns nil and records a fault.
func (p *Project) readClass(files fs.FS, name string, d fs.DirEntry) (class *classfile.Class, written time.Time) {
	if path.Ext(name) != ".class" {
		return nil, written
	}
	info, err := d.Info()
	if err == nil {
		class, err = parse(files, name)
	}
	if err != nil {
		p.Faults = append(p.Faults, NewFault(name, err))
		return nil, written
	}
	return class, info.ModTime()
}

// sourceName returns the name of a class's source file, also if it was compiled without one.
func sourceName(class *classfile.Class) string {
	if class.Source != "" {
		return path.Base(class.Source)
	}
	outer, _, _ := strings.Cut(path.Base(class.Name), "$")
	return outer + ".java"
}

// walk visits, once, each file in the folders that match some globs below a module.
func walk(files fs.FS, module string, globs []string, visit func(name string, d fs.DirEntry)) {
	below, err := fs.Sub(files, module)
	if err != nil {
		return
	}
	var folders []string
	for _, glob := range globs {
		matches, _ := fs.Glob(below, path.Clean(glob)) // the configuration has checked the pattern
		folders = append(folders, matches...)
	}
	slices.Sort(folders)
	for _, folder := range slices.Compact(folders) {
		_ = fs.WalkDir(files, path.Join(module, folder), func(name string, d fs.DirEntry, err error) error {
			if err == nil && !d.IsDir() { // the sources of a folder that cannot be listed stay uncompiled
				visit(name, d)
			}
			return nil
		})
	}
}

func parse(files fs.FS, name string) (*classfile.Class, error) {
	data, err := readFile(files, name)
	if err != nil {
		return nil, err
	}
	return classfile.Parse(data)
}

// readFile reads a regular file: a class, a source or a build file. The size limit of a class applies to all of them.
func readFile(files fs.FS, name string) ([]byte, error) {
	info, err := fs.Stat(files, name)
	switch {
	case err != nil:
		return nil, err
	case !info.Mode().IsRegular():
		return nil, errors.New("it is not a regular file")
	case info.Size() > classfile.MaxSize:
		return nil, classfile.Limitf("it is larger than %d MiB", classfile.MaxSize>>20)
	}
	file, err := files.Open(name)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	data := make([]byte, info.Size())
	if _, err := io.ReadFull(file, data); err != nil {
		return nil, err
	}
	_, err = io.Copy(io.Discard, file) // a jar checks its entry at the end
	return data, err
}

// withoutPath returns an error without the file's name.
func withoutPath(err error) error {
	if pathError, ok := errors.AsType[*fs.PathError](err); ok {
		return pathError.Err
	}
	return err
}
