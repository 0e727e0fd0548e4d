package project

import (
	"archive/zip"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/lint/jvm/internal/classfile"
)

// The limits of one jar.
const (
	maxJarClasses = 100_000
	maxJarSize    = 256 << 20 // the total bytes of the unpacked classes
)

// readJars reads the jars that match one entry of lint.jvm.jars.
func (p *Project) readJars(root, pattern string) {
	glob := filepath.FromSlash(pattern)
	if rest, inHome := strings.CutPrefix(pattern, "~/"); inHome {
		home, _ := os.UserHomeDir() // without one, nothing matches
		glob = filepath.Join(home, rest)
	}
	if !filepath.IsAbs(glob) {
		glob = filepath.Join(escape(root), glob)
	}
	var options []doublestar.GlobOption
	if strings.Contains(pattern, "**") {
		options = append(options, doublestar.WithFilesOnly(), doublestar.WithNoFollow()) // links may form a cycle
	}
	jars, _ := doublestar.FilepathGlob(glob, options...) // a malformed pattern matches nothing
	slices.Sort(jars)
	if len(jars) == 0 {
		p.Faults = append(p.Faults, Fault{File: pattern, Cause: "no jar matches this entry of lint.jvm.jars"})
	}
	for _, jar := range jars {
		name := filepath.ToSlash(strings.TrimPrefix(jar, root+string(filepath.Separator)))
		err := confined.Check(root, jar)
		if err == nil {
			err = p.readJar(jar, name)
		}
		if err != nil {
			p.Faults = append(p.Faults, NewFault(name, err))
		}
	}
}

// escape makes a glob that matches only the given path.
func escape(name string) string {
	return strings.NewReplacer("[", "[[]", "*", "[*]", "?", "[?]", "{", "[{]", "}", "[}]").Replace(name)
}

// readJar adds every readable class of a jar, and returns the first error.
func (p *Project) readJar(file, name string) (first error) {
	jar, err := zip.OpenReader(file)
	if err != nil {
		return err
	}
	defer jar.Close()
	var size uint64
	entries := slices.DeleteFunc(slices.Clone(jar.File), func(entry *zip.File) bool {
		return path.Ext(entry.Name) != ".class" || strings.HasPrefix(entry.Name, "META-INF/")
	})
	for _, entry := range entries {
		size += min(entry.UncompressedSize64, maxJarSize+1) // archive/zip refuses an entry that is larger than it says
	}
	if len(entries) > maxJarClasses || size > maxJarSize {
		return classfile.Limitf("it holds more than %d classes or %d MiB of them", maxJarClasses, maxJarSize>>20)
	}
	for _, entry := range entries {
		class, err := parse(jar, entry.Name)
		if err == nil {
			p.Classes = append(p.Classes, &Class{Class: class, File: name})
		} else if first == nil {
			first = fmt.Errorf("%s: %w", entry.Name, withoutPath(err))
		}
	}
	return first
}
