// Command notices prints the licence notices of all that a Go program links, for the platform
// that GOOS and GOARCH name. It fails if a linked module has no licence file.
//
//	notices PACKAGE
package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io/fs"
	"log"
	"maps"
	"os"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"
)

var (
	licenceName = regexp.MustCompile(`(?i)^((un)?licen[cs]e|copying)\b[^/]*$`) // at a module's root
	noticeName  = regexp.MustCompile(`(?i)\b((un)?licen[cs]e|copying|copyright|notice|patents|attrib)\b`)
	sourceName  = regexp.MustCompile(`\.(go|sh|ya?ml)$`)
)

// A component is a module, the standard library, or a package that embeds the files of others.
type component struct {
	dir   string
	files []string // the notices, relative to dir
}

type linkedPackage struct {
	ImportPath, Dir, Root string
	Standard              bool
	Module                struct {
		Path, Version, Dir string
		Main               bool
	}
}

func main() {
	log.SetFlags(0)
	if len(os.Args) != 2 {
		log.Fatal("usage: notices PACKAGE")
	}
	if err := run(os.Args[1]); err != nil {
		log.Fatal("notices: ", err)
	}
}

func run(program string) error {
	packages, err := linkedPackages(program)
	if err != nil {
		return err
	}
	components := map[string]component{}
	for _, p := range packages {
		title := p.title()
		if _, found := components[title]; found {
			continue
		}
		components[title], err = p.component()
		if err != nil {
			return fmt.Errorf("%s: %w", title, err)
		}
	}
	return write(components)
}

func linkedPackages(program string) ([]linkedPackage, error) {
	list := exec.Command("go", "list", "-deps", "-json=ImportPath,Dir,Root,Standard,Module", program)
	list.Stderr = os.Stderr
	out, err := list.Output()
	if err != nil {
		return nil, fmt.Errorf("go list: %w", err)
	}
	var packages []linkedPackage
	decoder := json.NewDecoder(bytes.NewReader(out))
	for decoder.More() {
		var p linkedPackage
		if err := decoder.Decode(&p); err != nil {
			return nil, err
		}
		packages = append(packages, p)
	}
	return packages, nil
}

// title names the component that the package belongs to.
func (p linkedPackage) title() string {
	switch {
	case p.Standard:
		return "The Go standard library"
	case p.Module.Main:
		return p.ImportPath
	}
	return p.Module.Path + " " + p.Module.Version
}

func (p linkedPackage) component() (component, error) {
	switch {
	case p.Standard:
		return component{p.Root, []string{"LICENSE", "PATENTS"}}, nil
	case p.Module.Main:
		files, err := fs.Glob(os.DirFS(p.Dir), "NOTICE.md")
		return component{p.Dir, files}, err
	}
	files, err := moduleNotices(p.Module.Dir)
	return component{p.Module.Dir, files}, err
}

// moduleNotices also searches the folders that are not linked, since they may hold the source
// of generated code or of an embedded file.
func moduleNotices(dir string) ([]string, error) {
	var files []string
	err := fs.WalkDir(os.DirFS(dir), ".", func(file string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		name := path.Base(file)
		if entry.IsDir() && name == "testdata" {
			return fs.SkipDir
		}
		isNotice := noticeName.MatchString(name) && !sourceName.MatchString(name)
		if isNotice && !entry.IsDir() {
			files = append(files, file)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(files, licenceName.MatchString) {
		return nil, fmt.Errorf("no licence file in %s: use a version with a LICENSE or COPYING, or remove the dependency", dir)
	}
	return files, nil
}

func write(components map[string]component) error {
	out := bytes.NewBufferString("This program contains the work of others, under the licences below.\n\n")
	rule := strings.Repeat("=", 80)
	for _, title := range slices.Sorted(maps.Keys(components)) {
		c := components[title]
		for _, file := range c.files {
			text, err := fs.ReadFile(os.DirFS(c.dir), file)
			if err != nil {
				return fmt.Errorf("%s, in %s: %w", title, c.dir, err)
			}
			fmt.Fprintf(out, "%s\n%s: %s\n%s\n\n%s\n\n", rule, title, file, rule, text)
		}
	}
	_, err := out.WriteTo(os.Stdout)
	return err
}
