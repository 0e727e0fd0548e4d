package sources

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/registry/dir"
)

// Resolve loads a schema and its references. The name is one of:
//
//	order.json              a file, relative to workDir
//	HEAD~2:order.json       a file at a git revision
//	events/order.paid@3     a version in the local registry; the latest without @N
//	events:order.paid@3     a version in the configured remote registry
//
// An invalid or unknown name is a usage error. cfg may be nil.
func Resolve(ctx context.Context, cfg *config.Config, workDir, name string) (*evctl.Schema, error) {
	if _, isSchema := evctl.FormatOf(name); isSchema {
		if revision, file, ok := splitRevision(workDir, name); ok {
			return resolveRevision(ctx, cfg, workDir, revision, file)
		}
		return resolveFile(ctx, cfg, workDir, name)
	}
	registry, rest, remote := strings.Cut(name, ":")
	ref, err := parseRef(rest)
	if !remote {
		ref, err = parseRef(name)
	}
	if err != nil {
		return nil, usage.Wrap(err, "want a file ending in .json, .avsc or .proto, REVISION:FILE, REGISTRY/SUBJECT@VERSION or REGISTRY:SUBJECT@VERSION")
	}
	if remote {
		return ResolveRemote(ctx, cfg, registry, ref)
	}
	return resolveRef(ctx, cfg, ref)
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

// resolveFile loads a file as a version of the configured registry if it belongs to
// that registry, and as a standalone schema otherwise.
func resolveFile(ctx context.Context, cfg *config.Config, workDir, name string) (*evctl.Schema, error) {
	file := name
	if !filepath.IsAbs(file) {
		file = filepath.Join(workDir, file)
	}
	if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() {
		return nil, usage.Wrap(fmt.Errorf("read %s: %w", name, statError(err)), "want a schema file")
	}
	if schema, err := registeredVersion(ctx, cfg, file); schema != nil || err != nil {
		return schema, err
	}
	root, rel := filepath.Dir(file), filepath.Base(file)
	if local := filepath.ToSlash(filepath.Clean(name)); fs.ValidPath(local) {
		root, rel = workDir, local // positions show the name that was typed
	}
	return readStandalone(ctx, os.DirFS(root), rel, name)
}

// readStandalone loads a file outside any registry; references must stay below its
// directory. Errors call the file name.
func readStandalone(ctx context.Context, files fs.FS, rel, name string) (*evctl.Schema, error) {
	layout := dir.Layout{Patterns: []dir.Pattern{{Path: config.Literal(rel), Subject: strings.TrimSuffix(path.Base(rel), path.Ext(rel)), Root: path.Dir(rel)}}}
	registry, err := dir.Open(files, layout)
	if err != nil {
		return nil, err
	}
	schema, err := registry.Get(ctx, evctl.SchemaRef{Subject: layout.Patterns[0].Subject})
	if err != nil {
		return nil, usage.Errorf("", "read %s: %w", name, loadError(ctx, registry, err))
	}
	schema.Version = 0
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

// registeredVersion returns the registry version that is stored in a file, or nil.
func registeredVersion(ctx context.Context, cfg *config.Config, file string) (*evctl.Schema, error) {
	if cfg == nil {
		return nil, nil
	}
	real, err := filepath.EvalSymlinks(file)
	if err != nil {
		return nil, err
	}
	rel, err := filepath.Rel(cfg.Root, real)
	if err != nil || !filepath.IsLocal(rel) {
		return nil, nil
	}
	registry, err := dir.Open(os.DirFS(cfg.Root), Layout(cfg))
	if err != nil {
		return nil, usage.Wrap(err, "evctl config verify")
	}
	return versionOfFile(ctx, cfg, registry, filepath.ToSlash(rel))
}

// versionOfFile is registeredVersion for an open registry and a path relative to its root.
func versionOfFile(ctx context.Context, cfg *config.Config, registry *dir.Registry, file string) (*evctl.Schema, error) {
	subject, ok := registry.SubjectOf(file)
	if !ok {
		return nil, nil
	}
	versions, err := registry.Versions(ctx, subject)
	for _, v := range versions {
		if v.File == file {
			if editedInPlace(cfg, v.File) {
				v.Version = 0 // the edited file has no version number yet
			}
			return v, err
		}
	}
	return nil, err
}

// editedInPlace reports whether the versions of a file are kept in git history.
func editedInPlace(cfg *config.Config, file string) bool {
	placeholder := regexp.MustCompile(`\{\w+\}`)
	for _, l := range cfg.Schemas {
		if ok, _ := doublestar.Match(placeholder.ReplaceAllString(l.Path, "*"), file); ok {
			return !strings.Contains(l.Path, "{version}")
		}
	}
	return false
}

// resolveRef loads a version from the work tree or, for a file that is edited in
// place, from HEAD's history.
func resolveRef(ctx context.Context, cfg *config.Config, ref evctl.SchemaRef) (schema *evctl.Schema, err error) {
	if cfg == nil {
		return nil, usage.Wrap(fmt.Errorf("%s: no registry is configured", ref), configureHint)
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
