package config

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/internal/schema/discover"
)

// ErrNothing says that a repository has no configuration, schemas, contracts or Go code.
var ErrNothing = errors.New("nothing to check: found no evctl.yaml, schema file, contract.yaml or go.mod; evctl init writes a configuration")

// Discover returns the configuration of a repository without a file: the embedded
// registry in schemas, and every other schema file but those of Helm charts. Fsys holds the repository's
// files, root is where they are. With ErrNothing it also returns the defaults.
func Discover(root string, fsys fs.FS) (*Config, error) {
	if isBare(fsys) {
		return nil, fmt.Errorf("%s is a bare repository: want a work tree, such as git worktree add makes", root)
	}
	c := Default()
	c.Root = root
	found, err := c.fill(fsys)
	if err != nil {
		return nil, err
	}
	finder := discover.NewFinder(fsys)
	isRecognised := func(file string) bool { return finder.Kind(file) != discover.None }
	if c.HasPlaces() || found.GoModule || slices.ContainsFunc(slices.Concat(found.Numbered, found.Others), isRecognised) {
		return c, nil
	}
	services, err := contracts.Files(fsys, c.Contracts, true)
	if err == nil && len(services) == 0 {
		err = ErrNothing
	}
	return c, err
}

// HasPlaces reports whether it is known where schemas are.
func (c *Config) HasPlaces() bool { return c.Registry.Dir != "" || len(c.Schemas) > 0 }

// Fill searches for schemas if the configuration names no place for them: below
// the folder of its file, in the repository's files.
func (c *Config) Fill(fsys fs.FS) error {
	if c.HasPlaces() {
		return nil
	}
	_, err := c.fill(fsys)
	return err
}

func (c *Config) fill(fsys fs.FS) (discover.Result, error) {
	below, err := fs.Sub(fsys, c.Dir())
	if err != nil {
		return discover.Result{}, err
	}
	var found discover.Result
	if c.Coverage == "full" { // the registry's search names all other files
		found.Numbered, err = fs.Glob(below, "schemas/*/*/*")
	} else {
		found, err = discover.Scan(below)
	}
	if err != nil {
		return found, err
	}
	files := slices.DeleteFunc(slices.Clone(found.Schemas), func(file string) bool { return discover.IsHelmSchema(below, file) })
	switch registries := registriesOf(slices.Concat(files, found.Numbered)); {
	case slices.Contains(registries, c.Registry.Name) || len(registries) == 1 && c.Registry.Name == "":
		c.Registry.Name, c.Registry.Dir = cmp.Or(c.Registry.Name, registries[0]), path.Join(c.Dir(), "schemas")
		files = slices.DeleteFunc(files, func(file string) bool { return strings.HasPrefix(file, "schemas/"+c.Registry.Name+"/") })
	case len(registries) > 1:
		return found, fmt.Errorf("schemas holds more than one registry (%s): name one as registry.name in evctl.yaml", strings.Join(registries, ", "))
	}
	c.Schemas = layoutsOf(files, c.Dir())
	return found, nil
}

// isBare reports whether the files are those of a bare git repository.
func isBare(fsys fs.FS) bool {
	for _, name := range []string{"HEAD", "objects", "refs"} {
		if _, err := fs.Stat(fsys, name); err != nil {
			return false
		}
	}
	return true
}

// registriesOf returns the registries of the files at schemas/REGISTRY/SUBJECT/N.EXT.
func registriesOf(files []string) []string {
	var names []string
	for _, file := range files {
		parts := strings.Split(file, "/")
		if len(parts) != 4 || parts[0] != "schemas" {
			continue
		}
		if stem := discover.Stem(parts[3]); stem != parts[3] && strings.Trim(stem, "0123456789") == "" && discover.NamesVersion(file) {
			names = append(names, parts[1])
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// layoutsOf names subjects after their paths, which are below dir. A file with a
// schema's ending is a subject; other files that are named like versions make their
// folder one.
func layoutsOf(files []string, dir string) []Layout {
	versions := slices.DeleteFunc(slices.Clone(files), func(file string) bool { return !discover.NamesVersion(file) || discover.SchemaEnding(file) != "" })
	folders := discover.Folders(versions)
	claims := map[string][]string{}
	var single []string
	for _, file := range files {
		_, besideVersions := slices.BinarySearch(folders, path.Dir(file))
		versionOrCopy := besideVersions && (discover.NamesVersion(file) || discover.IsAlias(discover.Stem(path.Base(file))))
		if !versionOrCopy || discover.SchemaEnding(file) != "" {
			single = append(single, file)
			claims[discover.SubjectName(file)] = append(claims[discover.SubjectName(file)], file)
		}
	}
	var layouts []Layout
	for _, file := range single {
		subject := discover.SubjectName(file)
		if file != owner(claims[subject]) {
			subject = file
		}
		layouts = append(layouts, Layout{Path: Literal(path.Join(dir, file)), Subject: withoutPlaceholders(subject)})
	}
	for _, folder := range folders {
		subject := folder
		if folder == "." {
			subject = "schema"
		}
		layouts = append(layouts, Layout{Path: path.Join(Literal(path.Join(dir, folder)), "{version}"), Subject: withoutPlaceholders(subject)})
	}
	return layouts
}

// withoutPlaceholders makes a name legal if a Layout would read its braces as a
// placeholder. The registry does so for other names, and remembers their spelling.
func withoutPlaceholders(subject string) string {
	if strings.Contains(subject, "{") {
		return discover.LegalName(subject)
	}
	return subject
}

// owner returns which of the files that differ only in their ending gets the name
// without an ending, or "". Baselines hold such names of .avsc, .proto and
// .schema.json files, so these come first.
func owner(files []string) string {
	if len(files) > 1 {
		files = slices.DeleteFunc(slices.Clone(files), func(file string) bool {
			_, standard := evctl.FormatOf(file)
			return !standard || discover.SchemaEnding(file) == ""
		})
	}
	if len(files) != 1 {
		return ""
	}
	return files[0]
}

// Literal returns the glob, and the path of a Layout, that matches one file. A backslash,
// which no configured path may have, becomes a wildcard.
func Literal(file string) string {
	return strings.NewReplacer("*", "[*]", "?", "[?]", "[", "[[]", "{", "[{]", "}", "[}]", `\`, "?").Replace(file)
}
