package subjects

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/payloads"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/files/atomicfile"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/lint"
	"github.com/evctl/evctl/lint/load"
	"github.com/evctl/evctl/registry/dir"
)

// Created says what FromType has done.
type Created struct {
	Files []string // written or edited, relative to the root
	Notes []string
}

// FromType creates a subject whose first version describes a Go type or a class, and marks the type with
// the directive that makes lint compare the two. If the subject exists, FromType writes its next
// version. It refuses bad input before it writes a file.
func FromType(ctx context.Context, cfg *config.Config, subject, typeName, owner string) (c Created, err error) {
	files := sources.WorkTree(ctx, cfg)
	existing, err := dir.Open(files, sources.Layout(cfg))
	if err != nil {
		return c, usage.Wrap(err, "evctl config verify")
	}
	if err := checkName(subject); err != nil {
		return c, err
	}
	disk := confined.Dir(cfg.Root) // with the files that git ignores, which must not be overwritten either
	t, err := readType(ctx, cfg, files, disk, typeName, subject)
	if err != nil {
		return c, err
	}
	if named, isTaken := subjectOfEvent(cfg, existing, subject); isTaken {
		c, err = writeNextVersion(ctx, cfg, existing, named, t)
		if err == nil && owner != "" && owner != existing.Settings(named).Owner {
			c.Notes = append(c.Notes, "--owner applies only to a new subject; set owner in the subject.yaml of "+named)
		}
		return c, err
	}
	at, err := placeFor(ctx, cfg, disk, existing, subject)
	if err != nil {
		return c, err
	}
	schema, open := payloads.Schema(t.payload, subject)
	edits := append(at.config, t.marked, edit{at.schema, string(schema)}) // the schema last, so that a failed run can be repeated
	if owner != "" && !exists(disk, at.settings) {
		edits = append(edits, edit{at.settings, fmt.Sprintf("owner: %q\n", owner)})
	}
	for _, e := range edits {
		if err := e.write(cfg.Root); err != nil {
			return c, err
		}
		c.Files = append(c.Files, e.file)
	}
	c.Notes = append(openNotes(open), fmt.Sprintf("%s is marked with //evctl:event; %s", t.name, t.next))
	return c, nil
}

func openNotes(open []payloads.OpenPart) (notes []string) {
	for _, part := range open {
		notes = append(notes, fmt.Sprintf("left open: %s, because the JSON of %s is not known", part.Path, part.Type))
	}
	return notes
}

// A sourceType is a Go type or a class that a schema is written from.
type sourceType struct {
	name    string
	payload codefacts.Payload
	marked  edit   // its file with the directive
	next    string // what the user does then

	hasDirective bool // the file on the disk names the subject already
}

// readType looks for a Go type first, and then for a class.
func readType(ctx context.Context, cfg *config.Config, files, disk fs.FS, name, subject string) (sourceType, error) {
	declared, err := findType(cfg, files, name)
	if err != nil {
		t, classErr := findClass(ctx, cfg, disk, name, subject, err)
		if classErr != nil && len(declarations(cfg, files, lastName(name))) > 0 {
			return t, err
		}
		return t, classErr
	}
	t := sourceType{name: declared.name, marked: declared.marked(disk, subject), next: "commit these files together"}
	t.hasDirective = t.marked.text == string(discover.Read(disk, t.marked.file))
	t.payload, err = declared.payload(ctx, cfg, t.marked, subject)
	return t, err
}

func checkName(subject string) error {
	if !discover.IsLegal(subject) || strings.Contains(subject, "/") || len(subject) > discover.MaxName {
		return usage.Errorf("name it like its event type, such as order.paid",
			"subject %q: want letters, digits, '.', '_' and '-' only, a letter or digit first", subject)
	}
	return nil
}

// CheckNamesake refuses a new subject that would take its event type from an existing subject.
func CheckNamesake(ctx context.Context, cfg *config.Config, subject string) error {
	if !sources.EventTypes(cfg, nil).Joins() {
		return nil
	}
	existing, err := dir.Open(sources.WorkTree(ctx, cfg), sources.Layout(cfg))
	if err != nil {
		return usage.Wrap(err, "evctl config verify")
	}
	if named, isTaken := subjectOfEvent(cfg, existing, subject); isTaken {
		return usage.Errorf("to change its schema, add a new version to that subject", "subject %s already exists", named)
	}
	return nil
}

// subjectOfEvent returns the subject that an event type names, and whether that subject exists.
func subjectOfEvent(cfg *config.Config, existing *dir.Registry, event string) (string, bool) {
	subject := sources.EventTypes(cfg, existing).Subject(event)
	return subject, slices.Contains(existing.Subjects(), subject)
}

// payload returns the type as a later check will see it: lint reads the module with the marked file.
func (d declaration) payload(ctx context.Context, cfg *config.Config, marked edit, subject string) (p codefacts.Payload, err error) {
	if d.module == "" {
		return p, usage.Errorf("create one with go mod init", "%s is in no Go module", d.file)
	}
	result, err := lint.Run(ctx, lint.Options{
		Root: cfg.Root, Dir: filepath.Join(cfg.Root, d.module), Packages: cfg.Lint.Packages, Sinks: cfg.Lint.Sinks,
		Overlay: map[string][]byte{filepath.Join(cfg.Root, marked.file): []byte(marked.text)}, Messages: true, Focus: &lint.Focus{Quick: true},
	})
	if err != nil && !errors.Is(err, load.ErrNoPackage) { // a pattern may be for another module
		return p, err
	}
	all := codefacts.Open(result.Facts).Payloads
	i := slices.IndexFunc(all, func(p codefacts.Payload) bool {
		isType := slices.Contains([]string{d.name, "_"}, lastName(p.Function)) && p.Position.File == marked.file
		return isType && p.Declared && !p.Consumer && p.Events[0] == subject
	})
	if i < 0 {
		return p, usage.Errorf("evctl lint -v lists the code that is left out; see also lint.packages in evctl.yaml", "%s: lint does not read %s", d.file, d.name)
	}
	p = all[i]
	fields, _, _ := p.Parts()
	if slices.ContainsFunc(fields, func(f codefacts.Field) bool { return p.Shapes[f.Shape].Broken }) {
		return p, usage.Errorf("run go mod download in its module, and make the package compile", "%s: the type of a field in %s cannot be found", d.file, d.name)
	}
	if _, kind := p.Resolve(p.Shape); kind == codefacts.Opaque {
		return p, usage.Errorf("name the struct that is encoded in its place, or write the schema by hand",
			"%s: nothing is known about the JSON of %s: it is an interface, has its own marshaler, or does not compile", d.file, d.name)
	}
	return p, nil
}

func (e edit) write(root string) error {
	file := filepath.Join(root, e.file)
	mode := fs.FileMode(0o644)
	if info, err := os.Stat(file); err == nil {
		mode = info.Mode().Perm()
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return atomicfile.Failed(e.file, err)
	}
	return atomicfile.Write(file, []byte(e.text), mode)
}
