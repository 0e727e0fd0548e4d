package contracts

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/schemafile"
	"github.com/evctl/evctl/internal/syntax/yamldoc"
)

// foreign folders hold files that are not the repository's own.
var foreign = []string{"node_modules", "vendor", "testdata"}

// fileName is what a contract is called where nobody chose the globs.
const fileName = "contract.{yaml,yml}"

// find lists the files that the globs match, sorted, each once. It does not go
// into foreign folders, those given and those whose names begin with a dot,
// unless the fixed part of a glob leads there.
func find(fsys fs.FS, globs []string, guess bool, others ...string) ([]string, error) {
	var files []string
	for _, glob := range globs {
		base, _ := doublestar.SplitPattern(glob)
		var matched []string
		err := fs.WalkDir(fsys, base, func(file string, d fs.DirEntry, err error) error {
			switch {
			case errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission):
				return nil
			case err != nil:
				return err
			case d.IsDir():
				if file != base && (skips(d.Name()) || slices.Contains(others, file)) {
					return fs.SkipDir
				}
				return nil
			case guess && slices.Contains(discover.ConfigNames(), d.Name()) && path.Dir(file) != path.Clean(base):
				// The folder's own evctl.yaml checks the folder, also the files that the walk has passed.
				matched = slices.DeleteFunc(matched, func(other string) bool { return strings.HasPrefix(other, path.Dir(file)+"/") })
				return fs.SkipDir
			}
			matches, err := doublestar.Match(glob, file)
			if matches && !schemafile.IsAppleDouble(file) && (d.Type().IsRegular() || d.Type() == fs.ModeSymlink) {
				matched = append(matched, file)
			}
			return err
		})
		if err != nil {
			return nil, fmt.Errorf("find contracts %s: %w", glob, err)
		}
		files = append(files, matched...)
	}
	slices.Sort(files)
	return slices.Compact(files), nil
}

// isLink reports whether a file is a symbolic link. The tree of a commit tells only in a folder's list.
func isLink(fsys fs.FS, file string) bool {
	if info, err := fs.Lstat(fsys, file); err == nil {
		return info.Mode().Type() == fs.ModeSymlink
	}
	entries, _ := fs.ReadDir(fsys, path.Dir(file)) // reading the file gives the error
	return slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return e.Name() == path.Base(file) && e.Type() == fs.ModeSymlink })
}

func skips(folder string) bool {
	return strings.HasPrefix(folder, ".") || slices.Contains(foreign, folder)
}

// Files lists the contracts that the globs find, except below folders that hold
// those of others. Where nobody chose the globs, the files of other tools are none.
func Files(fsys fs.FS, globs []string, guess bool, others ...string) ([]string, error) {
	files, err := find(fsys, globs, guess, others...)
	if err != nil || !guess {
		return files, err
	}
	return claimed(fsys, files)
}

// claimed leaves of the files those that say that they are contracts.
func claimed(fsys fs.FS, files []string) ([]string, error) {
	kept := files[:0]
	for _, file := range files {
		ours, err := claims(fsys, file)
		if err != nil {
			return nil, err
		}
		if ours {
			kept = append(kept, file)
		}
	}
	return kept, nil
}

// claims reports whether a file says near its beginning that it is a contract, or may be what is
// left of one. A link counts unless it leads to the file of another tool.
func claims(fsys fs.FS, file string) (bool, error) {
	if info, err := fs.Stat(fsys, file); err != nil || !info.Mode().IsRegular() {
		return true, nil // read reports it
	}
	f, err := fsys.Open(file)
	if err != nil {
		return false, fmt.Errorf("read %s: %w", file, err)
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(f, service.MaxBytes))
	if err != nil {
		return false, fmt.Errorf("read %s: %w", file, err)
	}
	return service.Claims(text) || !isForeign(file, text), nil
}

// isForeign reports whether a text is recognizably another tool's: it has an apiVersion and a kind,
// as even an unrendered template does, or is well-formed with a key that no contract has. A Service
// is another tool's only if it has the apiVersion of a Kubernetes object, and no owner.
func isForeign(file string, text []byte) bool {
	has := func(pattern string) bool { return regexp.MustCompile(pattern).Match(text) }
	if has(`(?m)^apiVersion:`) && has(`(?m)^kind:`) {
		doc, err := yamldoc.Parse(file, text)
		return err != nil || doc.Root().Get("kind").Text() != service.Kind ||
			has(`(?m)^apiVersion:\s*["']?(v1\b|[\w-]+\.)`) && !doc.Root().Get("metadata", "owner").Exists()
	}
	if len(text) == service.MaxBytes { // the last line is cut
		text = text[:strings.LastIndexByte(string(text), '\n')+1]
	}
	docs, err := yamldoc.ParseAll(file, text)
	if err != nil {
		return false
	}
	for _, doc := range docs {
		for _, object := range append(doc.Root().Items(), doc.Root()) {
			if kind := object.Get("kind").Text(); kind != "" {
				return kind != service.Kind || object.Get("apiVersion").Exists()
			}
			if object.Get("spec").Exists() && object.Get("metadata").Exists() {
				return object.Get("apiVersion").Exists()
			}
			if slices.ContainsFunc(object.Entries(), func(e yamldoc.Entry) bool {
				return !slices.Contains([]string{"apiVersion", "kind", "metadata", "spec"}, e.Key)
			}) {
				return has(`(?m)^[^\s#]|^\s*[{\[]`) // indented lines alone have lost their beginning
			}
		}
	}
	return false
}
