package sources

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/schemafile"
	"github.com/evctl/evctl/registry/dir"
)

// Resolve loads a schema and its references. The name is one of:
//
//	order.json              a file, relative to workDir
//	HEAD~2:order.json       a file at a git revision
//	asyncapi.yaml#OrderPaid a message of such a file; the only one without #NAME
//	events/order.paid@3     a version in the local registry; the latest without @N
//	events:order.paid@3     a version in the configured remote registry
//
// An invalid or unknown name is a usage error. cfg may be nil.
func Resolve(ctx context.Context, cfg *config.Config, workDir, name string) (schema *evctl.Schema, err error) {
	if NamesFile(workDir, name) {
		file, message := SplitMessage(workDir, name)
		err = atFile(ctx, cfg, workDir, file, func(at place) (err error) {
			if message != "" || at.isDocument() {
				schema, err = at.message(ctx, message)
			} else {
				schema, err = readInRepository(ctx, at.config, at.files, at.file, file)
			}
			return err
		})
		return schema, err
	}
	registry, rest, remote := strings.Cut(name, ":")
	ref, err := parseRef(rest)
	if !remote {
		ref, err = parseRef(name)
	}
	if err != nil {
		return nil, usage.Wrap(err, "want a schema file, REVISION:FILE, REGISTRY/SUBJECT@VERSION or REGISTRY:SUBJECT@VERSION")
	}
	if remote {
		return ResolveRemote(ctx, cfg, registry, ref)
	}
	return resolveRef(ctx, cfg, ref)
}

// NamesFile reports whether a name for [Resolve] is a file and not a schema ref: it
// has a schema's ending, or such a file exists in the work tree.
func NamesFile(workDir, name string) bool {
	name, _ = SplitMessage(workDir, name)
	if _, ok := schemafile.FormatOf(name); ok {
		return true
	}
	if _, file, ok := splitRevision(workDir, name); ok {
		name = file
	}
	if !filepath.IsAbs(name) {
		name = filepath.Join(workDir, name)
	}
	info, err := os.Stat(name)
	return err == nil && info.Mode().IsRegular()
}

// parseRef parses a schema ref whose version is optional.
func parseRef(text string) (evctl.SchemaRef, error) {
	if strings.Contains(text, "@") {
		return evctl.ParseSchemaRef(text)
	}
	ref, err := evctl.ParseSchemaRef(text + "@1")
	ref.Version = 0
	return ref, err
}

// A place is a file among those that it may refer to.
type place struct {
	files  fs.FS
	file   string
	config *config.Config // nil if the file is outside the repository
}

// atFile finds a file, which may be at a git revision. The place is valid during the call of use.
func atFile(ctx context.Context, cfg *config.Config, workDir, name string, use func(place) error) error {
	if revision, file, ok := splitRevision(workDir, name); ok {
		return atRevision(ctx, cfg, workDir, revision, file, use)
	}
	file := name
	if !filepath.IsAbs(file) {
		file = filepath.Join(workDir, file)
	}
	if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() {
		return usage.Wrap(fmt.Errorf("read %s: %w", name, statError(err)), "want a schema file")
	}
	real, err := realPath(file)
	if err != nil {
		return err
	}
	if cfg != nil {
		if rel, err := filepath.Rel(cfg.Root, real); err == nil && filepath.IsLocal(rel) {
			return use(place{WorkTree(ctx, cfg), filepath.ToSlash(rel), cfg})
		}
	}
	root, rel := filepath.Dir(real), filepath.Base(real)
	if local := filepath.ToSlash(filepath.Clean(name)); fs.ValidPath(local) {
		root, rel = workDir, local // positions show the name that was typed
	}
	repository, inRepository := confined.Repository(root)
	if !inRepository || confined.Check(repository, filepath.Join(root, rel)) != nil {
		return use(place{os.DirFS(root), rel, nil}) // the user named a file outside
	}
	return use(place{confined.Dir(root), rel, nil})
}

// readInRepository loads a file as the version that it is, or else as a standalone schema.
func readInRepository(ctx context.Context, cfg *config.Config, files fs.FS, file, name string) (*evctl.Schema, error) {
	if cfg == nil {
		return readStandalone(ctx, files, dir.Layout{}, file, name)
	}
	layout := Layout(cfg)
	if layout.Provisional {
		layout.Search = "" // such a file stands alone
	}
	registry, err := dir.Open(files, layout)
	if err != nil {
		return nil, usage.Wrap(err, "evctl config verify")
	}
	subject, _ := registry.SubjectOf(file)
	states, err := registry.States(ctx, subject)
	for _, state := range states {
		if state.File == file {
			if registry.InPlace(subject) {
				state.Version = 0 // the edited file has no version number yet
			}
			return state.Schema, nil
		}
	}
	if err != nil {
		return nil, err
	}
	return readStandalone(ctx, files, dir.Layout{ImportRoots: cfg.ImportRoots, External: cfg.External}, file, name)
}

// readStandalone loads a file outside any registry, with the files that it refers to.
// Errors call the file name.
func readStandalone(ctx context.Context, files fs.FS, layout dir.Layout, rel, name string) (*evctl.Schema, error) {
	subject := strings.NewReplacer("{", "", "}", "").Replace(discover.Stem(path.Base(rel)))
	layout.Patterns = []dir.Pattern{{Path: config.Literal(rel), Subject: subject}}
	registry, err := dir.Open(files, layout)
	if err != nil {
		return nil, err
	}
	legal, _ := registry.SubjectOf(rel)
	schema, err := registry.Get(ctx, evctl.SchemaRef{Subject: legal})
	if _, reason := registry.Role(rel); reason != "" {
		return nil, usage.Errorf("want a schema file", "read %s: %s", name, reason)
	}
	if err != nil {
		return nil, usage.Errorf("", "read %s: %w", name, loadError(ctx, registry, err))
	}
	schema.Subject, schema.Version = subject, 0
	return schema, nil
}

// loadError returns the first finding of a single-file registry, or else err.
func loadError(ctx context.Context, registry *dir.Registry, err error) error {
	findings, failed := registry.Findings(ctx)
	if failed != nil || len(findings) == 0 {
		return err
	}
	return errors.New(findings[0].Message)
}

// statError drops the path from an error of Stat. A nil error means that the path
// exists but is not a regular file.
func statError(err error) error {
	var failed *fs.PathError
	if errors.As(err, &failed) {
		return failed.Err
	}
	return errors.New("not a regular file")
}

// resolveRef loads a version from the work tree or, for a file that is edited in
// place, from HEAD's history.
func resolveRef(ctx context.Context, cfg *config.Config, ref evctl.SchemaRef) (schema *evctl.Schema, err error) {
	if cfg == nil {
		return nil, usage.Wrap(fmt.Errorf("%s: no registry is configured", ref), ConfigureHint)
	}
	registry, close, err := OpenLocal(ctx, cfg)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, close()) }()
	schema, err = registry.Get(ctx, ref)
	if errors.Is(err, evctl.ErrNotFound) {
		return nil, usage.Wrap(err, "evctl registry ls lists subjects and versions")
	}
	return schema, err
}
