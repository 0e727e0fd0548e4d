package contracts

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"
	"unicode"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/schema/discover"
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
		err := fs.WalkDir(fsys, base, func(file string, d fs.DirEntry, err error) error {
			switch {
			case errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission):
				return nil
			case err != nil:
				return err
			case d.IsDir():
				if file != base && (skips(d.Name()) || slices.Contains(others, file) || guess && hasConfiguration(fsys, file)) {
					return fs.SkipDir
				}
				return nil
			}
			matches, err := doublestar.Match(glob, file)
			if matches && d.Type().IsRegular() {
				files = append(files, file)
			}
			return err
		})
		if err != nil {
			return nil, fmt.Errorf("find contracts %s: %w", glob, err)
		}
	}
	slices.Sort(files)
	return slices.Compact(files), nil
}

func skips(folder string) bool {
	return strings.HasPrefix(folder, ".") || slices.Contains(foreign, folder)
}

// hasConfiguration reports whether a folder has an evctl.yaml, which checks it instead.
func hasConfiguration(fsys fs.FS, folder string) bool {
	return slices.ContainsFunc(discover.ConfigNames(), func(name string) bool {
		_, err := fs.Stat(fsys, path.Join(folder, name))
		return err == nil
	})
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
// left of one: it is empty, or describes a service without any apiVersion.
func claims(fsys fs.FS, file string) (bool, error) {
	f, err := fsys.Open(file)
	if err != nil {
		return false, fmt.Errorf("read %s: %w", file, err)
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(f, service.MaxBytes))
	if err != nil {
		return false, fmt.Errorf("read %s: %w", file, err)
	}
	return isRemnant(string(text)) || service.Claims(text), nil
}

// isRemnant reports whether a text is empty, or has the kind Service and no apiVersion.
func isRemnant(text string) bool {
	found := strings.Trim(text, " \t\r\n\f\x00\ufeff") == ""
	for line := range strings.Lines(text) {
		if strings.HasPrefix(line, "apiVersion:") {
			return false
		}
		if kind, ok := strings.CutPrefix(line, "kind:"); ok {
			words := strings.FieldsFunc(kind, func(r rune) bool { return !unicode.IsLetter(r) })
			found = found || len(words) > 0 && words[0] == service.Kind
		}
	}
	return found
}
