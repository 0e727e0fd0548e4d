package dir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/files/atomicfile"
	"github.com/evctl/evctl/internal/files/filelock"
	"github.com/evctl/evctl/internal/schema/discover"
)

// New makes the folder of a new subject, with subject.yaml and a first version
// to start from, and returns their paths. root is the repository. It never
// changes what exists: if the folder is there, the error wraps fs.ErrExist.
func New(root string, layout Layout, name string, format evctl.Format, owner string) ([]string, error) {
	if layout.Dir == "" {
		return nil, errors.New("no folder for numbered files is configured: want registry.dir in evctl.yaml")
	}
	if !discover.IsLegal(name) || strings.Contains(name, "/") || len(name) > discover.MaxName {
		return nil, fmt.Errorf("subject %q: want letters, digits, '.', '_' and '-' only, a letter or digit first", name)
	}
	registry := filepath.Join(root, filepath.FromSlash(layout.root()))
	target := filepath.Join(registry, name)
	if err := os.MkdirAll(registry, 0o755); err != nil {
		return nil, atomicfile.Failed(layout.root(), err)
	}
	unlock, err := filelock.Lock(target)
	if err != nil {
		return nil, err
	}
	defer unlock()
	if _, err := os.Lstat(target); !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("subject %s: %w", name, fs.ErrExist)
	}
	files := scaffold(layout.Name, name, format, owner)
	if err := writeFolder(target, files); err != nil {
		return nil, atomicfile.Failed(path.Join(layout.root(), name), err)
	}
	var made []string
	for _, f := range files {
		made = append(made, path.Join(layout.root(), name, f.name))
	}
	return made, nil
}

// writeFolder creates a folder with all of its files, or not at all.
func writeFolder(target string, files []scaffolded) error {
	draft, err := os.MkdirTemp(filepath.Dir(target), ".new-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(draft) // gone already if all went well
	for _, f := range files {
		if err := os.WriteFile(filepath.Join(draft, f.name), []byte(f.text), 0o644); err != nil {
			return err
		}
	}
	if err := os.Chmod(draft, 0o755); err != nil {
		return err
	}
	return os.Rename(draft, target)
}

type scaffolded struct{ name, text string }

func scaffold(registry, name string, format evctl.Format, owner string) []scaffolded {
	settings := "description: \"\"\n"
	if owner != "" {
		settings = "owner: " + quote(owner) + "\n" + settings
	}
	return []scaffolded{{"1" + format.Ext(), firstVersion(registry, name, format)}, {settingsName, settings}}
}

// firstVersion writes JSON Schema in draft 7, the latest that every remote registry takes.
func firstVersion(registry, name string, format evctl.Format) string {
	switch format {
	case evctl.Avro:
		return fmt.Sprintf("{\n  \"type\": \"record\",\n  \"name\": %s,\n  \"namespace\": %s,\n  \"fields\": [\n    {\"name\": \"id\", \"type\": \"string\"}\n  ]\n}\n", quote(typeName(name)), quote(identifier(registry)))
	case evctl.Protobuf:
		return fmt.Sprintf("syntax = \"proto3\";\n\npackage %s;\n\nmessage %s {\n  string id = 1;\n}\n", identifier(registry), typeName(name))
	}
	return fmt.Sprintf("{\n  \"$schema\": \"http://json-schema.org/draft-07/schema#\",\n  \"title\": %s,\n  \"type\": \"object\",\n  \"properties\": {\n    \"id\": {\"type\": \"string\", \"maxLength\": 64}\n  },\n  \"required\": [\"id\"]\n}\n", quote(name))
}

// typeName makes order.paid_twice to OrderPaidTwice.
func typeName(name string) string {
	var b strings.Builder
	for part := range strings.FieldsFuncSeq(name, func(r rune) bool { return strings.ContainsRune("._-", r) }) {
		b.WriteString(strings.ToUpper(part[:1]) + part[1:])
	}
	return identifier(b.String())
}

// identifier makes a text a name in Avro and Protobuf.
func identifier(text string) string {
	text = notInIdentifier.ReplaceAllString(text, "_")
	if text == "" || text[0] >= '0' && text[0] <= '9' {
		return "_" + text
	}
	return text
}

var notInIdentifier = regexp.MustCompile(`\W`)
