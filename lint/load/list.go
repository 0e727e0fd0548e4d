package load

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// ErrNoModule says that the folder is in no Go module.
var ErrNoModule = errors.New("no go.mod in this directory or any parent directory")

// ErrNoGo says that the go command is missing.
var ErrNoGo = errors.New("no go command in PATH")

// inModule reports whether a folder lies in a module or a workspace.
func inModule(dir string) bool {
	for {
		for _, name := range []string{"go.mod", "go.work"} {
			if _, err := os.Stat(filepath.Join(dir, name)); err == nil {
				return true
			}
		}
		up := filepath.Dir(dir)
		if up == dir {
			return false
		}
		dir = up
	}
}

// ErrNoPackage says that a pattern matches nothing.
var ErrNoPackage = errors.New("no package matches")

// A listed package is one record of go list.
type listed struct {
	ImportPath string
	Dir        string
	Name       string
	GoFiles    []string
	CgoFiles   []string
	Imports    []string
	ImportMap  map[string]string // the listed path of an import, if it differs from the path in the source
	Standard   bool
	DepOnly    bool // the package matches no pattern, and is only imported
	Module     *struct {
		Path    string
		Version string
		Dir     string
		Main    bool
		Replace *struct{ Path, Version, Dir string }
	}
	Error *struct{ Pos, Err string }
}

const listFields = "ImportPath,Dir,Name,GoFiles,CgoFiles,Imports,ImportMap,Standard,DepOnly,Module,Error"

// isDownloaded reports whether the package is in the module cache, where files never change.
func (p *listed) isDownloaded() bool {
	switch m := p.Module; {
	case m == nil || m.Dir == "": // a vendored module has no folder
		return false
	case m.Replace != nil: // a replacement without a version is a local folder
		return m.Replace.Version != ""
	default:
		return m.Version != ""
	}
}

// isEditable reports whether the package's files can change while all versions stay.
func (p *listed) isEditable() bool { return !p.Standard && !p.isDownloaded() }

// A listing is the answer of the go command about one build.
type listing struct {
	packages  []*listed // the matching packages and all their imports; an import precedes its importers
	goVersion string
}

// list returns the listing of a build, from the store if no input has changed.
func list(ctx context.Context, c Config) (listing, error) {
	if !inModule(c.Dir) && !c.overlaysModule() {
		return listing{}, ErrNoModule
	}
	tool, err := exec.LookPath("go")
	if err != nil {
		return listing{}, ErrNoGo
	}
	if err := c.checkModuleFiles(); err != nil {
		return listing{}, err
	}
	settings := c.goSettings(ctx, tool)
	packages, err := c.storedList(settings, func() ([]*listed, error) {
		flags := []string{"-deps", "-json=" + listFields}
		if c.isOffDisk() {
			return listOffDisk(ctx, c, tool, flags...)
		}
		return ask(ctx, c.standalone(ctx, tool), tool, flags...)
	})
	return listing{packages, settings["GOVERSION"]}, err
}

// Folders returns the folders of the packages that match, absolute and sorted.
func Folders(ctx context.Context, c Config) ([]string, error) {
	tool, err := exec.LookPath("go")
	if err != nil {
		return nil, ErrNoGo
	}
	packages, err := ask(ctx, c.standalone(ctx, tool), tool, "-json=ImportPath,Dir,Error")
	if err != nil {
		return nil, err
	}
	var out []string
	for _, p := range packages {
		if p.Dir == "" && p.Error != nil {
			return nil, fmt.Errorf("%w: %s", ErrNoPackage, p.Error.Err)
		}
		out = append(out, p.Dir)
	}
	slices.Sort(out)
	return out, nil
}

// ask runs go list with some flags, and with the configuration's tags, overlay and patterns.
func ask(ctx context.Context, c Config, tool string, flags ...string) ([]*listed, error) {
	if err := c.checkModuleFiles(); err != nil {
		return nil, err
	}
	args := append([]string{"list", "-e"}, flags...)
	if len(c.Tags) > 0 {
		args = append(args, "-tags="+strings.Join(c.Tags, ","))
	}
	if c.Tests {
		args = append(args, "-test")
	}
	if len(c.Overlay) > 0 {
		file, remove, err := writeOverlay(c.Overlay)
		if err != nil {
			return nil, err
		}
		defer remove()
		args = append(args, "-overlay="+file)
	}
	args = slices.Concat(args, []string{"--"}, c.Patterns)
	cmd := exec.CommandContext(ctx, tool, args...)
	cmd.Dir = c.Dir
	cmd.Env = c.env()
	var stdout, stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	if err := cmd.Run(); err != nil {
		// The message of go list may quote a file behind a symbolic link, so the refusal of that link takes precedence.
		return nil, cmp.Or(c.checkOtherModules(), listError(ctx, err, stderr.String()))
	}
	return decode(&stdout)
}

func decode(r io.Reader) ([]*listed, error) {
	var out []*listed
	for dec := json.NewDecoder(r); ; {
		p := &listed{}
		if err := dec.Decode(p); err == io.EOF {
			return out, nil
		} else if err != nil {
			return nil, fmt.Errorf("parse the output of go list: %w", err)
		}
		out = append(out, p)
	}
}

func listError(ctx context.Context, err error, stderr string) error {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	first, _, _ := strings.Cut(strings.TrimSpace(stderr), "\n")
	return fmt.Errorf("go list: %s: %w", first, err)
}

// env is the environment of go list. Files that need cgo are listed too: they
// are read, not compiled.
func (c Config) env() []string {
	env := append(os.Environ(), "CGO_ENABLED=1", "PWD="+c.Dir)
	if !c.Network {
		env = append(env, "GOPROXY=off", "GONOPROXY=none", "GOSUMDB=off")
	}
	return append(env, c.Env...)
}

// writeOverlay writes the files for the flag -overlay of go list into a temporary folder.
func writeOverlay(files map[string][]byte) (file string, remove func(), err error) {
	dir, err := os.MkdirTemp("", "evctl-overlay-")
	if err != nil {
		return "", nil, err
	}
	remove = func() { os.RemoveAll(dir) }
	replace := map[string]string{}
	for name, text := range files {
		replace[name] = "" // tells the go command that the file is deleted
		if text == nil {
			continue
		}
		replace[name] = filepath.Join(dir, fmt.Sprintf("%d.go", len(replace)))
		if err := os.WriteFile(replace[name], text, 0o600); err != nil {
			remove()
			return "", nil, err
		}
	}
	text, err := json.Marshal(map[string]any{"Replace": replace})
	if err == nil {
		file = filepath.Join(dir, "overlay.json")
		err = os.WriteFile(file, text, 0o600)
	}
	if err != nil {
		remove()
		return "", nil, err
	}
	return file, remove, nil
}
