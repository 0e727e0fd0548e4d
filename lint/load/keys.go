package load

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"github.com/evctl/evctl/lint/internal/note"
)

// addKeys gives each package two cache keys: one for its summary, and one for its types. The summary's key hashes
// the whole source, and the types' key omits the function bodies. Both include the types' keys of the imports.
// So an edit inside a function body invalidates the summary of that package, and nothing else.
func (k *checker) addKeys(goVersion string) {
	k.events = k.byPath[note.EnvelopePackage] != nil || k.config.Messaging != nil
	for _, u := range k.units {
		summary, types := sha256.New(), sha256.New()
		both := io.MultiWriter(summary, types)
		fmt.Fprintln(both, k.config.Salt, u.ImportPath, u.own, u.reading, u.GoFiles, u.CgoFiles)
		fmt.Fprintln(summary, k.events, k.config.relative(u.Dir)) // a summary holds positions
		switch {
		case u.Standard:
			fmt.Fprintln(both, goVersion)
		case u.own || u.isEditable():
			k.addFiles(u, summary, types)
		default: // the version identifies the files of a downloaded module
			fmt.Fprintln(both, u.Module.Path, u.Module.Version, replacement(u.listed))
		}
		for _, i := range u.imports {
			fmt.Fprintln(both, i.typesKey, i.Error != nil)
		}
		u.key = hex.EncodeToString(summary.Sum(nil))
		u.typesKey = hex.EncodeToString(types.Sum(nil))
	}
}

// replacement names the module that replaces the module of a package, if there is one.
func replacement(p *listed) string {
	if p.Module.Replace == nil {
		return ""
	}
	return p.Module.Replace.Path + "@" + p.Module.Replace.Version
}

// addFiles hashes the files of a package. The text of a visited package is kept, so that the
// parser reads the text that the key covers.
func (k *checker) addFiles(u *unit, summary, types io.Writer) {
	u.sources = map[string][]byte{}
	for _, name := range u.files() {
		text, err := k.readSource(u, name)
		if err != nil {
			fmt.Fprintln(io.MultiWriter(summary, types), err)
			continue
		}
		if !u.getsSummary() {
			hashText(types, text) // the package has no summary, and an edit of a body merely renews its types
			continue
		}
		hashText(summary, text)
		hashText(types, outline(text, "{}"))
		u.sources[name] = text
	}
}

// hashText writes a text after its length, so that two texts cannot run together.
func hashText(hash io.Writer, text []byte) {
	fmt.Fprintln(hash, len(text))
	hash.Write(text)
}

// relative returns the path of a folder below the root, or else the absolute path.
func (c Config) relative(dir string) string {
	rel, err := filepath.Rel(c.root(), dir)
	if err != nil || strings.HasPrefix(rel, "..") {
		return dir
	}
	return rel
}
