package discover

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/syntax/yamldoc"
)

// Buf is what the buf configuration in one folder says. Paths are from the root.
type Buf struct {
	Modules []BufModule
	Errors  []*yamldoc.Error // at most one for each file
}

// A BufModule is a folder from which imports count.
type BufModule struct {
	Root string
	// File is the buf.yaml that configures the module. It is empty for a folder that
	// buf.work.yaml lists and for a module of an invalid file, which have a Root only.
	File               string
	Includes, Excludes []string
	Breaking           BufBreaking
}

// IsBuf reports whether a file is one that ReadBuf reads.
func IsBuf(file string) bool { return path.Base(file) == bufFile || path.Base(file) == bufWorkFile }

const (
	bufFile     = "buf.yaml"
	bufWorkFile = "buf.work.yaml"
)

// ReadBuf reads buf.yaml (v1beta1, v1, v2) and buf.work.yaml of a folder. Of an invalid
// file it takes the roots that can be made out, so that imports still resolve.
func ReadBuf(fsys fs.FS, folder string) Buf {
	var b Buf
	b.read(fsys, path.Join(folder, bufFile), bufSource.modules)
	b.read(fsys, path.Join(folder, bufWorkFile), bufSource.workspace)
	return b
}

func (b *Buf) read(fsys fs.FS, file string, modulesOf func(bufSource) ([]BufModule, error)) {
	if _, err := fs.Stat(fsys, file); err != nil {
		return
	}
	var modules []BufModule
	text := Read(fsys, file)
	doc, err := yamldoc.Parse(file, text)
	if text == nil {
		err = errors.New("the file cannot be read, or is over the size limit")
	} else if err == nil {
		modules, err = modulesOf(bufSource{doc, file})
	}
	for _, m := range modules {
		if err != nil {
			m = BufModule{Root: m.Root}
		}
		b.Modules = append(b.Modules, m)
	}
	if placed, ok := errors.AsType[*yamldoc.Error](err); ok {
		b.Errors = append(b.Errors, placed)
	} else if err != nil {
		b.Errors = append(b.Errors, &yamldoc.Error{Position: evctl.Position{File: file}, Message: err.Error()})
	}
}

// The keys of buf's files. Values of type any are not evctl's concern.
type (
	bufShared struct {
		Version  string      `yaml:"version"`
		Name     any         `yaml:"name"`
		Deps     any         `yaml:"deps"`
		Lint     any         `yaml:"lint"`
		Breaking BufBreaking `yaml:"breaking"`
	}
	bufV1 struct {
		Shared bufShared `yaml:",inline"`
		Build  struct {
			Roots    []bufPath `yaml:"roots"`
			Excludes []bufPath `yaml:"excludes"`
		} `yaml:"build"`
	}
	bufV2 struct {
		Shared   bufShared     `yaml:",inline"`
		Modules  []bufV2Module `yaml:"modules"`
		Plugins  []any         `yaml:"plugins"`
		Policies []any         `yaml:"policies"`
	}
	bufV2Module struct {
		Path     bufPath     `yaml:"path"`
		Name     any         `yaml:"name"`
		Includes []bufPath   `yaml:"includes"`
		Excludes []bufPath   `yaml:"excludes"`
		Lint     any         `yaml:"lint"`
		Breaking BufBreaking `yaml:"breaking"`
	}
	bufWork struct {
		Version     string    `yaml:"version"`
		Directories []bufPath `yaml:"directories"`
	}
)

// A bufPath is a relative path that stays below its folder.
type bufPath string

func (p *bufPath) UnmarshalText(text []byte) error {
	if *p = bufPath(path.Clean(string(text))); !fs.ValidPath(string(*p)) {
		return fmt.Errorf("%q is outside this file's folder: want a relative path below it", text)
	}
	return nil
}

func below(folder string, paths []bufPath) (joined []string) {
	for _, p := range paths {
		joined = append(joined, path.Join(folder, string(p)))
	}
	return joined
}

// A bufSource is a parsed file of buf.
type bufSource struct {
	doc  *yamldoc.Document
	file string
}

func (s bufSource) modules() ([]BufModule, error) {
	var modules []BufModule
	var err error
	switch root := s.doc.Root(); root.Get("version").Text() {
	case "v2":
		modules, err = s.v2()
	case "v1", "v1beta1", "": // buf reads a file without a version as v1beta1
		modules, err = s.v1()
	default:
		err = s.errorAt([]any{"version"}, "want version: v2, v1 or v1beta1")
	}
	if err != nil {
		return s.rootsOnly(), err
	}
	return modules, nil
}

