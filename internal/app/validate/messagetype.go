package validate

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/schema/protobuf"
)

// A MessageType names the Protobuf message type of an input.
type MessageType struct {
	// File is a .proto file or a serialized FileDescriptorSet. Imports are searched in
	// the file's directory and then in its parents, up to the working directory.
	File string
	Name string // fully qualified
}

func (t MessageType) load(ctx context.Context) (protobuf.Message, error) {
	text, err := readBounded(t.File)
	if err != nil {
		return protobuf.Message{}, err
	}
	var m protobuf.Message
	if filepath.Ext(t.File) != ".proto" {
		m, err = protobuf.ParseSet(text, t.Name)
	} else {
		m, err = t.compile(ctx, text)
	}
	if err != nil {
		return m, fmt.Errorf("%s: %w", t.File, err)
	}
	return m, nil
}

func (t MessageType) compile(ctx context.Context, text []byte) (protobuf.Message, error) {
	schema := &evctl.Schema{File: t.File, Format: evctl.Protobuf, Text: text, Refs: map[string]*evctl.Schema{}}
	dirs := importDirs(t.File)
	todo := protobuf.Imports(text)
	for len(todo) > 0 {
		path := todo[0]
		todo = todo[1:]
		if schema.Refs[path] != nil || protobuf.Bundled(path) {
			continue
		}
		found, err := readImport(dirs, path)
		if errors.Is(err, fs.ErrNotExist) {
			continue // the compiler reports it if a type needs it
		}
		if err != nil {
			return protobuf.Message{}, err
		}
		if schema.Refs[path] = found; len(schema.Refs) > protobuf.MaxFiles {
			return protobuf.Message{}, fmt.Errorf("imports more than %d files", protobuf.MaxFiles)
		}
		todo = append(todo, protobuf.Imports(found.Text)...)
	}
	file, err := protobuf.Compile(ctx, schema)
	if syntax, ok := errors.AsType[*protobuf.SyntaxError](err); ok && syntax.Problems[0].Import != "" {
		err = usage.Wrap(fmt.Errorf("import %q was not found in %s", syntax.Problems[0].Import, strings.Join(dirs, ", ")),
			"use a descriptor set, which includes all imports: buf build -o events.binpb")
	}
	if err != nil {
		return protobuf.Message{}, err
	}
	return file.Typed(t.Name)
}

// importDirs lists the directory of a file and, if that is below the working
// directory, its parents up to there.
func importDirs(file string) []string {
	dir := filepath.Dir(file)
	dirs := []string{dir}
	for filepath.IsLocal(dir) && dir != "." {
		dir = filepath.Dir(dir)
		dirs = append(dirs, dir)
	}
	return dirs
}

// readImport reads an import from the first directory that has it.
func readImport(dirs []string, path string) (*evctl.Schema, error) {
	if !filepath.IsLocal(path) {
		return nil, fmt.Errorf("import %q points outside the import directories", path)
	}
	for _, dir := range dirs {
		if err := checkLinks(dir, path); err != nil {
			return nil, err
		}
		file := filepath.Join(dir, path)
		text, err := readBounded(file)
		if err == nil {
			return &evctl.Schema{File: file, Format: evctl.Protobuf, Text: text}, nil
		}
		if !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
	}
	return nil, fs.ErrNotExist
}

// checkLinks refuses an import that a link leads out of the repository. The user has named dir, so it may be anywhere.
func checkLinks(dir, path string) error {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return err
	}
	if dir, err = filepath.EvalSymlinks(dir); err != nil {
		return err
	}
	root, found := confined.Repository(dir)
	if !found {
		return nil
	}
	return confined.Check(root, filepath.Join(dir, path))
}

func readBounded(name string) ([]byte, error) {
	file, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	text, err := io.ReadAll(io.LimitReader(file, protobuf.MaxBytes+1))
	if err == nil && len(text) > protobuf.MaxBytes {
		err = fmt.Errorf("%s is over the limit of %d bytes", name, protobuf.MaxBytes)
	}
	return text, err
}
