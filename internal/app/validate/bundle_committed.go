package validate

import (
	"context"
	"errors"
	"fmt"
	"path"
	"path/filepath"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/envelope/rules"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/text"
	"github.com/evctl/evctl/registry/dir"
)

// StaleVersions compares the schemas of a bundle with those that [Bundle] would write for a
// base. It asks no remote registry, and compares neither ids nor settings.
func StaleVersions(ctx context.Context, cfg *config.Config, base string, bundle *envelope.Files) (_ []StaleVersion, err error) {
	local, close, err := sources.OpenCatalog(ctx, cfg, base)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, close()) }()
	store := sources.Store{Local: local}
	current, err := store.LocalVersions(ctx)
	if err != nil {
		return nil, err
	}
	workTree, err := dir.Open(sources.WorkTree(ctx, cfg), sources.Layout(cfg))
	if err != nil {
		return nil, err
	}
	workTree.Follow(local.Registry, nil)
	return bundleComparison{workTree: workTree}.compare(ctx, bundle, current), nil
}

// StaleFinding reports a bundle with at least one stale version. file is relative to the repository's root.
func StaleFinding(cfg *config.Config, file, base string, stale []StaleVersion) evctl.Finding {
	f := rules.BundleStale.At(evctl.Position{File: file}, "the bundle is stale: %s", stale[0].Message)
	if len(stale) > 1 {
		f.Message += ", and " + text.Count(len(stale)-1, "more version differs", "more versions differ")
	}
	f.Key, f.Remedy = file, rewriteAdvice(cfg, file, base)
	return f
}

// SquashAdvice ends each warning about a rebase merge. It is part of the message, since a report shows a warning's remedy only with -v.
const SquashAdvice = "if you merge by rebasing, squash those commits first"

const numberingWarning = "the branch edits a schema in several commits, so a rebase merge gives other version numbers than a merge or a squash; " + SquashAdvice

// NumberingFinding warns of a bundle that only some kinds of merge leave fresh.
func NumberingFinding(cfg *config.Config, file, base string) evctl.Finding {
	f := rules.BundleStale.At(evctl.Position{File: file}, numberingWarning)
	f.Severity, f.Key = evctl.Warning, file+" numbering"
	f.Remedy = "squash those commits; then " + rewriteAdvice(cfg, file, base)
	return f
}

func rewriteAdvice(cfg *config.Config, file, base string) string {
	folder, name := path.Split(cfg.File)
	output, err := filepath.Rel(cfg.Path(path.Clean(folder)), cfg.Path(file))
	if err != nil {
		output = cfg.Path(file)
	}
	command := BundleCommand(filepath.ToSlash(output), base) + AddressOf(cfg.Path(file)).Flag()
	if name != "" && !slices.Contains(discover.ConfigNames(), name) {
		command += " --config " + sources.ShellWord(name)
	}
	advice := fmt.Sprintf("run %s, and commit the file", command)
	if folder != "" {
		return "in " + folder + ", " + advice
	}
	return advice
}

// BundleCommand returns the command that writes a bundle again. It never has --offline, which would drop the ids.
func BundleCommand(file, base string) string {
	command := "evctl bundle -o " + sources.ShellWord(file)
	if base != "" {
		command += " --base " + sources.ShellWord(base)
	}
	return command
}

// IsUpstream reports whether the key upstream covers a file on the disk.
func IsUpstream(cfg *config.Config, file string) bool {
	folder, _ := filepath.Abs(filepath.Dir(file))
	folder, _ = filepath.EvalSymlinks(folder) // after an error, Rel fails
	name, err := filepath.Rel(cfg.Root, filepath.Join(folder, filepath.Base(file)))
	return err == nil && filepath.IsLocal(name) && dir.Layout{Exclude: cfg.Upstream}.Excludes(filepath.ToSlash(name))
}
