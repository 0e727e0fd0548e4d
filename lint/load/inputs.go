package load

import (
	"crypto/sha256"
	"fmt"
	"go/parser"
	"go/token"
	"hash"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/files/diskcache"
)

// inputs hashes the files that go list reads, as the overlay shows them. The hash tells whether a stored
// answer of go list is current. Of a Go file, only the header counts: the text up to the end of its imports.
type inputs struct {
	config  Config
	hash    hash.Hash
	added   map[string]bool       // the files that addFile has hashed whole
	sources map[string]sourceKind // the files whose headers the method sum will hash
}

// A sourceKind says how a file must be read.
type sourceKind struct {
	isRegular bool // the file is on the disk, and is neither a symbolic link nor replaced by the overlay
}

func newInputs(c Config) *inputs {
	return &inputs{config: c, hash: sha256.New(), added: map[string]bool{}, sources: map[string]sourceKind{}}
}

func (in *inputs) addValues(values ...any) { fmt.Fprintln(in.hash, values...) }

// addModuleFiles adds the files in a folder that define a module, a workspace or vendoring.
func (in *inputs) addModuleFiles(dir string) {
	in.addModuleFile(filepath.Join(dir, "go.mod"))
	in.addModuleFile(filepath.Join(dir, "go.work"))
	for _, name := range []string{"go.sum", "go.work.sum", "vendor/modules.txt"} {
		in.addFile(filepath.Join(dir, name))
	}
	_, err := os.Stat(filepath.Join(dir, "vendor"))
	in.addValues(err == nil)
}

// addModuleFile adds a go.mod or go.work, and the files of the modules in the folders that it names.
// Such a module can raise the version of a dependency even if no package of it is imported.
// The recursion ends in a cycle too, because addFile returns the text of a file only once.
func (in *inputs) addModuleFile(name string) {
	for _, dir := range localFolders(in.addFile(name)) {
		if !filepath.IsAbs(dir) {
			dir = filepath.Join(filepath.Dir(name), dir)
		}
		in.addModuleFile(filepath.Join(dir, "go.mod"))
		in.addFile(filepath.Join(dir, "go.sum"))
	}
}

// localFolders returns the paths that may be folders in a go.mod or go.work: the
// targets of replace directives, and lines of one word, as in a use directive. These lines all give ../bus:
//
//	replace example.com/bus => ../bus
//	use ../bus
//	../bus // inside use ( … )
func localFolders(moduleFile []byte) (folders []string) {
	if len(moduleFile) == 0 {
		return nil
	}
	const (
		start  = `(?:=>|^\s*use\b|^)`   // the arrow of a replace directive, the word use, or the start of a line
		before = `[ \t(]*`              // blanks, and the parenthesis of use (../bus)
		path   = `("[^"\n]+"|[^\s()]+)` // the submatch: a quoted text, or one word
		after  = `[ \t\r)]*(?://.*)?$`  // only blanks, a parenthesis and a comment may follow on the line
	)
	folder := regexp.MustCompile(`(?m)` + start + before + path + after)
	for _, match := range folder.FindAllSubmatch(moduleFile, -1) {
		folders = append(folders, strings.Trim(string(match[1]), "\"`"))
	}
	return folders
}

// addFile adds a whole file, and returns its text. It returns nil for a file that is missing or was added before.
func (in *inputs) addFile(name string) []byte {
	if in.added[name] {
		return nil
	}
	in.added[name] = true
	text, err := in.config.read(name)
	in.addValues(name, err == nil)
	hashText(in.hash, text)
	return text
}

// addModuleBoundaries adds the go.mod, present or absent, of each folder between a package and its module's root.
// A new go.mod there would move the package to another module.
func (in *inputs) addModuleBoundaries(p *listed) {
	if p.Module == nil || p.Module.Dir == "" {
		return
	}
	for dir := p.Dir; len(dir) > len(p.Module.Dir); dir = filepath.Dir(dir) {
		in.addFile(filepath.Join(dir, "go.mod"))
	}
}

// addTree adds the Go files in the folders that the pattern ./... matches.
func (in *inputs) addTree(top string) {
	for queue := []string{top}; len(queue) > 0; queue = queue[1:] {
		for _, dir := range in.addFolder(queue[0]) {
			if in.isMatched(dir) {
				queue = append(queue, dir)
			}
		}
	}
	for name := range in.config.Overlay { // the disk may lack the file's folder
		if strings.HasPrefix(name, top+string(filepath.Separator)) {
			in.addOverlaid(name)
		}
	}
}

// isMatched reports whether ./... matches a folder, given that it matches the parent.
func (in *inputs) isMatched(dir string) bool {
	base := filepath.Base(dir)
	isHidden := strings.HasPrefix(base, ".") || strings.HasPrefix(base, "_")
	if isHidden || base == "testdata" {
		return false
	}
	goMod := filepath.Join(dir, "go.mod")
	if text, isOverlaid := in.config.Overlay[goMod]; isOverlaid {
		return text == nil // the overlay deletes the go.mod
	}
	_, err := os.Stat(goMod)
	return err != nil // a folder with a go.mod is another module
}

// addFolder adds the Go files of one folder, and returns the subfolders that may hold matching packages.
func (in *inputs) addFolder(dir string) (subfolders []string) {
	entries, _ := os.ReadDir(dir) // an unreadable folder has no files
	for _, entry := range entries {
		name := filepath.Join(dir, entry.Name())
		switch {
		case entry.IsDir():
			subfolders = append(subfolders, name)
		case filepath.Ext(name) == ".go":
			in.sources[name] = sourceKind{isRegular: entry.Type().IsRegular()}
		}
	}
	for name := range in.config.Overlay {
		if filepath.Dir(name) == dir {
			in.addOverlaid(name)
		}
	}
	if filepath.Base(dir) == "vendor" { // only imported packages count below it
		return nil
	}
	return subfolders
}

// addOverlaid adds a file of the overlay, or removes it if the overlay does.
//
// An overlaid go.mod counts as a source, because it moves the files below it to another module. Those files alone
// may not show the move: addTree adds overlaid files even in a folder that ./... does not match.
// A go.mod does not parse as Go, so header returns all of it.
func (in *inputs) addOverlaid(name string) {
	isGone := in.config.Overlay[name] == nil
	switch {
	case isGone:
		delete(in.sources, name)
	case filepath.Ext(name) == ".go" || filepath.Base(name) == "go.mod":
		in.sources[name] = sourceKind{isRegular: false}
	}
}

// sum reads the Go files, and returns the hash of all inputs.
func (in *inputs) sum() diskcache.Key {
	for _, name := range slices.Sorted(maps.Keys(in.sources)) {
		// Config.read tries Texts, then Overlay, then the disk. Overlay replaces files, whereas
		// Texts only saves a second read of the files that the caller has read already.
		read := in.config.read
		isReadAlready := in.config.Texts[name] != nil
		if in.sources[name].isRegular && !isReadAlready {
			read = os.ReadFile // faster, and the text goes only into the hash
		}
		text, err := read(name)
		in.addValues(name, err == nil)
		hashText(in.hash, header(text))
	}
	return diskcache.Key(in.hash.Sum(nil))
}

// header returns a Go file up to the end of its imports, or all of it after a syntax error there.
func header(src []byte) []byte {
	file, err := parser.ParseFile(token.NewFileSet(), "", src, parser.ImportsOnly|parser.SkipObjectResolution)
	if err != nil {
		return src
	}
	return src[:file.End()-file.FileStart]
}