func (s bufSource) v1() ([]BufModule, error) {
	var file bufV1
	if err := s.doc.Decode(&file); err != nil {
		return nil, err
	}
	if file.Shared.Version == "v1" && len(file.Build.Roots) > 0 {
		return nil, s.errorAt([]any{"build", "roots"}, "only version v1beta1 has roots: list the folders in buf.work.yaml")
	}
	modules := s.rootsOnly()
	for i, m := range modules { // ignored paths count from each root
		modules[i] = BufModule{Root: m.Root, File: s.file, Excludes: below(path.Dir(s.file), file.Build.Excludes), Breaking: file.Shared.Breaking.below(m.Root)}
	}
	return modules, s.checkRules(file.Shared.Breaking, "breaking")
}

func (s bufSource) v2() ([]BufModule, error) {
	var file bufV2
	if err := s.doc.Decode(&file); err != nil {
		return nil, err
	}
	if len(file.Modules) == 0 {
		file.Modules = []bufV2Module{{}}
	}
	var modules []BufModule
	folder, err := path.Dir(s.file), s.checkRules(file.Shared.Breaking, "breaking")
	for i, m := range file.Modules {
		if err := cmp.Or(s.checkInside(m.Path, m.Includes, "modules", i, "includes"), s.checkInside(m.Path, m.Excludes, "modules", i, "excludes"),
			s.checkInside(m.Path, m.Breaking.Ignore, "modules", i, "breaking", "ignore")); err != nil {
			return nil, err
		}
		err = cmp.Or(err, s.checkRules(m.Breaking, "modules", i, "breaking"))
		if m.Breaking.isEmpty() { // else it replaces the file's section as a whole
			m.Breaking = file.Shared.Breaking
		}
		modules = append(modules, BufModule{path.Join(folder, string(m.Path)), s.file, below(folder, m.Includes), below(folder, m.Excludes), m.Breaking.below(folder)})
	}
	if len(file.Plugins)+len(file.Policies) > 0 { // which bring rules of their own
		return modules, nil
	}
	return modules, err
}

func (s bufSource) workspace() ([]BufModule, error) {
	var file bufWork
	err := s.doc.Decode(&file)
	if err == nil && file.Version != "v1" {
		err = s.errorAt([]any{"version"}, "want version: v1")
	}
	return s.rootsAt(s.doc.Root().Get("directories").Items()), err
}

// rootsOnly returns the modules of a buf.yaml whatever its version and its other keys are.
func (s bufSource) rootsOnly() []BufModule {
	roots := s.doc.Root().Get("build", "roots").Items()
	for _, m := range s.doc.Root().Get("modules").Items() {
		roots = append(roots, m.Get("path"))
	}
	if len(roots) == 0 && s.doc.Root().Exists() {
		return []BufModule{{Root: path.Dir(s.file)}}
	}
	return s.rootsAt(roots)
}

func (s bufSource) rootsAt(paths []yamldoc.Node) (modules []BufModule) {
	for _, p := range paths {
		modules = append(modules, BufModule{Root: path.Join(path.Dir(s.file), p.Text())})
	}
	return modules
}

func (s bufSource) errorAt(keys []any, format string, args ...any) error {
	at := s.doc.Position(keys...)
	at.File, at.Line, at.Column = s.file, max(at.Line, 1), max(at.Column, 1)
	return &yamldoc.Error{Position: at, Message: fmt.Sprintf(format, args...)}
}

// checkInside reports a path in a module's own section that is outside the module.
func (s bufSource) checkInside(module bufPath, paths []bufPath, keys ...any) error {
	for i, p := range paths {
		if module != "" && module != "." && !strings.HasPrefix(string(p+"/"), string(module+"/")) {
			return s.errorAt(append(keys, i), "%q is outside the module %q: want a path from this file's folder, such as %q", p, module, module+"/"+p)
		}
	}
	return nil
}

// checkRules reports a name in a breaking section that is no category or rule of buf.
func (s bufSource) checkRules(b BufBreaking, keys ...any) error {
	var err error
	check := func(id string, at ...any) {
		if err == nil && !isBufRule(id) {
			err = s.errorAt(slices.Concat(keys, at), "%q is no category or rule of buf: want FILE, PACKAGE, WIRE_JSON, WIRE or a rule such as FIELD_SAME_NAME", id)
		}
	}
	for i, id := range b.Use {
		check(id, "use", i)
	}
	for i, id := range b.Except {
		check(id, "except", i)
	}
	for _, id := range b.partlyIgnored() {
		check(id, "ignore_only", id)
	}
	return err
}
